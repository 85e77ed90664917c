// @module-tag slow
import { expect, test } from 'vitest'
import type { MemberInfo } from '../../../src/cluster/membership.ts'
import { withUnnotified } from '../../../src/member/membership/removal-notices.ts'
import type { FormerCluster } from '../../../src/member/storage/member-table.ts'
import { clusterId, memberId } from '../../../src/types.ts'
import { callOutcome, requireOk } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'
import { memberUpdate } from '../../harness/requests.ts'

test('a removed member that returns is notified, even if another stays unreachable and the members restart often', () => {
  const cluster = new Cluster({ size: 5 })
  const { m1, m2, m3, m4, m5 } = cluster
  m1.put('a')
  const ids = [m1.idOf('m5'), m1.idOf('m4')] as const
  m5.partition()
  cluster.remove(ids[0], [m1])
  m4.partition()
  cluster.remove(ids[1], [m1])
  cluster.run(60_000)
  m5.heal()
  expect(m5.has('a')).toBe(true)
  // Each incarnation ends before its call to m4 times out.
  for (let n = 0; n < 20; n++) {
    for (const member of [m1, m2, m3]) member.evict()
    m1.put('b')
    cluster.run(5000)
  }
  expect(callOutcome(() => m5.has('a'))).toBe('14 etcdserver: server stopped')
})

test('the record of a removed member stays small, however long its URLs were', () => {
  const cluster = new Cluster()
  const { m1 } = cluster
  m1.put('a')
  for (let n = 0; n < 5; n++) {
    const id = cluster.add(`x${n}`, { learner: true, at: [m1] })
    requireOk(cluster.callWithFailover(memberUpdate(id, `http://${'a'.repeat(15_000)}:2380`), [m1]))
    cluster.remove(id, [m1])
  }
  for (const { disk } of cluster.members.slice(0, 3)) {
    const [row] = disk.query("SELECT length(value) FROM member WHERE name = 'identity'")
    expect(row?.[0]).toBeLessThan(1000)
  }
})

test('only the 100 most recently removed members are remembered', () => {
  const [member] = new Cluster().m1.liveEngine.membership.members
  let former: readonly FormerCluster[] = []
  for (let n = 1; n <= 1000; n++)
    former = withUnnotified({ cluster: clusterId(1n), formerClusters: former }, [
      { ...(member as MemberInfo), id: memberId(BigInt(n)) },
    ])
  expect(former[0]?.unnotified).toHaveLength(100)
  expect(former[0]?.unnotified.at(-1)?.id).toBe(1000n)
})
