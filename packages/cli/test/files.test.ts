/** Export followed by import preserves every byte, even for hostile keys and values. */
// @module-tag slow

import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import type { Item } from '@quorate/client/internal'
import { expect, onTestFinished, test, vi } from 'vitest'
import fc from '../../../test/harness/fast-check.ts'
import { temporaryDir } from '../../../test/harness/processes.ts'
import { rounds } from '../../../test/harness/seed.ts'
import * as env from '../src/files/env.ts'
import { type Format, readItems, writeItems } from '../src/files/index.ts'
import * as json from '../src/files/json.ts'
import * as yaml from '../src/files/yaml.ts'

const hostile = fc.constantFrom(
  ...['a', 'a/', 'a/b', 'A', '$base64:AA==', '', '__proto__'],
  ...[
    '{"a":1}',
    '{"a": 1}',
    '[1.0]',
    '12345678901234567890',
    '{"a":12345678901234567890}',
    '~',
    'off',
    '1.10',
  ],
  ...[
    '{"$base64":"AA=="}',
    '{"$text":"a"}',
    ...['"a"', '"1"', '"\\u0061"', '" "', '""', 'null', 'true', '-0', '1e-7', '1e+21', '"\\ud800"'],
    '{"a":1e+21}',
    '{"__proto__":{"a":"~"}}',
    '{"2":1,"1":[{}]}',
    'a\nb\n',
    ' # a',
    '"\'`',
    '\\n',
    'a: b',
    '\u2028',
    '\r\n',
    '<<',
    '{"<<":{"a":1},"b":"<<"}',
    '["2001-01-01","\\ud800"]',
    '- a',
    '\ufeffa',
  ],
)
const bytes = fc.oneof(
  hostile.map((text) => new Uint8Array(Buffer.from(text))),
  fc.string({ unit: 'grapheme' }).map((text) => new Uint8Array(Buffer.from(text))),
  fc.uint8Array({ maxLength: 20 }),
)
const items = fc.uniqueArray(fc.record({ key: bytes, value: bytes }), {
  selector: ({ key }) => Buffer.from(key).toString('latin1'),
  maxLength: 12,
})

async function* toAsync(entries: readonly Item[]): AsyncGenerator<Item> {
  yield* entries
}

const normalize = (entries: readonly Item[]) =>
  entries
    .map((item) => [item.key, item.value].map((part) => Buffer.from(part).toString('latin1')))
    .sort()

async function roundTrip({ read, write }: Format, entries: readonly Item[]): Promise<Item[]> {
  let text = ''
  for await (const chunk of write(toAsync(entries))) text += chunk
  return [...read(text)]
}

test.each([
  ['JSON', json],
  ['YAML', yaml],
])('%s round-trips any keys and values', async (_, format) => {
  await fc.assert(
    fc.asyncProperty(items, async (entries) => {
      expect(normalize(await roundTrip(format, entries))).toEqual(normalize(entries))
    }),
    { numRuns: rounds(100, 300) },
  )
})

test.each([' \n', '  \n \n', '{"a":["\\n \\n"]}', `${'a'.repeat(50)}\r\n \nb`])(
  'YAML round-trips %j',
  async (value) => {
    const entries = [{ key: Buffer.from('a'), value: Buffer.from(value) }]
    expect(normalize(await roundTrip(yaml, entries))).toEqual(normalize(entries))
  },
)

test('a key that looks like the flags of a flagd file round-trips', async () => {
  const entries = [{ key: Buffer.from('flags'), value: Buffer.from('{"a":{"variants":{}}}') }]
  expect(normalize(await roundTrip(json, entries))).toEqual(normalize(entries))
})

test('.env round-trips a value or rejects it', async () => {
  await fc.assert(
    fc.asyncProperty(bytes, async (value) => {
      const entries = [{ key: Buffer.from('A_1'), value }]
      const result = await roundTrip(env, entries).catch((error: Error) => error.message)
      if (typeof result === 'string') expect(result).toMatch(/cannot be exported/)
      else expect(normalize(result)).toEqual(normalize(entries))
    }),
    { numRuns: rounds(100, 300) },
  )
  expect(
    await roundTrip(env, [{ key: Buffer.from('URL'), value: Buffer.from('a b"c\nd') }]),
  ).toHaveLength(1)
  await expect(
    roundTrip(env, [{ key: Buffer.from('a/b'), value: Buffer.from('') }]),
  ).rejects.toThrow('not a valid variable name')
})

