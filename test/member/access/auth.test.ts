import { describe, expect, it } from 'vitest'
import { ANONYMOUS_PRINCIPAL, AuthResult, INTERNAL_PRINCIPAL } from '../../../src/auth/index.ts'
import { readAuthRows } from '../../../src/auth/rows.ts'
import { Code } from '../../../src/errors/index.ts'
import {
  AUTH_ROW_BYTES,
  MAX_TOKENS,
  MAX_USER_NAME_BYTES,
  TOKEN_TTL_MS,
  USER_LOGIN_BURST,
} from '../../../src/limits.ts'
import { permitsRequest } from '../../../src/member/access/permissions.ts'
import { decodeEntry, encodeEntry } from '../../../src/member/storage/log-entry.ts'
import { openStore, type WriteRequest } from '../../../src/mvcc/index.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import {
  authRevision as authRevisionOf,
  type LogIndex,
  leaseId,
  logIndex,
  requestId as requestIdOf,
} from '../../../src/types.ts'
import {
  addRole,
  addUser,
  authenticate,
  authRecord,
  authRevision,
  authRows,
  changePassword,
  createAuthCluster,
  deleteUser,
  disable,
  enable,
  expectSameAuthRows,
  grantPermission,
  grantRole,
  login,
  revokePermission,
  tokenOf,
} from '../../harness/auth-cluster.ts'
import { callOutcome, rejectionMessage, requireOk } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'
import { bytes } from '../../harness/encoding.ts'
import type { PendingResponse } from '../../harness/member.ts'
import { NodeSql } from '../../harness/node-sql.ts'
import * as requests from '../../harness/requests.ts'
import { etcd } from '../../proto/generated/etcd.js'

const { call, get, grant, fixedId, Method, put } = requests
const { AuthRecord } = quorate.member
const DENIED = 'etcdserver: permission denied'
const INVALID_TOKEN = 'etcdserver: invalid auth token'
const OLD_REVISION = 'etcdserver: revision of auth store is old'
/** Options for a read from the member's local store. */
const localRead = { serializable: true }
const FIRST = { retry: false, since: logIndex(0) }

const lastIndex = (cluster: Cluster): number =>
  Math.max(...cluster.members.map((n) => n.inspection?.lastIndex ?? 0))

