/** Tests the statements that read and write many rows of the key table at once. */
// @module-tag slow
import { isDeepStrictEqual } from 'node:util'
import { expect, it, vi } from 'vitest'
import { compareBytes } from '../../src/base/bytes.ts'
import { SpareSql } from '../../src/mvcc/store/spare-tables.ts'
import { readFullPage } from '../../src/mvcc/tables/key-pages.ts'
import {
  decodeKeyRow,
  isInline,
  type NewestVersion,
  readKey,
  readKeys,
  writeNewest,
} from '../../src/mvcc/tables/key-table.ts'
import { openTables } from '../../src/mvcc/tables/schema.ts'
import { type LeaseId, NO_LEASE, revision } from '../../src/types.ts'
import fc from '../harness/fast-check.ts'
import { NodeSql } from '../harness/node-sql.ts'
import { rounds } from '../harness/seed.ts'

// Allow inline values whose length does not fit in one byte.
vi.mock('../../src/mvcc/model/limits.ts', async (original) => ({
  ...(await original<typeof import('../../src/mvcc/model/limits.ts')>()),
  INLINE_VALUE_BYTES: 1024,
}))
const EMPTY = new Uint8Array(0)
const MAX_REVISION = 2 ** 47 - 1

const number = fc.oneof(fc.nat(100), fc.integer({ min: 1, max: MAX_REVISION }))
const position = fc.record({ rev: number.map(revision), sub: fc.nat(), deleted: fc.boolean() })
const bytes = (lengths: readonly number[]) =>
  fc
    .tuple(fc.constantFrom(...lengths), fc.uint8Array({ minLength: 1, maxLength: 20 }))
    .map(([length, pattern]) =>
      Uint8Array.from({ length }, (_, i) => pattern[i % pattern.length] ?? 0),
    )
const row = fc
  .record({
    key: fc.oneof(fc.uint8Array({ minLength: 1, maxLength: 12 }), bytes([512, 513, 1023, 1024])),
    rev: number.map(revision),
    sub: fc.nat(),
    createRev: number.map(revision),
    version: fc.oneof(fc.constant(0), number),
    lease: fc.constantFrom(
      ...[NO_LEASE, NO_LEASE, NO_LEASE, 1n, -1n, 2n ** 62n].map((id) => id as LeaseId),
    ),
    value: bytes([0, 1, 100, 1023, 1024, 1025]),
    older: fc.array(fc.record({ weight: number, place: position }), { maxLength: 5 }),
    isNew: fc.boolean(),
  })
  .map(({ isNew, ...rest }) =>
    isNew ? { ...rest, createRev: rest.rev, version: 1, older: [] } : rest,
  )
  .map(
    ({ older, ...rest }): NewestVersion => ({
      ...rest,
      value: rest.version === 0 ? EMPTY : rest.value,
      size: rest.version === 0 ? 0 : rest.value.length,
      older: older.map(({ weight, place: position }) => ({ ...position, weight })),
    }),
  )
const rows = fc
  .uniqueArray(row, { selector: ({ key }) => String(key), size: 'max', maxLength: 400 })
  .map((all) => all.sort((a, b) => compareBytes(a.key, b.key)))

/** Compares deeply. `toEqual` takes about a second on this much data. */
function expectSame(actual: unknown, expected: unknown): void {
  expect(isDeepStrictEqual(actual, expected)).toBe(true)
}

it('reads back rows written in bulk, in both sets of tables', () => {
  fc.assert(
    fc.property(rows, (all) => {
      const first = new NodeSql()
      const spare = new SpareSql(first)
      for (const sql of [first, spare]) openTables(sql)
      const kept = all.map((version) =>
        isInline(version) ? version : { ...version, value: EMPTY },
      )
      const withoutValues = all.map((version) => ({ ...version, value: EMPTY }))
      const keys = all.map(({ key }) => key)
      writeNewest(spare, all)
      expectSame(readKeys(first, keys), [])
      expectSame(readKeys(spare, keys), withoutValues)
      const readOneByOne = keys.map((key) => decodeKeyRow(key, readKey(spare, key, true) ?? []))
      expectSame(readOneByOne, kept)
      // Keys that are too long or have a lease are read individually.
      const plain = kept.filter(({ key, lease }) => key.length <= 512 && lease === NO_LEASE)
      writeNewest(first, plain)
      expectSame(readFullPage(first, EMPTY, 1000), plain)
    }),
    { numRuns: rounds(20, 150) },
  )
})
