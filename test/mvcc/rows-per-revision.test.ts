/**
 * A revision can have at most 65,536 history rows. Neither a large request nor a long period
 * without writes may need more.
 */
import { expect, it } from 'vitest'
import type { RequestOp } from '../../src/mvcc/model/types.ts'
import { finish, Replica, requestIdOf } from './replica.ts'
import { del, grant, put, revoke, txn } from './requests.ts'

const many = <T>(n: number, create: (i: number) => T): T[] =>
  Array.from({ length: n }, (_, i) => create(i))

/** Returns the number of rows in the latest revision, and the size of the largest in bytes. */
function latestRevisionRows({ sql }: Replica): number[] {
  const newest = 'SELECT id >> 16 AS rev, count(*), max(length(versions)) FROM history GROUP BY rev'
  return [...sql.query(`${newest} ORDER BY rev DESC LIMIT 1`)][0]?.slice(1) as number[]
}

/** Renumbers the newest row as if its revision had `count` more rows before it. */
function skipRows(replica: Replica, count: number): void {
  replica.sql.run('UPDATE history SET id = id + ? WHERE id = (SELECT max(id) FROM history)', count)
  replica.crash()
}

it('a cluster can apply entries indefinitely without a new revision', () => {
  const replica = new Replica()
  replica.apply(put('a', '1'))
  replica.apply(grant(7n), 1000, requestIdOf(1))
  skipRows(replica, 65_500)
  for (let i = 0; i < 100; i++) replica.apply(i % 2 === 0 ? revoke(7n) : grant(7n))
  replica.crash()
  expect(replica.store.revision).toBe(2)
  expect(replica.store.recent(requestIdOf(1))).toMatchObject({ index: 2, revision: 2 })
  expect(replica.apply(put('a', '2')).revision).toBe(3)
})

it('a transaction can contain thousands of deletes', () => {
  const replica = new Replica()
  replica.applyAll(
    many(2500, (i) => ({ id: null, request: put(`k${i}`, '') })),
    500,
  )
  const deletes = many(50, (i) =>
    txn(
      [],
      many(50, (j) => del(`k${i * 50 + j}`, `k${i * 50 + j}\0`)),
    ),
  )
  expect(replica.apply(txn([], deletes)).ops).toHaveLength(2500)
  expect(latestRevisionRows(replica)[0]).toBeLessThan(20)
})

it('a very large delete switches to larger rows', () => {
  const [usual, long] = many(2, () => {
    const replica = new Replica()
    replica.applyAll(
      many(6000, (i) => ({ id: null, request: put(`key/${i}`, '') })),
      1000,
    )
    return replica
  }) as [Replica, Replica]
  long.betweenTurns = () => {
    long.betweenTurns = () => {}
    skipRows(long, 5000)
  }
  for (const replica of [usual, long]) replica.apply(del('key/', 'key0'), 200)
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
  const { branches } = new Replica().apply(txn([], [op]), 512)
  expect(branches).toHaveLength(2 + 4 * (1 + 19 * (1 + 30 * (1 + 64))))
})