describe('a token', () => {
  it('is valid on every member, including one that has not applied the login yet', () => {
    const { cluster } = createAuthCluster()
    for (const member of cluster.members) {
      // Use the token without waiting. The followers have not applied the login yet, because the
      // commit index only reaches them with the next message.
      const ann = login(cluster, 'ann')
      member.as(ann).get('a', localRead)
      member.as(ann).put('b')
      expect(rejectionMessage(() => member.as(ann).put('c'))).toBe(DENIED)
    }
    expectSameAuthRows(cluster)
  })

  it('survives sleep and the eviction of all members', () => {
    const { cluster, ann } = createAuthCluster()
    cluster.sleep(20_000)
    cluster.evict()
    for (const m of cluster.members) m.as(ann).put('a')
  })

  it('expires when unused, and is renewed on use with at most one entry per half TTL', {
    tags: 'slow',
  }, () => {
    const { cluster, root, ann } = createAuthCluster()
    const before = lastIndex(cluster)
    const { m1, m2, m3 } = cluster
    const start = cluster.now
    const reads: PendingResponse[] = []
    while (cluster.now < start + 10 * TOKEN_TTL_MS) {
      for (const m of [m3, m1, m2]) {
        cluster.run(3000)
        reads.push(m.as(ann).send(get('a', localRead)))
      }
    }
    cluster.run(3000)
    for (const { response } of reads)
      expect(callOutcome(() => requireOk(response ?? null))).toBe('ok')
    const uses: number[] = []
    for (let at = before + 1; at <= lastIndex(cluster); at++) {
      const entry = m1.inspection?.entryAt(at)
      if (entry == null || entry.data.length === 0) continue
      const { auth } = quorate.member.LogEntry.decode(entry.data)
      expect(auth?.method).toBe(Method.AUTH_TOKEN_USE)
      uses.push(Number(quorate.member.AuthTokenUse.decode(auth?.body ?? bytes('')).now))
    }
    expect(uses.length).toBeGreaterThan(15)
    const intervals = uses.slice(1).map((now, i) => now - (uses[i] ?? 0))
    expect(Math.min(...intervals)).toBeGreaterThanOrEqual(TOKEN_TTL_MS / 2)
    expect(authRows(cluster)[1]).toEqual(authRows(cluster)[0])
    expect(rejectionMessage(() => m1.as(root).get('a', localRead))).toBe(INVALID_TOKEN)
    cluster.run(TOKEN_TTL_MS + 1)
    expect(rejectionMessage(() => m1.as(ann).get('a', localRead))).toBe(INVALID_TOKEN)
  })

  it('has the configured TTL and is renewed in time on every member', { tags: 'slow' }, () => {
    const machine = {
      ...{ clientURLs: [], peerURLs: {}, tickMs: 100 },
      ...{ maxTxnOps: 128, steadyMs: 0, sleeps: false, tokenTtlMs: 8000 },
    }
    const config = (name: string) => ({ machine: { ...machine, name } })
    const { cluster, root, ann } = createAuthCluster(new Cluster({ seed: 5, config }))
    for (let second = 0; second < 30; second++) {
      cluster.m3.as(ann).get('a', localRead)
      cluster.run(1000)
    }
    expect(rejectionMessage(() => cluster.m1.as(root).get('a', localRead))).toBe(INVALID_TOKEN)
    cluster.run(8001)
    expect(rejectionMessage(() => cluster.m3.as(ann).get('a', localRead))).toBe(INVALID_TOKEN)
  })

  it('is valid for a read while the write queue is full', { tags: 'slow' }, () => {
    const { cluster, ann, root } = createAuthCluster()
    const { m1, m2, m3 } = cluster
    m1.as(root).put('k')
    // In the second half of a token's TTL, the member records its use with an internal write.
    cluster.run(0.6 * TOKEN_TTL_MS)
    m2.partition()
    m3.partition()
    for (const size of [1_000_000, 32_768, 1024, 16, 1])
      for (let i = 0; i < 64; i++) m1.as(root).send(put('k', new Uint8Array(size)))
    expect(m1.as(ann).has('a')).toBe(false)
  })

  it('is deleted by a later login once it has expired', () => {
    const { cluster } = createAuthCluster()
    for (let i = 0; i < 20; i++) login(cluster, 'ann')
    const rows = readAuthRows(cluster.m1.disk).length
    expect(rows).toBeLessThan(MAX_TOKENS)
    cluster.run(TOKEN_TTL_MS * 2)
    login(cluster, 'ann')
    expect(readAuthRows(cluster.m1.disk).length).toBe(rows - 2 * 21)
    expectSameAuthRows(cluster)
  })

  it.each([
    ['a password change', [changePassword('ann')]],
    ['the user is recreated', [deleteUser('ann'), addUser('ann')]],
    ['auth is disabled and enabled again', [disable(), enable()]],
  ] as const)('is invalid after %s', (_, changes) => {
    const { cluster, root, ann } = createAuthCluster()
    for (const change of changes) cluster.m2.as(root).call(change)
    cluster.run(1000) // wait until all members have applied the change
    for (const m of cluster.members)
      expect(rejectionMessage(() => m.as(ann).put('a'))).toBe(INVALID_TOKEN)
  })

  it.each([
    'x',
    'x.y',
    '.5',
    'a.b.c',
    'LQzeFBgIGbBErDps.99999999999',
    `${'x'.repeat(16)}.12`,
    'x.9007199254740993',
  ])('%s is rejected as invalid', (token) => {
    const { cluster } = createAuthCluster()
    expect(cluster.m2.as({ token }).tryCall(put('a'))).toMatchObject({
      code: Code.Unauthenticated,
      message: INVALID_TOKEN,
    })
  })
})

