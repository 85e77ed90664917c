import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { show } from '../output/show.ts'
import { type Paint, paintFor, print, printable } from '../output/terminal.ts'
import { parseInteger, usageError } from '../ranges.ts'
import { type Branch, type Rest, readTree } from '../tree.ts'

interface LsOptions {
  readonly depth?: bigint
  readonly limit?: bigint
  readonly separator: string
  readonly rev?: bigint
}

/** The default number of entries per subfolder with `-w simple`. Other formats list everything. */
const LIMIT = 10

export function register(program: Command): void {
  const command = program
    .command('ls')
    .argument('[prefix]', 'key prefix to list', '')
    .description(
      `List keys as a tree, with the number of keys in each folder.

Keys that are not displayed are counted but not fetched, so this is fast for large key spaces.`,
    )
    .option('--depth <n>', 'number of levels to show (default: 2)', parseInteger)
    .option(
      '--limit <n>',
      `maximum entries per subfolder, or 0 for all (default: ${LIMIT})`,
      parseInteger,
    )
    .option('--separator <text>', 'folder separator in keys', '/')
    .option('--rev <revision>', 'list keys as of this revision', parseInteger)
    .action((prefix: string, options: LsOptions) => list(command, prefix, options))
  example(
    command,
    'quorate ls',
    'quorate ls flags/ --depth 3',
    'quorate ls --depth 1 -w json | jq .',
  )
}

async function list(command: Command, prefix: string, options: LsOptions): Promise<void> {
  const { writeOut } = globalsOf(command)
  const { separator, rev, depth = 2n, limit = writeOut === 'simple' ? LIMIT : 0n } = options
  if (separator === '') throw usageError('--separator must not be empty')
  if (depth < 1n) throw usageError('--depth must be at least 1')
  const { count, branches } = await readTree(await connect(command), Buffer.from(prefix), {
    separator,
    depth: Number(depth),
    limit: Number(limit) || Number.POSITIVE_INFINITY,
    revision: rev,
  })
  if (writeOut !== 'simple') {
    const rows: object[] = []
    for await (const branch of branches)
      if ('key' in branch) rows.push({ key: branch.key, count: branch.count })
    return show(command, {
      simple: () => '',
      json: () => ({ count, keys: rows }),
      rows: () => rows,
    })
  }
  const paint = paintFor(process.stdout)
  await print(`${paint('bold', printable(prefix) || 'all keys')} ${paint('dim', `(${count})`)}\n`)
  for await (const branch of branches) await print(`${formatBranch(branch, paint)}\n`)
}

function formatBranch(branch: Branch | Rest, paint: Paint): string {
  const { lasts } = branch
  const guides = lasts.map((isLast, i) =>
    i === lasts.length - 1 ? (isLast ? '└─ ' : '├─ ') : isLast ? '   ' : '│  ',
  )
  const before = paint('dim', guides.join(''))
  if ('rest' in branch)
    return before + paint('dim', `… ${branch.rest} more keys (use --limit 0 to show all)`)
  const name = printable(branch.name)
  if (branch.count === undefined) return before + (name || paint('dim', '(no name)'))
  return `${before}${paint('cyan', name)} ${paint('dim', `(${branch.count})`)}`
}
