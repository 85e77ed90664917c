import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'
import { toJSON } from '../src/json.ts'
import { prefixEnd, toBytes } from '../src/keys.ts'

test('a prefix that is a Buffer is the same after it has been asked for', () => {
  const prefix = Buffer.from('flags/')
  expect(Buffer.from(prefixEnd(prefix)).toString()).toBe('flags0')
  expect(prefix.toString()).toBe('flags/')
})

test('bytes of another realm are bytes, as those of all text are in jsdom', () => {
  const key = runInNewContext('new Uint8Array([102, 111, 111])') as Uint8Array
  expect(toJSON({ key: toBytes(key) })).toBe('{"key":"Zm9v"}')
  expect(() => toBytes(new Uint16Array(1) as never)).toThrow('expected a string or Uint8Array')
})