describe('a retry', () => {
  it('of a login returns the same token on any member, however late', () => {
    const { cluster } = createAuthCluster()
    const { m3, members } = cluster
    const request = authenticate(cluster, 'ann', { requestId: fixedId(3) })
    const calls = members.map((m) => m.send(request))
    cluster.run(3000)
    cluster.run(100_000)
    const last = m3.call({ ...request, retry: true })
    const tokens = [...calls.map(({ response }) => response), last].map(tokenOf)
    expect(tokens).toHaveLength(4)
    expect(new Set(tokens).size).toBe(1)
    for (const m of members) m.as({ token: tokens[0] ?? '' }).put('a')
    expectSameAuthRows(cluster)
  })

  it('of a lease grant without an ID returns the same lease', () => {
    const cluster = new Cluster({ seed: 5 })
    const calls = cluster.members.map((m) => m.send(grant(0, 60, { requestId: fixedId(3) })))
    cluster.run(3000)
    const granted = calls.map(({ response }) =>
      String(etcd.LeaseGrantResponse.decode(response?.body ?? bytes('')).ID),
    )
    expect(granted).toHaveLength(3)
    expect(new Set(granted).size).toBe(1)
    const leases = cluster.members.map(({ disk }) =>
      [...disk.query('SELECT hex(id) FROM lease')].flat(),
    )
    expect(leases).toEqual(new Array(3).fill(leases[0]))
    expect(leases[0]).toHaveLength(1)
  })

  it('of a write denied at apply is denied again, even if it is now permitted', () => {
    const { cluster, root, ann } = createAuthCluster()
    // A retry by the edge always goes through the log.
    const request = put('c', 'v', { ...ann, requestId: fixedId(3), retry: true })
    expect(rejectionMessage(() => cluster.m2.call(request))).toBe(DENIED)
    cluster.m1.as(root).call(grantPermission('c'))
    cluster.run(1000)
    expect(rejectionMessage(() => cluster.m3.call({ ...request, retry: true }))).toBe(DENIED)
    cluster.m3.as(ann).put('c')
  })
})

describe('an identity verified by the edge', () => {
  it('is rejected once the auth revision has changed', () => {
    const { cluster, root } = createAuthCluster()
    const revision = authRevision(cluster.m1)
    const ann = { verified: { user: 'ann', revision } }
    cluster.m2.as(ann).put('a')
    cluster.m2.as(ann).get('a', localRead)
    cluster.m1.as(root).call(grantPermission('c'))
    cluster.run(1000)
    for (const request of [put('a'), get('a', localRead)]) {
      expect(rejectionMessage(() => cluster.m3.as(ann).call(request))).toBe(OLD_REVISION)
    }
    cluster.m3.as({ verified: { user: 'ann', revision: 0 } }).put('c')
  })

  it('has no permissions if the user does not exist', () => {
    const { cluster } = createAuthCluster()
    const revision = authRevision(cluster.m1)
    const verified = { user: 'nobody', revision }
    expect(rejectionMessage(() => cluster.m1.as({ verified }).put('a'))).toBe(DENIED)
    const list = call(Method.USER_LIST, etcd.AuthUserListRequest, {}, { verified })
    expect(rejectionMessage(() => cluster.m1.call(list))).toBe('etcdserver: user name not found')
  })
})

describe('a verified identity with an expiry time', () => {
  it('is rejected after it expires, even on an open stream', () => {
    const { cluster } = createAuthCluster()
    const { m1 } = cluster
    const revision = authRevision(cluster.m1)
    const verified = { user: 'ann', revision, expires: Math.ceil(m1.node.now()) + 60_000 }
    m1.as({ verified }).put('a')
    cluster.run(60_001)
    for (const request of [put('a'), get('a', localRead)]) {
      expect(rejectionMessage(() => m1.as({ verified }).call(request))).toBe(INVALID_TOKEN)
    }
    m1.as({ verified: { ...verified, expires: 0 } }).put('a')
  })
})

