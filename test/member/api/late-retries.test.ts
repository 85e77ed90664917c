/** Retries that arrive after the request window has forgotten the original write. */
// @module-tag slow
import { describe, expect, test, vi } from 'vitest'
import { LEASE_CLOCK_STEP_MS, REQUEST_WINDOW_ENTRIES } from '../../../src/limits.ts'
import { PastCommits } from '../../../src/member/proposal/past-commits.ts'
import { logIndex, memberId } from '../../../src/types.ts'
import { Cluster } from '../../harness/cluster.ts'
import { NodeSql } from '../../harness/node-sql.ts'
import { sampleValue } from '../../harness/prometheus.ts'
import { memberUpdate, put } from '../../harness/requests.ts'

// A tenth of the real sizes, so that fewer writes fill the window and the log.
vi.mock('../../../src/limits.ts', async (original) => {
  const real = await original<typeof import('../../../src/limits.ts')>()
  return {
    ...real,
    REQUEST_WINDOW_ENTRIES: real.REQUEST_WINDOW_ENTRIES / 10,
    LOG_TAIL_BYTES: Math.floor(real.LOG_TAIL_BYTES / 10),
    LOG_ROW_BYTES: Math.floor(real.LOG_ROW_BYTES / 10),
  }
})

const EPOCH = 1_800_000_000_000

/** Makes more writes than the request window holds. Long values also make the log truncate. */
function fillWindow(cluster: Cluster, value = ''): void {
  const { leader } = cluster
  for (let i = 0; i < REQUEST_WINDOW_ENTRIES + 50; i += 50) {
    const writes = Array.from({ length: 50 }, () => leader.send(put('b', value)))
    cluster.until(() => writes.every((write) => write.response !== undefined))
  }
}

test('the age of a request maps to a commit index, also after a restart or a clock jump', () => {
  const sql = new NodeSql()
  sql.run('CREATE TABLE member(name TEXT PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID')
  let now = EPOCH
  const clock = { now: () => now }
  const past = new PastCommits(sql, clock)
  expect(past.before(500)).toBe(0)
  // 100 entries every 100 ms.
  for (let i = 1; i <= 100; i++) {
    now += 100
    past.sample(logIndex(100 * i))
  }
  const ages = [0, 99, 100, 500, 900]
  expect(ages.map((age) => past.before(age))).toEqual([9900, 9900, 9800, 9400, 9000])
  expect(past.before(5000)).toBeLessThan(10_000 - REQUEST_WINDOW_ENTRIES)
  now += 100
  expect(new PastCommits(sql, clock).before(500)).toBe(9500)
  // Setting the clock back does not make any sample look older than it is.
  expect(new PastCommits(sql, { now: () => EPOCH }).before(500)).toBe(0)
  expect(past.before(500)).toBe(9500)
  // A jump forward counts as one step.
  now += 3_600_000
  expect(past.before(500 + LEASE_CLOCK_STEP_MS)).toBe(9500)
})

test('a retry that arrives too late is not applied again, and reports an unknown outcome', () => {
  const cluster = new Cluster()
  const { m1, m2 } = cluster
  const firstAttempt = { ...put('a', 'old'), requestId: cluster.nextRequestId() }
  m1.call(firstAttempt)
  m1.put('a', 'new')
  cluster.run(1000)
  const retry = { ...firstAttempt, retry: true, ageMs: 1000 }
  expect(m2.call(retry).code).toBeFalsy()
  fillWindow(cluster)
  const late = m2.tryCall({ ...retry, ageMs: cluster.now + 1000 })
  expect([late?.code, late?.unknown]).toEqual([4, true])
  expect(m1.get('a')).toBe('new')
})

