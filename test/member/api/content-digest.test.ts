import { expect, it } from 'vitest'
import { hexOf } from '../../../src/base/hex.ts'
import { type Content, contentDigest } from '../../../src/member/api/content-digest.ts'

const digest = (value: Content) => hexOf(contentDigest(value))
const bytes = (...values: number[]) => new Uint8Array(values)
const long = (last: number) => new Uint8Array(70_000).fill(1).with(69_999, last)

it('different content has different digests', () => {
  const values = [
    ...[null, false, true, 0, 1, 1n, '1', '', [], [[]], [1, 2], [[1], 2], [1, [2]], ['1', '2']],
    ...[bytes(), bytes(1), bytes(0x31), [bytes(1), bytes(2)], bytes(1, 2), long(1), long(2)],
    ...['é', 'Ã©', 'ж', '\u0004\u0036', ['a', 1]],
    ...[
      ['b', 'cd'],
      ['bc', 'd'],
      ['x'.repeat(40_000), 1],
      ['x'.repeat(40_001), 1],
    ],
  ]
  expect(new Set(values.map(digest)).size).toBe(values.length)
})

it('equal content has the same digest, regardless of what was hashed before', () => {
  const value = [bytes(1), [1n, 'ж', [Buffer.from([2])]]]
  const first = digest(value)
  digest(['y'.repeat(100_000)])
  const again = [Buffer.from([1]), [1n, 'ж', [bytes(2)]]]
  expect(digest(again)).toBe(first)
})