describe('a token that a lagging member has not applied yet', () => {
  const lagging = () => {
    const { cluster } = createAuthCluster()
    const { m3 } = cluster
    cluster.run(1000)
    m3.partition()
    return { cluster, m3, ann: login(cluster, 'ann') }
  }

  it('makes the member catch up if authentication is optional or the edge has seen the token work', () => {
    for (const extra of [{}, { authRequired: true, tokenSeen: true }]) {
      const { cluster, m3, ann } = lagging()
      const call = m3.as({ ...ann, ...extra }).send(get('a', { ...localRead, timeoutMs: 7000 }))
      cluster.run(500)
      expect(call.response).toBeUndefined()
      m3.heal()
      cluster.run(5000)
      expect(callOutcome(() => requireOk(call.response ?? null))).toBe('ok')
    }
  })

  it('is rejected immediately if it could be forged', () => {
    const { cluster, m3, ann } = lagging()
    const ms = cluster.timed(() => {
      const response = m3.as({ ...ann, authRequired: true }).tryCall(get('a', localRead))
      expect(response).toMatchObject({ code: Code.Unauthenticated })
    })
    expect(ms).toBeLessThan(100)
  })
})

describe('an overlong user name', () => {
  it('is rejected without a lookup', () => {
    const { cluster } = createAuthCluster()
    const record = (n: number) => authRecord('n'.repeat(n))
    cluster.m1.call(record(MAX_USER_NAME_BYTES))
    expect(rejectionMessage(() => cluster.m1.call(record(MAX_USER_NAME_BYTES + 1)))).toContain(
      'authentication failed',
    )
  })
})

describe('a password checked at an old auth revision', () => {
  it('must be checked again', () => {
    const { cluster, root } = createAuthCluster()
    const request = authenticate(cluster, 'ann')
    cluster.m1.as(root).call(grantPermission('c'))
    expect(cluster.m2.tryCall(request)?.code).toBe(Code.Aborted)
    login(cluster, 'ann', cluster.m2)
  })
})

describe('user record lookups', () => {
  it('are rate limited per user, unless the password was correct', { tags: 'slow' }, () => {
    const { cluster } = createAuthCluster()
    const record = authRecord('ann')
    for (let i = 0; i < USER_LOGIN_BURST * 2; i++) login(cluster, 'root')
    let lookups = 0
    for (; lookups < 2 * USER_LOGIN_BURST; lookups++) {
      const response = cluster.m1.tryCall(record)
      cluster.m1.call({ ...record, method: Method.AUTH_WRONG })
      if ((response?.code ?? 0) === 0) continue
      expect(response).toMatchObject({
        code: Code.ResourceExhausted,
        message: 'quorate: too many authentication attempts: retry later',
      })
      break
    }
    expect(lookups).toBeLessThan(2 * USER_LOGIN_BURST)
    expect(lookups).toBeGreaterThan(USER_LOGIN_BURST / 2)
    cluster.m1.call(authRecord('root'))
    cluster.run(10_000)
    cluster.m1.call(record)
  })

  it('do not count toward the limit if they fail', () => {
    const { cluster } = createAuthCluster()
    const { m1 } = cluster
    m1.partition()
    for (let i = 0; i < 3; i++) {
      const request = Array.from({ length: USER_LOGIN_BURST }, () => m1.send(authRecord('ann')))
      cluster.run(8000)
      for (const { response } of request) expect(response?.code).toBe(Code.Unavailable)
    }
  })

  it('return an ordinary-looking record for an unknown user', () => {
    const { cluster } = createAuthCluster()
    const { body } = cluster.m1.call(authRecord('nobody'))
    expect(AuthRecord.decode(body ?? bytes(''))).toMatchObject({
      noPassword: false,
      password: new Uint8Array(0),
    })
    // The decoy is root's hash. The edge checks the password against it, so that response times do
    // not reveal which users exist.
    expect(AuthRecord.decode(body ?? bytes('')).decoy?.length).toBeGreaterThan(0)
  })
})

