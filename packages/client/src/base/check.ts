/**
 * Run-time validation of arguments. Types do not protect against JSON or JavaScript callers, and an
 * argument that is ignored or misread can delete data.
 */
import { type Bytes, isBytes, type Range } from './keys.ts'
import type { Field, Fields } from './wire.ts'

/** Throws a TypeError if `value` is invalid. `path` names the value in the error message. */
export type Rule = (value: unknown, path: string) => void
type Rules = Readonly<Record<string, Rule>>
type Unknown = Readonly<Record<string, unknown>> | null | undefined

/** Validates the arguments of `method`. `parameters` lists a rule for each position, in order. */
export function check(method: string, args: ArrayLike<unknown>, parameters: Rules): void {
  const rules = Object.entries(parameters)
  for (const [i, [name, rule]] of rules.entries()) rule(args[i], `${method}: ${name}`)
  for (let i = rules.length; i < args.length; i++)
    if (args[i] !== undefined) invalid(`${method}: unexpected argument ${show(args[i])}`)
}

/**
 * Throws a TypeError with a `code` property, which distinguishes it from TypeErrors thrown by the
 * runtime.
 */
export function invalid(message: string): never {
  throw Object.assign(new TypeError(message), { code: 'INVALID_ARGUMENT' })
}

/** Matches an API key, or a URL with a user. */
const CREDENTIAL = /qk_\d+_|:\/\/.*@/

/** Describes a value for an error message, without credentials or the contents of objects. */
function show(value: unknown): string {
  if (typeof value === 'string')
    return CREDENTIAL.test(value) ? 'a credential' : JSON.stringify(value.slice(0, 40))
  if (typeof value === 'bigint') return `${value}n`
  return Object(value) === value ? Object.prototype.toString.call(value) : String(value)
}

/** Reports whether `value` is a plain object from any realm, not an array or a class instance. */
export function isPlain(value: unknown): value is NonNullable<Unknown> {
  if (typeof value !== 'object' || value === null) return false
  return Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null
}

export function is(expected: string, test: (value: Unknown) => unknown): Rule {
  return (value, path) => {
    if (!test(value as Unknown)) invalid(`${path} must be ${expected}, got ${show(value)}`)
  }
}

export function optional(rule: Rule): Rule {
  return (value, path) => value === undefined || rule(value, path)
}

export function oneOf(...names: readonly unknown[]): Rule {
  return is(`one of ${names.join(', ')}`, (value) => names.includes(value))
}

export function matching(expected: string, pattern: RegExp): Rule {
  return is(expected, (value) => typeof value === 'string' && pattern.test(value))
}

/**
 * Returns a credential without the whitespace or byte order mark that a file may have added. If the
 * rest does not match `pattern`, throws a TypeError that does not contain it.
 */
function trimSecret(value: unknown, pattern: RegExp, error: string): string {
  return typeof value === 'string' && pattern.test(value.trim()) ? value.trim() : invalid(error)
}

export function trimApiKey(key: unknown): string {
  const error = 'the API key is malformed. Use the one line that "quorate api-key create" printed'
  return trimSecret(key, /^qk_\d+_[0-9a-f]{64}$/, error)
}

/** Returns a token that is valid in a header. Otherwise `fetch` would print it in its error. */
export function trimToken(token: unknown): string {
  return trimSecret(token, /^[ -~]*$/, 'the token is malformed. It must be one line of ASCII text')
}

export function integer(min: number): Rule {
  return is(`an integer >= ${min}`, (value) => Number.isSafeInteger(value) && Number(value) >= min)
}

function bigint(min: bigint, end: bigint): Rule {
  return is(
    `a bigint from ${min} to ${end - 1n}`,
    (value: unknown) => typeof value === 'bigint' && value >= min && value < end,
  )
}

export function listOf(rule: Rule): Rule {
  return (value, path) => {
    is('an array', Array.isArray)(value, path)
    for (const [i, item] of (value as unknown[]).entries()) rule(item, `${path}[${i}]`)
  }
}

export const PLAIN = is('a plain object', isPlain)

/**
 * Returns a rule that accepts a plain object with only the fields in `rules`. An undefined field is
 * treated as absent, unless its name is listed in `strict`.
 */
export function object(rules: Rules, ...strict: readonly string[]): Rule {
  return (value, path) => {
    PLAIN(value, path)
    for (const [name, field] of Object.entries(value as object)) {
      if (!Object.hasOwn(rules, name))
        invalid(`${path} has unknown field ${show(name)}. Valid: ${Object.keys(rules).join(', ')}`)
      if (field !== undefined || strict.includes(name)) rules[name]?.(field, `${path}.${name}`)
    }
  }
}

