import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { quorate } from '../../../src/proto/generated/member.js'
import { App } from '../../../src/worker/app.ts'
import { type CallResponse, type ClientCall, Method } from '../../../src/worker/context/contract.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { clusterRecord, type Env, edge, healthy, lookupResponse } from '../fake.ts'

useCheapHashing()

type Line = Record<string, string>
const REMOTE_ORIGIN = 'https://quorate.example.workers.dev'

let lines: string[] = []

beforeEach(() => {
  lines = []
  for (const level of ['log', 'info', 'warn', 'error'] as const) {
    vi.spyOn(console, level).mockImplementation((...args) => lines.push(args.join(' ')))
  }
})
afterEach(() => {
  vi.restoreAllMocks()
})

const audits = (): Line[] =>
  lines.map((line) => JSON.parse(line) as Line).filter(({ event }) => event === 'audit')

/** Returns a member script that identifies the caller and adds `rejection` to every response. */
function auditingMember(rejection: CallResponse = {}) {
  return (call: ClientCall): CallResponse => ({
    ...(call.method === Method.CLUSTER_CHANGE
      ? lookupResponse({ ...clusterRecord('prod'), ready: false })
      : healthy(call)),
    ...rejection,
    ...(call.audited ? { user: call.token ? 'ann' : '' } : {}),
  })
}

describe('each change logs one audit line', () => {
  const NAME = { name: 'bob' }
  const cases: [string, object, Line][] = [
    ['/v3/auth/enable', {}, { change: 'auth_enable' }],
    ['/v3/auth/disable', {}, { change: 'auth_disable' }],
    ['/v3/auth/user/add', { ...NAME, password: 'opensesame' }, { change: 'user_add', ...NAME }],
    ['/v3/auth/user/delete', NAME, { change: 'user_delete', ...NAME }],
    [
      '/v3/auth/user/changepw',
      { ...NAME, password: 'opensesame' },
      { change: 'user_change_password', ...NAME },
    ],
    [
      '/v3/auth/user/changepw',
      { ...NAME, hashedPassword: b64('$2a$10$opensesame') },
      { change: 'user_change_password', ...NAME },
    ],
    [
      '/v3/auth/user/grant',
      { user: 'bob', role: 'r' },
      { change: 'user_grant_role', ...NAME, role: 'r' },
    ],
    [
      '/v3/auth/user/revoke',
      { ...NAME, role: 'r' },
      { change: 'user_revoke_role', ...NAME, role: 'r' },
    ],
    ['/v3/auth/role/add', { name: 'r' }, { change: 'role_add', role: 'r' }],
    ['/v3/auth/role/delete', { role: 'r' }, { change: 'role_delete', role: 'r' }],
    [
      '/v3/auth/role/grant',
      { name: 'r', perm: { permType: 'READWRITE', key: b64('a'), range_end: b64('b\n"') } },
      { change: 'role_grant_permission', role: 'r', type: 'READWRITE', key: 'a', range_end: 'b?"' },
    ],
    [
      '/v3/auth/role/revoke',
      { role: 'r', key: b64('a') },
      { change: 'role_revoke_permission', role: 'r', key: 'a' },
    ],
    [
      '/v3/maintenance/alarm',
      { action: 'DEACTIVATE', memberID: '255', alarm: 'NOSPACE' },
      { change: 'alarm', action: 'deactivate', alarm: 'NOSPACE', of: 'ff' },
    ],
    [
      '/v3/maintenance/transfer-leadership',
      { targetID: '255' },
      { change: 'move_leader', target: 'ff' },
    ],
    ['/v3/kv/compaction', { revision: 5 }, { change: 'compact', revision: '5' }],
    ['/v3/maintenance/downgrade', { action: 'CANCEL' }, { change: 'downgrade' }],
    ['/clusters/prod', {}, { change: 'create', name: 'prod', cluster: 'prod' }],
  ]
  it.each(cases)('%s %j', async (path, body, expected) => {
    const response = await edge(auditingMember()).post(path, body, {
      authorization: 'secrettoken.12',
    })
    expect(response.status).toBe(200)
    const create = path.startsWith('/clusters/')
    const identity = create ? { user: '', proof: 'open' } : { user: 'ann', proof: 'token' }
    expect(audits()).toEqual([
      {
        level: 'info',
        event: 'audit',
        cluster: 'default',
        trace: /trace;desc=([0-9a-f]{32})/.exec(response.headers.get('server-timing') ?? '')?.[1],
        from: 'loopback',
        code: 'OK',
        ...identity,
        ...expected,
      },
    ])
    expect(lines.join('\n')).not.toMatch(/opensesame|secrettoken|b3BlbnNlc2FtZQ/)
  })

  it.each([
    ['/v3/maintenance/alarm', { action: 'GET' }],
    ['/v3/kv/put', { key: b64('a') }],
    ['/v3/auth/user/get', { name: 'a' }],
    ['/v3/auth/status', {}],
    ['/v3/cluster/member/list', {}],
  ])("%s %j is not audited and does not request the caller's identity", async (path, body) => {
    const { post, calls } = edge(auditingMember())
    await post(path, body)
    expect(audits()).toEqual([])
    expect(calls[0]?.audited).toBeUndefined()
  })
})

