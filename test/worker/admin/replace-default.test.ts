/** Restoring the default cluster in place, including restores that are interrupted at any step. */
// @module-tag slow
import { afterEach, describe, expect, onTestFinished, test } from 'vitest'
import { Method } from '../../../src/worker/context/contract.ts'
import { forgetLocation } from '../../../src/worker/routing/cluster-locations.ts'
import { plantPutBug } from '../../harness/apply-bug.ts'
import { Cluster, type ClusterOptions } from '../../harness/cluster.ts'
import '../../harness/digest.ts'
import { OLDEST_FORMAT } from '../../../src/version.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { get, put } from '../../harness/requests.ts'
import { setStorageFormat } from '../../harness/stored-formats.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import {
  Deployment,
  type Json,
  LOCAL_ORIGIN,
  REMOTE_ORIGIN,
  uniqueName,
  withToken,
} from '../deployment.ts'

useCheapHashing()
useJumpingClock()

const PASSWORD = 'a long enough root password'
const ADMIN = { authorization: `Basic ${btoa(`root:${PASSWORD}`)}` }
const JWT = { QUORATE_JWT_METHOD: 'HS256', QUORATE_JWT_KEY: 'k'.repeat(32) }
const OLD = ['default/m1', 'default/m2', 'default/m3']
const key = (text: string) => ({ key: b64(text) })

/** Makes the edge forget the default cluster's generation, as if it ran in a new isolate. */
const coldStart = (): void => forgetLocation('default', null)
afterEach(coldStart)

function deploy(env = {}, options: ClusterOptions = {}, host = LOCAL_ORIGIN): Deployment {
  const d = new Deployment(env, host, new Cluster(options))
  onTestFinished(() => d.cluster.dispose())
  return d
}

/** Writes `k1`, takes a snapshot, and then writes `k2`. */
async function backUp(d: Deployment, headers = {}): Promise<ArrayBuffer> {
  await d.ok('/v3/kv/put', key('k1'), headers)
  d.cluster.run(100)
  const file = await (await d.fetch('/snapshot', { headers })).arrayBuffer()
  await d.ok('/v3/kv/put', key('k2'), headers)
  d.cluster.run(100)
  return file
}

async function replace(d: Deployment, body: ArrayBuffer, query = '', headers = {}) {
  const response = await d.fetch(`/restore?replace=true${query}`, { method: 'POST', body, headers })
  const reason = response.headers.get('quorate-reason')
  return { status: response.status, reason, ...((await response.json()) as Json) }
}

async function createNamed(d: Deployment): Promise<{ path: string; generation: number }> {
  const path = `/clusters/${uniqueName()}`
  const { generation } = await d.ok(path)
  await d.ok(`${path}/v3/kv/put`, key('k-named'))
  d.cluster.run(100)
  return { path, generation: Number(generation) }
}

async function enableAuth(d: Deployment): Promise<void> {
  await d.ok('/v3/auth/user/add', { name: 'root', password: 'rootpw' })
  await d.ok('/v3/auth/user/grant', { user: 'root', role: 'root' })
  await d.ok('/v3/auth/enable')
  d.cluster.run(100)
}

/** Returns the objects that are running members of any generation of the default cluster. */
function runningObjects({ cluster }: Deployment): string[] {
  const members = cluster.members.filter(({ object }) => object.startsWith('default'))
  const isRunning = ({ object }: { object: string }) =>
    !cluster.object(object).relay({ method: Method.MEMBER_ADDRESSES })?.code
  return members.filter(isRunning).map(({ object }) => object)
}

function isolate(d: Deployment, objects: readonly string[]): void {
  for (const object of objects) {
    d.unreachable.add(object)
    d.cluster.object(object).kill()
  }
}

