/**
 * Backups in a deployment with many clusters, and the two forms of access that span clusters:
 * scheduled jobs and client certificates.
 */
// @module-tag slow
import { beforeAll, describe, expect, test, vi } from 'vitest'
import { ADMIN_BACKUP_INTERVAL_MS, ADMIN_BACKUP_MIN_AGE_MS } from '../../../src/limits.ts'
import { scheduledBackups } from '../../../src/worker/admin/backups.ts'
import '../../harness/digest.ts'
import { Cluster } from '../../harness/cluster.ts'
import { b64 } from '../../harness/encoding.ts'
import { cheapPbkdf2, useCheapHashing } from '../../harness/hashing.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { membersOf, readList } from '../../member/api/clusters.ts'
import { Deployment, type Json, REMOTE_ORIGIN, uniqueName } from '../deployment.ts'

useCheapHashing()
useJumpingClock()

const key = (text: string) => ({ key: b64(text) })
const PASSWORD = 'the admin:s own pässword'
const OWNER = { authorization: `Basic ${Buffer.from(`root:${PASSWORD}`).toString('base64')}` }

/** A stand-in for the Workers class, which Node lacks. */
class FixedLengthStream extends TransformStream<Uint8Array, Uint8Array> {
  constructor(size: number) {
    let remaining = size
    super({
      transform(chunk, controller) {
        remaining -= chunk.length
        controller.enqueue(chunk)
      },
      flush: () => expect(remaining).toBe(0),
    })
  }
}

beforeAll(() => {
  vi.stubGlobal('FixedLengthStream', FixedLengthStream)
})

/** Returns an in-memory R2 bucket. */
function bucket(): { readonly BACKUPS: R2Bucket; readonly files: Map<string, Uint8Array> } {
  const files = new Map<string, Uint8Array>()
  const body = (bytes: Uint8Array): Response => new Response(bytes as BodyInit)
  const part = (bytes: Uint8Array, { offset = 0, length = bytes.length } = {}): Uint8Array =>
    bytes.subarray(offset, offset + length)
  const r2 = {
    async put(name: string, stream: ReadableStream<Uint8Array>) {
      files.set(name, new Uint8Array(await new Response(stream).arrayBuffer()))
    },
    async list({ prefix }: { readonly prefix: string }) {
      const objects = [...files.keys()]
        .filter((name) => name.startsWith(prefix))
        .map((name) => ({ key: name }))
      return { objects, truncated: false }
    },
    async head(name: string) {
      const size = files.get(name)?.length
      return size === undefined ? null : { size }
    },
    async get(name: string, options: { readonly range?: { offset: number; length: number } } = {}) {
      const bytes = files.get(name)
      return bytes === undefined ? null : body(part(bytes, options.range))
    },
    async delete(name: string) {
      files.delete(name)
    },
  }
  return { BACKUPS: r2 as unknown as R2Bucket, files }
}

async function login(d: Deployment, name: string): Promise<Record<string, string>> {
  const { token } = await d.ok(`/clusters/${name}/v3/auth/authenticate`, {
    name: 'root',
    password: PASSWORD,
  })
  return { authorization: String(token) }
}

