/** Checks that a snapshot restores into a cluster with the same data. */
import { randomBytes } from 'node:crypto'
import { type Client, op } from '@quorate/client'
import { HashKV, Snapshot } from '@quorate/client/rpc'
import { receiveSnapshot } from '../commands/snapshot.ts'
import { CommandError } from '../errors.ts'
import { formatSize } from '../output/units.ts'
import { type Check, outcome } from './check.ts'

const PREFIX = 'restore/'
const SMALL_KEYS = 100
/** One value is large enough to split the snapshot into many chunks. */
const LARGE_VALUE_BYTES = 500_000
/** Far more than all checks write. A larger snapshot can only come from a broken server. */
const MAX_SNAPSHOT_BYTES = 32_000_000

export const checkRestore: Check = async ({ cluster, signal }) => {
  const source = await cluster.client()
  const values = [LARGE_VALUE_BYTES, ...Array(SMALL_KEYS).fill(100)].map((n) => randomBytes(n))
  const written = new Map(values.map((value, i) => [`${PREFIX}${i}`, value]))
  const puts = [...written].map(([key, value]) => op.put(key, value))
  const { revision } = await source
    .txn()
    .then(...puts)
    .commit({ signal })

  const start = performance.now()
  const snapshot = await download(source, signal)
  signal.throwIfAborted()
  const copy = await (await cluster.restoreCopy(snapshot)).client()
  const ms = Math.round(performance.now() - start)

  const entries = await copy.getAll({ prefix: PREFIX }, { signal })
  const hasSameKeys =
    new Set(entries.map(({ key }) => key)).size === written.size &&
    entries.every(({ key, value }) => written.get(key)?.equals(value))
  const hashOf = async (client: Client) => {
    // The read makes sure that the nearest member has applied the revision.
    await client.get(PREFIX, { signal })
    return (await client.call(HashKV, { revision }, { signal })).hash
  }
  const problem = hasSameKeys
    ? (await hashOf(source)) !== (await hashOf(copy)) && 'the restored history has another hash'
    : 'the restored keys differ from those that were written'
  return outcome(
    `saved and restored ${formatSize(snapshot.length)} in ${ms} ms`,
    { bytes: snapshot.length, duration_ms: ms },
    problem,
  )
}

async function download(client: Client, signal: AbortSignal): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  await receiveSnapshot(
    (listener) => client.open(Snapshot, {}, signal, listener),
    (chunk) => {
      bytes += chunk.length
      if (bytes > MAX_SNAPSHOT_BYTES)
        throw new CommandError(`the snapshot exceeds ${formatSize(MAX_SNAPSHOT_BYTES)}`)
      chunks.push(chunk)
    },
    signal,
  )
  return Buffer.concat(chunks)
}
