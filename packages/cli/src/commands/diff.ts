import type { Client, Entry } from '@quorate/client'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError } from '../errors.ts'
import { example } from '../help.ts'
import { differenceOf } from '../output/difference.ts'
import { show } from '../output/show.ts'
import { type Paint, paintFor, printable } from '../output/terminal.ts'
import { asking, keyAt, versionsOf } from '../versions.ts'

/** A key as it was at some time, by the name that says when. */
interface Side {
  readonly name: string
  readonly entry: Entry | null
}

export function register(program: Command): void {
  const command = program
    .command('diff')
    .argument('<key@revision>', 'a key as it was then')
    .argument('[other[@revision]]', 'what it is compared with; the same key as it is now')
    .description(
      `Show in which lines two values differ, JSON indented.

A key alone is compared with what it was before its last change. quorate history has the revisions.`,
    )
    .action(async (one: string, other: string | undefined) => {
      const client = await connect(command, asking())
      const [before, after] = await sidesOf(client, one, other)
      if (before.entry === null && after.entry === null)
        throw new CommandError(`${printable(one)} is not there`, 1, HISTORY)
      const value = ({ entry }: Side) => entry && { revision: entry.revision, value: entry.value }
      show(command, {
        simple: () => ({ styled: drawn(before, after, paintFor(process.stdout)) }),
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

const HISTORY = 'quorate history KEY tells what it was, and at which revisions.'

async function sidesOf(client: Client, one: string, other?: string): Promise<[Side, Side]> {
  const first = keyAt(one)
  if (other !== undefined || first.revision !== undefined)
    return Promise.all([sideOf(client, one), sideOf(client, other ?? `${first.key}@`)])
  const sides: Side[] = []
  for await (const version of versionsOf(client, first.key)) {
    if (version.type === 'compacted') break
    const entry = version.type === 'put' ? version.entry : null
    sides.unshift({ name: `${first.key}@${version.revision}`, entry })
    if (sides.length === 2) break
  }
  const nothing = { name: `${first.key}@`, entry: null }
  const [before = nothing, after = nothing] = sides.length === 1 ? [nothing, ...sides] : sides
  return [before, after]
}

async function sideOf(client: Client, name: string): Promise<Side> {
  const { key, revision } = keyAt(name)
  return { name, entry: await client.get(key, { revision }) }
}

function drawn(before: Side, after: Side, paint: Paint): string {
  const difference = differenceOf(before.entry?.value, after.entry?.value, paint)
  const head = ({ name, entry }: Side) =>
    paint('bold', printable(name)) + (entry === null ? ' (not there)' : '')
  return difference === ''
    ? 'No difference.\n'
    : `--- ${head(before)}\n+++ ${head(after)}\n${difference}`
}
