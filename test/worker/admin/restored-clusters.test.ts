/**
 * End-to-end restores into named clusters, including restores that are interrupted or deleted at
 * any step.
 */
// @module-tag slow
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { Errors } from '../../../src/errors/index.ts'
import { withProgress } from '../../../src/worker/admin/progress.ts'
import { Method } from '../../../src/worker/context/contract.ts'
import '../../harness/digest.ts'
import { b64, bytes } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { membersOf, readList, storedNames } from '../../member/api/clusters.ts'
import { Deployment, type Json, REMOTE_ORIGIN, uniqueName } from '../deployment.ts'

useCheapHashing()
useJumpingClock()

const key = (text: string) => ({ key: b64(text) })
const PASSWORD = 'the admin:s own pässword'
const ADMIN = { authorization: `Basic ${Buffer.from(`root:${PASSWORD}`).toString('base64')}` }

/** Creates a cluster with `keys` and returns its snapshot. */
async function createSnapshot(
  d: Deployment,
  admin?: Record<string, string>,
  keys: readonly string[] = ['k1', 'k2'],
): Promise<Uint8Array> {
  const name = uniqueName()
  await d.ok(`/clusters/${name}`, {}, admin)
  const headers = admin === undefined ? {} : await login(d, name)
  for (const k of keys) await d.ok(`/clusters/${name}/v3/kv/put`, key(k), headers)
  return new Uint8Array(
    await (await d.fetch(`/clusters/${name}/snapshot`, { headers })).arrayBuffer(),
  )
}

async function login(d: Deployment, name: string): Promise<Record<string, string>> {
  const { token } = await d.ok(`/clusters/${name}/v3/auth/authenticate`, {
    name: 'root',
    password: PASSWORD,
  })
  return { authorization: String(token) }
}

async function restore(
  d: Deployment,
  path: string,
  file: Uint8Array,
  init: RequestInit = {},
): Promise<[number, Json]> {
  const response = await d.fetch(path, { method: 'POST', body: file as BodyInit, ...init })
  return [response.status, (await response.json()) as Json]
}

/** Returns a read-only fake of workerd's disk service. */
function diskService(files: Readonly<Record<string, Uint8Array>>): Fetcher {
  const fetch = async (url: string, init?: RequestInit): Promise<Response> => {
    const file = files[new URL(url).pathname.slice(1)]
    if (file === undefined) return new Response(null, { status: 404 })
    const [, from, to] =
      /bytes=(\d+)-(\d+)/.exec(new Headers(init?.headers).get('range') ?? '') ?? []
    return new Response(
      (from === undefined ? file : file.slice(Number(from), Number(to) + 1)) as BodyInit,
    )
  }
  return { fetch } as unknown as Fetcher
}

const describeCluster = async (d: Deployment, name: string, headers = {}): Promise<Json> =>
  (await d.json('GET', `/clusters/${name}`, undefined, headers))[1]

function firstInitialMember(d: Deployment, name: string): ClusterMember {
  const [initialMember] = readList(d.cluster, name).clusters.flatMap((record) =>
    membersOf(d.cluster, record),
  )
  if (initialMember === undefined) throw new Error('the cluster has no initial members')
  return initialMember
}

