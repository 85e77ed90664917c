/**
 * An idempotency key (`Quorate-Request-Id`) identifies a request only together with its caller and
 * its content. A retry is applied once. Any other request under the same key behaves as if it had
 * no key: a control cluster receives the same requests without keys and must respond alike.
 */
import { beforeAll, describe, expect, test, vi } from 'vitest'
import { type Api, newKey, type Reply } from '../../harness/api.ts'
import { b64 } from '../../harness/encoding.ts'
import { BAD_TOKEN, enableAuth, logIn, PASSWORDS, type User } from '../../harness/users.ts'
import { expectEqualHashes, revisionOf, useDeployment } from './setup.ts'

// One test fills a cluster.
vi.mock('../../../src/limits.ts', async (original: () => Promise<object>) => ({
  ...(await original()),
  DEFAULT_QUOTA_BYTES: 3_000_000,
}))

const { api, cluster, overlapping } = useDeployment()

/** One of the two clusters under comparison. */
interface Twin {
  readonly api: Api
  /** Member IDs by name. */
  readonly members: Record<string, string>
  /** Auth tokens by user name. */
  readonly tokens: Map<string, string | undefined>
}

let keyed: Twin
let control: Twin

async function createTwin(name: string): Promise<Twin> {
  const clusterApi = api.cluster(name)
  await clusterApi.ok('')
  const { members } = await clusterApi.ok('/v3/cluster/member/list')
  await enableAuth(clusterApi)
  const tokens = new Map([['badtoken', BAD_TOKEN]])
  for (const user of Object.keys(PASSWORDS) as User[])
    tokens.set(user, await logIn(clusterApi, user))
  const ids = (members as { name: string; ID: string }[]).map(({ name, ID }) => [name, ID])
  return { api: clusterApi, members: Object.fromEntries(ids), tokens }
}

beforeAll(async () => {
  keyed = await createTwin('keyed')
  control = await createTwin('control')
})

/** The inputs of a request: the row's number, the revision before the row, and the member IDs. */
interface Fixture {
  readonly n: number
  readonly revision: number
  readonly members: Record<string, string>
}
const key =
  (name: string) =>
  ({ n }: Fixture) =>
    b64(`a/${n}/${name}`)
const kv = { put: '/v3/kv/put', del: '/v3/kv/deleterange', txn: '/v3/kv/txn' }
const ALL = { key: 'AA==', range_end: 'AA==' }

/** The writes, keyed by the names that the tables below use. */
const CALLS: Readonly<
  Record<string, readonly [path: string, body: (fixture: Fixture) => object | string]>
