import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { diffValues } from '../output/diff.ts'
import { show } from '../output/show.ts'
import { type Paint, paintFor, print, printable, truncate } from '../output/terminal.ts'
import { summarizeValue } from '../output/values.ts'
import { parseInteger } from '../ranges.ts'
import { keyHistory, progressPolling, type Version } from '../versions.ts'

interface HistoryOptions {
  readonly limit?: bigint
  readonly diff?: boolean
}

export function register(program: Command): void {
  const command = program
    .command('history')
    .argument('<key>')
    .description(
      `Show the previous versions of a key, newest first.

History goes back to the last compaction. Use "quorate show KEY@REVISION" to read a full value.`,
    )
    .option('--limit <n>', 'maximum number of versions, or 0 for all (default: 20)', parseInteger)
    .option('--diff', 'show a diff for each version')
    .action(async (key: string, options: HistoryOptions) => {
      const { limit = 20n, diff = false } = options
      const versions = keyHistory(await connect(command, progressPolling()), key)
      if (globalsOf(command).writeOut === 'simple')
        return printHistory(key, versions, Number(limit), diff)
      const rows: object[] = []
      for await (const version of versions) {
        if (limit > 0n && rows.length >= limit) break
        rows.push(rowOf(version))
      }
      show(command, { simple: () => '', json: () => rows })
    })
  example(command, 'quorate history flags/dark', 'quorate history flags/dark --diff --limit 3')
}

function rowOf(version: Version): object {
  const { type, revision } = version
  if (version.type !== 'put') return { type, revision }
  const { version: number, value, lease } = version.entry
  return { type, revision, version: number, value, ...(lease > 0n && { lease }) }
}

async function printHistory(
  key: string,
  versions: AsyncIterable<Version>,
  limit: number,
  withDiff: boolean,
): Promise<void> {
  const paint = paintFor(process.stdout)
  let printed = 0
  /**
   * The version waiting to be printed. Its diff cannot be shown until the next older version has
   * been fetched.
   */
  let newer: Version | undefined
  const next = async (older?: Version) => {
    if (newer !== undefined) await print(formatVersion(newer, paint))
    if (
      withDiff &&
      newer !== undefined &&
      newer.type !== 'compacted' &&
      older?.type !== 'compacted'
    )
      await print(`${diffValues(bytesOf(older), bytesOf(newer), paint)}\n`)
    newer = older
  }
  for await (const version of versions) {
    await next(version)
    if (printed++ === limit && limit > 0)
      return print(paint('dim', 'Use --limit 0 to show older versions.\n'))
  }
  if (newer === undefined) throw new CommandError(`no history found for key ${printable(key)}`)
  await next()
}

function bytesOf(version: Version | undefined): Uint8Array | undefined {
  return version?.type === 'put' ? version.entry.value : undefined
}

function formatVersion(version: Version, paint: Paint): string {
  const revision = paint('magenta', String(version.revision).padEnd(8))
  if (version.type === 'compacted')
    return paint('dim', `History before revision ${version.revision} has been compacted.\n`)
  if (version.type === 'deleted') return `${revision} ${paint('red', 'deleted')}\n`
  const { value, lease } = version.entry
  const suffix = lease > 0n ? ` (lease ${lease.toString(16)})` : ''
  return `${revision} ${truncate(summarizeValue(value), 9 + suffix.length)}${paint('dim', suffix)}\n`
}
