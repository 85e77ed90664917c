import type { Client, Entry } from '@quorate/client'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError } from '../errors.ts'
import { example } from '../help.ts'
import { diffValues } from '../output/diff.ts'
import { show } from '../output/show.ts'
import { type Paint, paintFor, printable } from '../output/terminal.ts'
import { keyHistory, parseKeyAtRevision, progressPolling } from '../versions.ts'

/** One side of a diff: a key at some revision, and its label. */
interface Side {
  readonly name: string
  readonly entry: Entry | null
}

export function register(program: Command): void {
  const command = program
    .command('diff')
    .argument('<key@revision>', 'key and revision to compare')
    .argument('[other[@revision]]', 'key to compare it with (default: the current value)')
    .description(
      `Show a line diff between two values.

JSON is formatted first. Without a revision, a key is compared with its previous version.`,
    )
    .action(async (target: string, other: string | undefined) => {
      const client = await connect(command, progressPolling())
      const [before, after] = await loadSides(client, target, other)
      if (before.entry === null && after.entry === null)
        throw new CommandError(`key not found: ${printable(target)}`, 1, HISTORY_ADVICE)
      const value = ({ entry }: Side) => entry && { revision: entry.revision, value: entry.value }
      show(command, {
        simple: () => ({ styled: renderDiff(before, after, paintFor(process.stdout)) }),
        json: () => ({ before: value(before), after: value(after) }),
      })
    })
  example(
    command,
    'quorate diff flags/dark',
    'quorate diff flags/dark@17',
    'quorate diff staging/limits production/limits',
  )
}

const HISTORY_ADVICE = 'Run "quorate history KEY" to list the revisions of a key.'

async function loadSides(client: Client, target: string, other?: string): Promise<[Side, Side]> {
  const first = parseKeyAtRevision(target)
  if (other !== undefined || first.revision !== undefined)
    return Promise.all([loadSide(client, target), loadSide(client, other ?? `${first.key}@`)])
  const sides: Side[] = []
  for await (const version of keyHistory(client, first.key)) {
    if (version.type === 'compacted') break
    const entry = version.type === 'put' ? version.entry : null
    sides.unshift({ name: `${first.key}@${version.revision}`, entry })
    if (sides.length === 2) break
  }
  const missing = { name: `${first.key}@`, entry: null }
  const [before = missing, after = missing] = sides.length === 1 ? [missing, ...sides] : sides
  return [before, after]
}

async function loadSide(client: Client, name: string): Promise<Side> {
  const { key, revision } = parseKeyAtRevision(name)
  return { name, entry: await client.get(key, { revision }) }
}

function renderDiff(before: Side, after: Side, paint: Paint): string {
  const difference = diffValues(before.entry?.value, after.entry?.value, paint)
  const head = ({ name, entry }: Side) =>
    paint('bold', printable(name)) + (entry === null ? ' (not found)' : '')
  return difference === ''
    ? 'No differences.\n'
    : `--- ${head(before)}\n+++ ${head(after)}\n${difference}`
}
