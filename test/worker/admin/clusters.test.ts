// @module-tag slow
import { describe, expect, test, vi } from 'vitest'
import { MAX_INITIAL_MEMBERS, USER_LOGIN_BURST } from '../../../src/limits.ts'
import { Method } from '../../../src/worker/context/contract.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import {
  addCluster,
  bootstrap,
  defaultMembers,
  deleteCluster,
  membersOf,
  register,
} from '../../member/api/clusters.ts'
import { Deployment, type Json, REMOTE_ORIGIN, uniqueName } from '../deployment.ts'

useCheapHashing()
useJumpingClock()

const key = (text: string) => ({ key: b64(text) })
const PASSWORD = 'the admin:s own pässword'
const ADMIN = { authorization: `Basic ${Buffer.from(`root:${PASSWORD}`).toString('base64')}` }
const sentToDefault = (d: Deployment) =>
  d.sent.filter(({ object }) => object.startsWith('default/'))

describe('a cluster', () => {
  test('can be created, listed, described and deleted', async () => {
    const d = new Deployment()
    const name = uniqueName()
    const created = await d.ok(`/clusters/${name}`, { regions: ['weur', 'eeur', 'auto'] })
    const members = [
      { name: 'm1', region: 'weur' },
      { name: 'm2', region: 'eeur' },
      { name: 'm3', region: 'auto' },
    ]
    expect(created).toEqual({
      name,
      generation: 1,
      id: expect.stringMatching(/^\d{5,20}$/),
      state: 'ready',
      members,
    })
    expect(await d.ok(`/clusters/${name}`, {}, {}, 'GET')).toEqual(created)
    const { clusters } = (await d.ok('/clusters', {}, {}, 'GET')) as { clusters: Json[] }
    expect(clusters.map((c) => [c.name, c.state])).toEqual([
      ['default', 'ready'],
      [name, 'ready'],
    ])
    expect(await d.ok('/clusters/default', {}, {}, 'GET')).toEqual(clusters[0])
    const { header } = (await d.ok(`/clusters/${name}/v3/kv/put`, key('k1'))) as { header: Json }
    expect(header.cluster_id).toBe(created.id)
    expect(await d.ok(`/clusters/${name}`, {}, {}, 'DELETE')).toEqual({ name, state: 'deleted' })
    expect(await d.errorMessage(`/clusters/${name}/v3/kv/put`, key('k1'))).toBe(
      `quorate: cluster ${name} does not exist. Create it with "quorate clusters create ${name}"`,
    )
    expect((await d.json('GET', `/clusters/${name}`))[0]).toBe(404)
    expect((await d.json('DELETE', `/clusters/${name}`))[0]).toBe(404)
  })

  test('has the requested members and regions', async () => {
    const d = new Deployment({ QUORATE_MEMBERS: 'm1,m2,m3', QUORATE_REGIONS: 'sam,oc,me' })
    const regions = async (body: object) => {
      const { members } = (await d.ok(`/clusters/${uniqueName()}`, body)) as {
        members: { name: string; region: string }[]
      }
      return members.map((m) => `${m.name}@${m.region}`).join(' ')
    }
    expect(await regions({})).toBe('m1@sam m2@oc m3@me')
    expect(await regions({ members: ['a', 'b'], regions: ['afr', 'weur'] })).toBe('a@afr b@weur')
    expect(await regions({ members: ['a'] })).toBe('a@sam')
    expect(await regions({ regions: ['afr'] })).toBe('m1@afr')
    expect(await regions({ members: null, regions: null })).toBe('m1@sam m2@oc m3@me')
  })

  test('accepts unusual cluster and member names', async () => {
    const d = new Deployment()
    const members = ['constructor', 'valueof', '-']
    for (const name of ['constructor', '0', '-', 'a'.repeat(63)]) {
      expect(await d.ok(`/clusters/${name}`, { members })).toMatchObject({ name, state: 'ready' })
      await d.ok(`/clusters/${name}/members/constructor/v3/kv/put`, key('k'))
    }
  })

  test('passes no location hint for members in the region auto', async () => {
    const d = new Deployment({ QUORATE_MEMBERS: 'm1,m2', QUORATE_REGIONS: 'auto,auto' })
    const regions = ['auto', 'weur', 'auto']
    const { members } = await d.ok(`/clusters/${uniqueName()}`, { regions })
    expect((members as Json[]).map(({ region }) => region)).toEqual(regions)
    expect(await d.ok('/clusters/default', { regions: ['auto', 'auto'] })).toMatchObject({
      state: 'ready',
    })
  })

  test('is addressed by path or header under every API prefix, and has its own keys, leases and IDs', async () => {
    const d = new Deployment()
    const [a, b] = [uniqueName(), uniqueName()]
    await d.ok(`/clusters/${a}`)
    await d.ok(`/clusters/${b}`)
    await d.ok(`/clusters/${a}/v3/kv/put`, key('k-a1'))
    await d.ok(`/v3/kv/put`, key('k-a2'), { 'quorate-cluster': a })
    await d.ok(`/clusters/${a}/v3beta/kv/put`, key('k-a3'), { 'quorate-cluster': a })
    await d.ok(`/clusters/${a}/members/m2/v3alpha/kv/put`, key('k-a4'))
    await d.ok(`/members/m3/v3/kv/put`, key('k-b'), { 'quorate-cluster': b })
    await d.ok(`/v3/kv/put`, key('k-default'))
    expect(await d.keys(`/clusters/${a}`)).toEqual(['k-a1', 'k-a2', 'k-a3', 'k-a4'])
    expect(await d.keys(`/clusters/${b}`)).toEqual(['k-b'])
    expect(await d.keys('')).toEqual(['k-default'])
    expect(
      (await d.json('POST', `/clusters/${a}/v3/kv/put`, key('k'), { 'quorate-cluster': b }))[0],
    ).toBe(400)
    await d.ok(`/clusters/${a}/v3/lease/grant`, { ID: 7, TTL: 600 })
    expect(await d.errorMessage(`/clusters/${b}/v3/lease/revoke`, { ID: 7 })).toBe(
      'etcdserver: requested lease not found',
    )
    // Request IDs are scoped to a cluster.
    const id = { 'quorate-request-id': 'ab'.repeat(16) }
    for (const name of [a, b, b]) await d.ok(`/clusters/${name}/v3/kv/put`, key('k-id'), id)
    const { header } = (await d.ok(`/clusters/${b}/v3/kv/range`, key('x'))) as { header: Json }
    expect(header.revision).toBe('3')
    const status = async (path: string) => ((await d.ok(path)) as { header: Json }).header.member_id
    const ids = await Promise.all(
      [a, b].map((name) => status(`/clusters/${name}/members/m1/v3/maintenance/status`)),
    )
    expect(new Set(ids).size).toBe(2)
  })

  test.each([
    ['/health', '{"health":"true","reason":""}'],
    ['/readyz', 'ok'],
    ['/livez/serializable_read', 'ok'],
    ['/members/m2/readyz/non_learner', 'ok'],
  ])('serves %s', async (path, text) => {
    const d = new Deployment()
    const name = uniqueName()
    await d.ok(`/clusters/${name}`)
    const response = await d.fetch(`/clusters/${name}${path}`)
    expect([response.status, (await response.text()).trim()]).toEqual([200, text])
    expect(await (await d.fetch(`/clusters/${name}/metrics`)).text()).toContain(`cluster="${name}"`)
    expect((await d.fetch(`/clusters/${name}/version`)).status).toBe(200)
  })
})

