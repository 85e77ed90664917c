/** Raft messages and keepalives get through while a cluster is rejecting other calls. */
import { afterEach, expect, test } from 'vitest'
import { MAX_WAITING_CALLS } from '../../../src/limits.ts'
import { leaseId } from '../../../src/types.ts'
import { Cluster } from '../../harness/cluster.ts'
import { put } from '../../harness/requests.ts'

let cluster: Cluster
afterEach(() => cluster.dispose())

test('leases survive and the leader stays while every member is rejecting puts', () => {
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

test('a flood of time-to-live requests leaves capacity for keepalives', () => {
  cluster = Cluster.alwaysAwake(1)
  cluster.leader.grant(7, 60)
  const { liveReplica, node } = cluster.follower
  const request = { id: leaseId(7n), renew: false, done() {}, fail() {}, deadline: Infinity }
  let renewed = false
  node.event('flood', () =>
    liveReplica.turn(() => {
      expect(() => {
        for (let i = 0; i <= MAX_WAITING_CALLS; i++) liveReplica.leases.submit(request)
      }).toThrow('too many requests')
      const done = (): void => {
        renewed = true
      }
      liveReplica.leases.submit({ ...request, renew: true, done })
    }),
  )
  cluster.until(() => renewed)
  expect(renewed).toBe(true)
})
