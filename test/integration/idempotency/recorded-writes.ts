/** One write of every kind, including rejected ones, recorded so that tests can retry them. */
import { expect } from 'vitest'
import { type Api, type Json, newKey } from '../../harness/api.ts'
import { b64 } from '../../harness/encoding.ts'
import { enableAuth, logIn, type User } from '../../harness/users.ts'

type Caller = User | 'anonymous'

interface Write {
  readonly caller: Caller
  readonly method: string
  readonly path: string
  readonly body: object
  readonly key: string
}

const put = (key: string, fields: object = {}): object => ({
  key: b64(key),
  value: b64('1'),
  ...fields,
})
const range = (key: string, end: string): object => ({
  request_range: { key: b64(key), range_end: b64(end) },
})
const MEMBER = '/v3/cluster/member'

/** `record` adds the writes that change members and clusters. */
const WRITES: readonly (readonly [caller: Caller, path: string, body: object, status: number])[] = [
  ['alice', '/v3/kv/put', put('a/put'), 200],
  ['alice', '/v3/kv/put', put('a/put', { prev_kv: true }), 200],
  ['alice', '/v3/kv/put', put('a/leased', { lease: 77 }), 404],
  ['alice', '/v3/kv/put', put('z/put'), 403],
  ['anonymous', '/v3/kv/put', put('a/put'), 400],
  ['alice', '/v3/kv/deleterange', { key: b64('a/put'), prev_kv: true }, 200],
  ['alice', '/v3/kv/deleterange', { key: b64('a/put'), range_end: b64('a/q') }, 200],
  ['alice', '/v3/kv/txn', { success: [{ request_put: put('a/txn') }, range('a/', 'a0')] }, 200],
  ['alice', '/v3/kv/txn', { success: [{ request_put: put('a/txn') }, range('z', 'z0')] }, 403],
  [
    'root',
    '/v3/kv/txn',
    { success: [{ request_txn: { success: [{ request_put: put('a/nested') }] } }] },
    200,
  ],
  ['root', '/v3/kv/compaction', { revision: 2 }, 200],
  ['root', '/v3/kv/compaction', { revision: 1_000_000 }, 400],
  ['low', '/v3/lease/grant', { ID: 8, TTL: 600 }, 200],
  ['low', '/v3/lease/grant', { TTL: 600 }, 200],
  ['low', '/v3/lease/grant', { ID: 8, TTL: 700 }, 400],
  ['root', '/v3/lease/revoke', { ID: 8 }, 200],
  ['root', '/v3/lease/revoke', { ID: 99 }, 404],
  ['root', '/v3/auth/user/add', { name: 'new', password: 'p' }, 200],
  ['root', '/v3/auth/user/add', { name: 'new', password: 'q' }, 400],
  ['low', '/v3/auth/user/add', { name: 'newer', password: 'p' }, 403],
  ['root', '/v3/auth/user/changepw', { name: 'new', password: 'q' }, 200],
  ['root', '/v3/auth/role/add', { name: 'some' }, 200],
  ['root', '/v3/auth/role/grant', { name: 'some', perm: { permType: 'READ', key: b64('q') } }, 200],
  ['root', '/v3/auth/user/grant', { user: 'new', role: 'some' }, 200],
  ['root', '/v3/auth/user/revoke', { name: 'new', role: 'some' }, 200],
  ['root', '/v3/auth/role/revoke', { role: 'some', key: b64('q') }, 200],
  ['root', '/v3/auth/role/delete', { role: 'some' }, 200],
  ['root', '/v3/auth/user/delete', { name: 'new' }, 200],
  ['root', '/v3/maintenance/alarm', { action: 'ACTIVATE', memberID: 7, alarm: 'NOSPACE' }, 200],
  ['root', '/v3/maintenance/alarm', { action: 'DEACTIVATE', memberID: 7, alarm: 'NOSPACE' }, 200],
  ['root', '/v3/maintenance/downgrade', { action: 'ENABLE', version: '3.6.0' }, 400],
  ['root', '/v3/maintenance/downgrade', { action: 'CANCEL' }, 200],
  ['root', `${MEMBER}/remove`, { ID: 99 }, 404],
]

const nameOf = ({ caller, path, body }: Write): string =>
  `${caller} ${path} ${JSON.stringify(body)}`