describe('a user identified by a client certificate', () => {
  const verified = (user: string) => ({ verified: { user, revision: 0 } })

  it("has that user's permissions, even right after an auth change", () => {
    const { cluster, root } = createAuthCluster()
    const { m2 } = cluster
    const ann = m2.as(verified('ann'))
    ann.put('a')
    expect(rejectionMessage(() => ann.put('x'))).toBe(DENIED)
    m2.as(root).call(addUser('bob'))
    ann.put('b')
    m2.as(verified('root')).call(addUser('carl'))
    expect(rejectionMessage(() => ann.call(addUser('dora')))).toBe(DENIED)
  })

  it('cannot access keys if the user does not exist, as in etcd', () => {
    const { cluster } = createAuthCluster()
    const mallory = cluster.m1.as(verified('mallory'))
    expect(rejectionMessage(() => mallory.put('a'))).toBe(DENIED)
    expect(rejectionMessage(() => mallory.get('a', localRead))).toBe(DENIED)
    expect(rejectionMessage(() => mallory.call(addUser('eve')))).toBe(
      'etcdserver: user name not found',
    )
    mallory.call(call(Method.MEMBER_LIST, etcd.MemberListRequest, {}))
  })
})

describe('a deployment that requires authentication', () => {
  it('rejects unauthenticated clients', () => {
    const { cluster, ann } = createAuthCluster()
    const { m2 } = cluster
    const list = call(Method.MEMBER_LIST, etcd.MemberListRequest, {})
    const status = call(Method.AUTH_STATUS, etcd.AuthStatusRequest, {})
    const all = [get('a', localRead), put('a'), list, status]
    for (const request of all) {
      expect(rejectionMessage(() => m2.as({ authRequired: true }).call(request))).toBe(
        'etcdserver: user name is empty',
      )
      expect(
        rejectionMessage(() => m2.as({ authRequired: true, token: 'x.1' }).call(request)),
      ).toBe(INVALID_TOKEN)
    }
    for (const request of all) m2.as({ authRequired: true, ...ann }).call(request)
    // A certificate identity is valid at any auth revision.
    const verified = (user: string) =>
      m2.as({ authRequired: true, verified: { user, revision: 0 } })
    for (const request of all) verified('ann').call(request)
    for (const request of all)
      expect(rejectionMessage(() => verified('mallory').call(request))).toBe(DENIED)
  })

  it('rejects all calls until the admin bootstraps auth, which works only once', () => {
    const cluster = new Cluster({ seed: 5 })
    expect(
      rejectionMessage(() => cluster.m1.as({ authRequired: true }).get('a', localRead)),
    ).toMatch('requires authentication, but the cluster has auth disabled')
    const bootstrap = (hash: string) =>
      cluster.m2
        .as({ authRequired: true })
        .call({ method: Method.AUTH_BOOTSTRAP, body: bytes(hash) })
    bootstrap('hash')
    const root = cluster.m1.as({ ...login(cluster, 'root', cluster.m3), authRequired: true })
    // if authentication is required, a member rejects a token that it has not applied yet
    cluster.run(1000)
    root.put('a')
    bootstrap('another hash')
    const { body } = cluster.m1.call(authRecord('root'))
    expect(new TextDecoder().decode(AuthRecord.decode(body ?? bytes('')).password)).toBe('hash')
    root.put('b')
    expectSameAuthRows(cluster)
  })
})

describe('a member that was offline', () => {
  it('catches up on the auth state when it returns', () => {
    const { cluster, root, ann } = createAuthCluster()
    const offline = cluster.m3
    offline.evict()
    offline.takeOffline()
    for (let i = 0; i < 60; i++) cluster.m1.as(ann).put(`b${i}`)
    cluster.m1.as(root).call(grantPermission('c'))
    cluster.m1.as(root).call(addUser('bob'))
    offline.start()
    cluster.run(5000)
    offline.as(ann).put('c')
    expectSameAuthRows(cluster)
  })
})

