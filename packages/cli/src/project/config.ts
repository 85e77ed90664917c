/** Reads an app's wrangler configuration, and adds to it without changing the rest of the file. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { applyEdits, modify, parse as parseJSON } from 'jsonc-parser'
import { parse as parseTOML } from 'smol-toml'
import { CommandError } from '../errors.ts'

type Table = Readonly<Record<string, unknown>>

/**
 * A list entry to append, such as `{ path: ['services'], entry: { binding: 'A' } }`. A string entry
 * goes in a top-level list.
 */
export interface Addition {
  readonly path: readonly string[]
  readonly entry: string | Readonly<Record<string, string | object>>
}

export interface Config {
  readonly file: string
  readonly text: string
  readonly data: Table
}

/** In wrangler's order of precedence. */
const NAMES = ['wrangler.json', 'wrangler.jsonc', 'wrangler.toml']

/** Returns the path of wrangler's configuration in this directory, if there is one. */
export function configFile(dir: string, explicit?: string): string | undefined {
  const names = explicit === undefined ? NAMES : [explicit]
  return names.map((name) => join(dir, name)).find((path) => existsSync(path))
}

/** Reads the configuration that wrangler would use in this directory. Throws if there is none. */
export function findConfig(dir: string, explicit?: string): Config {
  const file = configFile(dir, explicit)
  if (file === undefined)
    throw new CommandError(
      explicit === undefined
        ? 'No wrangler.jsonc or wrangler.toml found in this directory.'
        : `${explicit}: no such file`,
      undefined,
      "Run this in your Worker's directory, or create a Worker with: npm create cloudflare@latest",
    )
  const text = readFileSync(file, 'utf8')
  return { file, text, data: parseConfig(file, text) }
}

function parseConfig(file: string, text: string): Table {
  if (!file.endsWith('.toml')) {
    const errors: object[] = []
    const data = parseJSON(text, errors as never, { allowTrailingComma: true })
    if (errors.length > 0 || typeof data !== 'object' || data === null)
      throw new CommandError(`${file} is not valid JSON`)
    return data
  }
  try {
    // Convert to plain objects, so that deep equality checks work.
    return structuredClone(parseTOML(text))
  } catch (error) {
    throw new CommandError(`${file}: ${(error as Error).message}`)
  }
}

/** Returns the list at `path`, or an empty list if there is none. */
export function listAt(data: Table, path: readonly string[]): readonly Table[] {
  const found = path.reduce<unknown>((at, name) => (at as Table | undefined)?.[name], data)
  return Array.isArray(found) ? found : []
}

/**
 * Reports whether the Worker needs the `enable_request_signal` flag to detect disconnected callers.
 * It is the default from the date below. An explicit flag, on or off, is respected.
 */
export function lacksRequestSignal(data: Table): boolean {
  const { compatibility_flags: flags, compatibility_date: date } = data
  const isSet = Array.isArray(flags) && flags.some((flag) => /^\w+_request_signal$/.test(flag))
  return !isSet && String(date ?? '') < '2026-11-17'
}

/** Reports whether the Worker's compatibility date is too old for RPC, which bindings use. */
export function lacksRpc({ compatibility_flags: flags, compatibility_date: date }: Table): boolean {
  const isSet = Array.isArray(flags) && flags.includes('rpc')
  return !isSet && date !== undefined && String(date) < '2024-04-03'
}

/**
 * Returns the configuration with the additions. Comments, formatting and other settings are
 * preserved.
 */
export function applyAdditions({ file, text }: Config, additions: readonly Addition[]): Config {
  const add = file.endsWith('.toml') ? addToTOML : addToJSON
  const edited = additions.reduce((before, addition) => {
    const expected = withEntry(parseConfig(file, before), addition)
    const after = add(before, addition).find((candidate) =>
      isDeepStrictEqual(tryParseConfig(file, candidate), expected),
    )
    if (after === undefined)
      throw new CommandError(
        `${file}: cannot update ${addition.path.join('.')} automatically`,
        undefined,
        `Add the following by hand, then run the command again:\n${tomlBlock(addition)}`,
      )
    return after
  }, text)
  return { file, text: edited, data: parseConfig(file, edited) }
}

function tryParseConfig(file: string, text: string): Table | undefined {
  try {
    return parseConfig(file, text)
  } catch {
    return undefined
  }
}

function withEntry(data: Table, { path, entry }: Addition): Table {
  const [last = '', ...rest] = path.toReversed()
  const parent = rest.reduceRight<Record<string, unknown>>((at, name) => {
    at[name] ??= {}
    return at[name] as Record<string, unknown>
  }, data)
  parent[last] = [...listAt(data, path), entry]
  return data
}

function addToJSON(text: string, { path, entry }: Addition): string[] {
  return [setInJSON(text, [...path, -1], entry)]
}

/** Sets a value in the style of the JSON text. The index -1 appends to a list. */
export function setInJSON(text: string, path: (string | number)[], value: unknown): string {
  const insertSpaces = !/^\t/m.test(text)
  const tabSize = /^( +)"/m.exec(text)?.[1]?.length ?? 2
  const formattingOptions = { insertSpaces, tabSize, eol: text.includes('\r\n') ? '\r\n' : '\n' }
  return applyEdits(text, modify(text, path, value, { formattingOptions }))
}

/**
 * Returns candidate edits. The caller parses each one and picks the first with the intended
 * content.
 */
function addToTOML(text: string, addition: Addition): string[] {
  const block = tomlBlock(addition)
  const asBlock =
    typeof addition.entry === 'string'
      ? [text.replace(/^compatibility_date\b.*\n/m, (line) => line + block), block + text]
      : [`${text}${text === '' || text.endsWith('\n') ? '' : '\n'}\n${block}`]
  const name = addition.path.at(-1)
  const entry = tomlValue(addition)
  const lists = [...text.matchAll(new RegExp(`\\b${name}\\s*=\\s*\\[`, 'g'))]
  return [
    ...asBlock,
    ...lists.flatMap(({ index, 0: { length } }) =>
      closingBrackets(text, index + length).flatMap((end) => {
        const before = text.slice(0, end).trimEnd()
        const space = text.slice(before.length, end)
        const comma = /[[,]$/.test(before) ? '' : ','
        const gap = space.includes('\n') ? '\n  ' : before.endsWith('[') ? '' : ' '
        return [`${before}${comma}${gap}${entry}${space}${text.slice(end)}`]
      }),
    ),
  ]
}

/** Returns the positions of the brackets that might close the list that starts at `from`. */
function closingBrackets(text: string, from: number): number[] {
  return [...text.slice(from).matchAll(/\]/g)].slice(0, 50).map(({ index }) => from + index)
}

/** Formats an addition as TOML. */
function tomlBlock(addition: Addition): string {
  const { path, entry } = addition
  const name = path.join('.')
  if (typeof entry === 'string') return `${name} = [${tomlValue(addition)}]\n`
  return `[[${name}]]\n${tomlPairs(entry).join('\n')}\n`
}

function tomlValue({ entry }: Addition): string {
  return typeof entry === 'string' ? JSON.stringify(entry) : `{ ${tomlPairs(entry).join(', ')} }`
}

function tomlPairs(entry: object): string[] {
  return Object.entries(entry).map(([name, value]) => {
    const isTable = typeof value === 'object' && !Array.isArray(value)
    return `${name} = ${isTable ? `{ ${tomlPairs(value).join(', ')} }` : JSON.stringify(value)}`
  })
}
