/** Exports keys to a file. */
import { formatItem } from '@quorate/client/internal'
import type { Session } from '../session.ts'
import { prefixEnd, type Raw } from './raw.ts'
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
        else parts.push(formatItem({ key: keyBytes.subarray(prefix.length), value }))
      }
      onProgress(parts.length)
    }
  }
  const text = parts.length === 0 ? '{}\n' : `{\n${parts.join(',\n')}\n}\n`
  return { file: new Blob([text], { type: 'application/json' }), count: parts.length, skipped }
}