describe("a member's internal request", () => {
  it('runs as root at any auth revision, so it can revoke a lease that has keys', () => {
    const sql = new NodeSql()
    const store = openStore(sql)
    const password = bytes('hash')
    const apply = (request: WriteRequest): void => {
      const batch = store.beginBatch()
      batch.write((store.appliedIndex + 1) as LogIndex, null, request, 100)
      batch.finish()
    }
    apply({ kind: 'leaseGrant', id: leaseId(7n), ttl: 60 })
    const key = { key: bytes('k'), value: bytes('v'), lease: leaseId(7n) }
    apply({ kind: 'put', ...key, prevKv: false, ignoreValue: false, ignoreLease: false })
    apply({ kind: 'auth', op: { kind: 'bootstrap', password } })
    apply({ kind: 'auth', op: { kind: 'userAdd', name: 'ann', password, noPassword: false } })
    const revoke: WriteRequest = { kind: 'leaseRevoke', id: leaseId(7n) }
    expect(permitsRequest(store, INTERNAL_PRINCIPAL, revoke)).toBe(AuthResult.Ok)
    expect(permitsRequest(store, ANONYMOUS_PRINCIPAL, revoke)).toBe(AuthResult.UserEmpty)
    expect(permitsRequest(store, { user: 'ann', revision: store.auth.revision }, revoke)).toBe(
      AuthResult.PermissionDenied,
    )
    expect(
      permitsRequest(store, ANONYMOUS_PRINCIPAL, { kind: 'leaseRevoke', id: leaseId(8n) }),
    ).toBe(AuthResult.Ok)
  })
})

describe("a change of a user's own password", () => {
  it('is rejected for another user, and if an admin has reset the password since its check', () => {
    const store = openStore(new NodeSql())
    const password = bytes('hash')
    store.auth.apply({ kind: 'bootstrap', password }, logIndex(1))
    store.auth.apply({ kind: 'userAdd', name: 'ann', password, noPassword: false }, logIndex(2))
    const checked = store.auth.revision
    const permits = (name: string) =>
      permitsRequest(
        store,
        { user: 'ann', revision: store.auth.revision },
        { kind: 'auth', op: { kind: 'userChangePassword', name, password, checked } },
      )
    expect([permits('ann'), permits('root')]).toEqual([AuthResult.Ok, AuthResult.PermissionDenied])
    store.auth.apply({ kind: 'userChangePassword', name: 'ann', password }, logIndex(3))
    expect(permits('ann')).toBe(AuthResult.OldRevision)
  })
})

describe('a log entry', () => {
  it('carries no identity if auth is disabled', () => {
    const put = { id: requestIdOf('0'.repeat(32)), method: Method.PUT, body: bytes('') }
    const before = quorate.member.LogEntry.encode({
      version: 1,
      requestId: new Uint8Array(16),
      put: put.body,
    }).finish()
    expect(encodeEntry({ ...put, principal: null }, FIRST, 1)).toEqual(before)
    const { principal: who } = decodeEntry(
      encodeEntry({ ...put, principal: { user: 'ann', revision: authRevisionOf(7) } }, FIRST, 1),
      1,
    )
    expect(who).toEqual({ user: 'ann', revision: 7 })
    expect(decodeEntry(before, 1).principal).toEqual(ANONYMOUS_PRINCIPAL)
  })
})