describe('a restore with replace=true', () => {
  test('replaces the data, keeps the named clusters, and can be repeated', async () => {
    const d = deploy()
    const file = await backUp(d)
    const named = await createNamed(d)
    for (const generation of [1, 2, 3]) {
      expect(await replace(d, file)).toMatchObject({ status: 200, revision: '2' })
      expect(await d.keys('')).toEqual(['k1'])
      await d.ok('/v3/kv/put', key('k3'))
      coldStart()
      d.sent.length = 0
      expect(await d.keys('')).toEqual(['k1', 'k3'])
      const hops = d.sent.filter(({ methods }) => methods.includes(Method.RANGE))
      expect(hops.map(({ object }) => object.split('/')[0])).toEqual([
        'default',
        `default.${generation}`,
      ])
      expect(await d.ok(named.path, {}, {}, 'GET')).toMatchObject({ generation: named.generation })
    }
    expect(runningObjects(d).toSorted()).toEqual(['default.3/m1', 'default.3/m2', 'default.3/m3'])
    expect(await d.keys(named.path)).toEqual(['k-named'])
    expect((await createNamed(d)).generation).toBeGreaterThan(named.generation)
    expect(await d.ok(named.path, {}, {}, 'DELETE')).toMatchObject({ state: 'deleted' })
  })

  test('creates a cluster that stays warm for its readers', async () => {
    const d = deploy({}, { config: { warmClusters: new Map([['default', 'voters']]) } })
    await replace(d, await backUp(d))
    await d.ok('/members/m2/v3/kv/range', { ...key('k1'), serializable: true, quorate_cache: {} })
    d.cluster.run(60_000)
    const warm = d.cluster.members.filter(({ inspection }) => inspection?.isWarm)
    expect(warm.map(({ object }) => object)).toEqual(['default.1/m2'])
  })

  test('leaves the admin API working in a new isolate', async () => {
    const d = deploy()
    const file = await backUp(d)
    await replace(d, file)
    for (const path of ['/health', '/upgrade', '/snapshot', '/members/m2/metrics', '/clusters']) {
      coldStart()
      const response = await d.fetch(path)
      expect(response.status, `${path}: ${await response.text()}`).toBe(200)
    }
    coldStart()
    expect(await d.ok('/clusters/default')).toMatchObject({ generation: 1 })
    const again = await d.fetch('/restore', { method: 'POST', body: file })
    expect(again.headers.get('quorate-reason')).toBe('clusterExists')
    expect(runningObjects(d)).toHaveLength(3)
  })

  test('creates the default cluster if it does not exist', async () => {
    const file = await backUp(deploy())
    const d = deploy({}, { created: false })
    expect(await replace(d, file)).toMatchObject({ status: 200 })
    expect(runningObjects(d)).toEqual(OLD)
  })

  test('changes nothing if the file is damaged', async () => {
    const d = deploy()
    const file = new Uint8Array(await backUp(d))
    file[file.length - 1] = (file.at(-1) ?? 0) ^ 1
    expect(await replace(d, file.buffer)).toMatchObject({
      message: expect.stringContaining('hash mismatch'),
    })
    expect(await d.keys('')).toEqual(['k1', 'k2'])
  })

  test('is rejected for a named cluster', async () => {
    const d = deploy()
    expect(await d.errorMessage('/clusters/other/restore?replace=true')).toContain(
      'only the default',
    )
  })

  test('is rejected with an idempotency key, because a retry would erase new writes', async () => {
    const d = deploy()
    const file = await backUp(d)
    expect(await replace(d, file, '', { 'quorate-request-id': 'a'.repeat(32) })).toMatchObject({
      status: 400,
      message: expect.stringContaining('Quorate-Request-Id'),
    })
    expect(await d.keys('')).toEqual(['k1', 'k2'])
  })

  test('never serves both generations when it is interrupted, and can be run again', async () => {
    const file = await backUp(deploy())
    const seen = new Set<string>()
    for (let cut = 0, isCut = true; isCut; cut++) {
      coldStart()
      const d = deploy({}, { exact: true })
      await backUp(d)
      const named = await createNamed(d)
      let sent = 0
      d.fault = () => (sent++ < cut ? null : 'before')
      await replace(d, file)
      isCut = sent > cut
      d.fault = () => null
      coldStart()
      const { kvs, message } = await d.call('/v3/kv/range', { ...key('k'), range_end: b64('l') })
      const state = Array.isArray(kvs) ? `${kvs.length} keys` : String(message)
      seen.add(state)
      if (state === '1 keys') expect(runningObjects(d).filter((o) => OLD.includes(o))).toEqual([])

      expect(await replace(d, file), `cut at ${cut}`).toMatchObject({ status: 200 })
      expect(await d.keys('')).toEqual(['k1'])
      expect(await d.ok(named.path, {}, {}, 'GET')).toMatchObject({ state: 'ready' })
      expect(runningObjects(d), `cut at ${cut}`).toHaveLength(3)
    }
    expect([...seen]).toEqual(['2 keys', expect.stringContaining('run it again'), '1 keys'])
  })

  test('succeeds if the first response to every step is lost', async () => {
    const d = deploy()
    const file = await backUp(d)
    const lostAt = new Set<string>()
    d.fault = ({ object, methods }) => {
      if (!methods.includes(Method.REPLACE) || lostAt.delete(object)) return null
      lostAt.add(object)
      return 'after'
    }
    expect(await replace(d, file)).toMatchObject({ status: 200 })
    expect(await d.keys('')).toEqual(['k1'])
  })

  // The first is sent before the old generation is retired, and the second afterward.
  test.each(['CLUSTER_LIST', 'CLUSTER_CHANGE'] as const)(
    'loses to another restore that finishes during its %s call',
    async (method) => {
      const d = deploy()
      const first = await backUp(d)
      const second = await (await d.fetch('/snapshot')).arrayBuffer()
      let winner: Promise<unknown> | undefined
      d.deliver = async (member, calls) => {
        const responses = calls.map((call) => member.relay(call))
        if (winner === undefined && calls[0]?.method === Method[method]) {
          winner = replace(d, second)
          await winner
        }
        return responses
      }
      expect(await replace(d, first)).toMatchObject({ reason: 'restoreSuperseded' })
      expect(await winner).toMatchObject({ status: 200 })
      coldStart()
      expect(await d.keys('')).toEqual(['k1', 'k2'])
      expect(runningObjects(d)).toHaveLength(3)
    },
  )

  test("keeps the cache lifetime of the cluster, which readers' copies have", async () => {
    const d = deploy()
    await d.ok('/v3/settle/lifetime/set', { lifetime_ms: 9000 })
    const backup = await backUp(d)
    const { wait_ms } = await d.ok('/v3/settle/lifetime/set', { lifetime_ms: 60_000 })
    expect(await replace(d, backup)).toMatchObject({ status: 200 })
    expect(await d.ok('/v3/settle/lifetime/get')).toMatchObject({ lifetime_ms: 60_000, wait_ms })
  })

  test('does not raise the cluster format', async () => {
    let maxFormat = OLDEST_FORMAT
    const d = deploy({}, { config: () => ({ maxFormat }) })
    const file = await backUp(d)
    maxFormat++
    d.cluster.evict()
    await replace(d, file)
    const { flags } = d.cluster.object('default.1/m1').liveEngine
    expect([flags.format, flags.maxFormat]).toEqual([OLDEST_FORMAT, OLDEST_FORMAT + 1])
  })

  test('starts in a supported format if the old data is unreadable', async () => {
    const d = deploy({ QUORATE_ROOT_PASSWORD: PASSWORD })
    await d.ok('/clusters/default', {}, ADMIN)
    const file = await backUp(d, withToken(await d.login('root', PASSWORD)))
    for (const member of d.cluster.members) setStorageFormat(member, 99)
    expect(await replace(d, file, '', ADMIN)).toMatchObject({ status: 200 })
    expect(d.cluster.object('default.1/m1').liveEngine.flags.format).toBe(OLDEST_FORMAT)
  })

  test('stays in the jurisdiction', async () => {
    const d = deploy({ QUORATE_JURISDICTION: 'eu' }, { created: false })
    await d.ok('/clusters/default')
    const file = await backUp(d)
    expect(await replace(d, file)).toMatchObject({ status: 200 })
    expect(runningObjects(d).map((object) => object.split('/')[0])).toEqual(
      Array(3).fill('default.1@eu'),
    )
    await d.ok('/clusters/default')
    const unpinned = new Deployment({}, LOCAL_ORIGIN, d.cluster)
    expect(await replace(unpinned, file)).toMatchObject({ reason: 'jurisdictionChanged' })
    const moved = new Deployment({ QUORATE_JURISDICTION: 'us' }, LOCAL_ORIGIN, d.cluster)
    expect(await replace(moved, file)).toMatchObject({ reason: 'jurisdictionChanged' })
    expect(runningObjects(d)).toHaveLength(3)
  })
})

