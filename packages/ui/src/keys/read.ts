/** Reads and watches keys, limited to the ranges that the user may read. */
import type { Change, Entry, ReadOptions, WatchOptions } from '@quorate/client'
import { covers } from '../changes/scope.ts'
import type { Session } from '../session.ts'
import { type Raw, type Span, toBytes, toRaw } from './raw.ts'

/** If a linearizable read takes longer than this, pages show one member's data in the meantime. */
export const QUORUM_WAIT_MS = 2000

export interface Page {
  /** The entries have no values or leases. */
  readonly entries: readonly Entry[]
  /** The first key of the next page, or null if this is the last page. */
  readonly next: Raw | null
}

/** Returns the parts of a range that the user may read. */
export function readableSpans({ readable }: Session, { from, to }: Span): readonly Span[] {
  return readable
    .map((span) => ({
      from: span.from > from ? span.from : from,
      to: to === null || (span.to !== null && span.to < to) ? span.to : to,
    }))
    .filter((span) => span.to === null || span.from < span.to)
}

export function mayWrite({ writable }: Session, key: Raw): boolean {
  return covers(writable, { key })
}

export function toClientRange({ from, to }: Span) {
  return { from: toBytes(from), ...(to !== null && { to: toBytes(to) }) }
}

/** Reads the first keys of a range, without their values. */
export async function readKeys(
  session: Session,
  range: Span,
  limit: number,
  revision: bigint,
  read: ReadOptions,
): Promise<Page> {
  for (const span of readableSpans(session, range)) {
    const options = { ...read, limit, keysOnly: true, revision } as const
    const entries = await session.client.getAll(toClientRange(span), options)
    const last = entries.at(-1)
    if (last === undefined) continue
    const next = entries.more ? `${toRaw(last.keyBytes)}\0` : span.to
    return { entries, next: next === range.to ? null : next }
  }
  return { entries: [], next: null }
}

/** Counts the keys in a range at a single revision. */
export async function countKeys(
  session: Session,
  range: Span,
  at = 0n,
  read: ReadOptions = {},
): Promise<{ readonly count: number; readonly revision: bigint }> {
  let count = 0
  let revision = at
  for (const span of readableSpans(session, range)) {
    const options = { ...read, limit: 1, count: true, keysOnly: true, revision }
    const entries = await session.client.getAll(toClientRange(span), options)
    count += entries.count ?? 0
    revision ||= entries.revision
  }
  return { count, revision }
}

/**
 * Reports every change in a range until the signal is aborted. Throws if a watch fails permanently.
 */
export async function follow(
  session: Session,
  range: Span,
  options: WatchOptions,
  onChanges: (changes: readonly Change[]) => void,
): Promise<void> {
  await Promise.all(
    readableSpans(session, range).map(async (span) => {
      const watcher = await session.client.watch(toClientRange(span), options)
      for await (const { changes } of watcher.batches()) onChanges(changes)
    }),
  )
}
