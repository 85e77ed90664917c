import { type Client, type Entry, op, QuorateError } from '@quorate/client'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { EditBuffer } from '../edit-buffer.ts'
import { CommandError, EXIT } from '../errors.ts'
import { example, prose } from '../help.ts'
import { diffValues } from '../output/diff.ts'
import { paintFor, printable } from '../output/terminal.ts'
import { isText } from '../output/values.ts'
import { choose } from '../prompt.ts'

export function register(program: Command): void {
  const command = program
    .command('edit')
    .argument('<key>')
    .description(
      prose(`Edit a value in $VISUAL, $EDITOR or vi.

The value is saved only if the key has not changed in the meantime. If it has, you can merge,
overwrite or quit. Single-line JSON is formatted for editing and saved as a single line.`),
    )
    .action(async (key: string) => {
      const client = await connect(command)
      const entry = await client.get(key)
      if (entry !== null && !isText(entry.value))
        throw new CommandError(
          `cannot edit ${printable(key)}: the value is binary`,
          EXIT.badInput,
          BINARY_ADVICE,
        )
      const draft = new EditBuffer(key, entry?.value)
      try {
        process.stdout.write(`${await edit(client, key, entry, draft)}\n`)
      } catch (error) {
        if (!draft.isChanged) draft.remove()
        else process.stderr.write(`Your changes are saved in ${draft.file}\n`)
        throw error
      }
      draft.remove()
    })
  example(command, 'quorate edit flags/beta', 'EDITOR="code --wait" quorate edit limits')
}

const BINARY_ADVICE = `Edit it as a file instead:
quorate show KEY --raw > FILE, then: quorate put KEY < FILE`

/** Runs the editor until the value is saved or unchanged, and returns a status message. */
async function edit(
  client: Client,
  key: string,
  entry: Entry | null,
  draft: EditBuffer,
): Promise<string> {
  let base = entry
  for (let choice = 'e'; ; ) {
    if (choice === 'e') await draft.open()
    const { problem, value } = draft
    if (choice === 'e' && problem !== undefined) {
      choice = await choose(`${problem}. Edit again, put it anyway, or quit?`, 'epq')
      if (choice === 'e') continue
      if (choice === 'q') throw new CommandError(`${problem}. The key was not changed.`)
    }
    if (Buffer.compare(value, base?.value ?? new Uint8Array()) === 0) return 'No changes.'
    const revision = await putUnlessChanged(client, key, value, base)
    if (revision !== undefined) return `Saved at revision ${revision}.`
    const current = await client.get(key)
    if (isSame(base, current)) {
      // The key was rewritten with the same value, or only its lease changed.
      base = current
      choice = 'o'
      continue
    }
    printConflict(key, base, current)
    choice = await choose('Edit the merged value, overwrite their change, or quit?', 'eoq')
    if (choice === 'q')
      throw new CommandError('Another client changed the key. Your changes were not applied.')
    if (choice === 'e') draft.merge(base?.value, current?.value)
    base = current
  }
}

function isSame(a: Entry | null, b: Entry | null): boolean {
  if (a === null || b === null) return a === b
  return Buffer.compare(a.value, b.value) === 0
}

/** Returns the revision of the write, or undefined if the key no longer matches `base`. */
async function putUnlessChanged(
  client: Client,
  key: string,
  value: Uint8Array,
  base: Entry | null,
): Promise<bigint | undefined> {
  const condition = op.compare(key, 'mod', '==', base?.revision ?? 0n)
  try {
    const options = { if: condition, ...(base !== null && { lease: base.lease }) }
    return (await client.put(key, value, options)).revision
  } catch (error) {
    if (error instanceof QuorateError && error.code === 'FAILED_PRECONDITION') return undefined
    throw error
  }
}

function printConflict(key: string, base: Entry | null, current: Entry | null): void {
  const action = current === null ? 'deleted' : 'changed'
  process.stderr.write(
    `Another client ${action} ${printable(key)} while you were editing:\n${diffValues(base?.value, current?.value, paintFor(process.stderr))}`,
  )
}