describe('request validation', () => {
  const long = 'a'.repeat(64)
  test.each([
    [
      'POST',
      '/clusters/UPPER',
      {},
      400,
      'a cluster name must be 1 to 63 characters of a-z, 0-9 and -',
    ],
    ['POST', `/clusters/${long}`, {}, 400, 'a cluster name must be'],
    ['POST', '/clusters/a%2fb', {}, 400, 'a cluster name must be'],
    ['GET', '/clusters/A', undefined, 400, 'a cluster name must be'],
    ['DELETE', '/clusters/..%2f', undefined, 400, 'a cluster name must be'],
    [
      'POST',
      '/clusters/x',
      { regions: ['mars'] },
      400,
      'unknown region "mars". Valid regions: wnam, enam, sam, weur,',
    ],
    [
      'POST',
      '/clusters/x',
      { regions: ['wnam'], members: ['a', 'b'] },
      400,
      'members and regions must have the same length',
    ],
    ['POST', '/clusters/x', { members: ['a', 'a'] }, 400, 'member names must be unique'],
    ['POST', '/clusters/x', { members: ['A'] }, 400, 'a member name must be'],
    ['POST', '/clusters/x', { members: [''] }, 400, 'a member name must be'],
    ['POST', '/clusters/x', { members: [] }, 400, '1 to 9 members'],
    [
      'POST',
      '/clusters/x',
      { members: 'abcdefghij'.split('') },
      400,
      `1 to ${MAX_INITIAL_MEMBERS} members`,
    ],
    ['POST', '/clusters/x', { members: [1] }, 400, 'members must be an array of strings'],
    ['POST', '/clusters/x', { members: 'm1' }, 400, 'members must be an array of strings'],
    ['POST', '/clusters/x', { region: ['wnam'] }, 400, 'unknown field "region"'],
    ['POST', '/clusters/x', [], 400, 'the body must be empty or a JSON object'],
    [
      'POST',
      '/clusters/default',
      { regions: ['weur'] },
      400,
      'must match QUORATE_MEMBERS and QUORATE_REGIONS',
    ],
    ['DELETE', '/clusters/default', undefined, 400, 'cannot be deleted'],
    ['GET', '/clusters/nowhere', undefined, 404, 'cluster nowhere does not exist'],
    ['DELETE', '/clusters/nowhere', undefined, 404, 'cluster nowhere does not exist'],
    [
      'POST',
      '/clusters/nowhere/v3/kv/range',
      key('k'),
      404,
      'cluster nowhere does not exist. Create it with "quorate clusters create nowhere"',
    ],
    ['PUT', '/clusters/x', {}, 501, 'Method Not Allowed'],
  ] as const)('rejects %s %s %j', async (method, path, body, status, message) => {
    const d = new Deployment()
    const [got, json] = await d.json(method, path, body as object | undefined)
    expect([got, json.message]).toEqual([status, expect.stringContaining(message)])
  })

  test('rejects an unknown region in the configuration or in a peer URL', async () => {
    const d = new Deployment(
      { QUORATE_MEMBERS: 'm1', QUORATE_REGIONS: 'mars', QUORATE_OPEN: 'true' },
      REMOTE_ORIGIN,
    )
    const expected = 'quorate: unknown region "mars". Valid regions: wnam, enam'
    const open = new Deployment()
    await open.ok('/v3/kv/put', key('k'))
    expect(await d.errorMessage('/clusters/default')).toContain(expected)
    const body = { peerURLs: ['http://m4.mars:2380'] }
    expect(await open.errorMessage('/v3/cluster/member/add', body)).toContain(expected)
  })

  test('accepts the maximum number of initial members', async () => {
    const members = Array.from({ length: MAX_INITIAL_MEMBERS }, (_, i) => `a${i}`)
    expect((await new Deployment().ok(`/clusters/${uniqueName()}`, { members })).state).toBe(
      'ready',
    )
  })

  test('creates one cluster for concurrent identical requests', async () => {
    const d = new Deployment()
    const name = uniqueName()
    const responses = await Promise.all(
      Array.from({ length: 4 }, () => d.json('POST', `/clusters/${name}`)),
    )
    for (const [status] of responses) expect([200, 409, 503]).toContain(status)
    expect(responses.map(([status]) => status)).toContain(200)
    const { clusters } = (await d.ok('/clusters', {}, {}, 'GET')) as { clusters: Json[] }
    expect(clusters.map((c) => [c.name, c.state])).toEqual([
      ['default', 'ready'],
      [name, 'ready'],
    ])
  })

  test('rejects a name that is in use, except in a retry of the request that created it', async () => {
    const d = new Deployment()
    const name = uniqueName()
    const id = { 'quorate-request-id': '01'.repeat(16) }
    const created = await d.ok(`/clusters/${name}`, {}, id)
    expect(await d.ok(`/clusters/${name}`, {}, id)).toEqual(created)
    expect(await d.json('POST', `/clusters/${name}`)).toMatchObject([
      409,
      { message: `quorate: cluster ${name} already exists` },
    ])
  })

  test('explains how to create the default cluster if it does not exist yet', async () => {
    const d = new Deployment({ QUORATE_OPEN: 'true', QUORATE_MEMBERS: 'x1,x2' }, REMOTE_ORIGIN)
    const [status, { message }] = await d.json('POST', `/clusters/${uniqueName()}`)
    expect([status, message]).toEqual([
      503,
      'quorate: cluster default has not been created. Create it with "quorate clusters create default"',
    ])
    expect(await d.errorMessage(`/clusters/${uniqueName()}/v3/kv/range`, key('k'))).toContain(
      'Create it with "quorate clusters create default"',
    )
  })
})

