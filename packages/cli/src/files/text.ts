/** The JSON, YAML and .env formats. */
import { parseEnv } from 'node:util'
import { type Document, isMap, isNode, isScalar, parseDocument, Scalar, stringify } from 'yaml'
import { printable } from '../output/terminal.ts'
import {
  decodeKey,
  decodeValue,
  encodeKey,
  encodeValue,
  type Format,
  type Item,
  inputError,
} from './item.ts'

export const json: Format = {
  async *write(items) {
    let before = '{\n'
    for await (const { key, value } of items) {
      // Newlines inside strings are escaped, so this indents only between tokens.
      const text = JSON.stringify(encodeValue(value), null, 2).replaceAll('\n', '\n  ')
      yield `${before}  ${JSON.stringify(encodeKey(key))}: ${text}`
      before = ',\n'
    }
    yield before === '{\n' ? '{}\n' : '\n}\n'
  },
  read(text) {
    const all = parseJson(text)
    if (typeof all !== 'object' || all === null || Array.isArray(all))
      throw inputError('the file must contain a JSON object, such as {"flags/dark":"on"}')
    return Object.entries(all).map(([name, value]) => ({
      key: decodeKey(name),
      value: decodeValue(value),
    }))
  },
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw inputError(`invalid JSON: ${printable((error as Error).message)}`)
  }
}

/** Never wrap long lines, and quote strings that YAML 1.1 would read as other types (`off`). */
const STYLE = { lineWidth: 0, compat: 'yaml-1.1' } as const

export const yaml: Format = {
  async *write(items) {
    let isEmpty = true
    for await (const { key, value } of items) {
      isEmpty = false
      yield stringify({ [encodeKey(key)]: encodeValue(value) }, STYLE)
    }
    if (isEmpty) yield '{}\n'
  },
  read(text) {
    // Disable the parser's check for duplicate keys, which takes quadratic time.
    const document = parseDocument(text, { uniqueKeys: false })
    const { contents, errors, warnings } = document
    const [problem] = [...errors, ...warnings]
    if (problem !== undefined) throw inputError(`invalid YAML: ${printable(problem.message, true)}`)
    if (!isMap(contents))
      throw inputError('the file must contain a YAML mapping, such as flags/dark: on')
    const names = new Set<string>()
    return contents.items.map(({ key, value }) => {
      const name = String(nodeValue(key, document))
      if (names.size === names.add(name).size) throw inputError(`duplicate key: ${printable(name)}`)
      return { key: decodeKey(name), value: decodeValue(nodeValue(value, document)) }
    })
  },
}

/**
 * Keeps plain scalars as written, so `1.10` and `yes` stay strings. Only !!binary becomes bytes.
 */
function nodeValue(node: unknown, document: Document.Parsed): unknown {
  if (!isScalar(node)) return isNode(node) ? node.toJS(document) : ''
  const isPlain = node.type === Scalar.PLAIN && !(node.value instanceof Uint8Array)
  return isPlain ? (node.source ?? '') : node.value
}

/** The .env format. It supports only keys and values that are valid as environment variables. */
export const env: Format = {
  async *write(items) {
    for await (const item of items) yield envLine(item)
  },
  read(text) {
    return Object.entries(parseEnv(text)).map(([name, value]) => ({
      key: Buffer.from(name),
      value: Buffer.from(value ?? ''),
    }))
  },
}

/**
 * Variables that can make a shell or its child processes run other code. They are unsafe with any
 * value.
 */
const RUNS_CODE =
  /^(BASH(_\w+|OPTS|PID)?|SHELL(OPTS)?|PS[0-4]|PROMPT_COMMAND|IFS|HOME|ZDOTDIR|(CD|F|MAIL|MODULE_|GCONV_)?PATH|(f|module_)?path|\w+_functions|(READ)?NULLCMD|HISTFILE|LD_(PRELOAD|AUDIT|LIBRARY_PATH)|DYLD_\w+|NODE_(OPTIONS|PATH))$/
/** Variables that bash or zsh evaluates as arithmetic, which can run commands: `a[$(id)]`. */
const ARITHMETIC =
  /^(S?RANDOM|SECONDS|LINENO|OPTIND|HIST(CMD|SIZE)|SAVEHIST|MAILCHECK|TMOUT|SHLVL|FUNCNEST|COLUMNS|LINES|E?[UG]ID|ERRNO|KEYTIMEOUT|LISTMAX|PERIOD|REPORT(TIME|MEMORY)|TRY_BLOCK_\w+|ZLE_RPROMPT_INDENT)$/
/** Variables whose value a shell expands again later, as a prompt or a file name. */
const EXPANDED = /^(ENV|[RS]?PROMPT[2-4]?|prompt|RPS[12]|PROMPT_EOL_MARK)$/

/** Returns a line that a shell and a dotenv parser both read as exactly this value. */
function envLine({ key, value }: Item): string {
  const [name, text] = [Buffer.from(key).toString(), Buffer.from(value).toString()]
  if (!/^[A-Za-z_]\w*$/.test(name))
    throw inputError(
      `${printable(name)} is not a valid variable name. Export a longer prefix, or use another format.`,
    )
  if (
    RUNS_CODE.test(name) ||
    (ARITHMETIC.test(name) && !/^\d*$/.test(text)) ||
    (EXPANDED.test(name) && /[$`/]/.test(text))
  )
    throw inputError(
      `${name} cannot be exported to .env: setting it could run code in a shell that sources the file. Rename the key, or export to JSON or YAML.`,
    )
  // Shells and dotenv parsers have no escape syntax in common, so we only write values that need no
  // escaping.
  const quote = /^[\w./:@%+,-]*$/.test(text) ? '' : text.includes("'") ? '"' : "'"
  const line = `${name}=${quote}${text}${quote}\n`
  // If a value ends with a backslash, the dotenv package misses the closing quote and misreads the
  // following lines.
  const isLiteral = !/\0|\\$/.test(text) && (quote !== '"' || !/["$`\\]/.test(text))
  if (isLiteral && Buffer.from(parseEnv(line)[name] ?? '').equals(value)) return line
  throw inputError(
    `The value of ${name} cannot be exported to .env so that shells and dotenv parsers both read it literally. Export to JSON or YAML.`,
  )
}
