/**
 * Errors are identified by code and reason. Their messages are for humans, and no code in src/ or
 * packages/ may depend on them, apart from the exceptions that this file lists.
 */
import { globSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { ETCD_TEXTS as CLI_TEXTS } from '../../packages/cli/src/reason.ts'
import { ETCD_TEXTS } from '../../packages/client/src/base/etcd-texts.ts'
import { Errors, type EtcdError } from '../../src/errors/index.ts'

/** Files that may match on a message because no code or reason is available. */
const EXEMPT: Readonly<Record<string, string>> = {
  'src/errors/index.ts': "etcd's client identifies its own errors by message prefix",
  'src/base/platform-errors.ts': "the platform's SQLite errors have no code",
}

/** Matches an error message: a `message` field or local variable. */
const TEXT = String.raw`\bmessage\b(?:\(\))?(?:\s*\?\?\s*'')?\)?`
const TEXT_COMPARED = new RegExp(
  [
    String.raw`(?<!typeof )${TEXT}\s*[!=]==?\s(?!undefined\b|null\b)`,
    String.raw`[!=]==?\s*(?!Kind\.)[\w.?()]*\.message\b`,
    String.raw`${TEXT}\??\.(?:startsWith|endsWith|includes|match|search|indexOf)\(`,
    String.raw`\.(?:test|exec|has|get|includes)\([^()]*\bmessage\b(?!\??\.)`,
    String.raw`\.(?:test|exec)\(String\((?:e|error|thrown|cause)\)`,
    String.raw`switch \([^)]*\bmessage\b`,
    // A message that is stored for a later comparison.
    String.raw`const \w+ = Errors\.\w+\([^()]*\)\.message\s*$`,
  ].join('|'),
)

/** Returns the lines of `source` that depend on an error message. */
function comparisons(source: string): string[] {
  return source
    .split('\n')
    .filter((line) => TEXT_COMPARED.test(line) && !/^\s*(\*|\/\/|\/\*)/.test(line))
}

test.each([
  'if (e instanceof EtcdError && e.message === GONE) return',
  "if (error?.message !== 'etcdserver: no leader') return",
  'return REASONS.find(([, create]) => create().message === error.message)',
  'if (GONE === response.message) return',
  'const matches = result.message.startsWith(PREFIX)',
  'const matches = response.message?.startsWith(PREFIX) ?? false',
  "const limit = LIMITS.get(response.message ?? '')",
  "return ALLOWED.has(message ?? '')",
  'return code === Code.Unavailable && /^quorate: cluster/.test(message)',
  "const stopped = (response.message ?? '').includes('stopped')",
  'const STOPPED = Errors.stopped().message',
  'switch (error.message) {',
  'const isOurs = /^(etcdserver|quorate): /.test(message)',
  'if (/gone/.test(String(error))) return',
])('%s is a comparison', (line) => expect(comparisons(line)).toEqual([line]))

test.each([
  'const body = JSON.stringify({ error: error.message })',
  'if (!step.header?.length || !step.message) {',
  "const data = typeof message === 'string' ? encode(message) : message",
  'if (message === undefined) return',
  'const known = this.#peers.get(message.from)',
  '// Never write `error.message === GONE`.',
])('%s is not a comparison', (line) => expect(comparisons(line)).toEqual([]))

test('no code in src/ identifies an error by its message', () => {
  const found = globSync('src/**/*.ts')
    .filter((file) => !file.includes('/generated/') && !(file in EXEMPT))
    .flatMap((file) =>
      comparisons(readFileSync(file, 'utf8')).map((line) => `${file}: ${line.trim()}`),
    )
  expect(found).toEqual([])
})

/**
 * Returns the non-comment lines of the hand-written files that match `pattern`, each with its file
 * name.
 */
function codeLines(pattern: string): (readonly [file: string, line: string])[] {
  return globSync(pattern)
    .filter((file) => !file.includes('/generated/'))
    .flatMap((file) =>
      readFileSync(file, 'utf8')
        .split('\n')
        .map((line) => [file, line.trim()] as const),
    )
    .filter(([, line]) => !/^(\*|\/\/|\/\*)/.test(line))
}

/** Each comparison with a message in packages/, identified by a part of its line. */
const PACKAGE_EXCEPTIONS = [
  // etcd sends no reason. The last test checks the texts that these two lines look up.
  'Object.entries(ETCD_TEXTS).find(',
  'text !== undefined && error.message.includes(text)',
  // `isRejection`, in the client's errors and in the HTTP transport. If an error has no reason, only its
  // prefix shows that it comes from the cluster and not from a proxy.
  '/^(etcdserver|auth|mvcc|quorate): /',
  "message.startsWith('etcdserver: ')",
  // Errors from Node and OpenSSL.
  '/key values mismatch|no start line|DECODER/',
  '/certificate required/',
  '/certificate/',
  '/socket hang up|before secure TLS/',
  '/ECONNREFUSED|ENOTFOUND/',
  '/:SSL routines:',
  // Commander uses one code for several errors.
  '/Allowed choices/',
  "message.startsWith('error: option')",
  // The platform's errors for a missing RPC method and from SQLite have no code.
  '/does not implement/',
  '/SQLITE_(CORRUPT|NOTADB)/',
  '/SQLITE_/',
  // These messages are not errors.
  "if (message === 'costly') return this",
  "if (message === 'costly') return message",
  "message === null || message === 'costly'",
  "message === 'ready'",
]

test('the packages compare a message only in the listed places', () => {
  const found = codeLines('packages/*/src/**/*.{ts,tsx}')
    .filter(([, line]) => comparisons(line).length > 0)
    .map(
      ([file, line]) =>
        PACKAGE_EXCEPTIONS.find((part) => line.includes(part)) ?? `${file}: ${line}`,
    )
  expect(found.toSorted()).toEqual(PACKAGE_EXCEPTIONS.toSorted())
})

/** A regular expression, or a string that is searched for or compared with a message. */
const SEARCH =
  /(?:^|[\s(=![])\/(?![\s/*>])((?:\\.|[^/\\])+)\/|(?:(?:includes|startsWith|endsWith|indexOf)\(|(?:message|text) [!=]== )['`]([^'`]+)/g

/** Returns the phrases of two or more words that a line searches for. */
function searchedPhrases(line: string): string[] {
  return [...line.matchAll(SEARCH)].flatMap(
    ([, regex, text]) => (regex ?? text)?.match(/[a-z]+:?(?: [a-z]+)+/gi) ?? [],
  )
}

test.each([
  ['const APPLIED = /^quorate: write was applied/', ['quorate: write was applied']],
  [
    'if (/no bucket|admin token required/.test(String(error))) return',
    ['no bucket', 'admin token required'],
  ],
  ["if (!error.message.includes('root role')) throw error", ['root role']],
  ["return error.message === 'too many clusters'", ['too many clusters']],
  ['const half = all / 2 + some / 3', []],
])('%s searches for %j', (line, phrases) => expect(searchedPhrases(line)).toEqual(phrases))

test('no package searches for a phrase from one of our own messages', () => {
  const packages = codeLines('packages/*/src/**/*.{ts,tsx}')
  const written = [...codeLines('src/**/*.ts'), ...packages].flatMap(
    ([, line]) => (searchedPhrases(line).length > 0 ? [] : line.match(/'[^']+'|`[^`]+`/g)) ?? [],
  )
  const found = packages.flatMap(([file, line]) =>
    searchedPhrases(line)
      .filter((phrase) => written.some((text) => text.includes(phrase)))
      .map((phrase) => `${file}: ${phrase}`),
  )
  expect(found).toEqual([])
})

test.each(Object.entries({ ...ETCD_TEXTS, ...CLI_TEXTS }))(
  "the text listed for %s is etcd's",
  (reason, text) => {
    const matching = Object.values(Errors)
      .map((createError) => (createError as () => EtcdError)())
      .filter(({ message }) => message.includes(text))
    expect(matching.map((error) => error.reason)).toEqual([reason])
    expect(matching[0]?.message).not.toMatch(/^quorate:/)
  },
)