describe("the edge's cluster location cache", () => {
  test('looks a cluster up only once, without waking the default cluster', async () => {
    const d = new Deployment()
    const name = uniqueName()
    addCluster(d.cluster, name)
    d.cluster.run(20_000)
    const { wakes } = d.cluster
    await d.ok(`/clusters/${name}/v3/kv/put`, key('k'))
    expect(sentToDefault(d).map(({ methods }) => methods)).toEqual([[Method.CLUSTER_FIND]])
    expect(d.cluster.wakes - wakes, "only the cluster's own three members wake").toBe(3)
    for (let i = 0; i < 20; i++) await d.ok(`/clusters/${name}/v3/kv/put`, key(`k${i}`))
    expect(sentToDefault(d)).toHaveLength(1)
  })

  test('serves cached clusters while the default cluster is unreachable', async () => {
    const d = new Deployment()
    const [warm, cold] = [uniqueName(), uniqueName()]
    addCluster(d.cluster, warm)
    addCluster(d.cluster, cold)
    await d.ok(`/clusters/${warm}/v3/kv/put`, key('k'))
    for (const { object } of defaultMembers(d.cluster)) d.unreachable.add(object)
    await d.ok(`/clusters/${warm}/v3/kv/put`, key('k'))
    const [status, { message }] = await d.json('POST', `/clusters/${cold}/v3/kv/put`, key('k'))
    expect([status, message]).toEqual([
      503,
      `quorate: failed to look up cluster ${cold}: etcdserver: request timed out`,
    ])
    d.unreachable.clear()
    await d.ok(`/clusters/${cold}/v3/kv/put`, key('k'))
  })

  test('learns from the old members that the cluster was recreated', async () => {
    const d = new Deployment()
    const name = uniqueName()
    const old = addCluster(d.cluster, name)
    await d.ok(`/clusters/${name}/v3/kv/put`, key('k-old'))
    // Another isolate recreates the cluster.
    deleteCluster(d.cluster, name)
    const recreated = addCluster(d.cluster, name)
    expect(recreated.generation).toBeGreaterThan(old.generation)
    expect(await d.keys(`/clusters/${name}`)).toEqual([])
    await d.ok(`/clusters/${name}/v3/kv/put`, key('k-new'))
    expect(await d.keys(`/clusters/${name}`)).toEqual(['k-new'])
    expect(((await d.ok(`/clusters/${name}`, {}, {}, 'GET')) as Json).id).toBe(String(recreated.id))
  })

  test('does not retry a write with an unknown outcome on a recreated cluster', async () => {
    const d = new Deployment()
    const name = uniqueName()
    addCluster(d.cluster, name)
    await d.ok(`/clusters/${name}/v3/kv/put`, key('k-old'))
    let puts = 0
    d.fault = ({ object, methods }) => {
      if (!object.startsWith(name) || !methods.includes(Method.PUT)) return null
      if (++puts > 1) return null
      return 'after'
    }
    const put = d.fetch(`/clusters/${name}/v3/kv/put`, {
      method: 'POST',
      body: JSON.stringify(key('k-twice')),
    })
    // The write is delivered but its response is lost. Meanwhile, the cluster is recreated.
    await Promise.resolve()
    d.fault = ((before) => (batch) => {
      const fault = before(batch)
      if (fault === 'after') {
        deleteCluster(d.cluster, name)
        addCluster(d.cluster, name)
      }
      return fault
    })(d.fault)
    const response = await put
    expect([response.status, response.headers.get('quorate-outcome')]).toEqual([503, 'unknown'])
    expect(await d.keys(`/clusters/${name}`)).toEqual([])
  })

  test('finds a recreated cluster even if all old members are unreachable', async () => {
    const d = new Deployment()
    const name = uniqueName()
    const old = addCluster(d.cluster, name)
    await d.ok(`/clusters/${name}/v3/kv/put`, key('k-old'))
    for (const member of membersOf(d.cluster, old)) {
      d.unreachable.add(member.object)
      member.partition()
    }
    deleteCluster(d.cluster, name)
    addCluster(d.cluster, name)
    expect(await d.errorMessage(`/clusters/${name}/v3/kv/range`, key('k'))).toContain('timed out')
    await vi.advanceTimersByTimeAsync(50)
    expect(await d.keys(`/clusters/${name}`)).toEqual([])
  })

  test('returns 404 for a deleted cluster', async () => {
    const d = new Deployment()
    const name = uniqueName()
    addCluster(d.cluster, name)
    await d.ok(`/clusters/${name}/v3/kv/put`, key('k'))
    deleteCluster(d.cluster, name)
    expect((await d.json('POST', `/clusters/${name}/v3/kv/put`, key('k')))[0]).toBe(404)
  })

  test('rejects calls to a cluster that is still being created', async () => {
    const d = new Deployment()
    const name = uniqueName()
    const record = register(d.cluster, name)
    const beingCreated = `quorate: cluster ${name} is being created. Repeat POST /clusters/${name} to resume`
    expect(await d.errorMessage(`/clusters/${name}/v3/kv/put`, key('k'))).toBe(beingCreated)
    bootstrap(d.cluster, record)
    expect(await d.errorMessage(`/clusters/${name}/v3/kv/put`, key('k'))).toBe(beingCreated)
    expect((await d.ok(`/clusters/${name}`, {}, {}, 'GET')).state).toBe('creating')
    await d.ok(`/clusters/${name}`)
    await d.ok(`/clusters/${name}/v3/kv/put`, key('k'))
  })
})

