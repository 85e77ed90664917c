import { expect, test } from 'vitest'
import { commonScope, covers } from '../src/changes/scope.ts'

test.each([
  [['a/b'], '', { key: 'a/b' }],
  [['a/b/one', 'a/b/other', 'a/b/on/x'], '', { prefix: 'a/b/' }],
  [['a/b/x', 'a/bc/x'], '', { prefix: 'a/' }],
  [['a', 'a/b'], '', { prefix: '' }],
  [['a/one', 'a/other'], 'a/o', { prefix: 'a/o' }],
])('the common scope of %j within "%s" is %j', (keys, prefix, expected) => {
  expect(commonScope(keys, { prefix })).toEqual(expected)
})

test('a range covers a folder only if it contains all of it', () => {
  expect(covers([{ from: 'a/', to: 'a0' }], { prefix: 'a/' })).toBe(true)
  expect(covers([{ from: 'a/', to: 'a/x' }], { prefix: 'a/' })).toBe(false)
  expect(covers([{ from: '', to: 'z' }], { prefix: '' })).toBe(false)
})
