import { describe, expect, it, test } from 'vitest'
import { encodeListChange } from '../../../src/cluster/list-wire.ts'
import { scopedRequestId } from '../../../src/member/api/request-id.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import {
  addRole,
  addUser,
  authenticate,
  authRevision,
  changePassword,
  createAuthCluster,
  expectSameAuthRows,
  grantPermission,
  HASH,
  revokePermission,
  tokenOf,
} from '../../harness/auth-cluster.ts'
import { rejectionMessage } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'
import { bytes } from '../../harness/encoding.ts'
import type { ClusterMember } from '../../harness/member.ts'
import * as requests from '../../harness/requests.ts'
import type { ICall, ICallResponse } from '../../harness/sim-member.ts'
import { storedVersions } from '../../harness/versions.ts'
import { etcd } from '../../proto/generated/etcd.js'

const { call, compact, del, grant, fixedId, Method, put, rangeOp, txn, putOp } = requests
/** An idempotency key that the tests deliberately reuse. */
const IDEMPOTENCY_KEY = fixedId(0xab)
const withKey = (request: ICall, credentials: requests.CallMetadata = {}): ICall => ({
  ...request,
  ...credentials,
  requestId: IDEMPOTENCY_KEY,
  clientAssignedId: true,
  retry: true,
})

/** Asserts that all members have the same keys at the same revisions. */
function expectSameKeys(cluster: Cluster): void {
  cluster.run(2000)
  for (const { liveEngine } of cluster.members) liveEngine.turn(() => liveEngine.store.flush())
  const [first, ...others] = cluster.members.map(({ disk }) => storedVersions(disk))
  for (const other of others) expect(other).toEqual(first)
}

/** Sends all calls before any of them completes, and returns the responses. */
function sendConcurrently(
  cluster: Cluster,
  targets: readonly (readonly [ClusterMember, ICall])[],
): readonly (ICallResponse | null)[] {
  const calls = targets.map(([member, one]) => member.send(one))
  cluster.run(8000)
  return calls.map(({ response }) => response ?? null)
}

const revisionOf = (response: ICallResponse | null): number =>
  Number(etcd.PutResponse.decode(response?.body ?? bytes('')).header?.revision ?? 0)

test('retries of a large write wait within the memory budget, and beyond it report an unknown outcome', {
  tags: 'slow',
}, () => {
  const cluster = new Cluster()
  const { m1, m2, m3 } = cluster
  for (const fill of [1, 2]) {
    for (const member of [m2, m3]) member.partition()
    const large = put('a', new Uint8Array(2 ** 20), { requestId: fixedId(fill), retry: true })
    const attempts = Array.from({ length: 100 }, () => m1.send(large))
    cluster.run(100)
    const rejected = attempts.filter(({ response }) => response !== undefined)
    expect(rejected).toHaveLength(100 - 30)
    for (const { response } of rejected)
      expect(response).toMatchObject({
        message: 'quorate: too many requests: retry later',
        unknown: true,
      })
    for (const member of [m2, m3]) member.heal()
    cluster.run(5000)
    expect(attempts.filter(({ response }) => response?.body)).toHaveLength(30)
  }
})

describe('members with different pending requests under the same ID', () => {
  // The edge never does this. It catches a member that applies its own pending request instead of
  // the log entry.
  it('end up with the same state', () => {
    const cluster = new Cluster({ seed: 5 })
    for (let i = 0; i < 4; i++) {
      const requestId = fixedId(i + 1)
      sendConcurrently(
        cluster,
        cluster.members.map((m) => [m, put('a', `from ${m.name}`, { requestId })]),
      )
    }
    expectSameKeys(cluster)
    expect(cluster.m1.get('a')).toMatch(/^from m[123]$/)
  })

  it('keep working if one request is a put and the other a very large delete', {
    tags: 'slow',
  }, () => {
    const cluster = new Cluster({ seed: 5 })
    const { m1, m2, m3, members } = cluster
    for (let from = 0; from < 3000; from += 120)
      m1.call(requests.manyPuts(120, (i) => `many/${from + i}`))
    const requestId = fixedId(9)
    const remove = del('many/', { rangeEnd: 'many0', requestId })
    sendConcurrently(cluster, [
      [m1, put('a', '1', { requestId })],
      [m2, remove],
      [m3, remove],
    ])
    for (const m of members) m.put('b', 'goes on')
    expectSameKeys(cluster)
  })
})

