// @module-tag slow
import { afterEach, expect, test } from 'vitest'
import { parseWriteRate } from '../../../src/member/proposal/write-rate-limit.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { fixedId, grant, put, putOp, txn } from '../../harness/requests.ts'

const RATE = 10
const LIMITED = 'writeRateLimited'

let cluster: Cluster
afterEach(() => cluster?.dispose())

function createCluster(): void {
  cluster = Cluster.alwaysAwake(1, { maxWritesPerSecond: RATE })
}

/** Sends more puts than the member's bucket holds, without waiting for them. */
function flood(member: ClusterMember) {
  return Array.from({ length: 2 * RATE }, () => member.send(put('flood', 'v')))
}

/** Puts every bucket into debt, so that all members reject writes for more than a second. */
function exhaust(members = cluster.members): void {
  const calls = members.flatMap(flood)
  cluster.until(() => calls.every(({ response }) => response !== undefined))
}

test.each([1, 3])('holds for the cluster as a whole if %i members receive writes', (count) => {
  createCluster()
  const seconds = 20
  const calls = []
  for (let i = 0; i < 10 * seconds; i++) {
    calls.push(
      ...cluster.members.slice(0, count).flatMap((m) => [1, 2, 3].map(() => m.send(put('k', 'v')))),
    )
    cluster.run(100)
  }
  cluster.run(1000)
  const accepted = calls.filter(({ response }) => !response?.code).length
  expect(accepted).toBeGreaterThanOrEqual(RATE * (seconds - 1))
  expect(accepted).toBeLessThanOrEqual(RATE * (seconds + count))
  expect(cluster.members.map((m) => m.revision)).toEqual(Array(3).fill(1 + accepted))
  const rejected = calls.filter(({ response }) => response?.reason === LIMITED && !response.unknown)
  expect(rejected).toHaveLength(calls.length - accepted)
})

test('covers puts, transactions that put, and lease grants', () => {
  createCluster()
  exhaust()
  for (const call of [put('k', 'v'), txn([], { failure: [putOp('k')] }), grant(7, 60)])
    expect(cluster.leader.tryCall(call)?.reason).toBe(LIMITED)
  expect(cluster.leader.metricsText()).toMatch(/quorate_limited_total.*limit="writes"/)
})

test('does not block reads, keepalives, lease expiry or cleanup', () => {
  createCluster()
  const { leader, follower } = cluster
  const { term } = leader
  for (const id of [7, 8, 9]) leader.grant(id, 2)
  const revision = leader.put('k', 'v')
  for (let i = 0; i < 20; i++) {
    exhaust()
    expect(follower.keepAlive(7)).toBe(2)
    if (i === 0) {
      expect(follower.get('k')).toBe('v')
      follower.del('k')
      follower.revoke(9)
      follower.compact(revision)
      expect(follower.tryCall(put('k', 'v'))?.reason).toBe(LIMITED)
    }
    cluster.run(300)
  }
  expect([7, 8, 9].map((id) => cluster.hasLease(id))).toEqual([true, false, false])
  expect([cluster.leader.name, cluster.leader.term]).toEqual([leader.name, term])
})

test('a retry gets its result from a member that has not applied the first attempt yet', () => {
  createCluster()
  const { leader, follower } = cluster
  const call = put('k', 'v', { requestId: fixedId(1), clientAssignedId: true, retry: true })
  follower.partition()
  leader.call(call)
  flood(follower)
  const retry = follower.send(call)
  cluster.run(20)
  follower.heal()
  cluster.until(() => retry.response !== undefined)
  expect(retry.response?.code ?? 0).toBe(0)
})

test('a rejected retry has an unknown outcome, but a rejected first attempt does not', () => {
  createCluster()
  exhaust()
  const keyed = { clientAssignedId: true, retry: true }
  const responses = [keyed, { ...keyed, ageMs: 5 }, { retry: true }].map((metadata) =>
    cluster.leader.tryCall(put('k', 'v', metadata)),
  )
  expect(responses.map((response) => [response?.reason, response?.unknown])).toEqual([
    [LIMITED, false],
    [LIMITED, true],
    [LIMITED, true],
  ])
})

test('repeating one request ID does not bypass the limit', () => {
  createCluster()
  const call = put('k', 'v', { requestId: fixedId(1), retry: true })
  cluster.leader.call(call)
  const repeats = Array.from({ length: 10 * RATE }, () => cluster.leader.send(call))
  cluster.run(1000)
  expect(repeats.at(-1)?.response).toMatchObject({ reason: LIMITED, unknown: true })
})

test.each([
  ['new writes at the same member', 'leader', () => grant(0, 5)],
  ['new writes at another member', 'follower', () => grant(0, 5)],
  ['one repeated write', 'leader', () => put('k', 'v', { requestId: fixedId(1), retry: true })],
] as const)("one account's flood of %s does not use up another's share", (_, target, write) => {
  createCluster()
  const [own, flooded] = [[], []] as [ReturnType<typeof flood>, ReturnType<typeof flood>]
  const seconds = 30
  for (let tick = 0; tick < 10 * seconds; tick++) {
    for (let i = 0; i < 5; i++)
      flooded.push(cluster[target].send({ ...write(), accountName: 'attacker' }))
    if (tick >= 20 && tick % 4 === 0)
      own.push(cluster.leader.send(put('own', 'v', { accountName: 'victim' })))
    cluster.run(100)
  }
  cluster.run(1000)
  expect(own.filter(({ response }) => response?.code)).toEqual([])
  const accepted = [...own, ...flooded].filter(({ response }) => !response?.code).length
  expect(accepted).toBeGreaterThanOrEqual(RATE * (seconds - 2))
  expect(accepted).toBeLessThanOrEqual(RATE * (seconds + 4))
})

test('a member that has caught up accepts writes again within seconds', () => {
  createCluster()
  const { leader, follower } = cluster
  follower.partition()
  for (let i = 0; i < 30; i++) {
    flood(leader)
    cluster.run(1000)
  }
  follower.heal()
  cluster.until(() => follower.revision === leader.revision)
  cluster.run(3500)
  expect(follower.tryCall(put('k', 'v'))?.code ?? 0).toBe(0)
})

test('costs nothing while the cluster is idle, and a cluster that wakes accepts writes', () => {
  cluster = new Cluster({ config: { maxWritesPerSecond: RATE } })
  cluster.m1.put('k', 'v')
  exhaust()
  cluster.sleep()
  const cost = () => [cluster.wakes, cluster.rowsWritten, cluster.alarmsSet]
  const before = cost()
  cluster.run(3_600_000)
  expect(cost()).toEqual(before)
  cluster.evict()
  expect(cluster.m1.tryCall(put('k', 'v'))?.code ?? 0).toBe(0)
})

test('the setting must be a whole number', () => {
  expect([undefined, '', '0', ' 25 '].map(parseWriteRate)).toEqual([0, 0, 0, 25])
  for (const text of ['-1', '1.5', '1e3', '0x10', 'off', '9'.repeat(400)])
    expect(parseWriteRate(text)).toBeNull()
})
