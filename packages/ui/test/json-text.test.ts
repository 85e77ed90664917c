import { expect, test } from 'vitest'
import type { SchemaObject } from '../../../src/schema/index.ts'
import { fromInput, hasControls, joinGroup, split, toInput } from '../src/config/json-text.ts'

test('splits and joins a value without changing its parts', () => {
  const text = '{"a,\\"":[1.0,{"b":[]},"]"],"id":12345678901234567890,"c":{}}'
  const parts = split(text, 'group') ?? new Map()
  expect(joinGroup(parts)).toBe(text)
  expect([...(split(parts.get('a,"'), 'list')?.values() ?? [])]).toEqual(['1.0', '{"b":[]}', '"]"'])
  expect(split(' [ ] ', 'list')).toEqual(new Map())
  expect([split('[1,', 'list'), split('[]', 'group')]).toEqual([null, null])
})

test.each(['', '-', '1.', '1.50', '1e', '007', '25%', '"5"', 'true'])(
  'a number input keeps the typed text %j, as valid JSON',
  (typed) => {
    const json = fromInput('number', typed)
    expect(toInput(json)).toBe(typed)
    expect(typeof JSON.parse(json)).toBe(typed === '1.50' ? 'number' : 'string')
  },
)

test('leaves a value to the JSON editor if the controls would hide a part of it', () => {
  const item: SchemaObject = { type: 'object', properties: { on: { type: 'boolean' } } }
  const list: SchemaObject = { type: 'array', items: item }
  const values = [null, '[{"on":true},{}]', '[{"on":true,"off":1}]', '[1]', '{}', 'oops']
  expect(values.filter((text) => hasControls(list, text))).toEqual(values.slice(0, 2))
  expect(hasControls({ type: 'array', items: { type: ['string', 'null'] } }, '[]')).toBe(false)
})