describe('an interruption at any call', () => {
  const faults = ['before', 'after'] as const
  test.each(faults)('lets a retry finish the creation (fault %s delivery)', async (fault) => {
    for (let at = 1; ; at++) {
      const d = new Deployment({ QUORATE_ROOT_PASSWORD: PASSWORD }, REMOTE_ORIGIN)
      await d.ok('/clusters/default', {}, ADMIN)
      const name = uniqueName()
      let calls = 0
      let interrupted = false
      d.fault = () => {
        interrupted ||= ++calls === at
        return interrupted ? (calls === at ? fault : 'before') : null
      }
      const [status] = await d.json('POST', `/clusters/${name}`, { regions: ['weur'] }, ADMIN)
      d.fault = () => null
      if (!interrupted) {
        expect(status).toBe(200)
        expect(at).toBeGreaterThan(4)
        return
      }
      const again = await d.json('POST', `/clusters/${name}`, { regions: ['weur'] }, ADMIN)
      // If the fault hit after the last step, the cluster already exists.
      if (again[0] === 409) expect(again[1].message).toBe(`quorate: cluster ${name} already exists`)
      else
        expect(again).toMatchObject([
          200,
          { state: 'ready', members: [{ name: 'm1', region: 'weur' }] },
        ])
      const { clusters } = (await d.ok('/clusters', {}, ADMIN, 'GET')) as { clusters: Json[] }
      expect(clusters.map((c) => [c.name, c.state])).toEqual([
        ['default', 'ready'],
        [name, 'ready'],
      ])
      const { token } = await d.ok(`/clusters/${name}/v3/auth/authenticate`, {
        name: 'root',
        password: PASSWORD,
      })
      await d.ok(`/clusters/${name}/v3/kv/put`, key('k'), { authorization: String(token) })
    }
  })

  test.each(faults)('lets a retry finish the deletion (fault %s delivery)', async (fault) => {
    const d = new Deployment()
    const name = uniqueName()
    await d.ok(`/clusters/${name}`)
    d.fault = () => fault
    const [status] = await d.json('DELETE', `/clusters/${name}`)
    expect(status).toBe(503)
    d.fault = () => null
    const [again] = await d.json('DELETE', `/clusters/${name}`)
    expect([200, 404]).toContain(again)
    expect(
      ((await d.ok('/clusters', {}, {}, 'GET')) as { clusters: Json[] }).clusters,
    ).toHaveLength(1)
  })

  test('reports the members that a deletion could not reach, and keeps them listed', async () => {
    const d = new Deployment()
    const name = uniqueName()
    const record = addCluster(d.cluster, name)
    const [, m2] = membersOf(d.cluster, record)
    if (m2 === undefined) throw new Error('expected three members')
    m2.partition()
    const deleted = await d.ok(`/clusters/${name}`, {}, {}, 'DELETE')
    expect(deleted).toMatchObject({ name, state: 'deleting', members: [{ name: 'm2' }] })
    expect(await d.ok(`/clusters/${name}`, {}, {}, 'GET')).toEqual(deleted)
    // The name can be reused immediately.
    await d.ok(`/clusters/${name}`)
    const { clusters } = (await d.ok('/clusters', {}, {}, 'GET')) as { clusters: Json[] }
    expect(clusters.map((c) => [c.name, c.state])).toEqual([
      ['default', 'ready'],
      [name, 'ready'],
      [name, 'deleting'],
    ])
  })
})