test('.env rejects a final backslash, which lets the next value define variables in dotenv', async () => {
  const write = (value: string) => envText({ key: Buffer.from('A'), value: Buffer.from(value) })
  await expect(write('x\\')).rejects.toThrow('cannot be exported')
  expect(await write('x\\y')).toBe("A='x\\y'\n")
})

test('.env rejects variables through which a shell would run code', async () => {
  const write = (key: string, value: string) =>
    envText({ key: Buffer.from(key), value: Buffer.from(value) })
  for (const key of ['PATH', 'PROMPT_COMMAND', 'PS4', 'BASH_ENV', 'LD_PRELOAD', 'RANDOM', 'ENV'])
    await expect(write(key, 'a[$(id)]'), key).rejects.toThrow('could run code')
  await expect(write('OPTIND', 'OTHER')).rejects.toThrow('could run code')
  expect(await write('ENV', 'production')).toBe('ENV=production\n')
  expect(await write('UID', '1000')).toBe('UID=1000\n')
})

function envText(item: Item): Promise<string> {
  return text(Readable.from(env.write(Readable.from([item]))))
}

const toObject = (items: readonly Item[]) => Object.fromEntries(normalize(items))
const read = (format: Format, text: string) => toObject(format.read(text))

test('reads hand-written values literally', () => {
  expect(read(yaml, 'version: 1.10\non: yes\nempty:\nlimits: { max: 5 }\n"a b": |\n  x\n')).toEqual(
    {
      ...{ version: '1.10', on: '"yes"', empty: 'null', limits: '{"max":5}', 'a b': '"x\\n"' },
    },
  )
  expect(read(json, '{"n":5,"yes":true,"list":[1,"a"]}')).toEqual({
    n: '5',
    yes: 'true',
    list: '[1,"a"]',
  })
  expect(() => json.read('{"n":12345678901234567890}')).toThrow('in quotes')
  expect(() => json.read('{"a":{"$base64":"AA=!"}}')).toThrow('invalid base64: AA=!')
  expect(() => json.read('[1]')).toThrow('must contain a JSON object')
  expect(() => yaml.read('a: 1\na: 2')).toThrow('duplicate key: a')
  expect(yaml.read('a: !!binary AAE=')[0]?.value).toEqual(Buffer.from([0, 1]))
  expect(() => yaml.read('a: !mine x')).toThrow('invalid YAML')
})

test.each([
  [
    'export A=1\r\n\r\n  # B=2\r\nC = x y  # note\r\nD=\r\nE= # none',
    { A: '1', C: 'x y', D: '', E: '' },
  ],
  ['A="x\n# B=1\ny" # note\nC="1\\n2"', { A: 'x\n# B=1\ny', C: '1\n2' }],
  ['A=\'["a","#b"]\'\nB={"a":"b=c"}\nC="a#b"', { A: '["a","#b"]', B: '{"a":"b=c"}', C: 'a#b' }],
  ["A='$(a)\\n\\'\nB='b'\nC=pa$s\\t", { A: '$(a)\\n\\', B: 'b', C: 'pa$s\\t' }],
  ['__proto__=1\nexport=2', { ['__proto__']: '1', export: '2' }],
])('reads the .env file %j', (text, expected) => {
  expect(read(env, text)).toEqual(expected)
})

test.each([
  'HOSTS="[\\"a\\",\\"b\\"]"',
  'A="C:\\\\dir"',
  'PASSWORD=k3#x9',
  'COLOR=#fff',
  'A="open',
  'A="open\nB="b"',
  "A='it's'",
  'A="a" b',
  'A=a \\\nB=b',
  'A=$(date)',
  'A',
  'A: 1',
  'a/b=1',
  '<a href="x">502 Bad Gateway</a>',
])('rejects the .env line %j', (line) => {
  expect(() => env.read(`OK=1\n${line}\n`)).toThrow(/^line 2 is not NAME=value/)
})

test.each([
  ['a: &a {x: 1, y: 1}\nb: {y: 2, <<: *a}', { a: '{"x":1,"y":1}', b: '{"y":2,"x":1}' }],
  ['a: {<<: [{x: 1}, {x: 2, y: 2}]}', { a: '{"x":1,"y":2}' }],
  ['<<: {a: 1.10, b: 1}\nb: &v 2.0\nc: *v', { a: '1.10', b: '2.0', c: '2.0' }],
  ['a: {"<<": 1, 1.10: ~, b}', { a: '{"<<":1,"1.10":null,"b":null}' }],
  ['a: 12345678901234567890\nb: [2001-01-01]', { a: '12345678901234567890', b: '["2001-01-01"]' }],
  ['%YAML 1.1\n---\na: [2001-01-01, on]', { a: '["2001-01-01",true]' }],
])('reads the YAML file %j', (text, expected) => {
  expect(read(yaml, text)).toEqual(expected)
})

