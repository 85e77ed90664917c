/** Changes of files: shown before they are made, and made all or not at all. */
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

/** As `diff -u` and git say it. */
export function differenceOf({ file, before, after }: Edit, paint: Paint): string {
  const name = relative('', file)
  const head = [`--- ${name}`, `+++ ${name}`].map((line) => `${paint('bold', line)}\n`)
  return head.join('') + diffTexts(printable(before, true), printable(after, true), paint)
}

/** If one can't be written, those before it are as they were. */
export function applyAll(edits: readonly Edit[]): void {
  const done: Edit[] = []
  try {
    for (const edit of edits) {
      if (readFileSync(edit.file, 'utf8') !== edit.before)
        throw new Error(`${relative('', edit.file)} was changed meanwhile`)
      replace(edit.file, edit.after)
      done.push(edit)
    }
  } catch (error) {
    for (const { file, before } of done) replace(file, before)
    throw new CommandError(`Nothing is changed: ${(error as Error).message}`)
  }
}

/** Whole or not at all. */
function replace(file: string, text: string): void {
  const part = `${file}.${process.pid}`
  try {
    writeFileSync(part, text, { mode: statSync(file).mode })
    renameSync(part, file)
  } finally {
    rmSync(part, { force: true })
  }
}
