import { spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { indentJson, isJsonContainer, minifyJson } from '@quorate/client/internal'
import { applyPatch, structuredPatch } from 'diff'
import { CommandError } from './errors.ts'
import { DIFF_LIMITS } from './output/diff.ts'

/** A temporary file in which the user edits a value. It exists until `remove` is called. */
export class EditBuffer {
  readonly file: string
  /** The initial content of the file. */
  #initial: string
  readonly #isJSON: boolean
  readonly #isOneLine: boolean
  /**
   * Whether the value ended with a newline. Editors add one, which would change a value like `on`.
   */
  readonly #hasFinalNewline: boolean

  constructor(key: string, value: Uint8Array | undefined) {
    const text = Buffer.from(value ?? []).toString()
    this.#isJSON = isJsonContainer(text)
    this.#isOneLine = this.#isJSON && minifyJson(text) === text
    this.#hasFinalNewline = text.endsWith('\n')
    this.#initial = this.#format(value)
    const name = key.replace(/[^\w.-]+/g, '-').replace(/^[.-]+/, '')
    const suffix = this.#isJSON && !name.endsWith('.json') ? '.json' : ''
    const dir = mkdtempSync(join(tmpdir(), 'quorate-edit-'))
    this.file = join(dir, `${name.slice(-80) || 'value'}${suffix}`)
    writeFileSync(this.file, this.#initial, { mode: 0o600 })
  }

  /** Opens the editor and resolves when it exits. */
  async open(): Promise<void> {
    const editor = process.env.VISUAL || process.env.EDITOR || 'vi'
    // Let the editor handle Ctrl-C.
    const ignore = (): void => {}
    process.on('SIGINT', ignore)
    try {
      await new Promise<void>((resolve, reject) => {
        const child = spawn(`${editor} "${this.file}"`, { shell: true, stdio: 'inherit' })
        child.on('error', reject)
        child.on('exit', (code) =>
          code === 0
            ? resolve()
            : reject(
                new CommandError(
                  `${editor} exited with an error. The key was not changed.`,
                  1,
                  EDITOR_ADVICE,
                ),
              ),
        )
      })
    } finally {
      process.off('SIGINT', ignore)
    }
  }

  /** The value that the file currently holds. */
  get value(): Uint8Array {
    const text = readFileSync(this.file, 'utf8')
    if (this.#isOneLine && isJsonContainer(text)) return Buffer.from(minifyJson(text))
    // Preserve the exact bytes, whichever encoding the editor used.
    const bytes = readFileSync(this.file, 'latin1')
    return Buffer.from(this.#hasFinalNewline ? bytes : bytes.replace(/\r?\n$/, ''), 'latin1')
  }

  /**
   * Describes a problem that suggests the content should not be saved. Undefined if there is no
   * problem.
   */
  get problem(): string | undefined {
    const text = readFileSync(this.file, 'utf8')
    if (text.startsWith(CONFLICT_MARKER)) return 'The value still contains conflict markers'
    return this.#isJSON && !isJsonContainer(text) ? 'The value is no longer valid JSON' : undefined
  }

  get isChanged(): boolean {
    return readFileSync(this.file, 'utf8') !== this.#initial
  }

  /**
   * Applies the user's changes since `base` to the current value. If they conflict, writes both
   * versions with conflict markers.
   */
  merge(base: Uint8Array | undefined, current: Uint8Array | undefined): void {
    const [from, theirs] = [this.#format(base), this.#format(current)]
    const mine = readFileSync(this.file, 'utf8')
    const patch = structuredPatch('', '', from, mine, '', '', { context: 1, ...DIFF_LIMITS })
    const both = `${CONFLICT_MARKER}${theirs}=======\n${mine}>>>>>>> yours\n`
    writeFileSync(this.file, (patch && applyPatch(theirs, patch)) || both)
  }

  remove(): void {
    rmSync(dirname(this.file), { recursive: true, force: true })
  }

  /** Formats a value for the editor. */
  #format(value: Uint8Array | undefined): string {
    const text = Buffer.from(value ?? []).toString()
    const raw = (this.#isOneLine ? indentJson(text) : null) ?? text
    return raw === '' || raw.endsWith('\n') ? raw : `${raw}\n`
  }
}

const CONFLICT_MARKER = '<<<<<<< current\n'
const EDITOR_ADVICE = 'To use another editor, run: EDITOR=nano quorate edit KEY'