describe('the old generation', () => {
  test('can be in safe mode', async () => {
    const d = deploy()
    const file = await backUp(d)
    const named = await createNamed(d)
    const members = OLD.map((object) => d.cluster.object(object))
    plantPutBug(d.cluster, members)
    d.cluster.m1.send(put('poison', 'v'))
    for (let i = 0; i < 40; i++) {
      for (const member of members) member.send(get('a'))
      d.cluster.run(500)
    }
    expect(await d.errorMessage('/v3/kv/range', key('k1'))).toContain('safe mode')
    expect(await replace(d, file)).toMatchObject({ status: 200 })
    expect(await d.keys('')).toEqual(['k1'])
    expect(await d.ok(named.path, {}, {}, 'GET')).toMatchObject({ state: 'ready' })
  })

  test('can have a store in an unknown format, if the caller has the root password', async () => {
    const d = deploy({ QUORATE_ROOT_PASSWORD: PASSWORD })
    await d.ok('/clusters/default', {}, ADMIN)
    const file = await backUp(d, withToken(await d.login('root', PASSWORD)))
    const path = `/clusters/${uniqueName()}`
    await d.ok(path, {}, ADMIN)
    d.cluster.run(100)
    const members = OLD.map((object) => d.cluster.object(object))
    for (const member of members) {
      const sql = member.incarnation?.ports.sql
      sql?.transaction(() => sql.run("UPDATE mvcc_meta SET data = x'0863' WHERE name = 'format'"))
      d.cluster.run(10)
      member.restart()
    }
    expect((await d.fetch('/health', { headers: ADMIN })).status).toBe(503)
    expect(await replace(d, file)).toMatchObject({ status: 401 })
    expect(await replace(d, file, '', ADMIN)).toMatchObject({ status: 200 })
    expect(await d.ok(path, {}, ADMIN, 'GET')).toMatchObject({ state: 'ready' })
    d.cluster.run(1000)
    for (const member of members) {
      const tables = member.incarnation?.ports.sql.query('SELECT name FROM sqlite_master') ?? []
      expect([[...tables].flat(), member.aborts]).toEqual([['member'], []])
    }
  })

  test('needs force if a majority is unreachable, and is retired when it returns', async () => {
    const d = deploy()
    const file = await backUp(d)
    const named = await createNamed(d)
    isolate(d, OLD.slice(1))
    expect(await replace(d, file)).toMatchObject({ reason: 'replaceUnsafe' })
    expect(d.cluster.m1.engine).not.toBeNull()
    const warnings = [expect.stringContaining('m2, m3 were unreachable')]
    expect(await replace(d, file, '&force=true')).toMatchObject({ status: 200, warnings })
    expect(await d.ok(named.path, {}, {}, 'GET')).toMatchObject({ state: 'ready' })

    // Only the new generation can tell them, because they cannot reach the retired member.
    for (const object of OLD.slice(1)) {
      d.cluster.object(object).start()
      d.cluster.object(object).partition([d.cluster.m1])
    }
    d.unreachable.clear()
    d.cluster.run(3_600_000)
    expect(runningObjects(d).filter((object) => OLD.includes(object))).toEqual([])
    // These members cannot name the successor, so the edge has to ask the one that can.
    coldStart()
    const range = await d.ok('/members/m2/v3/kv/range', { ...key('k'), range_end: b64('l') })
    expect(range.count).toBe('1')
  })

  test('needs no force if a minority is unreachable', async () => {
    const d = deploy()
    const file = await backUp(d)
    isolate(d, ['default/m1'])
    d.cluster.run(5000)
    const named = await createNamed(d)
    expect(await replace(d, file)).toMatchObject({ status: 200 })
    coldStart()
    expect(await d.keys('')).toEqual(['k1'])
    expect(await d.ok(named.path, {}, {}, 'GET')).toMatchObject({ state: 'ready' })
  })

  test('causes a warning if members have lost their copy of the list', async () => {
    const d = deploy()
    const file = await backUp(d)
    for (const object of OLD.slice(1)) d.cluster.object(object).wipe()
    const warnings = [expect.stringContaining('m2, m3 had lost their data')]
    expect(await replace(d, file)).toMatchObject({ status: 200, warnings })
  })

  test('includes members that were added later', async () => {
    const d = deploy()
    const file = await backUp(d)
    await replace(d, file)
    for (const name of ['m4', 'm5']) {
      d.cluster.run(6000)
      await d.ok('/v3/kv/put', key('k3'))
      await d.ok('/v3/cluster/member/add', { peerURLs: [`http://${name}.enam:2380`] })
    }
    d.cluster.run(6000)
    const added = runningObjects(d).filter((object) => /\/m[45]/.test(object))
    expect(added).toHaveLength(2)
    for (const object of [...added, 'default.1/m3']) d.unreachable.add(object)
    expect(await replace(d, file)).toMatchObject({ reason: 'replaceUnsafe' })
    d.unreachable.clear()
    expect(await replace(d, file)).toMatchObject({ status: 200 })
    expect(runningObjects(d).filter((object) => object.startsWith('default.1'))).toEqual([])
  })

  test('needs force if no member has the list of clusters, and reuses no generation', async () => {
    const d = deploy({ QUORATE_ROOT_PASSWORD: PASSWORD })
    await d.ok('/clusters/default', {}, ADMIN)
    const file = await backUp(d, withToken(await d.login('root', PASSWORD)))
    await replace(d, file, '', ADMIN)
    const path = `/clusters/${uniqueName()}`
    const before = await d.ok(path, {}, ADMIN)
    for (const name of ['m1', 'm2', 'm3']) d.cluster.object(`default.1/${name}`).wipe()
    expect(await replace(d, file, '', ADMIN)).toMatchObject({ reason: 'replaceUnsafe' })
    const warnings = [expect.stringContaining('list of clusters was lost')]
    expect(await replace(d, file, '&force=true', ADMIN)).toMatchObject({ status: 200, warnings })
    const after = await d.ok(path, {}, ADMIN)
    expect(Number(after.generation)).toBeGreaterThan(Number(before.generation))
  })

  test('ends its watches with an error that clients do not retry', async () => {
    const d = deploy()
    const file = await backUp(d)
    const socket = d.cluster.m1.watch({ create_request: key('k1') })
    await replace(d, file)
    expect(socket.closed).toMatchObject({ reason: expect.stringContaining('was replaced') })
    coldStart()
    const response = await d.post('/v3/watch', { create_request: key('k1') })
    const reader = response.body?.getReader()
    expect(new TextDecoder().decode((await reader?.read())?.value)).toContain('"created":true')
    await reader?.cancel()
  })

  test('does not pass on a write that it may have applied', async () => {
    const d = deploy()
    const file = await backUp(d)
    let replaced: Promise<unknown> | undefined
    d.deliver = async (member, calls) => {
      const responses = calls.map((call) => member.relay(call))
      if (replaced !== undefined || calls[0]?.method !== Method.PUT) return responses
      replaced = replace(d, file)
      await replaced
      return [null]
    }
    const response = await d.post('/v3/kv/put', key('k-unknown'))
    expect(await replaced).toMatchObject({ status: 200 })
    expect([response.status, response.headers.get('quorate-outcome')]).toEqual([503, 'unknown'])
    expect(await d.keys('')).toEqual(['k1'])
  })
})

