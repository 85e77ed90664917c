/** How the edge routes cache refreshes around members that cannot serve them as fresh. */
import { expect, test, vi } from 'vitest'
import { Method } from '../../../src/worker/context/contract.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, type Json, withToken } from '../deployment.ts'

useJumpingClock()
useCheapHashing()

const REFRESH = { key: b64('k'), serializable: true, quorate_cache: {} }

/** Returns whether the key was found and stale, and the members that were asked, in order. */
async function refresh(d: Deployment, headers = {}) {
  d.sent.length = 0
  const { kvs, quorate_cache } = await d.ok('/v3/kv/range', REFRESH, headers)
  const asked = d.sent.flatMap((b) => (b.methods.includes(Method.RANGE) ? [b.object.at(-1)] : []))
  return { found: kvs !== undefined, stale: (quorate_cache as Json).stale ?? false, asked }
}

test('another member serves the refresh, and the edge remembers that for refreshes only', async () => {
  const d = new Deployment()
  d.cluster.sleep()
  d.cluster.m1.partition()
  d.cluster.m2.put('k')
  expect(await refresh(d)).toEqual({ found: true, stale: false, asked: ['1', '2'] })
  expect((await refresh(d)).asked).not.toContain('1')
})

test('without a quorum, the data is marked stale, and later refreshes ask one member', async () => {
  const d = new Deployment()
  d.cluster.m1.put('k')
  d.cluster.sleep()
  for (const member of d.cluster.members) member.partition()
  const first = await refresh(d)
  expect([first.found, first.stale, first.asked.toSorted()]).toEqual([true, true, ['1', '2', '3']])
  expect(await refresh(d)).toMatchObject({ found: true, stale: true, asked: { length: 1 } })
})

test('members that are down are tried once, and leave time to return the stale data', async () => {
  const d = new Deployment()
  d.cluster.m1.put('k')
  d.cluster.sleep()
  d.cluster.m1.partition()
  d.unreachable.add('default/m2')
  d.hanging.add('default/m3')
  const startedAt = Date.now()
  expect(await refresh(d)).toMatchObject({ found: true, stale: true, asked: ['1', '2'] })
  expect(Date.now() - startedAt).toBeLessThanOrEqual(4500)
})

test('an overloaded second member does not hide the stale data', async () => {
  const d = new Deployment()
  d.cluster.sleep()
  d.cluster.m1.partition()
  d.deliver = async (member, calls) =>
    calls.map((call) =>
      member === d.cluster.m1 ? member.relay(call) : { code: 14, reason: 'tooManyRequests' },
    )
  expect(await refresh(d)).toMatchObject({ stale: true, asked: ['1', '2'] })
})

test('a stale member has the last word on permissions only if no member is fresh', async () => {
  const d = new Deployment()
  await d.ok('/v3/auth/user/add', { name: 'root', password: 'pw' })
  await d.ok('/v3/auth/user/grant', { user: 'root', role: 'root' })
  await d.ok('/v3/auth/enable')
  const root = await d.login('root', 'pw')
  const asRoot = (path: string, body: object) => d.ok(`/v3/auth/${path}`, body, withToken(root))
  await asRoot('user/add', { name: 'ann', password: 'pw' })
  await asRoot('role/add', { name: 'reader' })
  await asRoot('user/grant', { user: 'ann', role: 'reader' })
  const ann = withToken(await d.login('ann', 'pw'))
  d.cluster.sleep()
  d.cluster.m1.partition()
  d.unreachable.add('default/m2').add('default/m3')
  expect((await d.post('/v3/kv/range', REFRESH, ann)).status).toBe(403)
  d.unreachable.clear()
  await asRoot('role/grant', { name: 'reader', perm: { key: b64('k') } })
  vi.setSystemTime(Date.now() + 3_600_000)
  expect(await refresh(d, ann)).toMatchObject({ stale: false, asked: ['1', '2'] })
})
