/**
 * Follows the procedure in docs/guides/operations.md for recovering from a CORRUPT alarm, as an
 * operator who has only a password because every token has expired.
 */
// @module-tag slow
import { describe, expect, test } from 'vitest'
import { TOKEN_TTL_MS } from '../../../src/limits.ts'
import '../../harness/digest.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, type Json, LOCAL_ORIGIN, REMOTE_ORIGIN } from '../deployment.ts'

useCheapHashing()
useJumpingClock()

let n = 0
const PASSWORD = 'the admin:s own pässword'
const ADMIN = { authorization: `Basic ${Buffer.from(`root:${PASSWORD}`).toString('base64')}` }
const CORRUPT = 'etcdserver: corrupt cluster'
const key = { key: b64('k1') }
const otherKey = { key: b64('k2') }

async function login(d: Deployment, prefix: string): Promise<Record<string, string>> {
  const { token } = await d.ok(`${prefix}/v3/auth/authenticate`, {
    name: 'root',
    password: PASSWORD,
  })
  return { authorization: String(token) }
}

/**
 * Creates a cluster with auth enabled and one key, raises CORRUPT for its third member, and lets
 * all tokens expire.
 */
async function createCorruptCluster(d: Deployment, authRequired: boolean) {
  const name = `corrupt-${++n}`
  const prefix = `/clusters/${name}`
  await d.ok(prefix, {}, authRequired ? ADMIN : {})
  if (!authRequired) {
    await d.ok(`${prefix}/v3/auth/user/add`, { name: 'root', password: PASSWORD })
    await d.ok(`${prefix}/v3/auth/user/grant`, { user: 'root', role: 'root' })
    await d.ok(`${prefix}/v3/auth/enable`)
  }
  const token = await login(d, prefix)
  await d.ok(`${prefix}/v3/kv/put`, { ...key, value: b64('v') }, token)
  const third = (await members(d, prefix, token)).find((m) => m.name === 'm3')?.ID
  await d.ok(
    `${prefix}/v3/maintenance/alarm`,
    { action: 'ACTIVATE', memberID: third, alarm: 'CORRUPT' },
    token,
  )
  d.cluster.run(TOKEN_TTL_MS + 60_000)
  expect(await d.errorMessage(`${prefix}/v3/kv/range`, key, token)).toBe(
    'etcdserver: invalid auth token',
  )
  return { prefix, third }
}

async function members(d: Deployment, prefix: string, token: Record<string, string>) {
  const { members } = await d.ok(`${prefix}/v3/cluster/member/list`, { linearizable: true }, token)
  return members as { readonly name?: string; readonly ID: string }[]
}

describe.each([
  ['protected', true, { QUORATE_ROOT_PASSWORD: PASSWORD }, REMOTE_ORIGIN],
  ['open', false, {}, LOCAL_ORIGIN],
] as const)(
  'a CORRUPT cluster with auth enabled and all tokens expired (%s deployment)',
  (_, authRequired, env, host) => {
    test('can be repaired by the steps in docs/guides/operations.md', async () => {
      const d = new Deployment(env, host)
      const { prefix, third } = await createCorruptCluster(d, authRequired)
      const root = await login(d, prefix)
      expect(await d.ok(`${prefix}/v3/maintenance/alarm`, { action: 'GET' }, root)).toMatchObject({
        alarms: [{ memberID: third, alarm: 'CORRUPT' }],
      })
      expect(await d.ok(`${prefix}/v3/kv/range`, key, root)).toMatchObject({ count: '1' })
      expect(await d.errorMessage(`${prefix}/v3/kv/put`, key, root)).toBe(CORRUPT)
      const snapshot = await d.fetch(`${prefix}/snapshot`, { headers: root })
      expect(snapshot.status).toBe(200)
      expect((await snapshot.arrayBuffer()).byteLength % 512).toBe(32)
      await d.ok(`${prefix}/v3/cluster/member/remove`, { ID: third }, root)
      await d.ok(`${prefix}/v3/cluster/member/add`, { peerURLs: ['http://m4.enam:2380'] }, root)
      for (let i = 0; i < 50 && !(await members(d, prefix, root)).some((m) => m.name === 'm4'); i++)
        d.cluster.run(200)
      expect((await members(d, prefix, root)).map((m) => m.name).sort()).toEqual(['m1', 'm2', 'm4'])
      await d.ok(
        `${prefix}/v3/maintenance/alarm`,
        { action: 'DEACTIVATE', memberID: third, alarm: 'CORRUPT' },
        root,
      )
      await d.ok(`${prefix}/v3/kv/put`, { ...otherKey, value: b64('v') }, root)
      expect(await d.keys(prefix, root)).toEqual(['k1', 'k2'])
    })

    test('still allows logins and auth changes', async () => {
      const d = new Deployment(env, host)
      const { prefix } = await createCorruptCluster(d, authRequired)
      const root = await login(d, prefix)
      const calls: readonly (readonly [string, Json])[] = [
        ['user/add', { name: 'ann', password: 'p' }],
        ['user/changepw', { name: 'ann', password: 'q' }],
        ['role/add', { name: 'r' }],
        ['role/grant', { name: 'r', perm: { permType: 'READ', ...key } }],
        ['user/grant', { user: 'ann', role: 'r' }],
      ]
      for (const [call, body] of calls) await d.ok(`${prefix}/v3/auth/${call}`, body, root)
      const { token } = await d.ok(`${prefix}/v3/auth/authenticate`, { name: 'ann', password: 'q' })
      const ann = { authorization: String(token) }
      expect(await d.ok(`${prefix}/v3/kv/range`, key, ann)).toMatchObject({ count: '1' })
      // As in etcd, the alarm takes precedence over her missing write permission.
      expect(await d.errorMessage(`${prefix}/v3/kv/put`, key, ann)).toBe(CORRUPT)
      for (const [call, body] of [
        ['user/revoke', { name: 'ann', role: 'r' }],
        ['role/revoke', { role: 'r', ...key }],
        ['role/delete', { role: 'r' }],
        ['user/delete', { name: 'ann' }],
        ['disable', {}],
      ] as const)
        await d.ok(`${prefix}/v3/auth/${call}`, body, root)
    })
  },
)