test('a first attempt stuck on a partitioned member does not overwrite a newer write', () => {
  const cluster = new Cluster({ alwaysAwake: true })
  const { leader, follower } = cluster
  leader.put('a', 'first')
  follower.partition()
  const call = { ...put('a', 'old'), requestId: cluster.nextRequestId(), timeoutMs: 60_000 }
  const first = follower.send(call)
  cluster.run(20_000)
  leader.call({ ...call, retry: true, ageMs: 20_000 })
  leader.put('a', 'new')
  fillWindow(cluster, 'v'.repeat(2000))
  follower.heal()
  cluster.run(10_000)
  expect(leader.get('a')).toBe('new')
  // The member caught up from a snapshot, so it cannot know the outcome.
  expect([first.response?.code, first.response?.unknown]).toEqual([14, true])
  expect(sampleValue(follower.metrics(), 'etcd_server_proposals_failed_total')).toBe(1)
})

test('more concurrent writes than the request window holds are each applied exactly once', () => {
  const cluster = new Cluster({ alwaysAwake: true })
  const before = cluster.leader.put('a')
  const writes = cluster.members.flatMap((member) =>
    Array.from({ length: REQUEST_WINDOW_ENTRIES * 0.45 }, () => member.send(put('b'))),
  )
  cluster.run(7000)
  expect(writes.filter(({ response }) => !response || response.code).length).toBe(0)
  expect(cluster.leader.put('a')).toBe(before + writes.length + 1)
})

test.each(['stays up', 'restarts', 'receives a snapshot'])(
  'a first attempt that was delayed on the way to a member that %s is dropped',
  (history) => {
    const cluster = new Cluster()
    const { leader, follower } = cluster
    const call = {
      ...put('a', 'old'),
      requestId: cluster.nextRequestId(),
      sentAt: follower.node.now(),
    }
    leader.call({ ...call, retry: true })
    leader.put('a', 'new')
    if (history === 'receives a snapshot') follower.partition()
    fillWindow(cluster, history === 'receives a snapshot' ? 'v'.repeat(2000) : '')
    // A brief partition would only delay the appends that are in flight.
    cluster.run(5000)
    follower.heal()
    cluster.run(10_000)
    const to = { To: follower.id.toString(16) }
    const snapshots = sampleValue(leader.metrics(), 'etcd_network_snapshot_send_success', to) ?? 0
    expect(snapshots > 0).toBe(history === 'receives a snapshot')
    if (history === 'restarts') cluster.evict()
    expect(follower.tryCall(call)?.reason).toBe('writeTooOld')
    expect(follower.get('a')).toBe('new')
    // The member still accepts a write that was sent just now.
    follower.call({ ...put('a', 'newest'), sentAt: follower.node.now() })
  },
)

describe('a delayed membership change does not undo a newer one', () => {
  const urlOf = (region: string) => `do://${region}/m1`
  const setUp = () => {
    const cluster = new Cluster({ alwaysAwake: true })
    const { leader, follower } = cluster
    const id = leader.idOf('m1')
    const call = { ...memberUpdate(id, urlOf('weur')), requestId: cluster.nextRequestId() }
    const overtake = () => {
      leader.call({ ...call, retry: true })
      leader.call(memberUpdate(id, urlOf('apac')))
      fillWindow(cluster)
    }
    const urls = () => leader.liveEngine.roster.get(memberId(id))?.peerURLs
    return { cluster, leader, follower, call, overtake, urls }
  }

  test('between the edge and a member', () => {
    const { follower, call, overtake, urls } = setUp()
    const sentAt = follower.node.now()
    overtake()
    expect(follower.tryCall({ ...call, sentAt })?.reason).toBe('writeTooOld')
    expect(urls()).toEqual([urlOf('apac')])
  })

  test('between a member and the leader', () => {
    const { cluster, leader, follower, call, overtake, urls } = setUp()
    const { changes } = leader.liveEngine
    const deliver = changes.onForwarded.bind(changes)
    const held = vi.spyOn(changes, 'onForwarded').mockImplementation(() => {})
    follower.send(call)
    cluster.until(() => held.mock.calls.length > 0)
    overtake()
    leader.liveEngine.turn(() => {
      for (const [forwarded] of held.mock.calls) deliver(forwarded)
    })
    cluster.run(2000)
    expect(urls()).toEqual([urlOf('apac')])
  })
})
