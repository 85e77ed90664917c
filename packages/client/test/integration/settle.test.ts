/** Settled writes against real servers. ../settle.test.ts checks the timing. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { start, temporaryDir, waitForUrl } from '../../../../test/harness/processes.ts'
import { injectFault } from '../../../../test/harness/strict.ts'
import { connect, SettleError } from '../../src/index.ts'
import { MemberList, SetCacheLifetime } from '../../src/rpc.ts'
import { connectVia } from '../connect-via.ts'
import { startEtcd, targets } from './servers.ts'

// This test waits for about half a minute, so it starts first.
test.concurrent('a write settles without a member that is cut off, whose old value is then stale', async ({
  expect,
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const args = ['--separate', '--port', '0', '--data-dir', dir, '--replicas', 'oc']
  const env = { QUORATE_ROOT_PASSWORD: 'correct-horse' }
  const url = await waitForUrl(start(args, { direct: true, env }))
  const root = { username: 'root', password: env.QUORATE_ROOT_PASSWORD }
  const q = connect({ url, ...root })
  const names = async () => (await q.call(MemberList, {})).members.map(({ name }) => name)
  await expect.poll(names).toContain('replica-oc')
  // A member's own port still reaches it during a partition.
  const [, , m3] = JSON.parse(readFileSync(join(dir, 'members.json'), 'utf8'))
  const cache = connect({ url: m3.url, ...root }).cached('flags/')
  const read = async () => {
    const { entries, stale } = await cache.snapshot()
    return { value: entries.get('flags/a')?.text(), stale }
  }
  await q.put('flags/a', 'on')
  await expect.poll(read).toEqual({ value: 'on', stale: false })

  await injectFault(dir, 'c m3')
  const { unconfirmed } = await q.put('flags/a', 'off', { settle: true })
  expect([unconfirmed, await read()]).toEqual([['m3'], { value: 'on', stale: true }])
  await injectFault(dir, 'r')
  await expect.poll(read).toEqual({ value: 'off', stale: false })
})

test.concurrent.for(targets.filter(({ name }) => name === 'Quorate'))(
  "another client's cache sees a write that was settled over $transport",
  async ({ start, options }) => {
    const { url } = await start()
    using writer = connectVia({ url, ...options })
    await writer.call(SetCacheLifetime, { lifetime_ms: 1000 })
    const cache = connect({ url }).cached('flags/')
    expect(await cache.get('flags/a')).toBeNull()
    await writer.put('flags/a', 'on', { settle: true })
    expect(await cache.get('flags/a').text()).toBe('on')
    await writer.delete({ prefix: 'flags/' }, { settle: true })
    expect(await cache.get('flags/a')).toBeNull()
  },
)

test.concurrent('etcd commits the write, and the error says so', async ({ onTestFinished }) => {
  const { url, stop } = await startEtcd()
  onTestFinished(stop)
  const q = connect({ url })
  const error = await q.put('a', 'on', { settle: true }).catch((thrown: unknown) => thrown)
  expect(error).toBeInstanceOf(SettleError)
  expect(String(error)).toMatch(/is committed.*does not support settling/)
  expect(await q.get('a').text()).toBe('on')
})
