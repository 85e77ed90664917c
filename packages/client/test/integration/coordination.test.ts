/** Locks, elections and software transactional memory (`stm`). */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { bytes } from '../../../../test/harness/encoding.ts'
import { type Client, connect, op } from '../../src/index.ts'
import { LeaseRevoke, Lock } from '../../src/rpc.ts'
import { connectVia } from '../connect-via.ts'
import { type Server, targets } from './servers.ts'

describe.each(targets)('$name via $transport', ({ start, options }) => {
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

  describe('a lock', () => {
    test('has one holder at a time, in arrival order', async () => {
      const order: number[] = []
      const fences: bigint[] = []
      let holders = 0
      const contend = async (i: number) => {
        await using lock = await q.lock('one')
        expect(++holders).toBe(1)
        order.push(i)
        fences.push(lock.fence)
        // Hold the lock for a round trip, which gives a second holder time to show up.
        await q.put('one-holder', String(i))
        holders--
      }
      const first = await q.lock('one')
      const contenders: Promise<void>[] = []
      for (let i = 0; i < 6; i++) {
        contenders.push(contend(i))
        await expect.poll(() => q.count({ prefix: 'one/' })).toBe(i + 2)
      }
      await first.release()
      await Promise.all(contenders)
      expect(order).toEqual([0, 1, 2, 3, 4, 5])
      expect(fences).toEqual([...fences].sort((a, b) => Number(a - b)))
    })

    test('fences off writes from a holder that has lost it', async () => {
      const lock = await q.lock('guarded')
      await q.put('report', '1', { if: lock.guard() })
      // Simulate a long pause: the lease is gone, but its holder has not noticed yet.
      await q.call(LeaseRevoke, { ID: lock.lease.id })
      await using next = await q.lock('guarded')
      expect(next.fence).toBeGreaterThan(lock.fence)
      await expect(q.put('report', 'old', { if: lock.guard() })).rejects.toMatchObject({
        code: 'FAILED_PRECONDITION',
      })
      await q.put('report', '2', { if: next.guard() })
      expect(await q.get('report').text()).toBe('2')
      await lock.release()
      expect(await q.tryLock('guarded')).toBeNull()
    })

    test('tryLock acquires it immediately or returns null', async () => {
      const first = await q.tryLock('try')
      expect(first).not.toBeNull()
      expect(await q.tryLock('try')).toBeNull()
      await first?.release()
      const second = await q.tryLock('try')
      expect(second).not.toBeNull()
      await second?.release()
    })

    test('skips waiters that timed out or were aborted', async () => {
      const first = await q.lock('given-up')
      await expect(q.lock('given-up', { timeout: 300 })).rejects.toMatchObject({
        code: 'DEADLINE_EXCEEDED',
      })
      await expect.poll(() => q.count({ prefix: 'given-up/' })).toBe(1)
      const controller = new AbortController()
      const waiting = q.lock('given-up', { signal: controller.signal })
      await expect.poll(() => q.count({ prefix: 'given-up/' })).toBe(2)
      controller.abort()
      await expect(waiting).rejects.toMatchObject({ code: 'CANCELLED' })
      const last = q.lock('given-up')
      await first.release()
      await using lock = await last
      expect(lock.fence).toBeGreaterThan(first.fence)
      expect(await q.count({ prefix: 'given-up/' })).toBe(1)
    })

    test('is released if the caller aborts after its key was queued', async () => {
      const controller = new AbortController()
      const aborting = connect({
        url: server.url,
        fetch: async (url, init) => {
          const response = await fetch(url, init)
          // The cluster has committed the transaction, but the client has not seen the response.
          if (url.endsWith('/txn')) controller.abort()
          return response
        },
      })
      onTestFinished(() => aborting.close())
      await expect(aborting.lock('half-way', { signal: controller.signal })).rejects.toMatchObject({
        code: 'CANCELLED',
      })
      await using lock = await q.lock('half-way', { timeout: 20_000 })
      expect(lock.lost.aborted).toBe(false)
    })

    test('interoperates with etcd’s Lock RPC', async () => {
      const { key } = await q.call(Lock, {
        name: bytes('shared'),
        lease: (await q.lease(10)).id,
      })
      expect(await q.tryLock('shared')).toBeNull()
      await q.delete(key)
      await using lock = await q.lock('shared')
      expect(lock.fence).toBeGreaterThan(0n)
    })

    test('accepts a candidate whose key has its lease ID in decimal', async () => {
      await using lease = await q.lease(30)
      await q.put(`decimal/${lease.id}`, 'other client', { lease })
      expect((await q.election('decimal').leader())?.text()).toBe('other client')
    })

    const inUse = (key: string) => ({
      code: 'FAILED_PRECONDITION',
      reason: 'lockNameInUse',
      message: expect.stringContaining(`"${key}`),
    })

    test.each([
      ['tenants/acme', 'limits', {}],
      // These keys look like a waiter's, but are not named after their lease.
      ['tenants/zero', '0', {}],
      ['tenants/leased', '12', { ttl: 3600 }],
    ])('named %s fails if the key %s exists under it', async (name, child, putOptions) => {
      const key = `${name}/${child}`
      await q.put(key, '', putOptions)
      const election = q.election(name)
      for (const call of [
        ...[() => q.lock(name), () => q.tryLock(name), () => election.campaign('me')],
        ...[() => election.leader(), () => election.observe().next()],
      ])
        await expect(call()).rejects.toMatchObject(inUse(key))
      expect((await q.getAll({ prefix: `${name}/` })).map(({ key }) => key)).toEqual([key])
    })

    test('fails if an ordinary key was written behind the holder', async () => {
      await using _ = await q.lock('behind')
      await q.put('behind/data', '')
      await expect(q.lock('behind')).rejects.toMatchObject(inUse('behind/data'))
    })

    test('fails while a nested lock is held, but does not block that lock', async () => {
      const inner = await q.lock('outer/inner')
      await expect(q.lock('outer')).rejects.toMatchObject(inUse('outer/inner/'))
      await inner.release()
      await using outer = await q.lock('outer')
      await using again = await q.lock('outer/inner')
      expect(again.fence).toBeGreaterThan(outer.fence)
    })
  })

  test('an election has one leader, which observers see', async () => {
    const election = q.election('scheduler')
    expect(await election.leader()).toBeNull()
    const seen: (string | undefined)[] = []
    const controller = new AbortController()
    const observed = (async () => {
      for await (const leader of election.observe({ signal: controller.signal }))
        seen.push(leader?.text())
    })()
    const ann = await election.campaign('ann')
    const next = election.campaign('bob')
    await ann.proclaim('ann, busy')
    expect((await election.leader())?.text()).toBe('ann, busy')
    await expect.poll(() => seen.at(-1)).toBe('ann, busy')
    await ann.release()
    await expect(ann.proclaim('still me')).rejects.toMatchObject({ code: 'FAILED_PRECONDITION' })
    const bob = await next
    await expect.poll(() => seen.at(-1)).toBe('bob')
    await bob.release()
    await expect.poll(() => seen.at(-1)).toBeUndefined()
    controller.abort()
    await observed
  })

  describe('stm', () => {
    test('returns no old data from a member that ignores the minimum revision', async () => {
      await q.put('lagging', 'old')
      const body = JSON.stringify({ key: btoa('lagging') })
      const old = await (await fetch(`${server.url}/v3/kv/range`, { method: 'POST', body })).text()
      await q.put('lagging', 'new')
      const lagging = connect({
        url: server.url,
        fetch: async (url, init) =>
          String(init.body).includes('"serializable":true') ? new Response(old) : fetch(url, init),
      })
      const seen: unknown[] = []
      for (let i = 0; i < 2; i++)
        await lagging.stm(async (tx) => seen.push((await tx.get('lagging'))?.text()))
      expect(seen).toEqual(['old', 'new', 'new'])
    })

    test('loses no update under contention', async () => {
      await q.put('stock', '0')
      const add = () =>
        q.stm(async (tx) => {
          const stock = Number((await tx.get('stock'))?.text())
          tx.put('stock', String(stock + 1))
          return stock
        })
      const before = await Promise.all(Array.from({ length: 12 }, add))
      expect(await q.get('stock').text()).toBe('12')
      expect(before.sort((a, b) => a - b)).toEqual(Array.from({ length: 12 }, (_, i) => i))
    })

    test('reads a consistent snapshot in a read-only transaction with concurrent gets', async () => {
      let isDone = false
      const write = async () => {
        for (let i = 0; !isDone; i++)
          await q
            .txn()
            .then(op.put('pair/a', String(i)), op.put('pair/b', String(i)))
            .commit()
      }
      const writing = write()
      for (let i = 0; i < 60; i++) {
        const [a, b] = await q.stm((tx) => Promise.all([tx.get('pair/a'), tx.get('pair/b')]))
        expect(a?.text()).toBe(b?.text())
      }
      isDone = true
      await writing
    })

    test('reads a consistent snapshot and its own writes', async () => {
      await q.txn().then().commit()
      const s = q.namespace('moment/')
      await s.put('a', '1')
      await s.put('b', '1')
      let runs = 0
      const sum = await s.stm(async (tx) => {
        const a = Number((await tx.get('a'))?.text())
        if (runs++ === 0) {
          await s.put('a', '2')
          await s.put('b', '2')
        }
        const b = Number((await tx.get('b'))?.text())
        expect(a).toBe(b)
        tx.put('sum', String(a + b), {})
        tx.delete('a')
        expect(await tx.get('a')).toBeNull()
        return (await tx.get('sum'))?.text()
      })
      expect([sum, runs]).toEqual(['4', 2])
      expect(await s.get('a')).toBeNull()
      expect(await s.get('sum').text()).toBe('4')
    })
  })
})
