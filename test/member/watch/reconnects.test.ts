/** Many clients reconnect at once, as after a deploy, and resume their watches. */
import { expect, test } from 'vitest'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { putOp } from '../../harness/requests.ts'

const REVISIONS = 300
const SOCKETS = 20
const WATCHES_PER_SOCKET = 25

/** Counts the member's SQL queries from now on. */
function countQueries({ disk: sql }: ClusterMember): { queries: number } {
  const counter = { queries: 0 }
  const { query } = sql
  sql.query = (...args) => {
    counter.queries++
    return query.apply(sql, args)
  }
  return counter
}

function eventsIn(messages: readonly string[]): number {
  return messages.join('').split('"mod_revision"').length - 1
}

test('many watches that start in the past share history scans, and none misses an event', {
  tags: 'slow',
}, () => {
  const cluster = Cluster.single()
  const { m1 } = cluster
  for (let i = 0; i < REVISIONS; i++) m1.put(`k${i % 50}`, new Uint8Array(10))
  const start_revision = m1.revision - REVISIONS + 1
  const counter = countQueries(m1)
  const sockets = Array.from({ length: SOCKETS }, () => m1.watch())
  // One message per watch, ten per millisecond.
  for (let n = 0; n < SOCKETS * WATCHES_PER_SOCKET; n++) {
    const socket = sockets[n % SOCKETS]
    if (socket === undefined) throw new Error('no socket')
    m1.sendOnWatch(socket, { create_request: { key: btoa(`k${n % 50}`), start_revision } })
    if (n % 10 === 9) cluster.run(1)
  }
  cluster.run(500)
  const scans = counter.queries / REVISIONS
  expect(scans).toBeLessThan(10)
  for (const socket of sockets) {
    expect(eventsIn(socket.received)).toBe(WATCHES_PER_SOCKET * (REVISIONS / 50))
  }
})

test('watches wait longer to share a scan if it reads many events, however few revisions it covers', () => {
  const cluster = Cluster.single()
  const { m1 } = cluster
  const revisions = 10
  const puts = Array.from({ length: 128 }, (_, i) => putOp(`k${i}`, 'x'.repeat(1000)))
  for (let n = 0; n < revisions; n++) m1.txn(puts)
  cluster.run(1000)
  const start_revision = m1.revision - revisions + 1
  const counter = countQueries(m1)
  const socket = m1.watch()
  const watch = (n: number): void =>
    m1.sendOnWatch(socket, { create_request: { key: btoa(`k${n % 128}`), start_revision } })
  watch(0)
  cluster.run(1000)
  const scan = counter.queries
  expect(scan).toBeGreaterThan(revisions)
  counter.queries = 0
  for (let n = 1; n <= 100; n++) {
    watch(n)
    cluster.run(1)
  }
  cluster.run(1000)
  expect(counter.queries / scan).toBeLessThan(10)
  expect(eventsIn(socket.received)).toBe(101 * revisions)
})

test('a single watch that starts in the past receives its events immediately', () => {
  const { m1 } = Cluster.single()
  m1.put('a')
  const socket = m1.watch()
  m1.sendOnWatch(socket, { create_request: { key: btoa('a'), start_revision: 1 } })
  expect(socket.received).toHaveLength(2)
})
