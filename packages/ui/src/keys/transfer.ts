/** Exports keys to a file and imports them. */
import { type Entry, op } from '@quorate/client'
import type { Session } from '../session.ts'
import { type Item, lineOf } from './item.ts'
import { endOf, type Raw, toBytes, toRaw } from './raw.ts'
import { rangeOf, spansIn } from './reading.ts'

export interface Exported {
  readonly file: Blob
  readonly count: number
  /**
   * The number of keys skipped because they have a lease, and would never expire after an import.
   */
  readonly leftOut: number
}

/** Exports all keys with a prefix at a single revision, with the prefix removed. */
export async function exportKeys(
  session: Session,
  prefix: Raw,
  onProgress: (count: number) => void,
): Promise<Exported> {
  const parts: string[] = []
  let leftOut = 0
  let revision: bigint | undefined
  for (const span of spansIn(session, { from: prefix, to: endOf(prefix) })) {
    for await (const page of session.client.list(rangeOf(span), { revision }).pages()) {
      revision = page.revision
      for (const { keyBytes, value, lease } of page) {
        if (lease !== 0n) leftOut++
        else parts.push(lineOf({ key: toRaw(keyBytes).slice(prefix.length), value }))
      }
      onProgress(parts.length)
    }
  }
  const text = parts.length === 0 ? '{}\n' : `{\n${parts.join(',\n')}\n}\n`
  return { file: new Blob([text], { type: 'application/json' }), count: parts.length, leftOut }
}

/** A key that an import would write, with its current entry. */
export interface Difference {
  readonly key: Raw
  readonly value: Uint8Array
  /** Null if the key is new. */
  readonly entry: Entry | null
}

/** These stay below etcd's transaction limits of 128 operations and 1.5 MiB. */
const MOST_OPERATIONS = 100
const MOST_BYTES = 500_000

/** Returns the items whose key is missing or has a different value. */
export async function differencesOf(
  { client }: Session,
  prefix: Raw,
  items: readonly Item[],
): Promise<readonly Difference[]> {
  const found: Difference[] = []
  for (let i = 0; i < items.length; i += MOST_OPERATIONS) {
    const part = items.slice(i, i + MOST_OPERATIONS)
    const gets = part.map(({ key }) => op.get(toBytes(prefix + key)))
    const { results } = await client
      .txn()
      .then(...gets)
      .commit()
    part.forEach(({ key, value }, at) => {
      const entry = results[at] ?? null
      if (entry === null || toRaw(entry.value) !== toRaw(value))
        found.push({ key: prefix + key, value, entry })
    })
  }
  return found
}

/**
 * Writes the changes in batches until the signal is aborted, and returns the number of keys
 * written. Throws if a key has changed since the preview. Earlier batches are not rolled back.
 */
export async function importKeys(
  { client }: Session,
  differences: readonly Difference[],
  signal: AbortSignal,
  onProgress: (count: number) => void,
): Promise<number> {
  let done = 0
  for (const part of partsOf(differences)) {
    if (signal.aborted) break
    let transaction = client.txn()
    for (const { key, entry } of part)
      transaction = transaction.and(toBytes(key), 'mod', '==', entry?.revision ?? 0n)
    const { succeeded } = await transaction
      .then(
        ...part.map(({ key, value, entry }) =>
          op.put(toBytes(key), value, { lease: entry?.lease }),
        ),
      )
      .commit()
    if (!succeeded)
      throw new Error(
        `Some keys changed after the preview, so the import stopped. Keys written: ${done}. Select the file again to import the rest.`,
      )
    done += part.length
    onProgress(done)
  }
  return done
}

function partsOf(differences: readonly Difference[]): readonly (readonly Difference[])[] {
  const parts: Difference[][] = []
  let room = 0
  for (const one of differences) {
    const last = parts.at(-1)
    const size = one.key.length * 2 + one.value.length
    if (last === undefined || last.length === MOST_OPERATIONS || size > room) {
      parts.push([one])
      room = MOST_BYTES - size
    } else {
      last.push(one)
      room -= size
    }
  }
  return parts
}