describe('two users who log in with the same request ID on one member', () => {
  it("never receive each other's token", () => {
    const { cluster, root } = createAuthCluster()
    const requestId = fixedId(3)
    const [one, two] = sendConcurrently(cluster, [
      [cluster.m1, authenticate(cluster, 'ann', { requestId })],
      [cluster.m1, authenticate(cluster, 'root', { requestId })],
    ])
    const ann = cluster.m1.as({ token: tokenOf(one) })
    expect(two?.message).toBe(
      'quorate: a different request with the same request ID is in progress: retry later',
    )
    ann.put('a')
    expect(rejectionMessage(() => ann.call(addUser('evil')))).toBe('etcdserver: permission denied')
    cluster.m1.as(root).put('a')
  })
})

describe('an idempotency key', () => {
  it('deduplicates requests with the same user, method and content across members', () => {
    const { cluster, ann } = createAuthCluster()
    const request = withKey(put('a', 'once'), ann)
    const responses = sendConcurrently(
      cluster,
      cluster.members.map((m) => [m, request]),
    )
    for (const response of responses) expect(response?.message ?? '').toBe('')
    const revision = revisionOf(responses[0] ?? null)
    expect(responses.map(revisionOf)).toEqual([revision, revision, revision])
    cluster.m1.as(ann).put('a')
    expect(revisionOf(cluster.m3.call(request))).toBe(revision)
    expectSameKeys(cluster)
  })

  it.each([
    ['a different value', () => put('a', 'two'), () => put('a', 'one')],
    ['a different key', () => put('b', 'two'), () => put('a', 'two')],
    ['an equivalent transaction', () => txn([putOp('b', 'two')]), () => put('b', 'one')],
  ])(
    'does not deduplicate %s, whether sent in sequence or concurrently',
    { tags: 'slow' },
    (_, second, first) => {
      for (const concurrent of [false, true]) {
        const { cluster, ann } = createAuthCluster()
        const calls = [
          [cluster.m2, withKey(first(), ann)],
          [cluster.m3, withKey(second(), ann)],
        ] as const
        const responses = concurrent
          ? sendConcurrently(cluster, calls)
          : calls.map(([m, request]) => m.call(request))
        for (const response of responses) expect(response?.message ?? '').toBe('')
        expect(new Set(responses.map(revisionOf)).size).toBe(2)
        expectSameKeys(cluster)
      }
    },
  )

  it('does not bypass permission checks when it is reused for another request', () => {
    const { cluster, root } = createAuthCluster()
    cluster.m1.as(root).call(addUser('low'))
    const low = { verified: { user: 'low', revision: 0 } }
    cluster.m2.call(withKey(grant(0, 60), low))
    cluster.m2.as(root).put('secret', 'hunter2')
    const everything = rangeOp(new Uint8Array(1), new Uint8Array(1))
    for (const m of cluster.members) {
      for (const credentials of [low, {}]) {
        const response = m.tryCall(withKey(txn([putOp('x', 't'), everything]), credentials))
        expect(response?.message).toMatch(/permission denied|user name is empty/)
        expect(response?.body ?? bytes('')).toHaveLength(0)
      }
      expect(rejectionMessage(() => m.call(withKey(addUser('evil'), low)))).toBe(
        'etcdserver: permission denied',
      )
    }
  })

  it.each([
    ['used by a less privileged user', (ann: requests.CallMetadata) => ann],
    ['used by an anonymous client', () => ({})],
  ])("%s does not affect root's requests with the same key", (_, others) => {
    const { cluster, root, ann } = createAuthCluster()
    const { m1, m2 } = cluster
    const otherCredentials = others(ann)
    // Their requests are rejected, and root's are applied.
    m1.tryCall(withKey(put('z', 'theirs'), otherCredentials))
    m1.tryCall(withKey(grant(0, 60), otherCredentials))
    m1.call(withKey(put('z', 'mine'), root))
    expect(m1.as(root).get('z')).toBe('mine')
    m2.call(withKey(put('z', 'theirs'), root))
    expect(m1.as(root).get('z')).toBe('theirs')
    expectSameKeys(cluster)
  })

  it.each([
    [
      'user/add',
      addUser('new'),
      call(Method.USER_GET, etcd.AuthUserGetRequest, { name: 'new' }),
      true,
    ],
    [
      'role/add',
      addRole('new'),
      call(Method.ROLE_GET, etcd.AuthRoleGetRequest, { role: 'new' }),
      true,
    ],
    ['compaction', compact(3), compact(2), false],
  ] as const)(
    "used by others does not keep root's %s from being applied exactly once",
    (_, change, followUp, missing) => {
      const { cluster, root, ann } = createAuthCluster()
      const { m1, members } = cluster
      for (let i = 0; i < 3; i++) m1.as(root).put('a', String(i))
      for (const otherCredentials of [ann, {}]) {
        for (const m of members) {
          m.tryCall(withKey(put('a', 'theirs'), otherCredentials))
          m.tryCall(withKey(change, otherCredentials))
        }
      }
      if (missing) expect(rejectionMessage(() => m1.as(root).call(followUp))).toMatch(/not found/)
      for (const m of members) m.call(withKey(change, root))
      // The follow-up request shows that it was applied.
      const message = m1.tryCall({ ...followUp, ...root, requestId: fixedId(1) })?.message ?? ''
      expect(message).toBe(missing ? '' : 'etcdserver: mvcc: required revision has been compacted')
      expectSameAuthRows(cluster)
    },
  )

  it('does not deduplicate a change to a different password', () => {
    const { cluster, root } = createAuthCluster()
    const { m1, m2, m3 } = cluster
    const change = (hash: string) => withKey(changePassword('ann', hash), root)
    const revision = () => authRevision(m1.as(root))
    const before = revision()
    m1.call(change(HASH))
    m2.call(change(Buffer.from('another').toString('base64')))
    expect(revision()).toBe(before + 2)
    m3.call(change(HASH))
    expect(revision()).toBe(before + 2)
  })

  it('yields the same lease if the server chooses the lease ID', () => {
    const { cluster, ann, root } = createAuthCluster()
    const leaseOf = (response: ICallResponse | null) =>
      String(etcd.LeaseGrantResponse.decode(response?.body ?? bytes('')).ID)
    const responses = sendConcurrently(
      cluster,
      cluster.members.flatMap((m) => [
        [m, withKey(grant(0, 60), ann)],
        [m, withKey(grant(0, 60), root)],
      ]),
    )
    const [anns, roots] = [0, 1].map(
      (n) => new Set(responses.filter((_, i) => i % 2 === n).map(leaseOf)),
    )
    expect([anns?.size, roots?.size]).toEqual([1, 1])
    expect(anns).not.toEqual(roots)
  })
})