> = {
  put: [kv.put, (p) => ({ key: key('x')(p), value: b64('1') })],
  // The same request, encoded differently: field order, field names, whitespace, URL-safe base64
  // without padding, and a field set to its default.
  'put, other encoding': [
    kv.put,
    (p) =>
      `{ "lease":0, "value":"MQ", "prevKv":false,\n"key":"${key('x')(p).replace(/=+$/, '')}" }`,
  ],
  'put 2': [kv.put, (p) => ({ key: key('x')(p), value: b64('2') })],
  'put y': [kv.put, (p) => ({ key: key('y')(p), value: b64('1') })],
  'put, prev': [kv.put, (p) => ({ key: key('x')(p), value: b64('1'), prev_kv: true })],
  'put, leased': [kv.put, (p) => ({ key: key('x')(p), value: b64('1'), lease: p.n })],
  'put z': [kv.put, (p) => ({ key: b64(`z/${p.n}`), value: b64('1') })],
  del: [kv.del, (p) => ({ key: key('old')(p) })],
  'del, prev': [kv.del, (p) => ({ key: key('old')(p), prev_kv: true })],
  'del range': [kv.del, (p) => ({ key: key('')(p), range_end: b64(`a/${p.n}0`) })],
  txn: [kv.txn, (p) => ({ success: [{ request_put: { key: key('x')(p), value: b64('1') } }] })],
  'txn, reads all': [
    kv.txn,
    (p) => ({
      success: [{ request_put: { key: key('x')(p), value: b64('1') } }, { request_range: ALL }],
    }),
  ],
  'txn, nested': [
    kv.txn,
    (p) => ({
      success: [
        {
          request_txn: {
            success: [
              { request_put: { key: key('x')(p), value: b64('1') } },
              { request_range: ALL },
            ],
          },
        },
      ],
    }),
  ],
  'txn, deletes all': [
    kv.txn,
    () => ({ success: [{ request_delete_range: { ...ALL, prev_kv: true } }] }),
  ],
  compact: ['/v3/kv/compaction', ({ revision }) => ({ revision })],
  'compact earlier': ['/v3/kv/compaction', ({ revision }) => ({ revision: revision - 1 })],
  grant: ['/v3/lease/grant', ({ n }) => ({ ID: n, TTL: 600 })],
  'grant, longer': ['/v3/lease/grant', ({ n }) => ({ ID: n, TTL: 700 })],
  revoke: ['/v3/lease/revoke', ({ n }) => ({ ID: n })],
  'user add': ['/v3/auth/user/add', ({ n }) => ({ name: `u${n}`, options: { no_password: true } })],
  'user add, password': ['/v3/auth/user/add', ({ n }) => ({ name: `u${n}`, password: 'p' })],
  'user add, other password': ['/v3/auth/user/add', ({ n }) => ({ name: `u${n}`, password: 'q' })],
  'user delete': ['/v3/auth/user/delete', ({ n }) => ({ name: `u${n}` })],
  'user grant': ['/v3/auth/user/grant', () => ({ user: 'low', role: 'ranges' })],
  'user revoke': ['/v3/auth/user/revoke', () => ({ name: 'low', role: 'ranges' })],
  'role add': ['/v3/auth/role/add', ({ n }) => ({ name: `r${n}` })],
  'role grant': [
    '/v3/auth/role/grant',
    ({ n }) => ({ name: `r${n}`, perm: { permType: 'READWRITE', key: b64('q') } }),
  ],
  'role delete': ['/v3/auth/role/delete', ({ n }) => ({ role: `r${n}` })],
  'change own role': ['/v3/auth/user/grant', () => ({ user: 'low', role: 'root' })],
  'alarm on': [
    '/v3/maintenance/alarm',
    () => ({ action: 'ACTIVATE', memberID: 7, alarm: 'NOSPACE' }),
  ],
  'alarm off': [
    '/v3/maintenance/alarm',
    () => ({ action: 'DEACTIVATE', memberID: 7, alarm: 'NOSPACE' }),
  ],
  update: [
    '/v3/cluster/member/update',
    ({ members }) => ({ ID: members.m2, peerURLs: ['http://m2.weur:2380'] }),
  ],
  'update other': [
    '/v3/cluster/member/update',
    ({ members }) => ({ ID: members.m3, peerURLs: ['http://m3.weur:2380'] }),
  ],
  remove: ['/v3/cluster/member/remove', () => ({ ID: 99 })],
  'revoke from alice': ['/v3/auth/user/revoke', () => ({ name: 'alice', role: 'ranges' })],
  'grant to alice': ['/v3/auth/user/grant', () => ({ user: 'alice', role: 'ranges' })],
  'change password of alice': [
    '/v3/auth/user/changepw',
    () => ({ name: 'alice', password: PASSWORDS.alice }),
  ],
}

/** Runs a step such as `alice put`: a user, and a name in CALLS. */
async function step(
  text: string,
  twin: Twin,
  fixture: Fixture,
  id?: string,
  member = 0,
): Promise<Reply> {
  const [user, call] = [text.slice(0, text.indexOf(' ')), text.slice(text.indexOf(' ') + 1)]
  if (call === 'transfer leadership') return transferLeadership(twin)
  const [path, body] = CALLS[call] ?? []
  if (path === undefined || body === undefined) throw new Error(`no such call: ${call}`)
  const reply = await twin.api.member(member).post(path, body(fixture), twin.tokens.get(user), id)
  // A password change invalidates the user's tokens.
  if (call === 'change password of alice') twin.tokens.set('alice', await logIn(twin.api, 'alice'))
  return reply
}

async function transferLeadership({ api, members, tokens }: Twin): Promise<Reply> {
  const { leader } = await api.ok('/v3/maintenance/status', {}, tokens.get('root'))
  const name = Object.keys(members).find((name) => members[name] === leader) ?? ''
  const targetID = Object.values(members).find((ID) => ID !== leader)
  return api
    .member(Number(name.slice(1)))
    .post('/v3/maintenance/transfer-leadership', { targetID }, tokens.get('root'))
}

const revision = (twin: Twin) => revisionOf(twin.api, twin.tokens.get('root'))