describe('backups', () => {
  test('are stored per cluster and can be restored into another cluster', async () => {
    const { BACKUPS, files } = bucket()
    const d = new Deployment({ BACKUPS })
    const [a, b, c] = [uniqueName(), uniqueName(), uniqueName()]
    for (const name of [a, b]) {
      await d.ok(`/clusters/${name}`)
      await d.ok(`/clusters/${name}/v3/kv/put`, key(`k-${name}`))
      expect(await d.ok(`/clusters/${name}/backup`)).toMatchObject({
        cluster: name,
        created: true,
        revision: '2',
      })
    }
    const { backups } = (await d.ok(`/clusters/${a}/backups`, {}, {}, 'GET')) as {
      backups: string[]
    }
    expect(backups).toHaveLength(1)
    expect([...files.keys()].filter((name) => name.startsWith(`${a}/`))).toEqual(backups)
    expect(await d.ok(`/clusters/${c}/restore?from=${backups[0]}`)).toMatchObject({
      cluster: c,
      revision: '2',
    })
    expect(await d.keys(`/clusters/${c}`)).toEqual([`k-${a}`])
    // A recreated cluster gets a new backup, even though its name and revision are the same.
    await d.ok(`/clusters/${a}`, {}, {}, 'DELETE')
    await d.ok(`/clusters/${a}`)
    await d.ok(`/clusters/${a}/v3/kv/put`, key('k-recreated'))
    expect(await d.ok(`/clusters/${a}/backup`)).toMatchObject({ created: true, revision: '2' })
  })

  test('run on a schedule for every configured cluster, even with auth enabled', async () => {
    const { BACKUPS, files } = bucket()
    const d = new Deployment({ QUORATE_ROOT_PASSWORD: PASSWORD }, REMOTE_ORIGIN)
    const [a, b] = [uniqueName(), uniqueName()]
    for (const name of ['default', a, b]) await d.ok(`/clusters/${name}`, {}, OWNER)
    const now = new Date('2026-11-21T10:00:00Z')
    const env = { BACKUPS, QUORATE_BACKUP_CLUSTERS: `default, ${a},${b}` }
    await scheduledBackups(env, (target) => d.client(target), now)
    expect([...files.keys()].map((name) => name.split('/')[0]).sort()).toEqual(
      ['_clusters', 'default', a, b].sort(),
    )
    // The order rotates, in case a run has time for only one cluster.
    const first = new Set<string | undefined>()
    for (const day of [22, 23, 24]) {
      files.clear()
      const time = new Date(`2026-11-${day}T10:00:00Z`)
      await scheduledBackups(env, (target) => d.client(target), time)
      first.add([...files.keys()][0]?.split('/')[0])
    }
    expect(first).toEqual(new Set(['default', a, b]))
    await d.ok(`/clusters/${b}`, {}, OWNER, 'DELETE')
    await expect(scheduledBackups(env, (target) => d.client(target), now)).rejects.toThrow(
      `backup failed for ${b}`,
    )
  })
})

describe('the list of clusters', () => {
  const lists = (files: Map<string, Uint8Array>) =>
    [...files.keys()].filter((name) => name.startsWith('_clusters/'))

  test('is backed up with the default cluster, and is enough to rebuild a deployment', async () => {
    const { BACKUPS } = bucket()
    const env = { BACKUPS, QUORATE_ROOT_PASSWORD: PASSWORD }
    const lost = new Deployment(env, REMOTE_ORIGIN)
    const name = uniqueName()
    const path = `/clusters/${name}`
    await lost.ok('/clusters/default', {}, OWNER)
    const created = await lost.ok(path, { members: ['a'], regions: ['weur'] }, OWNER)
    await lost.ok(`${path}/v3/kv/put`, key('k1'), await login(lost, name))
    const named = await lost.ok(`${path}/backup`, {}, OWNER)
    const { key: from } = await lost.ok('/backup', {}, OWNER)
    expect(named.key).toContain(`-${BigInt(String(created.id)).toString(16)}.db`)
    const headers = await login(lost, 'default')
    expect((await lost.fetch(`/backups/clusters?from=${from}`, { headers })).status).toBe(401)

    const d = new Deployment(env, REMOTE_ORIGIN, new Cluster({ created: false, seed: 2 }))
    d.ports.forget(name)
    expect(await d.ok(`/backups/clusters?from=${from}`, {}, OWNER, 'GET')).toMatchObject({
      clusters: [{ name: 'default' }, created],
    })
    await d.ok(`/clusters/default/restore?from=${from}`, {}, OWNER)
    expect(await d.ok(`${path}/backups`, {}, OWNER, 'GET')).toMatchObject({ backups: [named.key] })
    const restore = `${path}/restore?from=${named.key}&members=a&regions=weur`
    await d.ok(restore, {}, OWNER)
    expect(await d.keys(path, await login(d, name))).toEqual(['k1'])
    const again = await d.post(restore, {}, OWNER)
    expect(again.headers.get('quorate-reason')).toBe('clusterExists')
  })

  test('follows each change, is deleted with its backup, and is rewritten if missing', async () => {
    const { BACKUPS, files } = bucket()
    const d = Deployment.single({ BACKUPS, QUORATE_BACKUP_KEEP: '1' })
    const first = await d.ok('/backup')
    const name = uniqueName()
    await d.ok(`/clusters/${name}`)
    const second = await d.ok('/backup')
    expect(lists(files)).toHaveLength(1)
    expect((await d.fetch(`/backups/clusters?from=${first.key}`)).status).toBe(404)
    files.delete(lists(files)[0] ?? '')
    expect(await d.ok('/backup')).toMatchObject({ created: false })
    expect(await d.ok(`/backups/clusters?from=${second.key}`, {}, {}, 'GET')).toMatchObject({
      clusters: [{ name: 'default' }, { name }],
    })
    for (const from of ['', 'default/../x'])
      expect((await d.fetch(`/backups/clusters?from=${from}`)).status).toBe(400)
  })
})