describe('a retry', () => {
  const readingTxn = (credentials: requests.CallMetadata) =>
    withKey(txn([putOp('a', 't'), rangeOp('a')]), credentials)

  it('returns no data that the user may no longer read', () => {
    const { cluster, root, ann } = createAuthCluster()
    const request = readingTxn(ann)
    cluster.m2.call(request)
    cluster.m1.as(root).call(revokePermission('a', 'c'))
    cluster.run(1000)
    for (const m of cluster.members) {
      const response = m.tryCall(request)
      expect(response).toMatchObject({ message: 'etcdserver: permission denied' })
      expect(response?.body ?? bytes('')).toHaveLength(0)
      expect(response?.unknown ?? false).toBe(false)
      expect(response?.recorded ?? false, 'the first attempt succeeded').toBe(false)
    }
  })

  it('returns the recorded error of the first attempt', () => {
    const cluster = new Cluster()
    const request = withKey(requests.revoke(7))
    const error = { reason: 'leaseNotFound', recorded: true }
    expect(cluster.m1.tryCall(request)).toMatchObject(error)
    cluster.m1.call(grant(7, 60))
    for (const m of cluster.members) expect(m.tryCall(request)).toMatchObject(error)
  })

  it('reports an unknown outcome on a member that has not applied an auth change yet', () => {
    const { cluster, root, ann } = createAuthCluster()
    const request = readingTxn(ann)
    cluster.m2.call(request)
    cluster.follower.as(root).call(grantPermission('x'))
    // Do not wait here: the leader learns of the commit after the follower that took the call.
    const old = { message: 'etcdserver: revision of auth store is old', unknown: true }
    expect(cluster.leader.tryCall(request)).toMatchObject(old)
    cluster.run(1000)
    cluster.leader.call(request)
  })

  it('is applied once if the first attempt failed only because auth had just changed', () => {
    const { cluster, root, ann } = createAuthCluster()
    const request = readingTxn(ann)
    cluster.follower.as(root).call(grantPermission('x'))
    const old = { message: 'etcdserver: revision of auth store is old', unknown: true }
    expect(cluster.leader.tryCall(request)).toMatchObject(old)
    cluster.run(1000)
    const responses = [cluster.leader, cluster.follower].map((m) => m.call(request))
    const revisions = responses.map(
      ({ body }) => etcd.TxnResponse.decode(body ?? bytes('')).header?.revision,
    )
    expect(revisions[1]).toEqual(revisions[0])
  })
})

