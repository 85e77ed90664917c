/**
 * A member that is installing a snapshot has no auth state and cannot tell that auth is enabled. It
 * must not propose writes that an unauthenticated client may not make.
 */
// @module-tag slow
import { describe, expect, it } from 'vitest'
import { AlarmAction, AlarmType } from '../../../src/etcd/maintenance.ts'
import { type AuthCluster, addUser, createAuthCluster } from '../../harness/auth-cluster.ts'
import type { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import {
  alarm,
  compact,
  grant,
  keepAlive,
  Method,
  memberAdd,
  put,
  revoke,
} from '../../harness/requests.ts'

/** Returns a cluster whose fourth member has been introduced but has no state yet. */
function withJoiningMember(): {
  readonly cluster: Cluster
  readonly root: AuthCluster['root']
  readonly joining: ClusterMember
} {
  const { cluster, root } = createAuthCluster()
  // Nothing reaches m4 after the introduction.
  cluster.afterEvent = (member) => {
    if (member.name === 'm4' && member.inspection?.restoring) cluster.net.latency = () => 100_000
  }
  cluster.m1.as(root).call(memberAdd('http://m4.weur:2380'))
  cluster.until(() => cluster.members.at(-1)?.inspection?.restoring === true, 30_000)
  return { cluster, root, joining: cluster.m4 }
}

describe('a member that is installing a snapshot', () => {
  it.each([
    ['a write', put('a')],
    ['a compaction', compact(1)],
    ['a lease grant', grant(0, 60)],
    ['a lease revoke', revoke(7)],
    ['a keepalive', keepAlive(7)],
    ['an alarm', alarm(AlarmAction.Activate, AlarmType.NoSpace)],
    ['a member add', memberAdd('http://m5.weur:2380')],
    ['a user add', addUser('cat')],
  ])('rejects %s from both anonymous clients and root', (_, request) => {
    const { cluster, root, joining } = withJoiningMember()
    expect(joining.inspection?.restoring).toBe(true)
    for (const credentials of [{}, root]) {
      const pending = joining.as(credentials).send(request)
      cluster.until(() => pending.response !== undefined, 500_000)
      expect(pending.response?.message).toMatch(/is being restored from a snapshot/)
    }
    joining.call({ method: Method.MEMBER_ADDRESSES })
  })
})
