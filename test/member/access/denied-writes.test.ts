/** A write that the user is not permitted to make is rejected without a log entry. */
import { expect, test } from 'vitest'
import { addRole, createAuthCluster, disable, grantPermission } from '../../harness/auth-cluster.ts'
import { callOutcome, requireOk } from '../../harness/call-errors.ts'
import type { Cluster } from '../../harness/cluster.ts'
import { type CallMetadata, del, fixedId, put, putOp, revoke, txn } from '../../harness/requests.ts'

const DENIED = '7 etcdserver: permission denied'
const lastIndexes = (cluster: Cluster) => cluster.members.map((m) => m.inspection?.lastIndex)

test('no denied write reaches the log on any member', () => {
  const { cluster, root, ann } = createAuthCluster()
  cluster.m1.as(root).grant(7, 600)
  cluster.m1.as(root).put('x', 'v', { lease: 7 })
  cluster.run(500)
  const before = lastIndexes(cluster)
  const withKey: CallMetadata = {
    ...ann,
    requestId: fixedId(1),
    clientAssignedId: true,
    retry: true,
    ageMs: 5,
  }
  for (const member of cluster.members) {
    for (const metadata of [ann, withKey]) {
      const calls = [
        put('x', 'v', metadata),
        put('a', 'v', { ...metadata, lease: 7 }),
        del('x', metadata),
        txn([putOp('a'), putOp('x')], metadata),
        revoke(7, metadata),
        addRole('mine', metadata),
        disable(metadata),
      ]
      for (const call of calls) expect(callOutcome(() => member.call(call))).toBe(DENIED)
    }
    expect(callOutcome(() => member.put('a'))).toBe('3 etcdserver: user name is empty')
  }
  expect(lastIndexes(cluster)).toEqual(before)
})

test('a follower that has missed a permission grant still accepts the write', () => {
  const { cluster, root, ann } = createAuthCluster()
  const { leader, follower } = cluster
  follower.partition()
  leader.call(grantPermission('x', '', root))
  const pending = follower.send(put('x', 'v', ann))
  cluster.run(300)
  expect(pending.response).toBeUndefined()
  follower.heal()
  cluster.until(() => pending.response !== undefined)
  requireOk(pending.response ?? null)
  expect(leader.as(ann).get('x')).toBe('v')
})