/** Returns a rule for an optional options object. */
export function settings(rules: Rules): Rule {
  return optional(object(rules))
}

const isKey = (value: unknown): value is Bytes => typeof value === 'string' || isBytes(value)

export const STRING = is('a string', (value) => typeof value === 'string')
export const BOOLEAN = is('a boolean', (value) => typeof value === 'boolean')
export const FUNCTION = is('a function', (value) => typeof value === 'function')
export const BYTES = is('a string or Uint8Array', isKey)
export const REVISION = bigint(0n, 2n ** 63n)
export const INT64 = bigint(-(2n ** 63n), 2n ** 63n)
export const DURATION = is('milliseconds >= 0', (value) => typeof value === 'number' && value >= 0)
export const SIGNAL = is(
  'an AbortSignal',
  (value) => typeof value?.aborted === 'boolean' && value.addEventListener,
)

/** The fields of `CallOptions`. */
export const CALL = { signal: SIGNAL, timeout: DURATION }
export const CALL_OPTIONS = settings(CALL)
/** The fields of `CommitOptions`. */
export const COMMIT = { ...CALL, settle: BOOLEAN, message: STRING }

const LEASE = is('the result of q.lease(seconds), or its bigint ID', (value) => {
  const id: unknown = value?.id ?? value
  return typeof id === 'bigint' && BigInt.asIntN(64, id) === id
})

/**
 * Validation rules for the options in operations.ts. They are defined here because everything that
 * operations.ts exports becomes public as part of `op`.
 */
export const GET = { revision: REVISION }
export const GET_ALL = {
  ...GET,
  limit: integer(0),
  sort: oneOf('key', 'version', 'create', 'mod', 'value'),
  descending: BOOLEAN,
  count: BOOLEAN,
  keysOnly: BOOLEAN,
}
export const EXPIRY = { lease: LEASE, ttl: integer(1), keepTTL: BOOLEAN }
export const PUT = { ...EXPIRY, previous: BOOLEAN }
export const DELETE = { previous: BOOLEAN, all: BOOLEAN }

/** Like `settings`, for the options of a put. */
export function putSettings(rules: Rules): Rule {
  return optional((value, path) => {
    object(rules)(value, path)
    const { lease, ttl, keepTTL } = value as NonNullable<Unknown>
    if (lease !== undefined && (ttl || keepTTL))
      invalid(`put: pass either ${ttl ? 'ttl' : 'keepTTL'} or lease`)
  })
}

/** Returns the rules for the arguments of an increment. Its bounds must fit the type of `by`. */
export function incrementParameters(by: unknown, more?: Rules): Rules {
  const safe = is('a safe integer', Number.isSafeInteger)
  const amount: Rule = (value, path) =>
    (typeof by === 'bigint' && typeof value === 'bigint' ? INT64 : safe)(value, path)
  const options = settings({ min: amount, max: amount, ttl: EXPIRY.ttl, ...more })
  return { key: BYTES, by: optional(amount), options }
}

const BOUNDS = object(
  // etcd reads an empty upper bound as a request for the single key `from`.
  { prefix: BYTES, from: BYTES, to: is('a non-empty key', (to) => isKey(to) && to.length) },
  'prefix',
  'from',
  'to',
)
const SHAPE = is(
  'a range: { prefix }, { from } or { from, to }',
  (value) => isPlain(value) && /^(prefix|from|from,to)$/.test(Object.keys(value).sort().join()),
)

export const RANGE: Rule = (value, path) => {
  if (isPlain(value)) BOUNDS(value, path)
  SHAPE(value, path)
}

export const KEYS: Rule = (value, path) =>
  (isPlain(value) ? RANGE : is('a key or a range', isKey))(value, path)

/** Copies a range, so that the caller cannot change it between validation and use. */
export function copyOf<Keys extends Bytes | Range>(keys: Keys): Keys {
  return isKey(keys) ? keys : Object.assign({}, keys)
}

const SCALARS = {
  bytes: is('a Uint8Array', isBytes),
  string: STRING,
  bool: BOOLEAN,
  int64: INT64,
  uint64: bigint(0n, 2n ** 64n),
  uint32: integer(0),
}

/** Returns a rule for a protobuf message with the given fields. */
export function message(fields: Fields): Rule {
  // Build the rules lazily, because the transaction message is recursive.
  return (value, path) => {
    const rules = Object.entries(fields).map(([name, field]) => [name, ruleOf(field)])
    object(Object.fromEntries(rules))(value, path)
  }
}

function ruleOf([, type, kind]: Field): Rule {
  const rule =
    typeof type === 'string'
      ? SCALARS[type]
      : typeof type === 'function'
        ? message(type())
        : oneOf(...type)
  return kind === 'list' ? listOf(rule) : rule
}