describe('a backup', () => {
  test('includes every acknowledged write, even if the first member tried is behind', async () => {
    const { BACKUPS } = bucket()
    const d = new Deployment({ BACKUPS })
    const name = uniqueName()
    await d.ok(`/clusters/${name}`)
    await d.ok(`/clusters/${name}/v3/kv/put`, key('k1'))
    const first = await d.ok(`/clusters/${name}/backup`)
    const members = readList(d.cluster, name).clusters.flatMap((record) =>
      membersOf(d.cluster, record),
    )
    // The edge tries m1 first, unaware that it is partitioned.
    const [m1, ...others] = members
    m1?.partition(others)
    d.cluster.run(5000)
    others[0]?.put('k2')
    const behind = m1?.inspection?.revision
    const second = await d.ok(`/clusters/${name}/backup`)
    expect([first.revision, behind, second.revision]).toEqual(['2', 2, '3'])
    expect(second.created).toBe(true)
  })

  test('does not wake the cluster if nothing has changed since the last backup', async () => {
    const { BACKUPS } = bucket()
    const d = new Deployment({ BACKUPS })
    const name = uniqueName()
    await d.ok(`/clusters/${name}`)
    const { key: firstKey } = await d.ok(`/clusters/${name}/backup`)
    d.cluster.sleep(30_000)
    const { wakes } = d.cluster
    expect(await d.ok(`/clusters/${name}/backup`)).toMatchObject({ key: firstKey, created: false })
    expect(d.cluster.wakes).toBe(wakes)
    expect(d.cluster.asleep).toBe(true)
  })

  test('is kept over an older backup from the same second', async () => {
    const { BACKUPS, files } = bucket()
    const d = new Deployment({ BACKUPS, QUORATE_BACKUP_KEEP: '1' })
    const name = uniqueName()
    await d.ok(`/clusters/${name}`)
    // In string order, r10 sorts before r9.
    for (let i = 2; i <= 9; i++) await d.ok(`/clusters/${name}/v3/kv/put`, key(`k${i}`))
    for (const revision of ['9', '10', '11']) {
      expect(await d.ok(`/clusters/${name}/backup`)).toMatchObject({ created: true, revision })
      expect([...files.keys()]).toEqual([expect.stringContaining(`-r${revision}-`)])
      await d.ok(`/clusters/${name}/v3/kv/put`, key('k'))
    }
  })

  test('with the latest state is kept, even if another has a later timestamp', async () => {
    const { BACKUPS, files } = bucket()
    const d = new Deployment({ BACKUPS, QUORATE_BACKUP_KEEP: '1' })
    const name = uniqueName()
    await d.ok(`/clusters/${name}`)
    const { key: firstKey } = await d.ok(`/clusters/${name}/backup`)
    // Simulate a backup whose quorum round was slow, so that another started in the meantime.
    const latest = String(firstKey)
      .replace(/-i\d+-/, '-i900-')
      .replace(/\/\d{4}/, '/2020')
    files.set(latest, files.get(String(firstKey)) ?? new Uint8Array(0))
    await d.ok(`/clusters/${name}/v3/kv/put`, key('k'))
    const { removed } = await d.ok(`/clusters/${name}/backup`)
    expect(removed).toEqual([firstKey])
    expect([...files.keys()]).toContain(latest)
  })

  test.each([
    ['2', 2],
    ['all', 21],
    ['9999999', 21],
    ['', 14],
  ])('with QUORATE_BACKUP_KEEP="%s" leaves %i backups', async (keep, kept) => {
    const { BACKUPS, files } = bucket()
    const d = new Deployment({ BACKUPS, QUORATE_BACKUP_KEEP: keep })
    const name = uniqueName()
    await d.ok(`/clusters/${name}`)
    for (let day = 10; day < 30; day++)
      files.set(`${name}/200001${day}T030000Z-r1-i1-a.db`, new Uint8Array(32))
    await d.ok(`/clusters/${name}/backup`)
    expect(files.size).toBe(kept)
  })

  test('is listed last if it is the newest, whatever else is in the bucket', async () => {
    const { BACKUPS, files } = bucket()
    const d = new Deployment({ BACKUPS })
    const name = uniqueName()
    await d.ok(`/clusters/${name}`)
    const keys = ['notes.txt', '20000110T030000Z-r9-i9-a.db', '20000110T030000Z-r10-i10-a.db']
    for (const key of keys.toReversed()) files.set(`${name}/${key}`, new Uint8Array(32))
    const { backups } = await d.ok(`/clusters/${name}/backups`, {}, {}, 'GET')
    expect(backups).toEqual(keys.map((key) => `${name}/${key}`))
  })

  test('that was truncated by a crash is removed and does not count as current', async () => {
    const { BACKUPS, files } = bucket()
    const d = new Deployment({ BACKUPS })
    const name = uniqueName()
    await d.ok(`/clusters/${name}`)
    const { key: original } = await d.ok(`/clusters/${name}/backup`)
    const later = String(original).replace(/\d{8}T/, '20990101T')
    files.set(later, files.get(String(original))?.subarray(0, 4096) ?? new Uint8Array(0))
    expect(await d.ok(`/clusters/${name}/backup`)).toMatchObject({
      created: true,
      removed: [later],
    })
    expect([...files.values()].every((file) => file.length % 512 === 32)).toBe(true)
  })

  test('retries transient bucket errors and reports persistent ones', async () => {
    const { BACKUPS, files } = bucket()
    const d = new Deployment({ BACKUPS })
    const name = uniqueName()
    await d.ok(`/clusters/${name}`)
    let failures = 2
    const { list, put } = BACKUPS
    let shouldFail = false
    Object.assign(BACKUPS, {
      put: async (name: string, file: ReadableStream<Uint8Array>) => {
        shouldFail = !shouldFail
        if (!shouldFail) return put.call(BACKUPS, name, file)
        await file.getReader().read()
        throw new Error('we encountered an internal error')
      },
      list: (options: R2ListOptions) => {
        if (failures-- > 0) throw new Error('we encountered an internal error')
        return list.call(BACKUPS, options)
      },
    })
    expect(await d.ok(`/clusters/${name}/backup`)).toMatchObject({ created: true })
    failures = Number.POSITIVE_INFINITY
    expect(await d.json('POST', `/clusters/${name}/backup`)).toMatchObject([
      503,
      { message: 'quorate: backup bucket error: we encountered an internal error' },
    ])
    expect(files.size).toBe(1)
  })
})

