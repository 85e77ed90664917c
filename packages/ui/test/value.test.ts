import { expect, test } from 'vitest'
import { cpuTimeMs } from '../../../test/harness/cpu.ts'
import { bytes } from '../../../test/harness/encoding.ts'
import { formatKey, previewValue, toRaw } from '../src/keys/raw.ts'
import { summarize } from '../src/keys/summary.ts'
import { availableFormats, format, isEditable, parse } from '../src/keys/value.ts'

const text = (value: Uint8Array) => new TextDecoder().decode(value)

test('a value is unchanged after formatting and parsing', () => {
  const values = [
    '{"a":[1,2]}',
    '{\n  "a": 1\n}',
    '{"id":12345678901234567890}',
    '{"a":{"b":[true,null,"yes","1.10"]},"c":1e3}',
    'a: 1.10 # as it was\nb: [x, y]\n',
    'plain',
    '\ufeffbom',
    '7',
  ]
  for (const value of [...values.map(bytes), new Uint8Array([0, 255, 10])])
    for (const as of availableFormats(value))
      expect(parse(format(value, as), as, value), `${text(value)} as ${as}`).toEqual(value)
})

test('editing JSON changes only what the user changed', () => {
  const spaced = bytes('{"b": 1.10, "1": 1e3}')
  expect(format(spaced, 'json')).toBe(text(spaced))
  const edited = parse('{\n  "a b": 1.10\n}', 'json', bytes('{"a b":1}'))
  expect(text(edited)).toBe('{"a b":1.10}')
})

test('deeply nested JSON is shown as it is, and is not offered as YAML', () => {
  const value = bytes(`${'['.repeat(200)}${Array(1000).fill(0)}${']'.repeat(200)}`)
  expect(availableFormats(value)).toEqual(['json', 'text', 'hex'])
  expect(format(value, 'json')).toBe(text(value))
})

test('recognizes YAML without parsing it, which can take quadratic time', () => {
  const before = cpuTimeMs()
  expect(availableFormats(bytes(`a: [&a [],${'*a,'.repeat(10_000)}]`))).toContain('yaml')
  expect(availableFormats(bytes(']'.repeat(99_000)))).not.toContain('yaml')
  expect(cpuTimeMs() - before).toBeLessThan(2000)
})

test('reports invalid JSON and hex', () => {
  expect(() => parse('{"a":', 'json', bytes('{}'))).toThrow('Invalid JSON')
  expect(() => parse('0g', 'hex', bytes(''))).toThrow('Invalid hex')
})

test('a JSON value that is edited as YAML is saved as JSON', () => {
  const before = bytes('{"replicas":2}')
  expect(format(before, 'yaml')).toBe('replicas: 2\n')
  expect(text(parse('replicas: 3\nhosts: [a]\n', 'yaml', before))).toBe(
    '{"replicas":3,"hosts":["a"]}',
  )
  expect(text(parse('a: &a {x: 1}\nb: {<<: *a, "<<": 2}', 'yaml', before))).toBe(
    '{"a":{"x":1},"b":{"x":1,"<<":2}}',
  )
  for (const invalid of ['a: [', '', 'a: 1\na: 2', 'a: !unknown 1'])
    expect(() => parse(invalid, 'yaml', before)).toThrow('Invalid YAML')
  expect(() => parse('id: 12345678901234567890', 'yaml', before)).toThrow('rounded')
})

test('editing JSON as YAML keeps its layout, or is not offered', () => {
  const tabs = bytes('{\n\t"a": 1\n}\n')
  expect(isEditable(tabs, 'yaml')).toBe(true)
  expect(text(parse('a: 2\n', 'yaml', tabs))).toBe('{\n\t"a": 2\n}\n')
  expect(() => parse('a: .inf\n', 'yaml', tabs)).toThrow('JSON cannot represent Infinity')
  for (const lossy of ['{"a":1.10}', '{"b":1,"1":2}', '{"a":1,"a":2}', '{"a":"\\u0041"}'])
    expect(isEditable(bytes(lossy), 'yaml'), lossy).toBe(false)
})

test.each([
  ['true', 'Boolean', 'true'],
  ['true\n', 'Text', 'true '],
  ['-1.5', 'Number', '-1.5'],
  ['{\n  "a": 1\n}', 'JSON', '{ "a": 1 }'],
  ['a:\r\n  - 1\n\nb:\t2', 'Text', 'a: - 1 b: 2'],
  ['{a', 'Text', '{a'],
  ['a\0', 'Binary', '61 00'],
  ['x'.repeat(121), 'Text', `${'x'.repeat(120)}…`],
])('summarizes %j as %s', (value, type, preview) => {
  expect(summarize({ value: bytes(value), lease: 0n })).toMatchObject({ type, preview })
})

test('escapes keys so that different keys never look the same', () => {
  expect(formatKey(toRaw(bytes('a\u202eb\n')))).toBe('a\\u{202e}b\\u{a}')
  expect(formatKey(toRaw(new Uint8Array([97, 255])))).toBe('a\\xff')
  const spaced = ['a b', 'a  b', 'a b ', ' a b', 'a\u00a0b'].map((key) =>
    formatKey(toRaw(bytes(key))),
  )
  expect(spaced).toEqual(['a b', 'a\\u{20} b', 'a b\\u{20}', '\\u{20}a b', 'a\\u{a0}b'])
})

test('a preview of text is still text, even if the limit splits a character', () => {
  const value = bytes('aé€😀')
  const cut = Array.from({ length: 12 }, (_, limit) => previewValue(value, limit))
  expect(cut).toEqual([
    '',
    'a',
    'a',
    'aé',
    'aé',
    'aé',
    'aé€',
    'aé€',
    'aé€',
    'aé€',
    ...Array(2).fill('aé€😀'),
  ])
  expect(previewValue(new Uint8Array([128, 128, 128, 128, 128]), 4)).toBe('\\x80')
})
