/** Settled writes against real servers. ../settle.test.ts checks the timing. */
import { expect, onTestFinished, test } from 'vitest'
import { connect, SettleError } from '../../src/index.ts'
import { SetCacheLifetime } from '../../src/rpc.ts'
import { startEtcd, targets } from './servers.ts'

test.concurrent.for(targets.filter(({ name }) => name === 'Quorate'))(
  "another client's cache sees a write that was settled over $transport",
  async ({ start, options }) => {
    const { url } = await start()
    using writer = connect({ url, ...options })
    await writer.call(SetCacheLifetime, { lifetime_ms: 1000 })
    const cache = connect({ url, session: false }).cached('flags/')
    expect(await cache.get('flags/a')).toBeNull()
    await writer.put('flags/a', 'on', { settle: true })
    expect(await cache.get('flags/a').text()).toBe('on')
    await writer.delete({ prefix: 'flags/' }, { settle: true })
    expect(await cache.get('flags/a')).toBeNull()
  },
)

test('etcd commits the write, and the error says so', async () => {
  const { url, stop } = await startEtcd()
  onTestFinished(stop)
  const q = connect({ url })
  const error = await q.put('a', 'on', { settle: true }).catch((thrown: unknown) => thrown)
  expect(error).toBeInstanceOf(SettleError)
  expect(String(error)).toMatch(/is committed.*does not support settling/)
  expect(await q.get('a').text()).toBe('on')
})