describe('a client certificate', () => {
  test('identifies the user of that name in every cluster', async () => {
    const d = new Deployment(
      { QUORATE_ROOT_PASSWORD: PASSWORD, QUORATE_CLIENT_CERT_AUTH: 'true' },
      REMOTE_ORIGIN,
    )
    const [a, b] = [uniqueName(), uniqueName()]
    for (const name of ['default', a, b]) await d.ok(`/clusters/${name}`, {}, OWNER)
    await d.ok(`/clusters/${a}/v3/auth/user/add`, { name: 'ann', password: 'x' }, await login(d, a))
    const certificate = (CN: string): object => ({
      tlsClientAuth: {
        certPresented: '1',
        certVerified: 'SUCCESS',
        certRevoked: '0',
        certSubjectDNRFC2253: `CN=${CN}`,
      },
    })
    const users = async (prefix: string): Promise<[number, Json]> =>
      d.json('POST', `${prefix}/v3/auth/user/list`, {})
    d.cf = certificate('root')
    expect(await users('')).toMatchObject([200, { users: ['root'] }])
    expect(await users(`/clusters/${a}`)).toMatchObject([200, { users: ['ann', 'root'] }])
    expect(await users(`/clusters/${b}`)).toMatchObject([200, { users: ['root'] }])
    d.cf = certificate('ann')
    expect(await users(`/clusters/${a}`)).toMatchObject([
      403,
      { message: 'etcdserver: permission denied' },
    ])
    expect(await users(`/clusters/${b}`)).toMatchObject([
      403,
      { message: 'etcdserver: permission denied' },
    ])
  })
})

