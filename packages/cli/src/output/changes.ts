/** Formats the changes that `history` and `rollback` print. */
import type { Change } from '@quorate/client'
import { diffValues } from './diff.ts'
import { type Paint, printable, truncate } from './terminal.ts'
import { summarizeValue } from './values.ts'

/** Returns a change as a row for the machine-readable formats. */
export function changeRow({ keyBytes: key, entry }: Change): object {
  if (entry === null) return { type: 'deleted', key }
  const { version, value, lease } = entry
  return {
    type: 'put',
    key,
    ...(version > 0 && { version }),
    value,
    ...(lease !== 0n && { lease }),
  }
}

/** Returns an indented line for a change, followed by a diff if `withDiff` is set. */
export function formatChange(change: Change, withDiff: boolean, paint: Paint): string {
  const { keyBytes, entry, previous } = change
  const key = printable(keyBytes)
  const diff = withDiff ? diffValues(previous?.value, entry?.value, paint) : ''
  if (entry === null) return `  ${key}  ${paint('red', 'deleted')}\n${diff}`
  const lease = entry.lease === 0n ? '' : ` (lease ${entry.lease.toString(16)})`
  const line = truncate(`  ${key}  ${summarizeValue(entry.value)}`, lease.length)
  return `${line}${paint('dim', lease)}\n${diff}`
}
