import { afterEach, describe, expect, it } from 'vitest'
import { parseRetention, type Retention, RetentionError } from '../../../src/member/index.ts'
import { revision } from '../../../src/types.ts'
import { Cluster } from '../../harness/cluster.ts'

const MINUTE = 60_000
/** Members that stay awake for hours of virtual time tick less often, which saves CPU time. */
const SLOW_TICKS = { tickMs: 2000 }

describe('parseRetention', () => {
  it.each<[string | undefined, string | undefined, Retention | null]>([
    [undefined, undefined, null],
    ['', '', null],
    ['periodic', '0', null],
    ['revision', '0', null],
    ['periodic', '0s', null],
    [undefined, '2', { mode: 'periodic', ms: 120 * MINUTE }],
    ['periodic', '10m', { mode: 'periodic', ms: 10 * MINUTE }],
    ['periodic', '1h30m', { mode: 'periodic', ms: 90 * MINUTE }],
    ['periodic', '1.5h', { mode: 'periodic', ms: 90 * MINUTE }],
    ['periodic', '500ms', { mode: 'periodic', ms: 500 }],
    ['revision', '1000', { mode: 'revision', count: 1000 }],
  ])('%s %s', (mode, text, expected) => {
    expect(parseRetention(mode, text)).toEqual(expected)
  })

  it.each([
    ['never', '1'],
    ['periodic', '-1'],
    ['periodic', '-1h'],
    ['periodic', '10'.repeat(9)],
    ['periodic', '1d'],
    ['periodic', '10 m'],
    ['periodic', 'm'],
    ['revision', '10m'],
    ['revision', '-5'],
    ['revision', '1.5'],
  ])('rejects %s %s', (mode, text) => {
    expect(() => parseRetention(mode, text)).toThrow(RetentionError)
  })
})