describe("a tenant's admin", () => {
  /**
   * Returns a deployment that requires authentication, a named cluster, and that cluster's root
   * token.
   */
  async function tenant(keep = '') {
    const { BACKUPS, files } = bucket()
    const env = { BACKUPS, QUORATE_ROOT_PASSWORD: PASSWORD, QUORATE_BACKUP_KEEP: keep }
    const d = new Deployment(env, REMOTE_ORIGIN)
    const name = uniqueName()
    for (const entry of ['default', name]) await d.ok(`/clusters/${entry}`, {}, OWNER)
    const admin = await login(d, name)
    const path = `/clusters/${name}`
    const backUp = async (headers: Record<string, string>) => {
      await d.ok(`${path}/v3/kv/put`, key('k'), admin)
      return d.json('POST', `${path}/backup`, {}, headers)
    }
    return { d, BACKUPS, files, name, path, admin, backUp }
  }

  async function hasRootPasswordHash(d: Deployment, name: string): Promise<boolean> {
    const response = await d.fetch(`/clusters/${name}/snapshot`, { headers: await login(d, name) })
    expect(response.status).toBe(200)
    const file = Buffer.from(await response.arrayBuffer()).toString('latin1')
    return [...file.matchAll(/\$pbkdf2-sha256\$i=(\d+)\$([\w+/]+)\$([\w+/]{43})/g)].some(
      ([, rounds, salt = '', hash = '']) =>
        cheapPbkdf2(PASSWORD, Buffer.from(salt, 'base64'), Number(rounds)).equals(
          Buffer.from(hash, 'base64'),
        ),
    )
  }

  test("finds no hash of the deployment's root password in a snapshot, even after a restore", async () => {
    const { d, name } = await tenant()
    expect(await hasRootPasswordHash(d, 'default')).toBe(false)
    expect(await hasRootPasswordHash(d, name)).toBe(false)
    // Changing the password stores a hash.
    const change = { name: 'root', password: PASSWORD }
    await d.ok('/v3/auth/user/changepw', change, await login(d, 'default'))
    expect(await hasRootPasswordHash(d, 'default')).toBe(true)
    for (const source of ['default', name]) {
      const { key: from } = await d.ok(`/clusters/${source}/backup`, {}, await login(d, source))
      const copy = uniqueName()
      await d.ok(`/clusters/${copy}/restore?from=${from}`, {}, OWNER)
      expect(await hasRootPasswordHash(d, copy)).toBe(false)
    }
  })

  test("cannot test guesses at the deployment's root password through another user", async () => {
    const { d, path, admin } = await tenant()
    await d.ok(`${path}/v3/auth/user/add`, { name: 'ann', password: 'x' }, admin)
    const hashedPassword = b64('$quorate-owner$')
    await d.ok(`${path}/v3/auth/user/changepw`, { name: 'ann', hashedPassword }, admin)
    for (const body of [
      { name: 'ann', password: PASSWORD },
      { name: 'root', password: 'x' },
    ])
      expect(await d.errorMessage(`${path}/v3/auth/authenticate`, body)).toMatch(
        'authentication failed',
      )
  })

  test.each(['2', '0'])(
    'cannot evict or accumulate backups with QUORATE_BACKUP_KEEP=%s',
    async (keep) => {
      const { files, admin, backUp } = await tenant(keep)
      const limit = Number(keep) || 14
      const keys = [(await backUp(OWNER))[1].key]
      for (let i = 0; i < limit; i++) keys.push((await backUp(admin))[1].key)
      expect(await backUp(admin)).toMatchObject([
        429,
        { message: expect.stringMatching(/too many backups/) },
      ])
      expect([...files.keys()]).toEqual(keys)
      expect(await backUp(OWNER)).toMatchObject([200, { created: true, removed: [] }])
    },
  )

  test('replaces old admin backups one at a time', async () => {
    const { files, name, admin, backUp } = await tenant('2')
    const old = [10, 11].map((day) => `${name}/200001${day}T030000Z-r1-i1-a.admin.db`)
    for (const entry of old) files.set(entry, new Uint8Array(32))
    expect(await backUp(admin)).toMatchObject([200, { removed: [old[0]] }])
    expect((await backUp(admin))[0]).toBe(429)
  })

  test.each([
    [ADMIN_BACKUP_MIN_AGE_MS, ADMIN_BACKUP_INTERVAL_MS, 200],
    [ADMIN_BACKUP_MIN_AGE_MS - 3_600_000, ADMIN_BACKUP_INTERVAL_MS, 429],
    [ADMIN_BACKUP_MIN_AGE_MS, ADMIN_BACKUP_INTERVAL_MS - 3_600_000, 429],
  ])('with backups that are %i and %i ms old gets %i', async (oldest, newest, status) => {
    const { files, name, admin, backUp } = await tenant('2')
    for (const age of [oldest, newest]) {
      const time = new Date(Date.now() - age).toISOString().replace(/[-:]|\.\d+/g, '')
      files.set(`${name}/${time}-r1-i1-a.admin.db`, new Uint8Array(32))
    }
    expect((await backUp(admin))[0]).toBe(status)
  })

  test('is authenticated before the bucket is accessed', async () => {
    const { d, BACKUPS, path, admin } = await tenant()
    const ann = { name: 'ann', password: 'x' }
    await d.ok(`${path}/v3/auth/user/add`, ann, admin)
    const { token } = await d.ok(`${path}/v3/auth/authenticate`, ann)
    const spies = (['list', 'head', 'get'] as const).map((method) => vi.spyOn(BACKUPS, method))
    for (const authorization of ['abcdefghijklmnop.1', String(token)])
      for (const cluster of [path, '/clusters/none'])
        for (const [method, rest] of [
          ['POST', 'backup'],
          ['GET', 'backups'],
          ['POST', 'restore?from=a/b'],
        ] as const) {
          const [status] = await d.json(method, `${cluster}/${rest}`, undefined, { authorization })
          expect([401, 403]).toContain(status)
        }
    for (const spy of spies) expect(spy).not.toHaveBeenCalled()
  })
})