describe('the request ID derived from an idempotency key', () => {
  const key = bytes('k')
  const id = (method: requests.Method, body: Uint8Array, user: string | null = 'ann') =>
    Buffer.from(scopedRequestId({ requestId: IDEMPOTENCY_KEY, method, body }, user)).toString('hex')
  const putBody = (message: object) => etcd.PutRequest.encode(message).finish()

  it('does not depend on how the content is encoded', () => {
    const canonical = putBody({ key, value: bytes('v') })
    const split = Buffer.concat([putBody({ value: bytes('v') }), putBody({ key })])
    const unknown = Buffer.concat([canonical, Buffer.from([0xa2, 0x06, 1, 0x78])])
    expect(new Set([canonical, split, unknown].map((body) => id(Method.PUT, body))).size).toBe(1)
  })

  it('depends on the identity that the edge acts for and on all parameters, not on the local user', () => {
    const body = encodeListChange({ kind: 'remove', name: 'prod' })
    const idFor = (
      onBehalfOf: quorate.member.ICallerIdentity | null,
      user: string | null,
      extraParams = '',
    ): string => {
      const call = {
        requestId: IDEMPOTENCY_KEY,
        method: Method.CLUSTER_CHANGE,
        body,
        onBehalfOf,
        extraParams,
      }
      // Round-trip the call through its wire encoding.
      const arrived = quorate.member.Call.decode(quorate.member.Call.encode(call).finish())
      return Buffer.from(scopedRequestId(arrived, user)).toString('hex')
    }
    const ann = { cluster: 'prod.7', user: 'ann' }
    expect(new Set([idFor(ann, null), idFor(ann, ''), idFor(ann, 'bob')]).size).toBe(1)
    const others = [
      idFor(ann, null),
      idFor({ ...ann, cluster: 'prod.8' }, null),
      idFor({ ...ann, user: 'bob' }, null),
      idFor({ cluster: '', user: 'ann' }, null),
      idFor({ cluster: '', user: '' }, null),
      idFor({ cluster: 'prod.7ann', user: '' }, null),
      idFor(null, null),
      idFor(null, ''),
      idFor(null, 'ann'),
      idFor(ann, null, 'from=a.db'),
      idFor(ann, null, 'from=b.db'),
    ]
    expect(new Set(others).size).toBe(others.length)
  })

  it('differs for a different user, method or content, including large content', () => {
    const large = (n: number) => putBody({ key, value: new Uint8Array(100_000).fill(n) })
    const body = putBody({ key, value: bytes('v') })
    const ids = [
      id(Method.PUT, body),
      id(Method.PUT, body, 'bob'),
      id(Method.PUT, body, ''),
      id(Method.PUT, body, null),
      id(Method.DELETE_RANGE, body),
      id(Method.LEASE_REVOKE, etcd.LeaseRevokeRequest.encode({ ID: 1 }).finish()),
      id(Method.LEASE_REVOKE, etcd.LeaseRevokeRequest.encode({ ID: 2 }).finish()),
      id(Method.MEMBER_REMOVE, etcd.MemberRemoveRequest.encode({ ID: 1 }).finish()),
      id(Method.MEMBER_PROMOTE, etcd.MemberPromoteRequest.encode({ ID: 1 }).finish()),
      id(Method.MEMBER_ADD, etcd.MemberAddRequest.encode({ peerURLs: ['http://a.b:1'] }).finish()),
      id(Method.PUT, large(1)),
      id(Method.PUT, large(2)),
      id(Method.PUT, putBody({ key, value: bytes('v'), lease: 1 })),
      id(Method.PUT, putBody({ key, value: bytes('v'), prevKv: true })),
    ]
    expect(new Set(ids).size).toBe(ids.length)
    expect(ids.every((one) => one.length === 32)).toBe(true)
  })
})
