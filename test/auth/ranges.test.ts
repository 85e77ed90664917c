import { describe, expect, it } from 'vitest'
import { contains, isGrantable, mergePermissions } from '../../src/auth/ranges.ts'
import { type Permission, PermissionType } from '../../src/auth/types.ts'
import { compareBytes } from '../../src/base/bytes.ts'
import fc from '../harness/fast-check.ts'
import { rounds } from '../harness/seed.ts'

const RUNS = rounds(3000, 30_000)

/**
 * UNIVERSE contains every key made of up to four of these bytes. Range bounds have at most two
 * bytes, which ensures that UNIVERSE has a key between any two bounds.
 */
const BYTES = [0, 1, 255]
const UNIVERSE: Uint8Array[] = []
for (let level: number[][] = [[]], n = 0; n < 4; n++) {
  level = level.flatMap((key) => BYTES.map((byte) => [...key, byte]))
  UNIVERSE.push(...level.map((key) => Uint8Array.from(key)))
}

const bound = fc
  .array(fc.constantFrom(...BYTES), { minLength: 1, maxLength: 2 })
  .map((key) => Uint8Array.from(key))
const end = fc.oneof(bound, fc.constant(new Uint8Array(0)), fc.constant(new Uint8Array(1)))
const permission: fc.Arbitrary<Permission> = fc
  .record({ type: fc.constantFrom(0, 1, 2), key: bound, rangeEnd: end })
  .filter((p) => isGrantable(p))

/**
 * A reference implementation of etcd's range semantics: a single key, an open range or [key, end).
 */
function covers(key: Uint8Array, rangeEnd: Uint8Array, candidate: Uint8Array): boolean {
  if (rangeEnd.length === 0) return compareBytes(key, candidate) === 0
  const open = rangeEnd.length === 1 && rangeEnd[0] === 0
  return compareBytes(candidate, key) >= 0 && (open || compareBytes(candidate, rangeEnd) < 0)
}

describe('merged permissions', () => {
  it('permit a range if and only if they permit every key in it', () => {
    let [permittedCount, deniedCount] = [0, 0]
    fc.assert(
      fc.property(
        fc.array(permission, { maxLength: 7 }),
        bound,
        end,
        fc.boolean(),
        (permissions, key, rangeEnd, write) => {
          fc.pre(isGrantable({ key, rangeEnd }))
          const type = write ? PermissionType.Write : PermissionType.Read
          const granted = permissions.filter(
            (p) => p.type === type || p.type === PermissionType.ReadWrite,
          )
          const keysInRange = UNIVERSE.filter((k) => covers(key, rangeEnd, k))
          const open = rangeEnd.length === 1 && rangeEnd[0] === 0
          const want =
            keysInRange.every((k) => granted.some((p) => covers(p.key, p.rangeEnd, k))) &&
            // UNIVERSE is finite, so checking its keys is not enough. An open-ended range also
            // needs an open-ended permission.
            (!open || granted.some((p) => p.rangeEnd.length === 1 && p.rangeEnd[0] === 0))
          if (want) permittedCount++
          else deniedCount++
          expect(
            contains(mergePermissions(permissions)[write ? 'write' : 'read'], key, rangeEnd),
          ).toBe(want)
        },
      ),
      { numRuns: RUNS },
    )
    expect(permittedCount).toBeGreaterThan(RUNS / 20)
    expect(deniedCount).toBeGreaterThan(RUNS / 20)
  })

  it('permit nothing if their type is unknown', () => {
    const unknownType = mergePermissions([
      { type: 7, key: Uint8Array.of(1), rangeEnd: Uint8Array.of(0) },
    ])
    for (const intervals of [unknownType.read, unknownType.write])
      expect(contains(intervals, Uint8Array.of(1), new Uint8Array(0))).toBe(false)
  })

  it('check the start key of a range whose start and end are equal', () => {
    const { read } = mergePermissions([
      { type: 0, key: Uint8Array.of(1), rangeEnd: Uint8Array.of(3) },
    ])
    expect(contains(read, Uint8Array.of(2), Uint8Array.of(2))).toBe(true)
    expect(contains(read, Uint8Array.of(3), Uint8Array.of(3))).toBe(false)
  })

  it.each([
    // These results match etcd's interval tree search. It checks the interval at the root of the
    // tree, and does not descend to the right of an interval that ends before the key.
    [
      [
        [1, 3],
        [4, 9],
        [10, 12],
      ],
      5,
      2,
      true,
    ],
    [
      [
        [4, 6],
        [1, 2],
        [7, 9],
      ],
      8,
      3,
      false,
    ],
    [
      [
        [4, 6],
        [1, 2],
        [7, 9],
      ],
      8,
      5,
      true,
    ],
  ] as const)(
    "%j: the empty range from %i to %i is %s, as in etcd's interval tree",
    (ranges, from, to, want) => {
      const permissions = ranges.map(([a, b]) => ({
        type: 0,
        key: Uint8Array.of(a),
        rangeEnd: Uint8Array.of(b),
      }))
      expect(
        contains(mergePermissions(permissions).read, Uint8Array.of(from), Uint8Array.of(to)),
      ).toBe(want)
    },
  )
})
