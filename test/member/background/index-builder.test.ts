// @module-tag slow
import { expect, onTestFinished, test } from 'vitest'
import { AlarmAction, AlarmType } from '../../../src/etcd/maintenance.ts'
import { findLiveIndex } from '../../../src/mvcc/tables/live-index.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { LIVE_INDEX_FORMAT } from '../../../src/version.ts'
import { requireOk } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'
import { InjectedThrow } from '../../harness/disk.ts'

const { FormatChange, FormatStatus, Method } = quorate.member
const LARGE = 600_000

/** Returns a cluster with two keys from a release without the index. It now runs the new one. */
function upgraded(valueBytes: number): Cluster {
  let maxFormat = LIVE_INDEX_FORMAT - 1
  const cluster = new Cluster({ config: () => ({ maxFormat }) })
  onTestFinished(() => cluster.dispose())
  for (const key of ['a', 'b']) cluster.m1.put(key, 'v'.repeat(valueBytes))
  cluster.sleep()
  cluster.evict()
  for (const { disk } of cluster.members) disk.run(`DROP INDEX ${findLiveIndex(disk)}`)
  maxFormat++
  cluster.m1.put('a')
  cluster.sleep()
  return cluster
}

function finalize(cluster: Cluster): void {
  const body = FormatChange.encode({ format: LIVE_INDEX_FORMAT }).finish()
  requireOk(cluster.m1.tryCall({ method: Method.RAISE_FORMAT, body }))
}

const indexed = ({ members }: Cluster) => members.filter((m) => findLiveIndex(m.disk)).length

test('a small store builds the index before the upgrade is finalized', () => {
  expect(indexed(upgraded(1))).toBe(3)
})

test('a large store reports the cost, and its members build in turn after finalization', () => {
  const cluster = upgraded(LARGE)
  expect(indexed(cluster)).toBe(0)
  const { body } = requireOk(cluster.m1.tryCall({ method: Method.FORMAT_STATUS }))
  expect(Number(FormatStatus.decode(body as Uint8Array).indexCost?.rowsWritten)).toBe(2)
  finalize(cluster)
  for (const count of [1, 2, 3]) {
    cluster.until(() => indexed(cluster) >= count)
    cluster.run(300)
    expect(indexed(cluster)).toBe(count)
  }
  cluster.sleep()
})

test('members that restart before their turn still build the index', () => {
  const cluster = upgraded(LARGE)
  finalize(cluster)
  cluster.evict()
  cluster.m1.put('c')
  cluster.sleep(60_000)
  expect(indexed(cluster)).toBe(3)
})

test('a build that fills the database is tried twice, and raises no alarm', () => {
  const cluster = upgraded(LARGE)
  for (const { disk } of cluster.members) {
    const run = disk.run.bind(disk)
    disk.run = (text, ...bindings) => {
      if (!text.startsWith('CREATE INDEX')) return run(text, ...bindings)
      disk.threw = true
      throw new InjectedThrow('database or disk is full: SQLITE_FULL')
    }
  }
  finalize(cluster)
  for (let i = 0; i < 4; i++) {
    cluster.run(60_000)
    cluster.evict()
    cluster.m1.put('c')
  }
  expect(cluster.members.map((m) => m.aborts.length)).toEqual([2, 2, 2])
  expect(cluster.m1.alarm(AlarmAction.Get, AlarmType.None)).toEqual([])
  expect(cluster.m1.del('a', { rangeEnd: 'z' })).toBe(3)
  cluster.sleep()
})
