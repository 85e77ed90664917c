/** Takes a snapshot while faults are active, and restores it after the round. */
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

/** Returns a snapshot from the first member that provides one, or null if all attempts fail. */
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

/** Checks that a cluster restored from the snapshot matches some revision of the original. */
export async function checkSnapshot(
  program: Program,
  dir: string,
  snapshot: Buffer | null,
  start: State,
  changes: readonly Change[],
): Promise<readonly string[]> {
  if (snapshot === null) return ['no member provided a snapshot']
  const place = join(dir, 'restored')
  rmSync(place, { recursive: true, force: true })
  const file = join(dir, 'snapshot.db')
  writeFileSync(file, snapshot)
  const cluster = await Cluster.restore(program, place, file)
  const restored = await stateOf(cluster.members[0]?.url ?? '', RESPONSE_MS)
  await cluster.end()
  // Ignore leased keys, which may have expired since the restore.
  const shown = (kvs: readonly Kv[]) =>
    JSON.stringify(kvs.filter(({ key }) => key.startsWith(PREFIX)))
  const found = shown(restored.kvs)
  const isRight = [0, ...changes.map((_, i) => i + 1)].some(
    (count) => shown(stateAfter(start, changes.slice(0, count)).kvs) === found,
  )
  return isRight ? [] : [`the snapshot matches no revision in the history: ${found}`]
}
