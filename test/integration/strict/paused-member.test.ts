import { expect, onTestFinished, test } from 'vitest'
import { connect } from '../../../packages/client/src/index.ts'
import { startStrict } from '../../harness/strict.ts'

const PASSWORD = 'a long enough root password'

test('cached reads see a settled write while the nearest member is paused', async () => {
  const args = ['--regions', 'enam,weur,wnam', '--rtt', 'world:wnam']
  const env = { QUORATE_ROOT_PASSWORD: PASSWORD }
  const { url, inject } = await startStrict(onTestFinished, args, env)
  const headers = { authorization: `Basic ${btoa(`root:${PASSWORD}`)}` }
  expect((await fetch(`${url}/clusters/default`, { method: 'POST', headers })).ok).toBe(true)
  const q = connect({ url, username: 'root', password: PASSWORD })
  const value = async (cache: ReturnType<typeof q.cached>) => {
    const { entries, stale } = await cache.snapshot()
    return { value: entries.get('shop/checkout')?.text(), stale }
  }
  await q.put('shop/checkout', 'on')
  const quiet = q.cached('shop/')
  await expect.poll(() => value(quiet), { timeout: 30_000 }).toEqual({ value: 'on', stale: false })
  await q.put('shop/checkout', 'off', { settle: true })

  await inject('p m3')
  const withFallback = q.cached('shop/', { fallback: { checkout: 'on' } })
  const off = { value: 'off', stale: false }
  expect(await Promise.all([value(quiet), value(withFallback)])).toEqual([off, off])
})
