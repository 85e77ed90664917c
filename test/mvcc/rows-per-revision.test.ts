/**
 * A revision can have at most 65,536 history rows. Neither a large request nor a long period
 * without writes may need more.
 */
// @module-tag slow
import { expect, it } from 'vitest'
import type { RequestOp } from '../../src/mvcc/model/types.ts'
import { del, grant, put, revoke, txn } from './requests.ts'
import { finish, requestIdOf, TestDb } from './test-db.ts'

const many = <T>(n: number, create: (i: number) => T): T[] =>
  Array.from({ length: n }, (_, i) => create(i))

/** Returns the number of rows in the latest revision, and the size of the largest in bytes. */
function latestRevisionRows({ sql }: TestDb): number[] {
  const newest = 'SELECT id >> 16 AS rev, count(*), max(length(versions)) FROM history GROUP BY rev'
  return [...sql.query(`${newest} ORDER BY rev DESC LIMIT 1`)][0]?.slice(1) as number[]
}

/** Renumbers the newest row as if its revision had `count` more rows before it. */
function skipRows(db: TestDb, count: number): void {
  db.sql.run('UPDATE history SET id = id + ? WHERE id = (SELECT max(id) FROM history)', count)
  db.crash()
}

it('a cluster can apply entries indefinitely without a new revision', () => {
  const db = new TestDb()
  db.apply(put('a', '1'))
  db.apply(grant(7n), 1000, requestIdOf(1))
  skipRows(db, 65_500)
  for (let i = 0; i < 100; i++) db.apply(i % 2 === 0 ? revoke(7n) : grant(7n))
  db.crash()
  expect(db.store.revision).toBe(2)
  expect(db.store.recent(requestIdOf(1))).toMatchObject({ index: 2, revision: 2 })
  expect(db.apply(put('a', '2')).revision).toBe(3)
})

it.each([10, 2000])('a grant after a put of %i bytes gets a row of its own', (bytes) => {
  const db = new TestDb()
  db.apply(put('a', 'x'.repeat(bytes)), 1000, requestIdOf(1))
  db.store.flush()
  db.apply(grant(7n), 1000, requestIdOf(2))
  expect(latestRevisionRows(db)[0]).toBe(2)
  db.crash()
  expect(db.store.writtenIndex).toBe(2)
  expect(db.versions()).toHaveLength(1)
  for (const index of [1, 2])
    expect(db.store.recent(requestIdOf(index))).toMatchObject({ index, revision: 2 })
})

it('a transaction can contain thousands of deletes', () => {
  const db = new TestDb()
  db.applyAll(
    many(2500, (i) => ({ id: null, request: put(`k${i}`, '') })),
    500,
  )
  const deletes = many(50, (i) =>
    txn(
      [],
      many(50, (j) => del(`k${i * 50 + j}`, `k${i * 50 + j}\0`)),
    ),
  )
  expect(db.apply(txn([], deletes)).ops).toHaveLength(2500)
  expect(latestRevisionRows(db)[0]).toBeLessThan(20)
})

it('a very large delete switches to larger rows', () => {
  const [usual, long] = many(2, () => {
    const db = new TestDb()
    db.applyAll(
      many(6000, (i) => ({ id: null, request: put(`key/${i}`, '') })),
      1000,
    )
    return db
  }) as [TestDb, TestDb]
  long.betweenTurns = () => {
    long.betweenTurns = () => {}
    skipRows(long, 5000)
  }
  for (const db of [usual, long]) db.apply(del('key/', 'key0'), 200)
  expect(latestRevisionRows(usual)[1]).toBeLessThan(40_000)
  expect(latestRevisionRows(long)[1]).toBeGreaterThan(100_000)
  expect(finish(long.store.hashKV(0))).toEqual(finish(usual.store.hashKV(0)))
})

it('a transaction can nest more transactions than a function call can take arguments', () => {
  let op: RequestOp = txn([], [])
  for (const n of [64, 30, 19, 4])
    op = txn(
      [],
      many(n, () => op),
    )
  const { branches } = new TestDb().apply(txn([], [op]), 512)
  expect(branches).toHaveLength(2 + 4 * (1 + 19 * (1 + 30 * (1 + 64))))
})
