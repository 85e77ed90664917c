/**
 * The JSON format of exports and imports. The YAML format encodes keys and values the same way. A
 * value in a file is stored as JSON, which is what `q.config` reads. Other bytes need a tag.
 */
import { fromBase64 } from '../json.ts'
import { isBytes, toBase64, toBytes, toText } from '../keys.ts'
import { indentJson, isJsonContainer, JSON_TOKENS } from './format.ts'

/** A key-value pair in a file. The key does not include the import or export prefix. */
export interface Item {
  readonly key: Uint8Array
  readonly value: Uint8Array
}

/** An input that cannot be imported. It is thrown before anything is written. */
export class ImportError extends Error {}

/** Marks base64-encoded binary data. */
const BASE64_TAG = '$base64'
/** Marks text that is stored as it is. */
const TEXT_TAG = '$text'
/** `JSON.stringify` is recursive, and overflows the stack at a few times this depth. */
const MAX_FILE_DEPTH = 500

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

function decodeText(bytes: Uint8Array): string | null {
  try {
    return decoder.decode(bytes)
  } catch {
    return null
  }
}

/** Returns a file's text without its byte order mark. Throws an ImportError if it is not UTF-8. */
export function decodeFile(name: string, bytes: Uint8Array): string {
  const text = decodeText(bytes)
  if (text === null) throw new ImportError(`${name} is not valid UTF-8`)
  return text.replace(/^\ufeff/, '')
}

export function encodeKey(key: Uint8Array): string {
  const text = decodeText(key)
  // Encode a leading byte order mark, which would be stripped at the start of a file.
  const isPlain = text !== null && !text.startsWith(`${BASE64_TAG}:`) && !text.startsWith('\ufeff')
  return isPlain ? text : `${BASE64_TAG}:${toBase64(key)}`
}

/** Returns a value as it is written in a file. It is tagged unless JSON preserves its bytes. */
export function encodeValue({ key, value }: Item): unknown {
  const text = decodeText(value)
  if (text === null) return { [BASE64_TAG]: toBase64(value) }
  try {
    const structure: unknown = JSON.parse(text)
    const isTooDeep = isJsonContainer(text) && indentJson(text) === null
    const isPlain = !isTooDeep && !isFlagdList(toText(key), structure)
    if (isPlain && toText(decodeValue(structure)) === text) return structure
  } catch {
    // It is not JSON, or has a number that is too large.
  }
  return { [TEXT_TAG]: text }
}

/** Returns a value for a command's JSON output: an object or an array if possible, or else text. */
export function displayValue(value: Uint8Array): unknown {
  const structure = encodeValue({ key: new Uint8Array(), value })
  const isText = Object(structure) !== structure || TEXT_TAG in Object(structure)
  return isText ? decodeText(value) : structure
}

/** Returns an item as a property of the file's object, without a comma or a final newline. */
export function formatItem({ key, value }: Item): string {
  // Newlines inside strings are escaped, so this indents only between tokens.
  const text = JSON.stringify(encodeValue({ key, value }), null, 2).replaceAll('\n', '\n  ')
  return `  ${JSON.stringify(encodeKey(key))}: ${text}`
}

/** The inverse of `encodeKey` and `encodeValue`. */
export function decodeItem(name: string, structure: unknown): Item {
  const isTagged = name.startsWith(`${BASE64_TAG}:`)
  const key = isTagged ? decodeBase64(name.slice(BASE64_TAG.length + 1)) : encodeText(name)
  return { key, value: decodeValue(structure) }
}

function decodeValue(structure: unknown): Uint8Array {
  if (isBytes(structure)) return structure
  const [[name, text] = [], ...more] =
    typeof structure === 'object' ? Object.entries(structure ?? {}) : []
  if (more.length === 0 && typeof text === 'string') {
    if (name === BASE64_TAG) return decodeBase64(text)
    if (name === TEXT_TAG) return encodeText(text)
  }
  return toBytes(JSON.stringify(structure, rejectInexactNumber))
}

function encodeText(text: string): Uint8Array {
  if (/\p{Surrogate}/u.test(text)) throw new ImportError('a string is not valid Unicode')
  return toBytes(text)
}

/** Decodes strictly, because `atob` ignores whitespace and missing padding. */
function decodeBase64(base64: string): Uint8Array {
  const isValid = base64.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(base64)
  if (isValid) return fromBase64(base64)
  throw new ImportError(`invalid base64: ${base64.slice(0, 40)}`)
}

/** Rejects numbers that the parser has rounded, instead of importing a different number. */
function rejectInexactNumber(_name: string, value: unknown): unknown {
  if (typeof value !== 'number' || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value
  throw new ImportError(`a number near ${value} cannot be read exactly. Put it in quotes.`)
}

/** Parses a JSON file. Throws an ImportError if it is invalid or ambiguous. */
export function parseItems(text: string): readonly Item[] {
  let all: unknown
  try {
    all = JSON.parse(text)
  } catch (error) {
    throw new ImportError(`invalid JSON: ${(error as Error).message}`)
  }
  if (typeof all !== 'object' || all === null || Array.isArray(all))
    throw new ImportError('the file must contain a JSON object, such as {"flags/dark":true}')
  checkNames(text)
  return decodeItems(all)
}

/** Returns the items of a parsed file. */
export function decodeItems(file: object): readonly Item[] {
  return Object.entries(file).map(([name, structure]) => {
    if (!isFlagdList(name, structure)) return decodeItem(name, structure)
    throw new ImportError(
      'this is a flagd file, but each flag needs a key of its own. Replace any "$ref" with its evaluator, and run: jq .flags FILE | quorate import - flags/',
    )
  })
}

function isFlagdList(name: string, structure: unknown): boolean {
  return name === 'flags' && Object.values(structure ?? {}).some((flag) => flag?.variants)
}

/** Rejects an object that has a name twice, because `JSON.parse` silently keeps the last value. */
function checkNames(json: string): void {
  const open: Set<string>[] = []
  let previous = ''
  for (const [token] of json.matchAll(JSON_TOKENS)) {
    if (token === '{' || token === '[') open.push(new Set())
    else if (token === '}' || token === ']') open.pop()
    else if (token === ':') addName(open.at(-1) ?? new Set(), JSON.parse(previous))
    if (open.length > MAX_FILE_DEPTH)
      throw new ImportError(`the file is nested more than ${MAX_FILE_DEPTH} levels deep`)
    previous = token
  }
}

/** Adds a name to those of an object or a file. Throws an ImportError if it is a duplicate. */
export function addName(names: Set<string>, name: string): void {
  if (names.has(name)) throw new ImportError(`duplicate key: ${name}`)
  names.add(name)
}
