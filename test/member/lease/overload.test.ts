/** Raft messages and keepalives get through while a cluster is rejecting other calls. */
// @module-tag slow
import { afterEach, expect, onTestFinished, test } from 'vitest'
import { MAX_WAITING_CALLS } from '../../../src/limits.ts'
import { Cluster } from '../../harness/cluster.ts'
import { keepAlive, keepAlives, Method, put, timeToLive } from '../../harness/requests.ts'

let cluster: Cluster
afterEach(() => cluster.dispose())

test('leases survive and the leader stays while every member is rejecting puts', () => {
  // Most of this test's time would go into the stack traces of the rejected calls.
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 0
  onTestFinished(() => void Object.assign(Error, { stackTraceLimit }))
  cluster = Cluster.alwaysAwake(1)
  const { leader } = cluster
  const { term } = leader
  leader.grant(7, 2)
  leader.grant(8, 2)
  for (let round = 0; round < 12; round++) {
    for (const member of cluster.members) {
      member.exhaustAnonymousShare()
      const pending = member.send(put('k', 'v'.repeat(20_000)))
      cluster.until(() => pending.response !== undefined)
      expect(pending.response?.reason).toBe('tooManyRequests')
    }
    expect(cluster.roundRobin(round).keepAlive(7)).toBe(2)
    cluster.run(500)
  }
  // The lease that was not renewed has expired, so the cluster has also committed its own writes.
  expect([cluster.hasLease(7), cluster.hasLease(8)]).toEqual([true, false])
  expect([cluster.leader.name, cluster.leader.term]).toEqual([leader.name, term])
})

test.each([
  ['time-to-live requests', timeToLive(7)],
  ['keepalives', keepAlive(7)],
  ['batches of keepalives', keepAlives(Array(500).fill(7))],
])("one account's flood of %s leaves capacity for another's", (_, call) => {
  cluster = Cluster.alwaysAwake(1)
  cluster.leader.grant(7, 60)
  const { follower } = cluster
  let rejected = 0
  const count = call.method === Method.LEASE_KEEP_ALIVES ? 30 : MAX_WAITING_CALLS
  follower.node.call(
    Array.from({ length: count }, () => ({ ...call, accountName: 'attacker' })),
    (_, response) => void (response?.reason === 'tooManyRequests' && rejected++),
  )
  const others = [keepAlive(7), timeToLive(7)].map((other) => follower.send(other))
  cluster.until(() => others.every(({ response }) => response !== undefined))
  expect(others.map(({ response }) => response?.code ?? 0)).toEqual([0, 0])
  expect(rejected).toBeGreaterThan(0)
})
