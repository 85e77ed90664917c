/** The value formatter that the CLI and the dashboard share. */
import { expect, test } from 'vitest'
import fc from '../../../test/harness/fast-check.ts'
import { clip, indentJson, minifyJson } from '../src/internal/index.ts'

test('indents like JSON.stringify, and minifies back', () => {
  fc.assert(
    fc.property(fc.array(fc.jsonValue({ maxDepth: 4 })), (value) => {
      const indented = indentJson(JSON.stringify(value, null, '\t')) ?? ''
      expect(indented).toBe(JSON.stringify(value, null, 2))
      expect(minifyJson(indented)).toBe(JSON.stringify(value))
    }),
  )
})

test('does not indent JSON that is too deep, or would grow too much', () => {
  const nest = (depth: number, items: number) =>
    indentJson('['.repeat(depth) + Array(items).fill(0) + ']'.repeat(depth))
  expect([nest(64, 1), nest(1, 100_000)]).not.toContain(null)
  expect([nest(65, 1), nest(20, 10_000)]).toEqual([null, null])
})

test('clips long text and many lines, and reports how much is left', () => {
  expect(clip('a\nb\n')).toBe('a\nb\n')
  expect(clip('a'.repeat(201_000))).toBe(`${'a'.repeat(200_000)}… (1,000 more characters)`)
  expect(clip('\n'.repeat(10_004))).toBe(`${'\n'.repeat(9999)}… (5 more characters)`)
})