/** Removes what differs between the two clusters, or between the members that respond. */
function normalize(reply: Reply, twin: Twin): Reply {
  let text = JSON.stringify(reply, (name, value) =>
    /^(cluster_id|member_id|raft_term)$/.test(name) ? undefined : value,
  )
  for (const [name, id] of Object.entries(twin.members)) text = text.replaceAll(id, name)
  const normalized = JSON.parse(text) as Reply
  // The API orders members by ID.
  const members = normalized.body.members as { ID: string }[] | undefined
  members?.sort((a, b) => (a.ID < b.ID ? -1 : 1))
  return normalized
}

let count = 100
/** Clears the alarm that an earlier row may have raised, and creates the key `old` for row `n`. */
async function prepare({ api, members, tokens }: Twin, n: number): Promise<Fixture> {
  const root = tokens.get('root')
  await api.ok(
    '/v3/maintenance/alarm',
    { action: 'DEACTIVATE', memberID: 7, alarm: 'NOSPACE' },
    root,
  )
  const { header } = await api.ok(kv.put, { key: b64(`a/${n}/old`), value: b64('old') }, root)
  return { n, revision: Number((header as { revision: string }).revision), members }
}

async function expectMembersAgree(): Promise<void> {
  for (const twin of [keyed, control]) await expectEqualHashes(twin.api, twin.tokens.get('root'))
}

/** Two steps, their statuses, and the number of revisions that they create. */
type Row = readonly [first: string, second: string, statuses: string, revisions: number]

const DIFFERENT: readonly Row[] = [
  // Different user.
  ['alice put', 'bob put', '200 200', 2],
  ['alice put', 'low put', '200 403', 1],
  ['low put', 'alice put', '403 200', 1],
  ['low put', 'root put', '403 200', 1],
  ['alice put', 'anonymous put', '200 400', 1],
  ['anonymous put', 'alice put', '400 200', 1],
  ['alice put', 'badtoken put', '200 401', 1],
  ['root del, prev', 'bob del, prev', '200 200', 1],
  ['root txn, reads all', 'low txn, reads all', '200 403', 1],
  ['root txn, reads all', 'alice txn, reads all', '200 403', 1],
  ['root txn, nested', 'anonymous txn, nested', '200 400', 1],
  ['low grant', 'root grant', '200 400', 0],
  ['root user add', 'low user add', '200 403', 0],
  ['low user add', 'root user add', '403 200', 0],
  ['low change own role', 'low change own role', '403 403', 0],
  ['root role add', 'alice role add', '200 403', 0],
  ['root alarm on', 'low alarm off', '200 403', 0],
  ['root update', 'low update', '200 403', 0],
  // Different content.
  ['alice put', 'alice put 2', '200 200', 2],
  ['alice put', 'alice put y', '200 200', 2],
  ['alice put', 'alice put, prev', '200 200', 2],
  ['alice put', 'alice put z', '200 403', 1],
  ['alice put z', 'alice put', '403 200', 1],
  ['alice del', 'alice del, prev', '200 200', 1],
  ['alice txn', 'alice txn, reads all', '200 403', 1],
  ['low grant', 'low grant, longer', '200 400', 0],
  ['root user add, password', 'root user add, other password', '200 400', 0],
  ['root compact earlier', 'root compact', '200 200', 0],
  ['root update', 'root update other', '200 200', 0],
  // Different method.
  ['low grant', 'low txn, reads all', '200 403', 0],
  ['low grant', 'low txn, deletes all', '200 403', 0],
  ['low grant', 'root put', '200 200', 1],
  ['low grant', 'root revoke', '200 200', 0],
  ['root grant', 'root put, leased', '200 200', 1],
  ['alice put', 'alice del range', '200 200', 2],
  ['alice put', 'alice txn', '200 200', 2],
  ['alice put', 'root compact', '200 200', 1],
  ['root compact', 'root put', '200 200', 1],
  ['root user add', 'root user delete', '200 200', 0],
  ['root user grant', 'root user revoke', '200 200', 0],
  ['root role add', 'root role grant', '200 200', 0],
  ['root role add', 'root role delete', '200 200', 0],
  ['root alarm on', 'root alarm off', '200 200', 0],
  ['root put', 'root update', '200 200', 1],
  ['root update', 'root put', '200 200', 1],
  ['root put', 'root remove', '200 404', 1],
  ['root change password of alice', 'root put', '200 200', 1],
]

