import type { Change } from '@quorate/client'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { displayValue, encodeKey } from '../files/items.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { diffValues } from '../output/diff.ts'
import { show } from '../output/show.ts'
import { type Paint, paintFor, print, printable, truncate } from '../output/terminal.ts'
import { summarizeValue } from '../output/values.ts'

export function register(program: Command): void {
  const command = program
    .command('tail')
    .argument('[prefix]', 'key prefix to follow', '')
    .description(
      `Follow changes to keys, one line per change.

Prints the time, revision, key and value of each change until interrupted.`,
    )
    .option('--diff', 'show a diff for each change')
    .action(async (prefix: string, { diff = false }: { readonly diff?: boolean }) => {
      const client = await connect(command)
      const watcher = await client.watch({ prefix }, { previous: diff })
      const paint = paintFor(process.stdout)
      if (process.stderr.isTTY) printStart()
      for await (const change of watcher) {
        const time = new Date()
        if (globalsOf(command).writeOut !== 'simple') {
          show(command, { simple: () => '', json: () => rowOf(change, time) })
          continue
        }
        await print(`${formatChange(change, time, paint)}\n`)
        const { previous, entry } = change
        if (diff) await print(`${diffValues(previous?.value, entry?.value, paint)}\n`)
      }
    })
  example(command, 'quorate tail flags/', 'quorate tail --diff', 'quorate tail -w jsonl | jq .')
}

function printStart(): void {
  const text = 'Watching for changes. Press Ctrl-C to stop.\n'
  process.stderr.write(paintFor(process.stderr)('dim', text))
}

function rowOf({ type, keyBytes, revision, entry }: Change, time: Date): object {
  const value = entry === null ? undefined : displayValue(entry.value)
  return { time: time.toISOString(), type, key: encodeKey(keyBytes), revision, value }
}

function formatChange(
  { type, keyBytes, revision, entry }: Change,
  time: Date,
  paint: Paint,
): string {
  const clock = time.toTimeString().slice(0, 8)
  const key = printable(keyBytes)
  const before = `${clock}  ${revision}  ${key}  `
  // Highlight newly created keys.
  const style = type === 'delete' ? 'red' : entry?.version === 1 ? 'green' : 'cyan'
  const value =
    entry === null ? paint('red', 'deleted') : truncate(summarizeValue(entry.value), before.length)
  return `${paint('dim', clock)}  ${paint('magenta', `${revision}`)}  ${paint(style, key)}  ${value}`
}
