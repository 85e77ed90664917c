/** Exports keys to a file and imports them. */
import { type Entry, op } from '@quorate/client'
import type { Session } from '../session.ts'
import { formatItem, type Item } from './item.ts'
import { prefixEnd, type Raw, toBytes, toRaw } from './raw.ts'
import { readableSpans, toClientRange } from './read.ts'

export interface Exported {
  readonly file: Blob
  readonly count: number
  /**
   * The number of keys skipped because they have a lease. If they were imported, they would never
   * expire.
   */
  readonly skipped: number
}

/** Exports all keys with a prefix at a single revision, with the prefix removed. */
export async function exportKeys(
  session: Session,
  prefix: Raw,
  onProgress: (count: number) => void,
): Promise<Exported> {
  const parts: string[] = []
  let skipped = 0
  let revision: bigint | undefined
  for (const span of readableSpans(session, { from: prefix, to: prefixEnd(prefix) })) {
    for await (const page of session.client.list(toClientRange(span), { revision }).pages()) {
      revision = page.revision
      for (const { keyBytes, value, lease } of page) {
        if (lease !== 0n) skipped++
        else parts.push(formatItem({ key: toRaw(keyBytes).slice(prefix.length), value }))
      }
      onProgress(parts.length)
    }
  }
  const text = parts.length === 0 ? '{}\n' : `{\n${parts.join(',\n')}\n}\n`
  return { file: new Blob([text], { type: 'application/json' }), count: parts.length, skipped }
}

/** A key that an import would write, with its current entry. */
export interface ImportChange {
  readonly key: Raw
  readonly value: Uint8Array
  /** Null if the key is new. */
  readonly entry: Entry | null
}

/** These stay below etcd's transaction limits of 128 operations and 1.5 MiB. */
const MAX_TXN_OPS = 100
const MAX_TXN_BYTES = 500_000

/** Returns the items whose key is missing or has a different value. */
export async function planImport(
  { client }: Session,
  prefix: Raw,
  items: readonly Item[],
): Promise<readonly ImportChange[]> {
  const changes: ImportChange[] = []
  for (let i = 0; i < items.length; i += MAX_TXN_OPS) {
    const batch = items.slice(i, i + MAX_TXN_OPS)
    const gets = batch.map(({ key }) => op.get(toBytes(prefix + key)))
    const { results } = await client
      .txn()
      .then(...gets)
      .commit()
    batch.forEach(({ key, value }, at) => {
      const entry = results[at] ?? null
      if (entry === null || toRaw(entry.value) !== toRaw(value))
        changes.push({ key: prefix + key, value, entry })
    })
  }
  return changes
}

/**
 * Writes the changes in batches until the signal is aborted, and returns the number of keys
 * written. Throws if a key has changed since the preview. Earlier batches are not rolled back.
 */
export async function importKeys(
  { client }: Session,
  differences: readonly ImportChange[],
  signal: AbortSignal,
  onProgress: (count: number) => void,
): Promise<number> {
  let done = 0
  for (const batch of splitIntoBatches(differences)) {
    if (signal.aborted) break
    let transaction = client.txn()
    for (const { key, entry } of batch)
      transaction = transaction.and(toBytes(key), 'mod', '==', entry?.revision ?? 0n)
    const { succeeded } = await transaction
      .then(
        ...batch.map(({ key, value, entry }) =>
          op.put(toBytes(key), value, { lease: entry?.lease }),
        ),
      )
      .commit()
    if (!succeeded)
      throw new Error(
        `Some keys changed after the preview, so the import stopped. Keys written: ${done}. Select the file again to import the rest.`,
      )
    done += batch.length
    onProgress(done)
  }
  return done
}

function splitIntoBatches(
  differences: readonly ImportChange[],
): readonly (readonly ImportChange[])[] {
  const parts: ImportChange[][] = []
  let capacity = 0
  for (const change of differences) {
    const last = parts.at(-1)
    const size = change.key.length * 2 + change.value.length
    if (last === undefined || last.length === MAX_TXN_OPS || size > capacity) {
      parts.push([change])
      capacity = MAX_TXN_BYTES - size
    } else {
      last.push(change)
      capacity -= size
    }
  }
  return parts
}