describe('a restore into a new cluster', () => {
  test('creates an ordinary cluster with the requested members and regions', async () => {
    const d = new Deployment()
    const file = await createSnapshot(d)
    const name = uniqueName()
    const at = `/clusters/${name}/restore?members=a,b,c&regions=weur,eeur,auto`
    expect(await restore(d, at, file)).toEqual([
      200,
      { cluster: name, revision: '3', compact_revision: '-1' },
    ])
    const members = [
      { name: 'a', region: 'weur' },
      { name: 'b', region: 'eeur' },
      { name: 'c', region: 'auto' },
    ]
    expect(await describeCluster(d, name)).toMatchObject({ name, state: 'ready', members })
    expect(await d.keys(`/clusters/${name}`)).toEqual(['k1', 'k2'])
    const { header } = (await d.ok(`/clusters/${name}/v3/kv/put`, key('k3'))) as { header: Json }
    expect(header).toMatchObject({ revision: '4', cluster_id: (await describeCluster(d, name)).id })
    expect(await restore(d, `/clusters/${name}/restore`, file)).toMatchObject([
      409,
      { message: `quorate: cluster ${name} already exists` },
    ])
    expect(await d.keys(`/clusters/${name}`)).toEqual(['k1', 'k2', 'k3'])
  })

  test('reports progress on request and ends with the result', async () => {
    const d = new Deployment()
    const large = uniqueName()
    await d.ok(`/clusters/${large}`)
    for (const k of ['k1', 'k2', 'k3'])
      await d.ok(`/clusters/${large}/v3/kv/put`, { ...key(k), value: b64(k.repeat(200_000)) })
    const file = await (await d.fetch(`/clusters/${large}/snapshot`)).arrayBuffer()
    const name = uniqueName()
    const path = `/clusters/${name}/restore?progress=true`
    const response = await d.fetch(path, { method: 'POST', body: file })
    const lines = (await response.text())
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
    expect(lines.at(-1)).toEqual({ cluster: name, revision: '4', compact_revision: '-1' })
    const restored = lines.slice(0, -1).map((line) => Number(line.restored))
    expect(restored.length).toBeGreaterThan(0)
    expect(restored).toEqual(restored.toSorted((a, b) => a - b))
    expect(restored.at(-1)).toBeLessThan(Number(lines[0]?.size))
    expect(await d.keys(`/clusters/${name}`)).toEqual(['k1', 'k2', 'k3'])
    // An immediate rejection still sets the HTTP status.
    expect((await d.fetch(path, { method: 'POST', body: await createSnapshot(d) })).status).toBe(
      409,
    )
  })

  test('reports a later failure in the last line', async () => {
    const response = await withProgress(async (report) => {
      report({ restored: '1' })
      throw Errors.noSpace()
    })
    expect(await response.text()).toMatch(
      /^\{"restored":"1"\}\n\{"error":\{.*space exceeded.*\}\}\n$/,
    )
  })

  test.each([
    ['?regions=mars', 'unknown region "mars"'],
    ['?members=', 'a member name must be'],
    ['?members=a,b&regions=wnam', 'members and regions must have the same length'],
    ['?bump-revision=5', 'must be used together'],
    ['?from=nowhere/x.db', 'bucket'],
  ])('rejects %s without registering the cluster', async (query, message) => {
    const d = new Deployment()
    const name = uniqueName()
    const [status, json] = await restore(d, `/clusters/${name}/restore${query}`, new Uint8Array(1))
    expect(status).toBeGreaterThanOrEqual(400)
    expect(json.message).toContain(message)
    expect((await d.json('GET', `/clusters/${name}`))[0]).toBe(404)
  })

  test.each([
    ['plain text', bytes('hello')],
    ['an empty file', new Uint8Array(0)],
    ['an HTML page', bytes(`<!doctype html>${'<p>404</p>'.repeat(10_000)}`)],
    ['zeros with the size of a snapshot and its hash', new Uint8Array(512 * 100 + 32)],
    ['a SQLite database', bytes('SQLite format 3\0'.padEnd(4096 + 32, '\0'))],
  ])(
    'rejects %s as an invalid snapshot, from any source, without registering the cluster',
    async (_, file) => {
      const d = new Deployment({ BACKUP_FILES: diskService({ 'x/page.db': file }) })
      const message = 'quorate: invalid snapshot: it is not an etcd (bbolt) database'
      for (const query of ['', '?skip-hash-check=true']) {
        const name = uniqueName()
        expect(await restore(d, `/clusters/${name}/restore${query}`, file)).toMatchObject([
          400,
          { message },
        ])
        expect((await d.json('GET', `/clusters/${name}`))[0]).toBe(404)
        const from = `/clusters/${name}/restore?from=x/page.db${query.replace('?', '&')}`
        const expected =
          file.length === 0
            ? [404, { message: 'quorate: backup x/page.db does not exist' }]
            : [400, { message }]
        expect(await restore(d, from, new Uint8Array(1))).toMatchObject(expected)
        expect((await d.json('GET', `/clusters/${name}`))[0]).toBe(404)
        await d.ok(`/clusters/${name}`)
      }
      expect(await restore(d, '/clusters/default/restore', file)).toMatchObject([400, { message }])
    },
  )

  test('rejects a missing backup key without registering the cluster', async () => {
    const d = new Deployment({ BACKUP_FILES: diskService({}) })
    const name = uniqueName()
    const response = await restore(
      d,
      `/clusters/${name}/restore?from=default/typo.db`,
      new Uint8Array(1),
    )
    expect(response).toMatchObject([
      404,
      { message: 'quorate: backup default/typo.db does not exist' },
    ])
    expect((await d.json('GET', `/clusters/${name}`))[0]).toBe(404)
  })

  test.each([
    [32, 100, 'quorate: invalid snapshot: it is truncated'],
    [32, 0, 'quorate: the snapshot has no hash. Set skip-hash-check=true to restore it anyway'],
  ])(
    'rejects a file that is %d + %d bytes short by its Content-Length',
    async (hashBytes, extraBytes, message) => {
      const d = new Deployment()
      const file = await createSnapshot(d)
      const short = file.slice(0, file.length - hashBytes - extraBytes)
      const name = uniqueName()
      const headers = { 'content-length': String(short.length) }
      expect(await restore(d, `/clusters/${name}/restore`, short, { headers })).toMatchObject([
        400,
        { message },
      ])
      expect((await d.json('GET', `/clusters/${name}`))[0]).toBe(404)
      // Without Content-Length, the same error is returned at the end of the upload.
      expect(await restore(d, `/clusters/${name}/restore`, short)).toMatchObject([400, { message }])
    },
  )
})