export class RecordedWrites {
  readonly tokens: Partial<Record<Caller, string>> = {}
  readonly #api: Api
  readonly #responses = new Map<Write, string>()

  /** `api`: the default cluster of a new deployment. */
  constructor(api: Api) {
    this.#api = api
  }

  /** Enables auth and makes each write for the first time. */
  async record(): Promise<void> {
    await enableAuth(this.#api)
    for (const caller of ['root', 'low', 'alice'] as const)
      this.tokens[caller] = await logIn(this.#api, caller)
    await this.asRoot('/v3/kv/put', put('a/put'))
    await this.asRoot('/v3/kv/put', put('z/put'))
    await this.asRoot('/clusters/gone')
    for (const write of WRITES) await this.add(...write)
    const m2 = (await this.members()).find(({ name }) => name === 'm2')
    await this.add(
      'root',
      `${MEMBER}/update`,
      { ID: m2?.ID, peerURLs: ['http://m2.weur:2380'] },
      200,
    )
    await this.add(
      'root',
      `${MEMBER}/add`,
      { peerURLs: ['http://m5.weur:2380'], isLearner: true },
      200,
    )
    const m5 = (await this.members()).find(({ name }) => !/^m[123]$/.test(name ?? ''))
    await this.add('root', `${MEMBER}/remove`, { ID: m5?.ID }, 200)
    await this.add('root', '/clusters/made', {}, 200)
    await this.add('root', '/clusters/made', { regions: ['weur'] }, 409)
    await this.add('root', '/clusters/gone', {}, 200, 'DELETE')
  }

  /** Makes a write under a new key, checks its status, and records the response. */
  async add(
    caller: Caller,
    path: string,
    body: object,
    status: number,
    method = 'POST',
  ): Promise<void> {
    const write = { caller, method, path, body, key: newKey() }
    const response = await this.#send(write, this.#api)
    expect(response, nameOf(write)).toMatch(new RegExp(`^${status} `))
    this.#responses.set(write, response)
  }

  /** Retries every write through `via`. Each must get its first response and change nothing. */
  async expectIdempotent(via: Api): Promise<void> {
    const before = await this.#state()
    const retry = async ([write, response]: [Write, string]) =>
      expect(await this.#send(write, via), nameOf(write)).toBe(response)
    const changesMembers = ([{ path }]: [Write, string]) => path.startsWith(MEMBER)
    const entries = [...this.#responses]
    await Promise.all(entries.filter((entry) => !changesMembers(entry)).map(retry))
    // Only one membership change runs at a time, and a concurrent one is delayed by a second.
    for (const entry of entries.filter(changesMembers)) await retry(entry)
    expect(await this.#state()).toBe(before)
  }

  asRoot(path: string, body: object = {}): Promise<Json> {
    return this.#api.ok(path, body, this.tokens.root)
  }

  /** Linearizable, because the member that responds may not have applied the last change yet. */
  async members(): Promise<{ name?: string; ID: string }[]> {
    const { members } = await this.asRoot(`${MEMBER}/list`, { linearizable: true })
    return members as { name?: string; ID: string }[]
  }

  async #send({ caller, method, path, body, key }: Write, via: Api): Promise<string> {
    const api = path.startsWith('/clusters') ? this.#api : via
    const reply = await api.send(
      method,
      path,
      method === 'POST' ? body : undefined,
      this.tokens[caller],
      key,
    )
    // These fields describe the responding member and the present, not the write.
    const current = path.startsWith('/v3/maintenance')
      ? /^(header|members)$/
      : /^(cluster_id|member_id|raft_term|members)$/
    const text = JSON.stringify(reply.body, (name, value) =>
      current.test(name) ? undefined : value,
    )
    return `${reply.status} ${text}`
  }

  /** Everything that a retry could change. */
  async #state(): Promise<string> {
    const state: unknown[] = [
      await this.asRoot('/v3/kv/range', { key: b64('a/'), range_end: b64('a0') }),
      await this.members(),
      await this.#api.send('GET', '/clusters', undefined, this.tokens.root),
    ]
    const lists = [
      'maintenance/alarm',
      'lease/leases',
      'auth/status',
      'auth/user/list',
      'auth/role/list',
    ]
    for (const path of lists) state.push(await this.asRoot(`/v3/${path}`))
    return JSON.stringify(state, (name, value) =>
      /^(member_id|raft_term)$/.test(name) ? undefined : value,
    )
  }
}