/** Returns a YAML file in which each of 30 anchors uses the previous one twice. */
const bomb = (use: (alias: string) => string) =>
  Array.from({ length: 30 }, (_, i) => `a${i}: &a${i} ${i ? use(`*a${i - 1}`) : '{x: 1}'}`).join(
    '\n',
  )

test.each([
  [env, 'A=1\nA=2', 'duplicate key: A'],
  [json, '{"a":1,"\\u0061":2}', 'duplicate key: a'],
  [json, '{"a":[{"b":1,"b":2}]}', 'duplicate key: b'],
  [json, '{"a":{"$text":"\\ud800"}}', 'not valid Unicode'],
  [json, '{"flags":{"a":{"variants":{}}}}', 'flagd file'],
  [yaml, 'flags: {a: {variants: {}}}', 'flagd file'],
  [json, `{"a":${'['.repeat(20_000)}${']'.repeat(20_000)}}`, 'levels deep'],
  [yaml, `a: ${'['.repeat(20_000)}${']'.repeat(20_000)}`, 'invalid YAML'],
  [yaml, 'a: {b: 1, b: 2}', 'duplicate key: b'],
  [yaml, 'a: 1\n---\nb: 2', 'several YAML documents'],
  [yaml, '# nothing', 'must contain a YAML mapping'],
  [yaml, 'a: [12345678901234567890]', 'in quotes'],
  [yaml, 'a: [.nan]', 'in quotes'],
  [yaml, 'a: !!set {x, y}', 'unsupported YAML tag'],
  [yaml, 'a: [!!binary AAE=]', 'whole value'],
  [yaml, '[a]: 1', 'key must be a string'],
  [yaml, 'a: {<<: 1}', 'invalid YAML'],
  [yaml, 'a: *missing', 'invalid YAML'],
  [yaml, 'a: &a {<<: *a}', 'circular'],
  [yaml, bomb((alias) => `[${alias}, ${alias}]`), 'too large'],
  [yaml, bomb((alias) => `{<<: [${alias}, ${alias}]}`), 'too large'],
])('rejects a file that it would misread (%#)', (format, text, message) => {
  expect(() => format.read(text)).toThrow(message)
})

test('a YAML anchor can be used many times', () => {
  const uses = Array.from({ length: 300 }, (_, i) => `k${i}: {<<: *a, y: *a}`)
  expect(read(yaml, ['a: &a {x: 1}', ...uses].join('\n')).k299).toBe('{"x":1,"y":{"x":1}}')
})

test.each([json, yaml])('exports deeply nested JSON as a string (%#)', async (format) => {
  const value = Buffer.from(`${'['.repeat(1000)}${Array(1000).fill(0)}${']'.repeat(1000)}`)
  const file = await text(Readable.from(format.write(toAsync([{ key: Buffer.from('a'), value }]))))
  expect(file.length).toBeLessThan(2 * value.length)
  expect(read(format, file)).toEqual({ a: `${value}` })
})

test('an interrupted export leaves no file behind', async () => {
  const dir = temporaryDir(onTestFinished)
  const exit = vi.spyOn(process, 'exit').mockReturnValue(undefined as never)
  onTestFinished(() => exit.mockRestore())
  const items = async function* () {
    yield { key: Buffer.from('a'), value: Buffer.from('x') }
    await vi.waitFor(() => expect(readdirSync(dir)).toHaveLength(1), {
      interval: 1,
      timeout: 30_000,
    })
    process.emit('SIGINT')
    expect(readdirSync(dir)).toEqual([])
    throw new Error('interrupted')
  }
  await expect(writeItems(items(), join(dir, 'a.json'), undefined)).rejects.toThrow('interrupted')
  expect(exit).toHaveBeenCalledOnce()
})

test('rejects a file that is not valid UTF-8', async () => {
  const file = join(temporaryDir(onTestFinished), 'a.json')
  writeFileSync(file, '{"a":"caf\xe9"}', 'latin1')
  await expect(readItems(file, undefined)).rejects.toThrow('is not valid UTF-8')
})
