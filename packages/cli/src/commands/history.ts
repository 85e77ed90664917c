import {
  type Bytes,
  type Change,
  type Client,
  type HistoryRevision,
  QuorateError,
  type Range,
} from '@quorate/client'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { changeRow, formatChange } from '../output/changes.ts'
import { show } from '../output/show.ts'
import { type Paint, paintFor, print, printable } from '../output/terminal.ts'
import { isFolder, missingPrefix } from '../prefix-hint.ts'
import { parseInteger, parseKeys, type RangeOptions, rangeOptions } from '../ranges.ts'
import { keyHistory, progressPolling, type Version } from '../versions.ts'

interface HistoryOptions extends RangeOptions {
  readonly limit?: bigint
  readonly diff?: boolean
}

/** A revision, or the point at which the complete history ends. */
type Item = HistoryRevision | { readonly compacted: bigint }

const PAGE_REVISIONS = 100

export function register(program: Command): void {
  const command = rangeOptions(program.command('history').argument('<key>')).description(
    `Show who changed a key or a range of keys, when and why, newest first.

History goes back to the last compaction. Use "quorate get KEY --rev REVISION" to read a full value.

With etcd, only one key can be shown, without times and users.`,
  )
  addHistoryOptions(command).action(showHistory)
  example(
    command,
    'quorate history flags/dark',
    'quorate history flags/ --prefix',
    'quorate history flags/dark --diff --limit 3',
  )
}

export function addHistoryOptions(command: Command): Command {
  return command
    .option('--limit <n>', 'maximum number of revisions, or 0 for all (default: 20)', parseInteger)
    .option('--diff', 'show a diff for each change')
}

export async function showHistory(key: string, options: HistoryOptions, command: Command) {
  const { limit = 20n, diff = false } = options
  const keys = parseKeys(key, options)
  const client = await connect(command, progressPolling())
  let hasRevisions = false
  async function* items() {
    for await (const item of readHistory(client, key, keys, Number(limit))) {
      hasRevisions ||= item !== 'more' && 'changes' in item
      yield item
    }
    if (!hasRevisions && keys instanceof Uint8Array && (await isFolder(client, key)))
      throw missingPrefix(key)
  }
  if (globalsOf(command).writeOut === 'simple') {
    if (await printHistory(items(), diff)) return
    throw new CommandError(`no history found for key ${printable(key)}`)
  }
  const rows: object[] = []
  for await (const item of items()) if (item !== 'more') rows.push(...rowsOf(item))
  show(command, { simple: () => '', json: () => rows })
}

/** Yields up to `limit` revisions, followed by 'more' if there are older ones. */
async function* readHistory(
  client: Client,
  key: string,
  keys: Bytes | Range,
  limit: number,
): AsyncGenerator<Item | 'more'> {
  let count = 0
  const pageSize = limit > 0 ? Math.min(limit + 1, PAGE_REVISIONS) : PAGE_REVISIONS
  for await (const item of recordedHistory(client, key, keys, pageSize)) {
    if (!('compacted' in item) && count++ === limit && limit > 0) return yield 'more'
    yield item
  }
}

async function* recordedHistory(
  client: Client,
  key: string,
  keys: Bytes | Range,
  limit: number,
): AsyncGenerator<Item> {
  let page = await client.history(keys, { limit }).catch((error: unknown) => {
    if (keys instanceof Uint8Array && isUnsupported(error)) return null
    throw error
  })
  if (page === null) return yield* versionHistory(client, key)
  let isComplete = true
  for (;;) {
    const compacted = page.compactRevision
    for (const revision of page.revisions) {
      if (isComplete && revision.revision <= compacted) yield { compacted }
      isComplete &&= revision.revision > compacted
      yield revision
    }
    if (page.next === null) break
    page = await client.history(keys, { limit, maxRevision: page.next })
  }
  if (isComplete && page.compactRevision > 0n) yield { compacted: page.compactRevision }
}

/** etcd responds with HTTP 404, which may lack a gRPC error. */
function isUnsupported(error: unknown): boolean {
  if (!(error instanceof QuorateError)) return false
  return (
    ['UNIMPLEMENTED', 'NOT_FOUND'].includes(error.code) || error.reason === 'unexpectedResponse'
  )
}

/** Reads the history of one key from a server that does not record times and users. */
async function* versionHistory(client: Client, key: string): AsyncGenerator<Item> {
  const toRevision = (version: Version, older?: Version): HistoryRevision => {
    const { revision } = version
    const previous = older?.type === 'put' ? older.entry : null
    const common = { key, keyBytes: Buffer.from(key), revision, previous }
    const change: Change =
      version.type === 'put'
        ? { ...common, type: 'put', entry: version.entry }
        : { ...common, type: 'delete', entry: null }
    const unknown = { time: null, user: null, message: null, restoredRevision: null }
    return { revision, ...unknown, cause: 'request', changes: [change], truncated: false }
  }
  let newer: Version | undefined
  for await (const version of keyHistory(client, key)) {
    if (version.type === 'compacted') yield { compacted: version.revision }
    else if (newer !== undefined) yield toRevision(newer, version)
    if (version.type !== 'compacted') newer = version
  }
  if (newer !== undefined) yield toRevision(newer)
}

function rowsOf(item: Item): object[] {
  if ('compacted' in item) return [{ type: 'compacted', revision: item.compacted }]
  const { revision, time, user, message, cause, restoredRevision, truncated } = item
  const origin = {
    time: time === null ? undefined : new Date(time).toISOString(),
    user: user ?? undefined,
    message: message ?? undefined,
    cause: cause === 'request' ? undefined : cause,
    restored_revision: restoredRevision ?? undefined,
    truncated: truncated || undefined,
  }
  return item.changes.map((change) => ({ revision, ...changeRow(change), ...origin }))
}

/** Returns whether there was anything to print. */
async function printHistory(
  items: AsyncIterable<Item | 'more'>,
  withDiff: boolean,
): Promise<boolean> {
  const paint = paintFor(process.stdout)
  const note = (text: string) => print(paint('dim', `${text}\n`))
  let isEmpty = true
  let isCompacted = false
  for await (const item of items) {
    isEmpty = false
    if (item === 'more') await note('Use --limit 0 to show older revisions.')
    else if ('compacted' in item) {
      isCompacted = true
      await note(`History before revision ${item.compacted} has been compacted.`)
    } else {
      await print(formatOrigin(item, paint))
      if (item.truncated) await note('  Some changes are not shown. Select fewer keys to see them.')
      // The previous values are gone after a compaction, so a diff would show every line as new.
      for (const change of item.changes)
        await print(formatChange(change, withDiff && !isCompacted, paint))
    }
  }
  return !isEmpty
}

function formatOrigin(item: HistoryRevision, paint: Paint): string {
  const { revision, time, user, message, cause, restoredRevision } = item
  const causes = {
    request: '',
    leaseRevoked: '(lease revoked)',
    leaseExpired: '(lease expired)',
    rollback: `(rollback to ${restoredRevision})`,
  }
  const parts = [
    paint('magenta', String(revision)),
    time === null ? '' : paint('dim', new Date(time).toISOString().replace(/\.\d+/, '')),
    paint('cyan', printable(user ?? '')),
    causes[cause],
    message === null ? '' : `"${printable(message)}"`,
  ]
  return `${parts.filter(Boolean).join('  ')}\n`
}
