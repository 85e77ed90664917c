/** Parsing of the lines that `txn` and `watch -i` read from stdin. */
import { expect, test } from 'vitest'
import { parseCompare, parseRequestOp } from '../src/commands/txn.ts'
import { splitWords } from '../src/input.ts'

test('splits a line into words, keeping quoted text together and unescaping double quotes', () => {
  expect(splitWords(`put "a b" 'c "d"' e\\n "\\x41\\u00e9\\n\\101" ""`)).toEqual([
    'put',
    'a b',
    'c "d"',
    'e\\n',
    'Aé\nA',
    '',
  ])
  expect(() => splitWords('"\\xff"')).toThrow('\\xff')
})

test.each([
  ['value("a") = "b"', { target: 'VALUE', result: 'EQUAL', value: Buffer.from('b') }],
  ['val("a")!="b"', { target: 'VALUE', result: 'NOT_EQUAL', value: Buffer.from('b') }],
  ['ver("a") > "1"', { target: 'VERSION', result: 'GREATER', version: 1n }],
  ['create("a") < "2"', { target: 'CREATE', result: 'LESS', create_revision: 2n }],
  ['m("a") = "3"', { target: 'MOD', result: 'EQUAL', mod_revision: 3n }],
  ['lease("a") = "1f"', { target: 'LEASE', result: 'EQUAL', lease: 31n }],
])('parses the comparison %s', (line, compare) => {
  expect(parseCompare(line)).toEqual({ key: Buffer.from('a'), ...compare })
})

test.each(['a = b', 'size("a") = "1"', 'mod("a") = "b"', 'value("a") ~ "b"', 'value(a) = "b"'])(
  'rejects the invalid comparison %s',
  (line) => expect(() => parseCompare(line)).toThrow(),
)

test('parses an operation as a command with flags', () => {
  expect(parseRequestOp('put a "b c" --lease 1f --prev-kv')).toMatchObject({
    request_put: { key: Buffer.from('a'), value: Buffer.from('b c'), lease: 31n, prev_kv: true },
  })
  expect(parseRequestOp('get --prefix a')).toMatchObject({
    request_range: { key: Buffer.from('a'), range_end: new Uint8Array([98]) },
  })
  expect(parseRequestOp('del a')).toEqual({ request_delete_range: { key: Buffer.from('a') } })
  expect(parseRequestOp('increment a -9007199254740993 --max -1')).toEqual({
    quorate_increment: { key: Buffer.from('a'), by: -9007199254740993n, max: -1n },
  })
  for (const by of ['1.5', 'one', 2n ** 63n])
    expect(() => parseRequestOp(`increment a ${by}`)).toThrow('integer')
  for (const line of ['put a', 'watch a', 'get', 'get a --nothing'])
    expect(() => parseRequestOp(line), line).toThrow(line)
})
