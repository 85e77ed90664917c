/** A write that is sent again after so many others that nobody knows any more what became of it. */
import { expect, test } from 'vitest'
import { REQUEST_WINDOW_ENTRIES, TICK_MS } from '../../src/limits.ts'
import { PastCommits } from '../../src/member/proposal/past-commits.ts'
import { logIndex } from '../../src/types.ts'
import { Cluster } from '../harness/cluster.ts'
import { NodeSql } from '../harness/node-sql.ts'
import { sampleOf } from '../harness/prometheus.ts'
import { put } from '../harness/requests.ts'

const EPOCH = 1_800_000_000_000

/** More writes than the request window holds. With long values, the log does not keep them all. */
function fillWindow(cluster: Cluster, value = ''): void {
  const { leader } = cluster
  for (let i = 0; i < REQUEST_WINDOW_ENTRIES + 100; i += 500) {
    const asked = Array.from({ length: 500 }, () => leader.begin(put('b', value)))
    cluster.until(() => asked.every((one) => one.answer !== undefined))
  }
}

test('the age of a request says where its first try can not be, in this life and the next', () => {
  const sql = new NodeSql()
  sql.run('CREATE TABLE member(name TEXT PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID')
  const past = new PastCommits(sql, EPOCH)
  expect(past.before(1, 500)).toBe(0)
  // 1000 entries a tick, for 100 ticks.
  for (let tick = 1; tick <= 100; tick++)
    past.tick(tick, logIndex(1000 * tick), EPOCH + tick * TICK_MS)
  const ages = [0, 1, 500, 900]
  expect(ages.map((age) => past.before(100, age))).toEqual([99_000, 98_000, 94_000, 90_000])
  // Beyond the window nobody has to know.
  expect(past.before(100, 5000)).toBeLessThan(100_000 - REQUEST_WINDOW_ENTRIES)
  const next = new PastCommits(sql, EPOCH + 101 * TICK_MS)
  expect(next.before(0, 500)).toBe(95_000)
  // A clock that was set back makes nothing younger than it is.
  expect(new PastCommits(sql, EPOCH).before(0, 500)).toBe(0)
})

test('a second try that comes too late is not done again, and its caller hears that nobody knows', () => {
  const cluster = new Cluster()
  const { m1, m2 } = cluster
  const named = { ...put('a', 'old'), requestId: cluster.mintId() }
  m1.ask(named)
  m1.put('a', 'new')
  cluster.run(1000)
  const again = { ...named, retry: true, ageMs: 1000 }
  expect(m2.ask(again).code).toBeFalsy()
  fillWindow(cluster)
  const late = m2.answerTo({ ...again, ageMs: cluster.now + 1000 })
  expect([late?.code, late?.unknown]).toEqual([4, true])
  expect(m1.get('a')).toBe('new')
})

test('a first try that was held up at a member that was cut off does not undo a newer write', () => {
  const cluster = new Cluster({ sleepless: true })
  const { leader, follower } = cluster
  leader.put('a', 'first')
  follower.cut()
  const call = { ...put('a', 'old'), requestId: cluster.mintId(), timeoutMs: 60_000 }
  const first = follower.begin(call)
  cluster.run(20_000)
  leader.ask({ ...call, retry: true, ageMs: 20_000 })
  leader.put('a', 'new')
  fillWindow(cluster, 'v'.repeat(2000))
  follower.heal()
  cluster.run(10_000)
  expect(leader.get('a')).toBe('new')
  // Its member got a snapshot, and can't tell.
  expect([first.answer?.code, first.answer?.unknown]).toEqual([14, true])
  expect(sampleOf(follower.metrics(), 'etcd_server_proposals_failed_total')).toBe(1)
})

test('more writes at once than the request window holds are all done, each once', () => {
  const cluster = new Cluster({ sleepless: true })
  const before = cluster.leader.put('a')
  const asked = cluster.members.flatMap((member) =>
    Array.from({ length: REQUEST_WINDOW_ENTRIES * 0.45 }, () => member.begin(put('b'))),
  )
  cluster.run(7000)
  expect(asked.filter(({ answer }) => !answer || answer.code).length).toBe(0)
  expect(cluster.leader.put('a')).toBe(before + asked.length + 1)
})