describe('a cluster', () => {
  it('deletion logs one line', async () => {
    expect(
      (await edge(auditingMember()).fetch('/clusters/prod', { method: 'DELETE' })).status,
    ).toBe(200)
    expect(audits()).toMatchObject([
      {
        change: 'cluster_change',
        action: 'delete',
        name: 'prod',
        cluster: 'prod',
        proof: 'open',
        code: 'OK',
      },
    ])
  })

  it('creation or deletion with an unknown outcome is logged as unknown', async () => {
    const unknownOutcome = edge((call) =>
      auditingMember(call.requestId || call.method === Method.CREATE ? { unknown: true } : {})(
        call,
      ),
    )
    await unknownOutcome.post('/clusters/prod')
    await unknownOutcome.fetch('/clusters/prod', { method: 'DELETE' })
    expect(audits()).toMatchObject([
      { change: 'create', code: 'Unavailable', outcome: 'unknown' },
      { change: 'cluster_change', code: 'Unavailable', outcome: 'unknown' },
    ])
  })
})

describe('the audit line records', () => {
  it("a rejection, with etcd's message", async () => {
    await edge(auditingMember({ code: 7, message: 'etcdserver: permission denied' })).post(
      '/v3/auth/user/add',
      { name: 'bob' },
    )
    expect(audits()).toMatchObject([
      { code: 'PermissionDenied', error: 'etcdserver: permission denied', name: 'bob' },
    ])
  })

  it('a recovery that the edge rejects because the cluster has a quorum', async () => {
    const members = ['m1', 'm2', 'm3'].map((name) => ({ name }))
    const body = quorate.member.MemberAddresses.encode({ members }).finish()
    await edge(() => ({ body })).post('/members/m2/recover', '')
    const error = expect.stringContaining('still has a quorum (3 of 3 voters)')
    expect(audits()).toMatchObject([
      { change: 'recover', name: 'm2', code: 'FailedPrecondition', error },
    ])
  })

  it('an unknown outcome', async () => {
    await edge(auditingMember({ unknown: true })).post('/v3/auth/user/add', { name: 'bob' })
    expect(audits()).toMatchObject([{ code: 'Unavailable', outcome: 'unknown' }])
    lines = []
    const failing = edge(async (call) => {
      if (call.method === Method.AUTH_ADMIT) return {}
      throw new Error('connection lost')
    })
    await failing.post('/v3/auth/user/add', { name: 'bob' })
    expect(audits()).toMatchObject([{ code: 'Unavailable', outcome: 'unknown', name: 'bob' }])
  })

  it('the result even if the client does not wait for it', async () => {
    const promises: Promise<unknown>[] = []
    const release = Promise.withResolvers<void>()
    const { app } = edge(async (call) => {
      await release.promise
      return auditingMember()(call)
    })
    const request = new Request('http://localhost/v3/auth/user/delete', {
      method: 'POST',
      body: '{"name":"bob"}',
    })
    void app.fetch(request, {}, { waitUntil: (promise) => promises.push(promise) })
    await vi.waitFor(() => expect(promises).toHaveLength(1))
    release.resolve()
    await Promise.all(promises)
    expect(audits()).toMatchObject([{ change: 'user_delete', code: 'OK' }])
  })
})

describe('identity and source address', () => {
  const env: Env = { QUORATE_ROOT_PASSWORD: 'opensesame' }
  const basic = { authorization: `Basic ${b64('root:opensesame')}` }

  it('records an admin who used the root password', async () => {
    const { fetch } = edge(auditingMember())
    const headers = { ...basic, 'cf-connecting-ip': '203.0.113.7' }
    expect(
      (await fetch(`${REMOTE_ORIGIN}/clusters/prod`, { method: 'POST', headers }, env)).status,
    ).toBe(200)
    expect(audits()).toMatchObject([
      { change: 'create', proof: 'root password', from: '203.0.113.7', code: 'OK' },
    ])
    expect(lines.join('\n')).not.toContain('opensesame')
  })

  it('ignores address headers that did not come from Cloudflare', async () => {
    const { fetch } = edge(auditingMember())
    const headers = {
      'x-forwarded-for': '203.0.113.7',
      'x-real-ip': '203.0.113.7',
      'cf-connecting-ip': '203.0.113.7',
    }
    await fetch('/v3/auth/enable', { method: 'POST', headers }, { QUORATE_OPEN: 'true' })
    expect(audits()).toMatchObject([{ from: 'loopback' }])
  })

  it('records a login attempt even if it fails', async () => {
    const record = (call: ClientCall): CallResponse =>
      call.method === Method.AUTH_RECORD
        ? { code: 9, message: 'etcdserver: authentication is not enabled' }
        : {}
    await edge(record).post('/v3/auth/authenticate', { name: 'ann', password: 'opensesame' })
    expect(audits()).toMatchObject([
      { change: 'authenticate', name: 'ann', proof: 'password', code: 'FailedPrecondition' },
    ])
    expect(lines.join('\n')).not.toContain('opensesame')
  })
})

it('logs an internal error with its trace ID, and hides the details from the client', async () => {
  const throwBug = (): never => {
    throw new TypeError('injected bug')
  }
  const app = new App<Env>({
    client: throwBug,
    watch: throwBug,
    create: throwBug,
    initialMember: throwBug,
    forget: throwBug,
  })
  const body = JSON.stringify({ key: b64('a'), value: b64('opensesame') })
  const response = await app.fetch(
    new Request('http://localhost/v3/kv/put', { method: 'POST', body }),
    {},
  )
  expect(response.status).toBe(500)
  expect(await response.json()).toMatchObject({ message: 'quorate: internal error' })
  const [line] = lines.map((text) => JSON.parse(text) as Line)
  expect(line).toMatchObject({
    level: 'error',
    event: 'internal error',
    trace: response.headers.get('quorate-trace-id'),
  })
  expect(line?.error).toContain('injected bug')
  expect(lines.join('\n')).not.toContain(b64('opensesame'))
})