describe('two different requests under one key behave as they do without keys', () => {
  test.each(DIFFERENT)('%s, then %s: %s', async (first, second, statuses, revisions) => {
    const n = count++
    const run = async (twin: Twin, id?: string): Promise<Reply[]> => {
      const fixture = await prepare(twin, n)
      const replies = [await step(first, twin, fixture, id), await step(second, twin, fixture, id)]
      expect(replies.map(({ status }) => status).join(' '), JSON.stringify(replies)).toBe(statuses)
      expect((await revision(twin)) - fixture.revision).toBe(revisions)
      return replies.map((reply) => normalize(reply, twin))
    }
    expect(await run(keyed, newKey())).toEqual(await run(control))
  })

  test('all members of each cluster have the same hash', expectMembersAgree)
})

const RETRIES: readonly (readonly [
  first: string,
  between: string,
  retry: string,
  revisions: number,
])[] = [
  ['alice put', '', 'alice put', 1],
  ['alice put', '', 'alice put, other encoding', 1],
  ['alice put, other encoding', '', 'alice put', 1],
  ['alice put, prev', '', 'alice put, prev', 1],
  ['alice del, prev', '', 'alice del, prev', 1],
  ['alice txn', '', 'alice txn', 1],
  ['root txn, reads all', '', 'root txn, reads all', 1],
  ['root txn, nested', '', 'root txn, nested', 1],
  ['root compact', '', 'root compact', 0],
  ['low grant', '', 'low grant', 0],
  ['root user add', '', 'root user add', 0],
  ['root user add, password', '', 'root user add, password', 0],
  ['root role add', '', 'root role add', 0],
  ['root alarm on', '', 'root alarm on', 0],
  ['root update', '', 'root update', 0],
  ['alice put', 'root transfer leadership', 'alice put', 1],
  ['low grant', 'root transfer leadership', 'low grant', 0],
  ['root role add', 'root transfer leadership', 'root role add', 0],
  ['alice put', 'root role add', 'alice put', 1],
  ['alice put', 'bob put 2', 'alice put', 2],
  ['alice put', 'root change password of alice', 'alice put', 1],
]

describe('a retry is applied once and gets the same response', () => {
  test.each(RETRIES)('%s; %s; %s', async (first, between, retry, revisions) => {
    const fixture = await prepare(keyed, count++)
    const id = newKey()
    const reply = await step(first, keyed, fixture, id)
    expect(reply.status, JSON.stringify(reply)).toBe(200)
    if (between !== '') expect((await step(between, keyed, fixture)).status).toBe(200)
    for (const member of [0, 1, 2, 3]) {
      const retried = await step(retry, keyed, fixture, id, member)
      expect(normalize(retried, keyed)).toEqual(normalize(reply, keyed))
    }
    expect((await revision(keyed)) - fixture.revision).toBe(revisions)
  })

  test('unless the caller has lost the permission since', async () => {
    const fixture = await prepare(keyed, count++)
    const id = newKey()
    expect((await step('alice txn', keyed, fixture, id)).status).toBe(200)
    await step('root revoke from alice', keyed, fixture)
    for (const member of [1, 2, 3])
      expect((await step('alice txn', keyed, fixture, id, member)).status).toBe(403)
    await step('root grant to alice', keyed, fixture)
    expect((await revision(keyed)) - fixture.revision).toBe(1)
  })

  test('a denied write is checked again under its key, and then applied once', async () => {
    const fixture = await prepare(keyed, count++)
    const id = newKey()
    expect((await step('low put', keyed, fixture, id)).status).toBe(403)
    await step('root user grant', keyed, fixture)
    for (let i = 0; i < 2; i++) expect((await step('low put', keyed, fixture, id)).status).toBe(200)
    expect((await step('low put 2', keyed, fixture, id)).status).toBe(200)
    await step('root user revoke', keyed, fixture)
    expect((await revision(keyed)) - fixture.revision).toBe(2)
  })
})

/** Each row sends the first step, the second, and the first again, all at the same time. */
const CONCURRENT: readonly Row[] = [
  ['root alarm on', 'low alarm off', '200 403 200', 0],
  ['alice put', 'alice put 2', '200 200 200', 2],
  ['alice put', 'bob put', '200 200 200', 2],
  ['alice put', 'alice put, other encoding', '200 200 200', 1],
  ['alice put', 'low put', '200 403 200', 1],
  ['low put', 'alice put', '403 200 403', 1],
  ['alice put', 'anonymous put', '200 400 200', 1],
  ['alice put', 'alice txn', '200 200 200', 2],
  ['alice put', 'bob del', '200 200 200', 2],
  ['root txn, reads all', 'low txn, reads all', '200 403 200', 1],
  ['root put y', 'low grant', '200 200 200', 1],
  ['root role add', 'root compact', '200 200 200', 0],
  ['root user add', 'low user add', '200 403 200', 0],
  ['root compact', 'root put', '200 200 200', 1],
  ['root update', 'root put', '200 200 200', 1],
]

