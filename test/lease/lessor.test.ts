import { describe, expect, it } from 'vitest'
import { LeaseClock, Lessor } from '../../src/lease/index.ts'
import type { LeaseId, LogIndex } from '../../src/types.ts'
import { grant, revoke } from '../mvcc/requests.ts'
import { TestDb } from '../mvcc/test-db.ts'

const START = 1_000_000
const A = 7n as LeaseId

function startTerm(
  db: TestDb,
  overrides: Partial<ConstructorParameters<typeof Lessor>[1]> = {},
): Lessor {
  return new Lessor(db.store, {
    start: START,
    resumedFromSleep: false,
    max: 1000,
    ...overrides,
  })
}

/** Grants a lease at the given clock time, in milliseconds. */
function grantAt(db: TestDb, id: bigint, ttl: number, time: number): void {
  expect(
    db.apply({ ...(grant(id, ttl) as { kind: 'leaseGrant' } & object), time } as never).error,
  ).toBe(null)
}

function lease(db: TestDb, id: LeaseId) {
  const found = db.store.lease(id)
  if (found === null) throw new Error('no such lease')
  return found
}

describe('LeaseClock', () => {
  it('follows the wall clock in steps of at most one second and never goes backward', () => {
    let wall = 5000
    const clock = new LeaseClock({ now: () => wall })
    const at = (to: number): number => {
      wall = to
      return clock.now()
    }
    expect(at(5100)).toBe(5100)
    expect(at(6000)).toBe(6000)
    expect(at(3_606_000)).toBe(7000)
    expect(at(3_606_100)).toBe(7100)
    expect(at(100)).toBe(7100)
    expect(at(200)).toBe(7200)
    expect(clock.lag).toBe(-7000)
    clock.restart(50)
    expect(clock.now()).toBe(150)
  })
})

describe('Lessor', () => {
  it('gives each existing lease a full TTL from the start of the term', () => {
    const db = new TestDb()
    grantAt(db, A, 10, START - 9000)
    const lessor = startTerm(db)
    expect(lessor.remaining(lease(db, A), START)).toBe(10_000)
    expect(lessor.nextDeadline()).toBe(START + 1000)
    expect(lessor.loadDue(START + 1000, 10)).toBe(false)
    expect(lessor.nextDeadline()).toBe(START + 10_000)
    expect(lessor.expire(START + 9999, 10)).toEqual([])
    expect(lessor.expire(START + 10_000, 10)).toEqual([{ id: A, index: 1 }])
    expect(lessor.expire(START + 20_000, 10)).toEqual([])
    expect(lessor.expiring).toBe(1)
    expect(lessor.renew(lease(db, A), START + 10_001)).toBe(false)
    lessor.onRevoked(A)
    expect([lessor.expiring, lessor.size, lessor.nextDeadline()]).toEqual([0, 0, null])
  })

  it('reads each due row only once', () => {
    const db = new TestDb()
    for (let id = 1n; id <= 50n; id++) grantAt(db, id, 100, START - 100_000 + Number(id) * 10)
    const lessor = startTerm(db)
    const before = db.sql.rowsRead
    let slices = 1
    while (lessor.loadDue(START + 1000, 10)) slices++
    expect(slices).toBe(5)
    expect(lessor.size).toBe(50)
    for (let n = 0; n < 100; n++) lessor.loadDue(START + 2000 + n, 10)
    expect(db.sql.rowsRead - before).toBeLessThanOrEqual(50 + 5)
  })

  it('expires a lease on time even if a fast clock set its deadline too far ahead', () => {
    const db = new TestDb()
    for (let id = 1n; id <= 30n; id++) grantAt(db, id, 10, START - 5000)
    grantAt(db, 40n, 10, START + 3_600_000)
    const lessor = startTerm(db)
    lessor.sweep(START)
    expect(lessor.loadDue(START + 5000, 100)).toBe(false)
    expect(lessor.size).toBe(30)
    expect(lessor.loadDue(START + 10_020, 100)).toBe(false)
    expect(lessor.expire(START + 10_020, 100)).toHaveLength(31)
  })

  it('stays within its memory limit and still expires every lease', () => {
    const db = new TestDb()
    const lessor = startTerm(db, { max: 10 })
    const deadlines = new Map<LeaseId, number>()
    for (let n = 1; n <= 60; n++) {
      const id = BigInt(n) as LeaseId
      grantAt(db, id, 10 + ((n * 7) % 30), START)
      lessor.onGranted(lease(db, id), START)
      deadlines.set(id, START + (10 + ((n * 7) % 30)) * 1000)
    }
    for (let n = 3; n <= 60; n += 3) {
      const id = BigInt(n) as LeaseId
      expect(lessor.renew(lease(db, id), START + 5000)).toBe(true)
      deadlines.set(id, START + 5000 + lease(db, id).ttl * 1000)
    }
    for (const [id, at] of deadlines)
      expect(lessor.remaining(lease(db, id), START)).toBe(at - START)
    for (let now = START; deadlines.size > 0; now += 500) {
      expect(lessor.size).toBeLessThanOrEqual(10)
      expect(lessor.nextDeadline()).toBeLessThanOrEqual(Math.min(...deadlines.values()))
      for (let overrides = true; overrides; ) {
        const expired = lessor.expire(now, 100)
        for (const { id } of expired) {
          expect(deadlines.get(id)).toBeGreaterThan(now - 500)
          expect(deadlines.get(id)).toBeLessThanOrEqual(now)
          deadlines.delete(id)
          db.apply(revoke(id))
          lessor.onRevoked(id)
        }
        overrides = lessor.loadDue(now, 100) || expired.length > 0
      }
      for (const { id } of lessor.expire(now, 100)) {
        deadlines.delete(id)
        db.apply(revoke(id))
        lessor.onRevoked(id)
      }
    }
    expect(db.store.firstDue(null)).toBe(null)
  })

  it('persists deadlines for the same leader to resume from, writing only outdated rows', () => {
    const db = new TestDb()
    const lessor = startTerm(db)
    grantAt(db, A, 10, START - 400)
    grantAt(db, 8n, 10, START - 400)
    // granted before this term, so its TTL counts from the term's start
    grantAt(db, 9n, 100, START - 90_000)
    for (const id of [A, 8n as LeaseId]) lessor.onGranted(lease(db, id), START)
    lessor.renew(lease(db, A), START + 3000)
    const before = db.sql.rowsWritten
    expect(lessor.flushDeadlines(100)).toBe(true)
    expect(db.sql.rowsWritten - before).toBe(1)
    const next = startTerm(db, { resumedFromSleep: true })
    const remaining = [A, 8n as LeaseId, 9n as LeaseId].map((id) =>
      next.remaining(lease(db, id), START),
    )
    expect(remaining[0]).toBe(13_000)
    expect(remaining[1]).toBeGreaterThanOrEqual(10_000)
    expect(remaining[1]).toBeLessThanOrEqual(11_000)
    expect(remaining[2]).toBe(100_000)
  })
})

describe('the lease table', () => {
  it('does not revoke a newer lease that reuses the ID', () => {
    const db = new TestDb()
    db.apply(grant(A))
    const first = lease(db, A).index
    db.apply(revoke(A))
    db.apply(grant(A))
    const end = (index: LogIndex) =>
      db.apply({ kind: 'leaseRevoke', id: A, granted: index }).error?.message
    expect(end(first)).toBe('etcdserver: requested lease not found')
    expect(end(lease(db, A).index)).toBe(undefined)
    expect(db.store.lease(A)).toBe(null)
  })
})
