/** Human-readable output: key trees, values and untrusted text. */
import type { Client } from '@quorate/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { withExplain } from '../src/explain.ts'
import { diffValues } from '../src/output/diff.ts'
import { renderTable } from '../src/output/table.ts'
import { type Paint, printable } from '../src/output/terminal.ts'
import { formatValue } from '../src/output/values.ts'
import { readTree } from '../src/tree.ts'

const plain: Paint = (_, text) => text
const bytesOf = (text?: string) => (text === undefined ? undefined : Buffer.from(text))

test('escapes terminal control characters in untrusted text', () => {
  expect(printable('\x1b]0;mine\x07 a\tb\nc \u202ered\x9b2J')).toBe(
    '\\x1b]0;mine\\x07 a\\tb\\nc \\u{202e}red\\x9b2J',
  )
  expect(printable('a\tb\r\nc', true)).toBe('a\tb\\r\nc')
  expect(printable(Buffer.from([0xff, 0x41, 0xc3]))).toBe('\\xffA\\xc3')
  expect(printable('日本語 👩‍👩‍👧 é')).toBe('日本語 👩‍👩‍👧 é')
})

/**
 * A fake client over these keys with just the methods that `readTree` calls. Counts the keys it
 * returns.
 */
function fakeClient(keys: readonly string[]) {
  const sorted = keys.map((key) => Buffer.from(key)).sort(Buffer.compare)
  const returned = { keys: 0 }
  const client = {
    getAll: async (
      { from, to }: { from: Uint8Array; to: Uint8Array },
      { limit = 0, count = false },
    ) => {
      const isLast = to.length === 1 && to[0] === 0
      const matching = sorted.filter(
        (key) => Buffer.compare(key, from) >= 0 && (isLast || Buffer.compare(key, to) < 0),
      )
      const page = matching.slice(0, limit).map((keyBytes) => ({ keyBytes }))
      returned.keys += page.length
      return Object.assign(page, { count: count ? matching.length : undefined, revision: 7n })
    },
    count: async ({ prefix }: { prefix: Uint8Array }) =>
      sorted.filter((key) => Buffer.compare(key.subarray(0, prefix.length), prefix) === 0).length,
  }
  return { client: client as unknown as Client, returned }
}

async function drawTree(
  client: Client,
  prefix: string,
  depth: number,
  limit = 10,
): Promise<string[]> {
  const options = { separator: '/', depth, limit, revision: undefined }
  const { count, branches } = await readTree(client, Buffer.from(prefix), options)
  const lines = [`${count}`]
  for await (const branch of branches) {
    const indent = branch.lasts.map((isLast) => (isLast ? '└' : '│')).join('')
    lines.push(
      'rest' in branch
        ? `${indent}+${branch.rest}`
        : `${indent}${Buffer.from(branch.name)}${branch.count === undefined ? '' : ` ${branch.count}`}`,
    )
  }
  return lines
}

test('a tree shows folders with their key counts, and keys as leaves', async () => {
  const { client } = fakeClient([
    '/r/pods/a',
    '/r/pods/b',
    'a',
    'a/',
    'a//b',
    'a/b/c',
    'flag',
    'ü/1',
  ])
  expect(await drawTree(client, '', 2)).toEqual([
    ...['8', '│/r/ 2', '│└pods/ 2', '│a', '│a/ 3', '││', '││/b', '│└b/ 1'],
    ...['│flag', '└ü/ 1', '└└1'],
  ])
  expect(await drawTree(client, 'a/b', 1)).toEqual(['1', '└b/ 1'])
  expect(await drawTree(client, 'nothing', 1)).toEqual(['0'])
})

test('a tree counts the keys that it omits without reading them', async () => {
  const many = Array.from({ length: 5000 }, (_, i) => `users/${String(i).padStart(4, '0')}`)
  const { client, returned } = fakeClient([...many, 'a/1', 'zoo/1'])
  expect(await drawTree(client, '', 1)).toEqual(['5002', '│a/ 1', '│users/ 5000', '└zoo/ 1'])
  expect((await drawTree(client, '', 2, 2)).slice(3, 7)).toEqual([
    ...['│users/ 5000', '││0000', '││0001', '│└+4998'],
  ])
  expect(returned.keys).toBeLessThan(2500)
  expect(await drawTree(client, 'users/', 1)).toHaveLength(5001)
})

test('indents JSON without changing its content, prints text as is, and hex-dumps the rest', () => {
  const json = '{"id":12345678901234567890,"a":[1,{}],"a":"x\\n\u202e"}'
  expect(formatValue(Buffer.from(json))).toBe(`{
  "id": 12345678901234567890,
  "a": [
    1,
    {}
  ],
  "a": "x\\n\\u{202e}"
}`)
  expect(formatValue(Buffer.from('[half\n\x1b[2J'))).toBe('[half\n\\x1b[2J')
  expect(formatValue(Buffer.from('\0{"a":1}234567890é'))).toBe(
    `00000000  00 7b 22 61 22 3a 31 7d 32 33 34 35 36 37 38 39  .{"a":1}23456789
00000010  30 c3 a9                                         0..\n`,
  )
})

test('a diff shows changed lines, and notes a missing final newline', () => {
  const diff = (before: string | undefined, after: string | undefined) =>
    diffValues(bytesOf(before), bytesOf(after), plain)
  expect(diff('{"a":1,"b":2}', '{"a":1,"b":3}')).toBe(
    '@@ -1,4 +1,4 @@\n {\n   "a": 1,\n-  "b": 2\n+  "b": 3\n }\n',
  )
  expect(diff('a', 'a')).toBe('')
  expect(diff(undefined, 'a')).toBe('    (none) → a\n')
  expect(diff('20', '-90')).toBe('    20 → -90\n')
  expect(diff('a', '')).toBe('    a → (empty)\n')
  expect(diff('a', 'a\n')).toMatch(/^-a\n\\ No newline at end of file\n\+a$/m)
  expect(diff('{"a":1}', '{ "a":1 }')).toMatch(/differ only in formatting/)
})

test('--explain reports which member responded and where the time went', async () => {
  let output = ''
  const stderr = vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    output += text
    return true
  })
  onTestFinished(() => stderr.mockRestore())
  const timing = 'trace;desc=1f, edge;dur=1, member;dur=143;desc=m2, commit;dur=141'
  const headers = { 'server-timing': timing }
  const explainedFetch = withExplain(async () => new Response('{}', { status: 503, headers }))
  await explainedFetch('http://a:1/v3/kv/put', { body: '{}' })
  await explainedFetch('http://a:1/version', {})
  expect(output).toMatch(
    /^kv\/put +\d+ ms {2}network \d+ \+ edge 1 \+ m2 143 \(commit 141\), failed with HTTP 503\n$/,
  )
  await expect(
    withExplain(() => Promise.reject(new Error('no')))('http://b:2/v3/kv/put', {}),
  ).rejects.toThrow('no')
  expect(output).toMatch(/no response from b:2\n$/)
})

test('a huge cell does not widen the other rows of a table', () => {
  const rows = [['x'.repeat(100_000)], ...Array.from({ length: 50 }, () => ['a'])]
  expect(renderTable(['value'], rows).length).toBeLessThan(200_000)
})