describe.each([
  ['one member', [1, 1, 1]],
  ['three members', [1, 2, 3]],
  ['three members in reverse order', [3, 2, 1]],
] as const)('concurrent requests under one key, sent to %s', (_, members) => {
  test.each(CONCURRENT)('%s, %s: %s', async (first, second, statuses, revisions) => {
    const fixture = await prepare(keyed, count++)
    const id = newKey()
    const replies = await overlapping(() =>
      Promise.all(
        [first, second, first].map((stepName, i) => step(stepName, keyed, fixture, id, members[i])),
      ),
    )
    expect(replies.map(({ status }) => status).join(' '), JSON.stringify(replies)).toBe(statuses)
    const [original, , retried] = replies.map((reply) => normalize(reply, keyed))
    expect(retried).toEqual(original)
    expect((await revision(keyed)) - fixture.revision).toBe(revisions)
  })

  test('all members have the same hash', expectMembersAgree)
})

test('a put and a long delete under one key are both applied, and no member stalls', async () => {
  const token = keyed.tokens.get('alice')
  for (let i = 0; i < 24; i++) {
    const puts = Array.from({ length: 100 }, (_, j) => ({
      request_put: { key: b64(`a/long/${i}/${j}`) },
    }))
    await keyed.api.ok(kv.txn, { success: puts }, token)
  }
  const range = { key: b64('a/long/'), range_end: b64('a/long0') }
  const before = await revision(keyed)
  const id = newKey()
  const [put, del] = await overlapping(() =>
    Promise.all([
      keyed.api.member(1).post(kv.put, { key: b64('a/short') }, token, id),
      keyed.api.member(2).post(kv.del, range, token, id),
    ]),
  )
  expect([put.status, del.status, del.body.deleted]).toEqual([200, 200, '2400'])
  for (const member of [1, 2, 3]) {
    const { status, body } = await keyed.api.member(member).post('/v3/kv/range', range, token)
    expect([member, status, body.count]).toEqual([member, 200, undefined])
  }
  expect((await revision(keyed)) - before).toBe(2)
  await expectMembersAgree()
})

test('every login under one key gets a new token for its own user', async () => {
  const id = newKey()
  const authenticate = (name: string, password: string, member = 0) =>
    keyed.api.member(member).post('/v3/auth/authenticate', { name, password }, undefined, id)
  const logInAs = async (name: User, member: number): Promise<string> => {
    const { status, body } = await authenticate(name, PASSWORDS[name], member)
    expect(status).toBe(200)
    return body.token as string
  }
  const tokens = [
    await logInAs('root', 0),
    await logInAs('low', 0),
    await logInAs('root', 0),
    await logInAs('low', 0),
  ]
  const concurrent = () =>
    Promise.all([
      logInAs('root', 1),
      logInAs('low', 2),
      logInAs('root', 3),
      logInAs('low', 1),
      logInAs('low', 1),
    ])
  tokens.push(...(await overlapping(concurrent)))
  expect(new Set(tokens).size).toBe(9)
  const listUsers = async (token: string) =>
    (await keyed.api.post('/v3/auth/user/list', {}, token)).status
  expect(await Promise.all(tokens.map(listUsers))).toEqual([
    200, 403, 200, 403, 200, 403, 200, 403, 403,
  ])
  const wrong = await authenticate('root', 'wrong')
  expect([wrong.status, wrong.body.token]).toEqual([400, undefined])
})