describe('a watch', () => {
  const create = (key: string, extra: object = {}) => ({
    create_request: { key: Buffer.from(key).toString('base64'), ...extra },
  })
  const responses = (socket: { received: readonly string[] }) =>
    socket.received.map((text) => (JSON.parse(text) as { result: Record<string, unknown> }).result)
  const CANCEL_REASON = `rpc error: code = PermissionDenied desc = ${DENIED}`

  it('can only be created by a user who may read its keys', () => {
    const { cluster, root, ann } = createAuthCluster()
    const { m2 } = cluster
    const streams = [
      m2.watchAs(ann, create('b'), create('x'), create('a', { range_end: 'Yw==' })),
      m2.watchAs({}, create('b')),
      m2.watchAs({ token: 'nobodys.7' }, create('b')),
      m2.watchAs(root, create('x')),
    ]
    cluster.run(1000)
    const reasons = streams.map((s) =>
      responses(s).map((r) => [
        r.watch_id ?? '0',
        r.created,
        r.canceled ?? false,
        r.cancel_reason ?? '',
      ]),
    )
    const rejected = (reason: string) => ['-1', true, true, reason]
    expect(reasons).toEqual([
      [['0', true, false, ''], rejected(CANCEL_REASON), ['1', true, false, '']],
      [rejected('rpc error: code = InvalidArgument desc = etcdserver: user name is empty')],
      [rejected('rpc error: code = Unauthenticated desc = etcdserver: invalid auth token')],
      [['0', true, false, '']],
    ])
  })

  it('is canceled when it loses its permission, even after an eviction, and others stay open', () => {
    for (const evicted of [false, true]) {
      const { cluster, root, ann } = createAuthCluster()
      const { m2 } = cluster
      const anns = m2.watchAs(ann, create('b'), create('bb'))
      const roots = m2.watchAs(root, create('b'))
      cluster.run(15_000)
      if (evicted) cluster.evict()
      cluster.m1.as(root).call(revokePermission('a', 'c'))
      cluster.m1.as(root).put('b')
      cluster.run(2000)
      expect(responses(anns).at(-1)).toMatchObject({ canceled: true, cancel_reason: CANCEL_REASON })
      expect(JSON.stringify(responses(anns))).not.toContain('events')
      expect(responses(roots).filter((r) => r.events !== undefined).length).toBe(1)
    }
  })

  it('receives no later writes after losing its permission, even if both apply in one batch', () => {
    const { cluster, root, ann } = createAuthCluster()
    const { follower } = cluster
    const anns = follower.watchAs(ann, create('b'))
    cluster.run(500)
    follower.partition()
    const [other] = cluster.membersExcept(follower)
    other?.as(root).call(revokePermission('a', 'c'))
    other?.as(root).put('b')
    follower.heal()
    cluster.run(5000)
    expect(responses(anns).at(-1)).toMatchObject({ canceled: true, cancel_reason: CANCEL_REASON })
    expect(JSON.stringify(responses(anns))).not.toContain('events')
  })

  it('is canceled when auth is enabled if it was created anonymously', () => {
    const cluster = new Cluster({ size: 1, seed: 5 })
    const { m1 } = cluster
    const socket = m1.watch(create('b'))
    m1.call(addUser('root'))
    m1.call(addRole('root'))
    m1.call(grantRole('root', 'root'))
    cluster.run(100)
    expect(responses(socket).length).toBe(1)
    m1.call(enable())
    cluster.run(100)
    expect(responses(socket).at(-1)).toMatchObject({ canceled: true, cancel_reason: CANCEL_REASON })
  })

  it('survives the expiry of its token, also across a restart, as in etcd', () => {
    const { cluster, ann } = createAuthCluster()
    const { m1 } = cluster
    const socket = m1.watchAs(ann, create('b'))
    cluster.run(TOKEN_TTL_MS + 1000)
    m1.restart()
    m1.as(login(cluster, 'root')).put('b')
    m1.sendOnWatch(socket, create('bb'))
    cluster.run(1000)
    expect(responses(socket)).toMatchObject([
      { created: true },
      { events: [{ kv: { key: 'Yg==' } }] },
      { canceled: true, cancel_reason: expect.stringContaining('invalid auth token') },
    ])
  })

  it('needs credentials if the deployment requires authentication', () => {
    const { cluster, ann } = createAuthCluster()
    const anonymous = cluster.m1.watchAs({ authRequired: true }, create('b'))
    const authenticated = cluster.m1.watchAs({ authRequired: true, ...ann }, create('b'))
    cluster.run(1000)
    expect(anonymous.received.join()).toContain('user name is empty')
    expect(anonymous.closed).not.toBeNull()
    expect(responses(authenticated)).toMatchObject([{ created: true }])
  })
})

it('leases expire while auth is enabled', () => {
  const { cluster, root } = createAuthCluster()
  const m1 = cluster.m1.as(root)
  m1.grant(7, 3)
  m1.put('b', 'v', { lease: 7 })
  cluster.run(30_000)
  expect(m1.get('b', localRead)).toBe(null)
})

it('rejects a permission that would make its role too large for a row', { tags: 'slow' }, () => {
  const { cluster, root } = createAuthCluster()
  const m1 = cluster.m1.as(root)
  m1.call(grantPermission('a'.repeat(AUTH_ROW_BYTES * 0.6)))
  expect(rejectionMessage(() => m1.call(grantPermission('b'.repeat(AUTH_ROW_BYTES * 0.6))))).toBe(
    'etcdserver: request is too large',
  )
  m1.call(grantPermission('c'))
  expectSameAuthRows(cluster)
})