describe('an interrupted restore', () => {
  test('of a corrupt file stays registered until it is deleted or retried', async () => {
    const d = new Deployment()
    const file = await createSnapshot(d)
    const name = uniqueName()
    const damaged = file.with(file.length - 40, 1 ^ (file.at(-40) ?? 0))
    expect((await restore(d, `/clusters/${name}/restore`, damaged))[0]).toBe(500)
    expect(await describeCluster(d, name)).toMatchObject({ state: 'creating' })
    expect(await d.errorMessage(`/clusters/${name}`)).toContain(
      `POST /clusters/${name}/restore to resume`,
    )
    expect(await d.errorMessage(`/clusters/${name}/v3/kv/put`, key('k'))).toContain(
      `is being restored. Repeat POST /clusters/${name}/restore`,
    )
    expect((await restore(d, `/clusters/${name}/restore`, file))[0]).toBe(200)
    expect(await d.keys(`/clusters/${name}`)).toEqual(['k1', 'k2'])
  })

  test('is rejected if it reuses an idempotency key with different parameters or another file', async () => {
    const files: Record<string, Uint8Array> = {}
    const d = new Deployment({ BACKUP_FILES: diskService(files) })
    const [file, other] = [
      await createSnapshot(d),
      await createSnapshot(d, undefined, ['k1', 'k3']),
    ]
    Object.assign(files, { 'x/one.db': file, 'x/two.db': other })
    expect(other.length).toBe(file.length)
    const headers = { 'quorate-request-id': 'ab'.repeat(16) }
    const variants: [string, Uint8Array][] = [
      ['', file],
      ['?bump-revision=5&mark-compacted=true', file],
      ['?skip-hash-check=true', file],
      ['?from=x/one.db', new Uint8Array(1)],
      ['?from=x/two.db', new Uint8Array(1)],
      ['', other],
    ]
    for (const [first, firstUpload] of variants.slice(0, -1)) {
      const path = `/clusters/${uniqueName()}/restore`
      const firstResult = await restore(d, path + first, firstUpload, { headers })
      expect([first, firstResult[0]]).toEqual([first, 200])
      for (const [query, upload] of variants) {
        const again = await restore(d, path + query, upload, { headers })
        const same = query === first && upload === firstUpload
        if (same || (query === first && query.includes('from')))
          expect([first, query, again]).toEqual([first, query, firstResult])
        else expect([first, query, again[0]]).toEqual([first, query, 409])
      }
    }
  })

  test.each(['upload', 'bucket'] as const)(
    'cannot be resumed with a different file (%s)',
    async (source) => {
      const files: Record<string, Uint8Array> = {}
      const d = new Deployment({ BACKUP_FILES: diskService(files) })
      const [file, other] = [
        await createSnapshot(d),
        await createSnapshot(d, undefined, ['k1', 'k3']),
      ]
      Object.assign(files, { 'x/file.db': file, 'x/other.db': other })
      const name = uniqueName()
      const restoreFrom = (from: 'file' | 'other') =>
        source === 'upload'
          ? restore(d, `/clusters/${name}/restore`, from === 'file' ? file : other)
          : restore(d, `/clusters/${name}/restore?from=x/${from}.db`, new Uint8Array(1))
      // The members are created, but the cluster list is never updated.
      let created = false
      d.fault = ({ methods }) => {
        created ||= methods.includes(Method.CREATE)
        return created && methods.includes(Method.CLUSTER_CHANGE) ? 'before' : null
      }
      expect((await restoreFrom('file'))[0]).toBe(503)
      d.fault = () => null
      expect(await restoreFrom('other')).toMatchObject([
        409,
        { message: expect.stringContaining('is being restored from a different snapshot') },
      ])
      expect((await restoreFrom('file'))[0]).toBe(200)
      expect(await d.keys(`/clusters/${name}`)).toEqual(['k1', 'k2'])
    },
  )

  test('cannot resume the creation of an empty cluster', async () => {
    const d = new Deployment()
    const file = await createSnapshot(d)
    const name = uniqueName()
    d.fault = ({ methods }) => (methods.includes(Method.CREATE) ? 'before' : null)
    expect((await d.json('POST', `/clusters/${name}`))[0]).toBe(503)
    d.fault = () => null
    expect(await restore(d, `/clusters/${name}/restore`, file)).toMatchObject([
      409,
      { message: expect.stringContaining('without a snapshot') },
    ])
    await d.ok(`/clusters/${name}`)
    expect(await d.keys(`/clusters/${name}`)).toEqual([])
  })

  test.each(['before', 'after'] as const)(
    'can be resumed after a fault at any call (%s delivery)',
    async (fault) => {
      const d = new Deployment({ QUORATE_ROOT_PASSWORD: PASSWORD }, REMOTE_ORIGIN)
      await d.ok('/clusters/default', {}, ADMIN)
      const file = await createSnapshot(d, ADMIN)
      const succeededAt: number[] = []
      for (let at = 1; ; at++) {
        const name = uniqueName()
        const path = `/clusters/${name}/restore`
        const caller = new AbortController()
        let calls = 0
        d.fault = () => {
          if (++calls < at) return null
          caller.abort()
          return calls === at ? fault : 'before'
        }
        const options = { headers: ADMIN, signal: caller.signal }
        const [status, { warnings }] = await restore(d, path, file, options)
        d.fault = () => null
        if (calls < at) {
          expect(status).toBe(200)
          expect(at).toBeGreaterThan(8)
          // The last call only lists the API keys of the finished cluster.
          expect(succeededAt).toEqual([at - 1])
          return
        }
        if (status < 400) {
          succeededAt.push(at)
          expect(warnings).toEqual([
            expect.stringContaining('failed to list the restored API keys'),
          ])
        }
        const { state } = await describeCluster(d, name, ADMIN)
        const again = await restore(d, path, file, { headers: ADMIN })
        // If the fault hit after the last step, the cluster already exists.
        if (state === 'ready')
          expect(again[1].message).toBe(`quorate: cluster ${name} already exists`)
        else expect(again).toEqual([200, { cluster: name, revision: '3', compact_revision: '-1' }])
        expect(await describeCluster(d, name, ADMIN)).toMatchObject({ state: 'ready' })
        expect(await d.keys(`/clusters/${name}`, await login(d, name))).toEqual(['k1', 'k2'])
      }
    },
  )

  test('logs no internal error if the client disconnects', async () => {
    const d = new Deployment()
    const file = await createSnapshot(d)
    const logged = vi.spyOn(console, 'error').mockImplementation(() => {})
    onTestFinished(() => logged.mockRestore())
    const chunks = [file.slice(0, 4096)]
    const upload = new ReadableStream<Uint8Array>({
      pull(controller) {
        const chunk = chunks.shift()
        if (chunk === undefined) controller.error(new Error('Network connection lost.'))
        else controller.enqueue(chunk)
      },
    })
    const truncated = { body: upload, duplex: 'half' } as RequestInit
    expect(await restore(d, `/clusters/${uniqueName()}/restore`, file, truncated)).toMatchObject([
      400,
      { message: 'unexpected EOF' },
    ])
    const caller = new AbortController()
    d.fault = ({ methods }) => {
      if (methods.includes(Method.RESTORE)) caller.abort()
      return null
    }
    const { signal } = caller
    expect((await restore(d, `/clusters/${uniqueName()}/restore`, file, { signal }))[0]).toBe(499)
    expect(logged.mock.calls).toEqual([])
  })

  test('can be deleted at any step, which removes its data and frees the name', async () => {
    const d = new Deployment()
    const file = await createSnapshot(d)
    const storedCounts: number[] = []
    for (let stop = 1; ; stop++) {
      const name = uniqueName()
      const caller = new AbortController()
      let steps = 0
      d.fault = ({ methods }) => {
        if (!methods.includes(Method.RESTORE) || ++steps < stop) return null
        caller.abort()
        return 'before'
      }
      await restore(d, `/clusters/${name}/restore`, file, { signal: caller.signal })
      d.fault = () => null
      const initialMember = firstInitialMember(d, name)
      storedCounts.push(storedNames(initialMember).length)
      expect(await d.ok(`/clusters/${name}`, {}, {}, 'DELETE')).toEqual({ name, state: 'deleted' })
      d.cluster.run(10_000)
      expect(storedNames(initialMember)).toEqual(['member.departed'])
      expect(initialMember.disk.alarm).toBeNull()
      await d.ok(`/clusters/${name}`)
      expect(await d.keys(`/clusters/${name}`)).toEqual([])
      if (steps < stop) break
    }
    expect(storedCounts[0]).toBe(0)
    expect(storedCounts.length).toBeGreaterThan(5)
    // Some iterations must have had partially restored tables to delete.
    expect(Math.max(...storedCounts.slice(0, -1))).toBeGreaterThan(5)
  })

  test('is removed by an alarm if it is abandoned, and can be restarted', async () => {
    const d = new Deployment()
    const file = await createSnapshot(d)
    const name = uniqueName()
    let calls = 0
    d.fault = ({ methods }) => (methods.includes(Method.RESTORE) && ++calls >= 4 ? 'before' : null)
    await restore(d, `/clusters/${name}/restore`, file)
    d.fault = () => null
    d.cluster.run(1_300_000)
    expect(storedNames(firstInitialMember(d, name))).toEqual([])
    expect((await restore(d, `/clusters/${name}/restore`, file))[0]).toBe(200)
    expect(await d.keys(`/clusters/${name}`)).toEqual(['k1', 'k2'])
  })
})

test.each([0, 60_000])('a restore keeps a cache lifetime of %i ms', async (lifetime_ms) => {
  const d = new Deployment()
  const lifetime = await d.ok('/v3/settle/lifetime/set', { lifetime_ms })
  const file = new Uint8Array(await (await d.fetch('/snapshot')).arrayBuffer())
  const name = uniqueName()
  expect((await restore(d, `/clusters/${name}/restore`, file))[0]).toBe(200)
  const restored = await d.ok(`/clusters/${name}/v3/settle/lifetime/get`)
  expect([restored.lifetime_ms ?? 0, restored.wait_ms]).toEqual([lifetime_ms, lifetime.wait_ms])
})
