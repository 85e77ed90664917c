/** Export followed by import preserves every byte, even for hostile keys and values. */
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import fc from '../../../test/harness/fast-check.ts'
import { temporaryDir } from '../../../test/harness/processes.ts'
import { rounds } from '../../../test/harness/seed.ts'
import { EditBuffer } from '../src/edit-buffer.ts'
import { readFolder, writeFolder } from '../src/files/folder.ts'
import { readItems, writeItems } from '../src/files/index.ts'
import type { Format, Item } from '../src/files/item.ts'
import { env, json, yaml } from '../src/files/text.ts'

const hostile = fc.constantFrom(
  ...[
    '..',
    '../../x',
    '.git/config',
    '/',
    '//',
    'a',
    'a/',
    'a/b',
    'a%',
    'A',
    '%2E',
    '$base64:AA==',
    '',
    '__proto__',
  ],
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

test('a directory round-trips, and no key escapes it', async () => {
  const dir = temporaryDir(onTestFinished)
  let runs = 0
  await fc.assert(
    fc.asyncProperty(items, async (entries) => {
      const root = join(dir, String(++runs))
      await writeFolder(root, toAsync(entries))
      expect(normalize(readFolder(root))).toEqual(normalize(entries))
      expect(readdirSync(dir)).toHaveLength(runs)
    }),
    { numRuns: 50 },
  )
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

test('reads hand-written values literally', () => {
  const read = (format: Format, text: string) =>
    Object.fromEntries(
      format.read(text).map(({ key, value }) => [`${key}`, `${Buffer.from(value)}`]),
    )
  expect(read(yaml, 'version: 1.10\non: yes\nempty:\nlimits: { max: 5 }\n"a b": |\n  x\n')).toEqual(
    {
      ...{ version: '1.10', on: 'yes', empty: '', limits: '{"max":5}', 'a b': 'x\n' },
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

test('preserves the exact bytes that the editor wrote', () => {
  const buffer = new EditBuffer('a', Buffer.from('caf'))
  onTestFinished(() => buffer.remove())
  writeFileSync(buffer.file, 'caf\xe9\n', 'latin1')
  expect(Buffer.from(buffer.value).toString('latin1')).toBe('caf\xe9')
})
