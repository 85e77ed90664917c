/** Previews a set of file edits and then applies either all of them or none. */
import { readFileSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { relative } from 'node:path'
import { CommandError } from '../errors.ts'
import { diffTexts } from '../output/diff.ts'
import { type Paint, printable } from '../output/terminal.ts'

export interface Edit {
  readonly file: string
  /** Undefined for a new file. */
  readonly before?: string
  readonly after: string
}

export interface Changes {
  readonly edits: readonly Edit[]
  /** What the user has to do by hand. */
  readonly notes: readonly string[]
}

/** Formats an edit as a unified diff. */
export function diffEdit({ file, before, after }: Edit, paint: Paint): string {
  const name = relative('', file)
  const head = [`--- ${before === undefined ? '/dev/null' : name}`, `+++ ${name}`]
  return (
    head.map((line) => `${paint('bold', line)}\n`).join('') +
    diffTexts(printable(before ?? '', true), printable(after, true), paint)
  )
}

/** Applies all edits. If one fails, rolls back the earlier ones. */
export function applyAll(edits: readonly Edit[]): void {
  const done: Edit[] = []
  try {
    for (const edit of edits) {
      const { file, before, after } = edit
      if (before === undefined) writeFileSync(file, after, { flag: 'wx' })
      else if (readFileSync(file, 'utf8') === before) replace(file, after)
      else throw new Error(`${relative('', file)} was modified by another process`)
      done.push(edit)
    }
  } catch (error) {
    for (const { file, before } of done) {
      if (before === undefined) rmSync(file)
      else replace(file, before)
    }
    throw new CommandError(`Nothing was changed: ${(error as Error).message}`)
  }
}

/** Replaces a file atomically. A symbolic link keeps pointing to it. */
function replace(path: string, text: string): void {
  const file = realpathSync(path)
  const part = `${file}.${process.pid}`
  try {
    writeFileSync(part, text, { mode: statSync(file).mode })
    renameSync(part, file)
  } finally {
    rmSync(part, { force: true })
  }
}
