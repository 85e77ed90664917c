/** Snapshots are taken in the midst of it all, and restored when it is over. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { snapshotOf, stateOf } from './api.ts'
import { Cluster, type Program } from './cluster.ts'
import { type Change, type Kv, type State, stateAfter } from './history.ts'
import { PREFIX } from './load.ts'

const RESPONSE_MS = 30_000
const AGAIN_MS = 200
const TRIES = 50

/** From whichever member gives one first. */
export async function takeSnapshot(doors: readonly string[]): Promise<Buffer | null> {
  for (let i = 0; i < TRIES; i++) {
    try {
      return await snapshotOf(doors[i % doors.length] ?? '', RESPONSE_MS)
    } catch {
      await sleep(AGAIN_MS)
    }
  }
  return null
}

/** A new cluster begins with what the old one had at one of its revisions. */
export async function checkSnapshot(
  program: Program,
  dir: string,
  snapshot: Buffer | null,
  start: State,
  changes: readonly Change[],
): Promise<readonly string[]> {
  if (snapshot === null) return ['nobody gives a snapshot']
  const place = join(dir, 'restored')
  rmSync(place, { recursive: true, force: true })
  const file = join(dir, 'snapshot.db')
  writeFileSync(file, snapshot)
  const cluster = await Cluster.restore(program, place, file)
  const restored = await stateOf(cluster.members[0]?.url ?? '', RESPONSE_MS)
  await cluster.end()
  // Leases go on, so their keys may be gone by now.
  const shown = (kvs: readonly Kv[]) =>
    JSON.stringify(kvs.filter(({ key }) => key.startsWith(PREFIX)))
  const found = shown(restored.kvs)
  const isRight = [0, ...changes.map((_, i) => i + 1)].some(
    (count) => shown(stateAfter(start, changes.slice(0, count)).kvs) === found,
  )
  return isRight ? [] : [`a snapshot has what never was: ${found}`]
}