test('no ID in a response header or in the log works as the key of that request', async () => {
  const token = keyed.tokens.get('alice') ?? ''
  const body = { key: b64('a/published'), value: b64('1') }
  const published: string[] = []
  const spies = (['info', 'warn', 'error'] as const).map((level) =>
    vi.spyOn(console, level).mockImplementation((line) => published.push(String(line))),
  )
  const logged = cluster.log.length
  for (const id of [undefined, newKey()]) {
    const headers = { authorization: token, ...(id && { 'quorate-request-id': id }) }
    const init = { method: 'POST', body: JSON.stringify(body), headers }
    const response = await keyed.api.fetch(kv.put, init)
    expect(response.status).toBe(200)
    const text = [...response.headers].join('\n')
    if (id !== undefined) expect(text).not.toContain(id)
    published.push(text)
  }
  for (const spy of spies) spy.mockRestore()
  published.push(...cluster.log.slice(logged))
  const ids = new Set(published.join('\n').match(/\b[0-9a-f]{32}\b/g))
  expect(ids.size).toBeGreaterThan(0)
  for (const id of ids) {
    const fixture = { n: 1, revision: await revision(keyed), members: {} }
    expect((await step('low txn, reads all', keyed, fixture, id)).status).toBe(403)
    expect((await step('anonymous txn, reads all', keyed, fixture, id)).status).toBe(400)
    // Even the original request is applied again.
    expect((await keyed.api.post(kv.put, body, token, id)).status).toBe(200)
    expect((await revision(keyed)) - fixture.revision).toBe(1)
  }
})

test('a write that was rejected for lack of a token succeeds once auth is disabled', async () => {
  const { api, tokens } = await createTwin('disabled')
  const id = newKey()
  const put = () => api.post(kv.put, { key: b64('a') }, undefined, id)
  expect((await put()).status).toBe(400)
  await api.ok('/v3/auth/disable', {}, tokens.get('root'))
  expect((await put()).status).toBe(200)
})

test('a retry gets its original response even after the quota is exhausted', async () => {
  const full = api.cluster('full')
  await full.ok('')
  const value = b64('x'.repeat(200_000))
  const [putId, txnId] = [newKey(), newKey()]
  const write = async () => [
    await full.post(kv.put, { key: b64('first'), value }, undefined, putId),
    await full.post(
      kv.txn,
      { success: [{ request_put: { key: b64('t'), value } }] },
      undefined,
      txnId,
    ),
  ]
  const replies = await write()
  expect(replies.map(({ status }) => status)).toEqual([200, 200])
  let last: Reply | undefined
  for (let i = 0; i < 100 && (last?.status ?? 200) === 200; i++)
    last = await full.post(kv.put, { key: b64(`${i}`), value })
  expect(last?.body.message).toContain('database space exceeded')
  expect(await write()).toEqual(replies)
})

describe('creating a cluster under a key', () => {
  const create = (name: string, id: string, body: object = {}) =>
    api.post(`/clusters/${name}`, body, undefined, id)

  test('a retry returns the same cluster, and any other request is independent', async () => {
    const id = newKey()
    const first = await create('x', id)
    expect(first.status).toBe(200)
    expect(await create('x', id)).toEqual(first)
    const other = await create('y', id)
    expect([other.status, other.body.name, other.body.id === first.body.id]).toEqual([
      200,
      'y',
      false,
    ])
    expect((await create('x', id, { regions: ['weur', 'eeur', 'apac'] })).status).toBe(409)
    expect((await create('x', newKey())).status).toBe(409)
    // The default cluster stores the cluster list. Share a key with a write to it, in both orders.
    const put = await api.post(kv.put, { key: b64('k') }, undefined, id)
    expect([put.status, put.body.header]).toMatchObject([200, { revision: '2' }])
    const before = newKey()
    expect((await api.post(kv.put, { key: b64('k') }, undefined, before)).status).toBe(200)
    expect((await create('z', before)).status).toBe(200)
    const { body } = await api.post(
      kv.txn,
      { success: [{ request_range: ALL }] },
      undefined,
      before,
    )
    expect(body).toMatchObject({ succeeded: true, responses: [{ response_range: { count: '1' } }] })
  })

  test('requests that overlap at the edge create each cluster once', async () => {
    const id = newKey()
    const replies = await Promise.all(['p', 'q', 'p'].map((name) => create(name, id)))
    expect(replies.map(({ status, body }) => [status, body.name])).toEqual(
      ['p', 'q', 'p'].map((name) => [200, name]),
    )
    expect(replies[2]).toEqual(replies[0])
  })

  test('requests that overlap inside the members create each cluster once', async () => {
    const id = newKey()
    const names = ['r', 's', 'r']
    const replies = await overlapping(() => Promise.all(names.map((name) => create(name, id))))
    for (const [i, name] of names.entries()) {
      const retry = await create(name, id)
      expect([retry.status, retry.body.name]).toEqual([200, name])
      // A request that arrives while the cluster is being created gets a retryable error.
      if (replies[i]?.status !== 503) expect(replies[i]).toEqual(retry)
    }
    expect(replies.filter(({ status }) => status === 200).length).toBeGreaterThanOrEqual(2)
  })
})
