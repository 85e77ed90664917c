/** Takes a snapshot while faults are active, and restores it after the round. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fetchSnapshot, fetchState } from './api.ts'
import { Cluster, type Program } from './cluster.ts'
import { type Change, type Kv, type State, stateAfter } from './history.ts'
import { PREFIX } from './load.ts'

const RESPONSE_MS = 30_000
const RETRY_MS = 200
const MAX_ATTEMPTS = 50

/**
 * Requests a snapshot from each member in turn until a request succeeds. Returns null if all
 * attempts fail.
 */
export async function takeSnapshot(endpoints: readonly string[]): Promise<Buffer | null> {
  for (let i = 0; i < MAX_ATTEMPTS; i++) {
    try {
      return await fetchSnapshot(endpoints[i % endpoints.length] ?? '', RESPONSE_MS)
    } catch {
      await sleep(RETRY_MS)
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
  const restoreDir = join(dir, 'restored')
  rmSync(restoreDir, { recursive: true, force: true })
  const file = join(dir, 'snapshot.db')
  writeFileSync(file, snapshot)
  const cluster = await Cluster.restore(program, restoreDir, file)
  const restored = await fetchState(cluster.members[0]?.url ?? '', RESPONSE_MS)
  await cluster.end()
  // Ignore leased keys, which may have expired since the restore.
  const serialize = (kvs: readonly Kv[]) =>
    JSON.stringify(kvs.filter(({ key }) => key.startsWith(PREFIX)))
  const found = serialize(restored.kvs)
  const isValid = [0, ...changes.map((_, i) => i + 1)].some(
    (count) => serialize(stateAfter(start, changes.slice(0, count)).kvs) === found,
  )
  return isValid ? [] : [`the snapshot matches no revision in the history: ${found}`]
}
