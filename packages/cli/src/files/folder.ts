/**
 * Maps a key to a file path. For example, `flags/dark` becomes the file `dark` in the directory
 * `flags`. Keys are untrusted, so the mapping ensures that a path stays inside the target directory
 * and that no two keys share a file.
 *
 * Everything except ASCII letters, digits and safe punctuation is percent-encoded. A leading dot is
 * encoded too, so that a key cannot become `..` or `.git`. A trailing `%` is ignored on import.
 * This allows both `a` and `a/b` to be exported, and lets the key `a/` be stored as a file inside
 * the directory `a`.
 */
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { basename, join, relative, sep } from 'node:path'
import { ImportError, type Item } from '@quorate/client/internal'
import { CommandError, EXIT, fileError } from '../errors.ts'
import { printable } from '../output/terminal.ts'

function keyToPath(key: Uint8Array): string[] {
  const text = Buffer.from(key).toString('latin1')
  return text.split('/').map((part) => {
    const name = part.replace(/^\.|\.$|[^\w.@+=,-]/g, (char) => {
      const code = char.charCodeAt(0).toString(16).padStart(2, '0')
      return `%${code.toUpperCase()}`
    })
    return name === '' ? '%' : name
  })
}

function pathToKey(names: readonly string[]): Uint8Array {
  const parts = names.map((name) =>
    Buffer.from(name)
      .toString('latin1')
      .replace(/%+$/, '')
      .replace(/%([\dA-F]{2})/gi, (_, code: string) =>
        String.fromCharCode(Number.parseInt(code, 16)),
      ),
  )
  return Buffer.from(parts.join('/'), 'latin1')
}

/** Writes one file per key. The directory must be new or empty. */
export async function writeFolder(root: string, items: AsyncIterable<Item>): Promise<void> {
  mkdirSync(root, { recursive: true })
  if (readdirSync(root).length > 0)
    throw new CommandError(
      `${root} is not empty`,
      1,
      'Choose another directory, or empty it first.',
    )
  const folders = new Map<string, string>()
  for await (const { key, value } of items) {
    const names = keyToPath(key)
    const name = names.pop() ?? '%'
    try {
      const within = names.join('/')
      const folder = folders.get(within) ?? names.reduce(ensureFolder, root)
      folders.set(within, folder)
      firstFree(join(folder, name), (file) =>
        writeFileSync(file, value, { flag: 'wx', mode: 0o600 }),
      )
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException
      const reason = code === 'ENAMETOOLONG' ? 'the file name is too long' : message
      throw new CommandError(
        `cannot export ${printable(key)}: ${reason}`,
        1,
        'Export to JSON, which supports any key.',
      )
    }
  }
}

/**
 * Finds or creates a subdirectory. It uses another name if this name is taken by a file or, on a
 * case-insensitive file system, by a different directory.
 */
function ensureFolder(parent: string, name: string): string {
  return firstFree(join(parent, name), (folder) => {
    if (!isFolder(folder)) mkdirSync(folder, { mode: 0o700 })
  })
}

function isFolder(path: string): boolean {
  const isDirectory = statSync(path, { throwIfNoEntry: false })?.isDirectory()
  return isDirectory === true && basename(realpathSync.native(path)) === basename(path)
}

/**
 * Calls `create` with `path`, appending `%` until the name is free. Returns the path that it used.
 */
function firstFree(path: string, create: (path: string) => void): string {
  for (let free = path; ; free += '%')
    try {
      create(free)
      return free
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    }
}

/**
 * Reads one key per file, and passes the keys of hidden files and directories to `onHidden`. Throws
 * if it cannot read any other entry.
 */
export function readFolder(root: string, onHidden?: (key: Uint8Array) => void): readonly Item[] {
  const top = realpathSync(root)
  const folders = new Set<string>()
  const read = (names: readonly string[]): Item[] => {
    const path = join(root, ...names)
    const key = pathToKey(names)
    if (names.at(-1)?.startsWith('.')) {
      if (!names.at(-1)?.startsWith(KUBERNETES_PREFIX)) onHidden?.(key)
      return []
    }
    const real = reading(path, () => realpathSync(path))
    // Otherwise, a link in a repository could publish a secret of the machine or of `.git`.
    if (relative(top, real).split(sep).some(isOutOfReach))
      throw new ImportError(`${path} links to a hidden file, or to a file outside ${root}`)
    const stats = statSync(real)
    if (stats.isFile())
      return [
        {
          key,
          // Read lazily, because the files may not all fit in memory.
          get value() {
            return reading(path, () => readFileSync(real))
          },
        },
      ]
    if (!stats.isDirectory()) throw new ImportError(`${path} is not a regular file or a directory`)
    if (folders.has(real)) throw new ImportError(`a link makes ${path} appear more than once`)
    folders.add(real)
    return reading(path, () => readdirSync(real)).flatMap((name) => read([...names, name]))
  }
  if (!statSync(top).isDirectory()) throw new ImportError(`${root} is not a directory`)
  return read([])
}

/** In a mounted ConfigMap or Secret, each file links into a directory whose name starts so. */
const KUBERNETES_PREFIX = '..'

function isOutOfReach(name: string): boolean {
  return name === '..' || (name.startsWith('.') && !name.startsWith(KUBERNETES_PREFIX))
}

function reading<T>(path: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw fileError(path, error, EXIT.badInput)
  }
}
