/** Formats the changes that `history`, `rollback` and `import` print. */
import type { Change } from '@quorate/client'
import { clip } from '@quorate/client/internal'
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

/** Returns the lines for a planned change. A missing value means that the key does not exist. */
export function formatEdit(
  key: string | Uint8Array,
  before: Uint8Array | undefined,
  after: Uint8Array | undefined,
  paint: Paint,
): string {
  const name = printable(key)
  if (after === undefined) return `${paint('red', `- ${name}`)}\n`
  if (before !== undefined && Buffer.compare(before, after) === 0)
    return `= ${name}  ${truncate(summarizeValue(after), name.length + 4)}\n`
  if (before !== undefined)
    return `${paint('cyan', `~ ${name}`)}\n${diffValues(before, after, paint)}`
  return `${paint('green', `+ ${name}`)}  ${truncate(summarizeValue(after), name.length + 4)}\n`
}

/** The maximum number of skipped keys that are named. The machine-readable formats list all. */
const MAX_SKIPPED = 10

/** Returns the lines that report the keys that a rollback or an import skips because of a lease. */
export function formatSkipped(keys: readonly (string | Uint8Array)[]): string {
  if (keys.length === 0) return ''
  const names = keys.slice(0, MAX_SKIPPED).map((key) => truncate(`  ${clip(printable(key))}`))
  if (keys.length > MAX_SKIPPED) names.push(`  and ${keys.length - MAX_SKIPPED} more`)
  const count = keys.length === 1 ? '1 key' : `${keys.length} keys`
  return `Skipped ${count} with a lease:\n${names.join('\n')}\n`
}
