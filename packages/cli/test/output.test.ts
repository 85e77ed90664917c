/** The `-w` formats that etcdctl also has match its output byte for byte. */
import { RangeResponse, TxnResponse } from '@quorate/client/rpc'
import { expect, test, vi } from 'vitest'
import { roleResponse } from '../src/commands/role.ts'
import { formatFields, quoted } from '../src/output/fields.ts'
import { toGoJson, toGoStruct } from '../src/output/json.ts'
import { write } from '../src/output/show.ts'
import { renderTable } from '../src/output/table.ts'
import { formatDuration, formatSize } from '../src/output/units.ts'
import { programWith } from '../src/program.ts'

test('writes JSON as Go does: exact integers, base64 bytes and escaped HTML characters', () => {
  const value = { id: 2n ** 63n, key: Buffer.from('a'), text: '<&>\u2028é', left: undefined }
  expect(toGoJson([value, null])).toBe(
    '[{"id":9223372036854775808,"key":"YQ==","text":"\\u003c\\u0026\\u003e\\u2028é"},null]',
  )
})

test('writes a message as its Go struct: zero values omitted, enums as numbers', () => {
  const header = { cluster_id: 1n, member_id: 0n, revision: 7n, raft_term: 0n }
  expect(toGoJson(toGoStruct(RangeResponse, { header, kvs: [], more: false, count: 0n }))).toBe(
    '{"header":{"cluster_id":1,"revision":7}}',
  )
  expect(toGoJson(toGoStruct(TxnResponse, { succeeded: true, responses: [{}] }))).toBe(
    '{"succeeded":true,"responses":[{}]}',
  )
})

test('quotes fields as Go does', () => {
  expect(quoted('a"\\\n\x00\x7fé\u2028\u{1f600}')).toBe('"a\\"\\\\\\n\\x00\\x7fé\\u2028\u{1f600}"')
  const bytes = Buffer.from('a\xff\xe2\x82\xf0\x9f\x98\x80\xed\xa0\x80\xef\xbf\xbd\xc3', 'latin1')
  expect(quoted(bytes)).toBe('"a\\xff\\xe2\\x82\u{1f600}\\xed\\xa0\\x80\ufffd\\xc3"')
  expect(formatFields({ a: 1n, list: [{ b: 'x' }], names: ['y'] })).toBe(
    '"a" : 1\n"b" : "x"\n\n"names" : "y"\n',
  )
})

test('prints the raw bytes of a role’s keys', async () => {
  const perm = [
    { permType: 'READ' as const, key: Buffer.from([0xff]), range_end: new Uint8Array() },
  ]
  const spy = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  write(roleResponse(await programWith('role'), 'r', { perm }).simple())
  const written = Buffer.concat(spy.mock.calls.map(([chunk]) => Buffer.from(chunk)))
  spy.mockRestore()
  expect(written.toString('latin1')).toBe('Role r\nKV Read:\n\t\xff\nKV Write:\n')
})

test('a table centers its headings and right-aligns its values', () => {
  expect(renderTable(['id', 'is_leader'], [['é1', 'true']])).toBe(
    [
      '┌────┬───────────┐',
      '│ ID │ IS LEADER │',
      '├────┼───────────┤',
      '│ é1 │      true │',
      '└────┴───────────┘\n',
    ].join('\n'),
  )
})

test('rounds sizes and durations as Go does', () => {
  const sizes = [9, 999, 1500, 20_480, 21_500, 8_589_934_592].map(formatSize)
  expect(sizes).toEqual(['9 B', '999 B', '1.5 kB', '20 kB', '22 kB', '8.6 GB'])
  expect([0.5, 34.927487, 1500].map(formatDuration)).toEqual(['500µs', '34.927487ms', '1.5s'])
})

test('escapes control characters in a value only when stdout is a terminal', () => {
  const { isTTY } = process.stdout
  const spy = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  try {
    for (process.stdout.isTTY of [true, false]) write([Buffer.from('a\tb\x1b[2J'), '\n'])
    expect(spy.mock.calls.map(([chunk]) => String(chunk))).toEqual([
      'a\tb\\x1b[2J\n',
      'a\tb\x1b[2J\n',
    ])
  } finally {
    spy.mockRestore()
    process.stdout.isTTY = isTTY
  }
})
