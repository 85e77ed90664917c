/** Previews a set of file edits and then applies either all of them or none. */
import { readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { relative } from 'node:path'
import { CommandError } from '../errors.ts'
import { diffTexts } from '../output/diff.ts'
import { type Paint, printable } from '../output/terminal.ts'

export interface Edit {
  readonly file: string
  readonly before: string
  readonly after: string
}

/** Formats an edit as a unified diff. */
export function diffEdit({ file, before, after }: Edit, paint: Paint): string {
  const name = relative('', file)
  const head = [`--- ${name}`, `+++ ${name}`].map((line) => `${paint('bold', line)}\n`)
  return head.join('') + diffTexts(printable(before, true), printable(after, true), paint)
}

/** Applies all edits. If one fails, rolls back the earlier ones. */
export function applyAll(edits: readonly Edit[]): void {
  const done: Edit[] = []
  try {
    for (const edit of edits) {
      if (readFileSync(edit.file, 'utf8') !== edit.before)
        throw new Error(`${relative('', edit.file)} was modified by another process`)
      replace(edit.file, edit.after)
      done.push(edit)
    }
  } catch (error) {
    for (const { file, before } of done) replace(file, before)
    throw new CommandError(`Nothing was changed: ${(error as Error).message}`)
  }
}

/** Replaces a file atomically. */
function replace(file: string, text: string): void {
  const part = `${file}.${process.pid}`
  try {
    writeFileSync(part, text, { mode: statSync(file).mode })
    renameSync(part, file)
  } finally {
    rmSync(part, { force: true })
  }
}