describe('automatic compaction', () => {
  let cluster: Cluster
  afterEach(() => cluster.dispose())
  const compacted = () =>
    Math.max(...cluster.members.map((n) => n.engine?.store.compactRevision ?? -1))
  /** Makes `times` puts and returns the last revision. */
  const put = (times: number) =>
    Math.max(...Array.from({ length: times }, () => cluster.leader.put('k')))

  it('by time keeps revisions within the retention, and stops once everything is compacted', {
    tags: 'slow',
  }, () => {
    cluster = Cluster.alwaysAwake(1, {
      ...SLOW_TICKS,
      retention: { mode: 'periodic', ms: 10 * MINUTE },
    })
    const first = put(5)
    cluster.run(5 * MINUTE)
    const second = put(5)
    cluster.run(4 * MINUTE)
    expect(compacted()).toBe(-1)
    const half = cluster.until(() => compacted() > 0, 4 * MINUTE)
    expect(compacted()).toBe(first)
    expect(half).toBeGreaterThan(MINUTE)
    cluster.until(() => compacted() === second, 15 * MINUTE)
    cluster.runWithRequests(MINUTE)
    const { alarmsSet } = cluster
    cluster.runWithRequests(60 * MINUTE)
    expect(cluster.alarmsSet).toBe(alarmsSet)
    expect(cluster.members.map((n) => n.disk.alarm)).toEqual([null, null, null])
  })

  it('by time resumes on the alarm after all members are evicted', () => {
    cluster = Cluster.alwaysAwake(2, {
      ...SLOW_TICKS,
      retention: { mode: 'periodic', ms: 10 * MINUTE },
    })
    const newest = put(5)
    cluster.run(2 * MINUTE)
    cluster.evict()
    cluster.until(() => compacted() === newest, 30 * MINUTE)
  })

  it.each<[string, Retention]>([
    ['time', { mode: 'periodic', ms: 10 * MINUTE }],
    ['revision', { mode: 'revision', count: 2 }],
  ])('by %s completes even if the members are evicted at every opportunity', (_, retention) => {
    cluster = Cluster.alwaysAwake(5, { retention })
    const newest = put(5)
    const goal = retention.mode === 'revision' ? newest - 2 : newest
    for (;;) {
      cluster.run(5000)
      if (compacted() === goal) break
      cluster.evict()
      cluster.until(() => cluster.members.some((n) => n.alive), 30 * MINUTE)
    }
    expect(compacted()).toBe(goal)
    expect(cluster.now).toBeLessThan(30 * MINUTE)
  })

  it('does not keep a member awake that has lost its quorum', () => {
    cluster = Cluster.alwaysAwake(5, {
      retention: { mode: 'periodic', ms: 10 * MINUTE },
      sleepAfterTicks: 10,
    })
    put(5)
    const [survivor, ...killed] = [cluster.leader, ...cluster.followers] as const
    cluster.run(MINUTE)
    for (const member of killed) member.kill()
    survivor.evict()
    cluster.run(120 * MINUTE)
    expect(survivor.engine?.sleeper.meter.awakeMs(cluster.now) ?? 0).toBeLessThan(5 * MINUTE)
    expect(survivor.alarmsSet).toBeLessThan(30)
    for (const member of killed) member.start()
    cluster.until(() => compacted() > 0, 90 * MINUTE)
  })

  it('by revision runs every five minutes and keeps the configured number of revisions', {
    tags: 'slow',
  }, () => {
    cluster = Cluster.alwaysAwake(3, { ...SLOW_TICKS, retention: { mode: 'revision', count: 10 } })
    put(5)
    cluster.run(6 * MINUTE)
    expect(compacted()).toBe(-1)
    const newest = put(20)
    cluster.until(() => compacted() > 0, 6 * MINUTE)
    expect(compacted()).toBe(newest - 10)
    cluster.runWithRequests(MINUTE)
    const { alarmsSet } = cluster
    cluster.runWithRequests(60 * MINUTE)
    expect(cluster.alarmsSet).toBe(alarmsSet)
  })

  /** Writes once, and lets the members sleep and restart. Returns what the next hour cost. */
  function writeAndIdle() {
    const { wakes, alarmsSet } = cluster
    cluster.m1.put('k')
    for (let i = 0; i < 2; i++) {
      cluster.run(MINUTE)
      cluster.evict()
      cluster.run(29 * MINUTE)
    }
    return { wakes: cluster.wakes - wakes, alarms: cluster.alarmsSet - alarmsSet }
  }
  const keeping = (count: number) =>
    new Cluster({ exact: true, config: { retention: parseRetention('revision', `${count}`) } })

  it('by revision costs nothing while the history is shorter than the retention', () => {
    const [off, on] = [0, 1_000_000].map((count) => {
      cluster = keeping(count)
      const costs = [writeAndIdle(), writeAndIdle(), cluster.rowsWritten, cluster.messages]
      cluster.dispose()
      return costs
    })
    expect(on).toEqual(off)
  })

  it('by revision wakes a quiet cluster once per batch of writes', { tags: 'slow' }, () => {
    cluster = keeping(1000)
    put(999)
    const hours = Array.from({ length: 4 }, () => writeAndIdle())
    expect(hours.flatMap(({ alarms }, i) => (alarms > 0 ? [i + 1] : []))).toEqual([2, 4])
    cluster.m1.put('k')
    cluster.sleep()
    for (const { engine } of cluster.members)
      expect([engine?.store.compactRevision, engine?.store.physicalDone(revision(4))]).toEqual([
        4,
        true,
      ])
  })

  it('leaves no alarm behind in a former leader', () => {
    cluster = keeping(2)
    const newest = put(5)
    const former = cluster.leader
    former.kill()
    cluster.until(() => cluster.leaderOrNull !== null)
    former.start()
    cluster.run(20 * MINUTE)
    expect(compacted()).toBe(newest - 2)
    const { alarmsSet, wakes } = cluster
    former.kill()
    former.start()
    former.status()
    cluster.run(20 * MINUTE)
    expect([cluster.alarmsSet, cluster.wakes]).toEqual([alarmsSet, wakes])
  })

  it('is off by default', { tags: 'slow' }, () => {
    cluster = Cluster.alwaysAwake(4, SLOW_TICKS)
    put(20)
    cluster.runWithRequests(120 * MINUTE)
    expect(compacted()).toBe(-1)
    expect(cluster.alarmsSet).toBe(0)
  })
})
