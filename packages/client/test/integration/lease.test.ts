/**
 * Leases against real servers. They expire in real time, so all tests run concurrently.
 * ../lease.test.ts checks the client's exact timing.
 */
import { afterAll, beforeAll, describe, test, vi } from 'vitest'
import type { Client } from '../../src/index.ts'
import { LeaseGrant, LeaseTimeToLive } from '../../src/rpc.ts'
import { connectVia } from '../connect-via.ts'
import { type Server, targets } from './servers.ts'
import { Wire } from './wire.ts'

vi.setConfig({ maxConcurrency: 20 })

/** The lease TTL in seconds. A lease is lost if a busy machine stalls for two thirds of this. */
const TTL = 8

describe.concurrent.each(targets)('$name via $transport', ({ start, options }) => {
  let server: Server
  let q: Client
  beforeAll(async () => {
    server = await start()
    q = connectVia({ url: server.url, ...options })
  })
  afterAll(() => {
    q.close()
    return server.stop()
  })

  /** Attaches a key to a lease, and resolves when the server deletes it. */
  async function expiryOf(key: string, lease: bigint): Promise<void> {
    const { revision } = await q.put(key, '', { lease })
    for await (const _ of await q.watch(key, { startRevision: revision, only: 'delete' })) return
  }

  /** Resolves when all leases that exist now would have expired without keepalives. */
  async function oneTTL(key: string): Promise<void> {
    const { ID } = await q.call(LeaseGrant, { TTL: BigInt(TTL) })
    await expiryOf(key, ID)
  }

  test('a lease outlives its TTL, and revoking it deletes its keys', async ({ expect }) => {
    const lease = await q.lease(TTL)
    await q.put('servers/a', 'up', { lease })
    await oneTTL('timers/outlives')
    expect((await q.get('servers/a'))?.lease).toBe(lease.id)
    await lease.revoke()
    expect(await q.get('servers/a')).toBeNull()
    // Revoking is idempotent.
    await lease.revoke()
    expect(lease.lost.aborted).toBe(false)
  })

  test('a partitioned client reports the loss before the server deletes the keys', async ({
    expect,
    onTestFinished,
  }) => {
    const wire = await Wire.to(server.url)
    onTestFinished(() => wire.close())
    const remote = connectVia({ url: wire.url, ...options })
    onTestFinished(() => remote.close())
    await remote.get('held')
    // The client counts from when it sends the grant, the server from when it receives it.
    wire.lag = 2000
    const { id, lost } = await remote.lease(TTL - 2, { timeout: 60_000 })
    wire.state = 'silent'
    await expiryOf('held', id)
    expect(lost.aborted).toBe(true)
  })

  test('a lease survives connections that keep breaking', async ({ expect, onTestFinished }) => {
    const wire = await Wire.to(server.url)
    onTestFinished(() => wire.close())
    const remote = connectVia({ url: wire.url, ...options })
    onTestFinished(() => remote.close())
    await using lease = await remote.lease(TTL)
    const cuts = setInterval(() => wire.cut(), 2000)
    onTestFinished(() => clearInterval(cuts))
    const loseOneResponse = async () => {
      wire.state = 'dropResponses'
      await expect.poll(() => wire.losses).toBeGreaterThan(0)
      wire.state = 'open'
    }
    await Promise.all([oneTTL('timers/survives'), loseOneResponse()])
    expect(lease.lost.aborted).toBe(false)
    expect((await q.call(LeaseTimeToLive, { ID: lease.id })).TTL).toBeGreaterThan(0n)
  })

  test('closing a client stops its keepalives, watches and lock waits', async ({ expect }) => {
    const closing = connectVia({ url: server.url, ...options })
    const lease = await closing.lease(TTL)
    await closing.put('closing/a', '1', { lease })
    const mirror = await closing.mirror('closing/')
    const watcher = await closing.watch('closing/b')
    const read = async (changes: AsyncIterable<unknown>) => {
      for await (const _ of changes);
    }
    const ends = [read(watcher), read(closing.election('closing/leader').observe())]
    const contended = q.lock('closing/lock').then(async (lock) => {
      const next = closing.lock('closing/lock')
      next.catch(() => {})
      await expect.poll(() => q.count({ prefix: 'closing/lock/' })).toBe(2)
      return { lock, next }
    })
    const { lock, next } = await contended
    closing.close()
    await Promise.all(ends)
    await expect(next).rejects.toMatchObject({ code: 'CANCELLED' })
    await lock.release()
    expect([lease.lost.aborted, mirror.ended.aborted]).toEqual([true, true])
    await expect.poll(() => q.get('closing/a')).toBeNull()
  })
})