describe('authentication', () => {
  test.each([
    ['simple token', {}],
    ['JWT', JWT],
  ])('a %s of the old generation is invalid', async (_, env) => {
    const d = deploy({ ...env, QUORATE_ROOT_PASSWORD: PASSWORD }, {}, REMOTE_ORIGIN)
    await d.ok('/clusters/default', {}, ADMIN)
    const old = withToken(await d.login('root', PASSWORD))
    const file = await backUp(d, old)
    expect(await replace(d, file, '', old)).toMatchObject({ status: 401 })
    expect(await replace(d, file, '', ADMIN)).toMatchObject({ status: 200 })
    expect(await d.errorMessage('/v3/kv/range', key('k1'), old)).toContain('invalid auth token')
    coldStart()
    expect(await d.keys('', withToken(await d.login('root', PASSWORD)))).toEqual(['k1'])
  })

  test('is enabled before the old generation is retired, if the deployment requires it', async () => {
    const file = await backUp(deploy())
    const d = deploy({ QUORATE_ROOT_PASSWORD: PASSWORD }, {}, REMOTE_ORIGIN)
    await d.ok('/clusters/default', {}, ADMIN)
    const name = uniqueName()
    await d.ok(`/clusters/${name}`, {}, ADMIN)
    let hadAuth: boolean | undefined
    d.fault = () => {
      if (d.cluster.m1.engine === null)
        hadAuth ??= d.cluster.object('default.1/m1').liveEngine.store.auth.enabled
      return null
    }
    expect(await replace(d, file, '', ADMIN)).toMatchObject({ status: 200 })
    expect(hadAuth).toBe(true)
    coldStart()
    forgetLocation(name, null)
    await d.ok(`/clusters/${name}/v3/auth/authenticate`, { name: 'root', password: PASSWORD })
  })

  test('is not skipped if the old generation has lost its quorum', async () => {
    const d = deploy()
    const file = await backUp(d)
    await enableAuth(d)
    isolate(d, OLD.slice(1))
    expect(await replace(d, file, '&force=true')).toMatchObject({ reason: 'ownerRequired' })
  })

  test('stops an anonymous restore if it is enabled during the upload', async () => {
    const d = deploy()
    const file = await backUp(d)
    let enabled: Promise<void> | undefined
    d.deliver = async (member, calls) => {
      if (enabled === undefined && calls[0]?.method === Method.RESTORE) {
        enabled = enableAuth(d)
        await enabled
      }
      return calls.map((call) => member.relay(call))
    }
    expect(await replace(d, file)).toMatchObject({ reason: 'ownerRequired' })
    expect(runningObjects(d)).toEqual(OLD)
  })

  test('is not skipped because an earlier generation without it is still running', async () => {
    const d = deploy()
    const file = await backUp(d)
    const survivors = OLD.slice(1)
    for (const object of survivors) d.unreachable.add(object)
    const others = ['default/m1', 'default.1/m1', 'default.1/m2', 'default.1/m3']
    for (const object of survivors)
      d.cluster.object(object).partition(others.map((other) => d.cluster.object(other)))
    d.cluster.run(10_000)
    expect(await replace(d, file, '&force=true')).toMatchObject({ status: 200 })
    await enableAuth(d)
    d.unreachable.clear()
    d.unreachable.add('default/m1')
    coldStart()
    expect(await d.keys('')).toEqual(['k1', 'k2'])
    expect(await replace(d, file)).toMatchObject({ reason: 'ownerRequired' })
    expect(runningObjects(d)).toContain('default.1/m1')
  })
})