describe('a deployment that requires authentication', () => {
  const env = { QUORATE_ROOT_PASSWORD: PASSWORD }

  async function twoClusters(extra = {}) {
    const d = new Deployment({ ...env, ...extra }, REMOTE_ORIGIN)
    const [a, b] = [uniqueName(), uniqueName()]
    for (const name of ['default', a, b]) await d.ok(`/clusters/${name}`, {}, ADMIN)
    const login = async (prefix: string) => {
      const { token } = await d.ok(`${prefix}/v3/auth/authenticate`, {
        name: 'root',
        password: PASSWORD,
      })
      return { authorization: String(token) }
    }
    return { d, a, b, login }
  }

  test('lets only the admin create, list and delete clusters', async () => {
    const d = new Deployment(env, REMOTE_ORIGIN)
    for (const headers of [
      {},
      { authorization: `Basic ${b64('root:wrong')}` },
      { authorization: 'Bearer x' },
    ]) {
      for (const [method, path] of [
        ['GET', '/clusters'],
        ['GET', '/clusters/x'],
        ['POST', '/clusters/x'],
        ['DELETE', '/clusters/x'],
      ] as const) {
        const response = await d.fetch(path, { method, headers })
        expect([path, response.status]).toEqual([path, 401])
        expect(response.headers.get('www-authenticate')).toMatch(/^Basic realm=/)
      }
    }
    expect(d.sent).toEqual([])
  })

  test('serves /livez without credentials only for the default cluster', async () => {
    const { d, a } = await twoClusters()
    const { length } = d.sent
    for (const name of [a, uniqueName()])
      expect((await d.fetch(`/clusters/${name}/livez`)).status).toBe(401)
    expect(d.sent).toHaveLength(length)
    expect((await d.fetch('/livez')).status).toBe(200)
    expect((await d.fetch(`/clusters/${a}/livez`, { headers: ADMIN })).status).toBe(200)
  })

  test.each([
    ['simple tokens', {}],
    [
      'JWT',
      {
        QUORATE_JWT_METHOD: 'HS256',
        QUORATE_JWT_KEY: 'a secret of at least thirty-two characters',
      },
    ],
  ])(
    'keeps users per cluster, and rejects %s from another or a deleted cluster',
    async (_, extra) => {
      const { d, a, b, login } = await twoClusters(extra)
      const tokens = {
        default: await login(''),
        a: await login(`/clusters/${a}`),
        b: await login(`/clusters/${b}`),
      }
      await d.ok(`/clusters/${a}/v3/kv/put`, key('k-a'), tokens.a)
      for (const [prefix, token] of [
        ['', tokens.a],
        [`/clusters/${b}`, tokens.a],
        [`/clusters/${a}`, tokens.b],
        [`/clusters/${a}`, tokens.default],
        [`/clusters/${b}`, tokens.default],
      ] as const) {
        const [status, { message }] = await d.json('POST', `${prefix}/v3/kv/put`, key('k'), token)
        expect([status, message]).toEqual([401, 'etcdserver: invalid auth token'])
      }
      await d.ok(`/clusters/${a}/v3/auth/user/add`, { name: 'alice', password: 'x' }, tokens.a)
      const users = async (prefix: string, token: { authorization: string }) =>
        (await d.ok(`${prefix}/v3/auth/user/list`, {}, token)).users
      expect(await users(`/clusters/${a}`, await login(`/clusters/${a}`))).toEqual([
        'alice',
        'root',
      ])
      expect(await users(`/clusters/${b}`, tokens.b)).toEqual(['root'])
      const before = await login(`/clusters/${a}`)
      await d.ok(`/clusters/${a}`, {}, ADMIN, 'DELETE')
      await d.ok(`/clusters/${a}`, {}, ADMIN)
      expect(await d.errorMessage(`/clusters/${a}/v3/kv/put`, key('k'), before)).toBe(
        'etcdserver: invalid auth token',
      )
      expect(await users(`/clusters/${a}`, await login(`/clusters/${a}`))).toEqual(['root'])
    },
  )

  test('does not reveal whether a cluster exists without a valid token', async () => {
    const { d, a } = await twoClusters()
    for (const name of [a, uniqueName()]) {
      expect(await d.errorMessage(`/clusters/${name}/v3/kv/range`, key('k'))).toBe(
        'etcdserver: user name is empty',
      )
      expect(
        await d.errorMessage(`/clusters/${name}/v3/kv/range`, key('k'), {
          authorization: 'made.7',
        }),
      ).toBe('etcdserver: invalid auth token')
      expect(
        await d.errorMessage(`/clusters/${name}/v3/auth/authenticate`, {
          name: 'root',
          password: 'guess',
        }),
      ).toBe('etcdserver: authentication failed, invalid user ID or password')
    }
  })

  test('rate limits password guesses per cluster', async () => {
    const { d, a, b, login } = await twoClusters()
    const name = uniqueName()
    await d.ok(
      `/clusters/${b}/v3/auth/user/add`,
      { name, password: 'right' },
      await login(`/clusters/${b}`),
    )
    const guess = { name, password: 'guess' }
    const status = async () =>
      (await d.json('POST', `/clusters/${a}/v3/auth/authenticate`, guess))[0]
    let attempts = 0
    while ((await status()) !== 429) expect(++attempts).toBeLessThan(2 * USER_LOGIN_BURST)
    expect(attempts).toBeGreaterThanOrEqual(USER_LOGIN_BURST)
    const right = { name, password: 'right' }
    expect((await d.json('POST', `/clusters/${b}/v3/auth/authenticate`, right))[0]).toBe(200)
  })

  test('rejects all calls after auth is disabled, until the admin repeats the creation', async () => {
    const { d, a, login } = await twoClusters()
    const token = await login(`/clusters/${a}`)
    await d.ok(`/clusters/${a}/v3/auth/disable`, {}, token)
    // A named cluster returns the same error as a missing one. The default cluster reports the
    // cause.
    expect(await d.errorMessage(`/clusters/${a}/v3/kv/put`, key('k'), token)).toBe(
      'etcdserver: invalid auth token',
    )
    const defaultRoot = await login('')
    await d.ok('/v3/auth/disable', {}, defaultRoot)
    expect(await d.errorMessage('/v3/kv/put', key('k'), defaultRoot)).toContain(
      'requires authentication',
    )
    await d.ok(`/clusters/${a}`, {}, ADMIN)
    await d.ok(`/clusters/${a}/v3/kv/put`, key('k'), await login(`/clusters/${a}`))
    expect((await d.json('POST', `/clusters/${a}`, {}, ADMIN))[0]).toBe(409)
  })
})
