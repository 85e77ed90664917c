/** Watches: everything once and in order, whatever happens to wires and servers. */
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { type Change, type Client, connect, QuorateError, type Watcher } from '../../src/index.ts'
import { kinds, PATIENT, type Server, startQuorate } from './servers.ts'
import { Wire } from './wire.ts'

/** What a watch has told so far; it goes on reading. */
function told(watcher: Watcher): { readonly changes: Change[]; readonly end: Promise<unknown> } {
  onTestFinished(() => watcher.close())
  const changes: Change[] = []
  const read = async () => {
    for await (const change of watcher) changes.push(change)
  }
  return { changes, end: read().catch((error: unknown) => error) }
}

const values = (changes: readonly Change[]) => changes.map(({ entry }) => entry?.text())

/** With WebSockets, and where there are none. */
const ways = [
  { way: 'WebSocket', options: { session: false } },
  {
    way: 'POST',
    options: {
      session: false,
      WebSocket: class extends WebSocket {
        constructor() {
          super('ws://127.0.0.1:1')
        }
      },
    },
  },
] as const

const session = {
  ...{ name: 'Quorate', start: startQuorate, way: 'session' },
  options: { session: true },
} as const

describe.each([...kinds.flatMap((kind) => ways.map((way) => ({ ...kind, ...way }))), session])(
  '$name by $way',
  ({ start, way, options }) => {
    let server: Server
    let direct: Client
    beforeAll(async () => {
      server = await start()
      direct = connect({ url: server.url })
      await direct.put('first', '1')
    })
    afterAll(() => server.stop())

    async function throughWire(heartbeat = 30_000): Promise<{ wire: Wire; q: Client }> {
      const wire = await Wire.to(server.url)
      onTestFinished(() => wire.close())
      return { wire, q: connect({ url: wire.url, heartbeat, ...options }) }
    }

    test('tells what is put and deleted from now on, with what was there before', async () => {
      const q = connect({ url: server.url, ...options }).namespace('told/')
      await q.put('a', 'old')
      const watcher = q.watch({ prefix: '' }, { previous: true })
      const { changes } = told(watcher)
      const began = await watcher.started
      const { revision } = await q.put('a', '1')
      await q.delete('a')
      await expect.poll(() => changes.length, PATIENT).toBe(2)
      expect(changes).toMatchObject([
        { type: 'put', key: 'a', revision },
        { type: 'delete', key: 'a', entry: null, revision: revision + 1n },
      ])
      expect(changes.map(({ previous }) => previous?.text())).toEqual(['old', '1'])
      expect(revision).toBeGreaterThan(began)
    })

    test('begins in the past, and tells only what is asked for', async () => {
      const q = connect({ url: server.url, ...options }).namespace('past/')
      const { revision } = await q.put('a', '1')
      await q.put('b', '2')
      await q.delete('a')
      const { changes } = told(q.watch().all({ startRevision: revision, only: 'put' }))
      await expect.poll(() => values(changes), PATIENT).toEqual(['1', '2'])
    })

    test('misses nothing and tells nothing twice while its connection breaks again and again', async () => {
      const { wire, q } = await throughWire()
      const watcher = q.watch({ prefix: 'broken/' })
      const { changes } = told(watcher)
      await watcher.started
      const expected: string[] = []
      for (let i = 0; i < 60; i++) {
        expected.push(String(i))
        await direct.put('broken/a', String(i))
        if (i % 7 === 3) wire.cut()
      }
      await expect.poll(() => values(changes), PATIENT).toEqual(expected)
    })

    test('is not deaf for long where the wire is cut silently', async () => {
      const { wire, q } = await throughWire(600)
      const watcher = q.watch('silent')
      const { changes } = told(watcher)
      await watcher.started
      await direct.put('silent', '1')
      await expect.poll(() => values(changes), PATIENT).toEqual(['1'])
      wire.state = 'silent'
      await direct.put('silent', '2')
      await sleep(1200)
      expect(values(changes)).toEqual(['1'])
      wire.state = 'open'
      await direct.put('silent', '3')
      await expect.poll(() => values(changes), PATIENT).toEqual(['1', '2', '3'])
    })

    test('waits for a slow reader, and tells it everything', async () => {
      const watcher = connect({ url: server.url, ...options }).watch('slow')
      onTestFinished(() => watcher.close())
      await watcher.started
      for (let i = 0; i < 1300; i += 50)
        await Promise.all(Array.from({ length: 50 }, () => direct.put('slow', 'x')))
      let last = 0n
      let count = 0
      for await (const { revision } of watcher) {
        expect(revision).toBeGreaterThan(last)
        last = revision
        if (++count === 1300) break
      }
    })

    test('stays on one connection while nothing changes', async () => {
      /** The most signs of life that one connection was asked for, each after the last had come. */
      let asked = 0
      class Counted extends WebSocket {
        #sent = 0
        override send(data: Parameters<WebSocket['send']>[0]): void {
          asked = Math.max(asked, this.#sent++)
          super.send(data)
        }
      }
      const q = connect({ url: server.url, heartbeat: 300, WebSocket: Counted, ...options })
      const watcher = q.watch('quiet')
      const { changes } = told(watcher)
      await watcher.started
      // A POST can't be asked for a sign of life, so it is renewed.
      if (way !== 'WebSocket') await sleep(1800)
      // Connections are not counted: one whose sign of life is 100 ms late is rightly left.
      else await expect.poll(() => asked, { timeout: 30_000 }).toBeGreaterThan(5)
      await direct.put('quiet', '1')
      await expect.poll(() => values(changes), PATIENT).toEqual(['1'])
    })

    test('one that is made while nothing can be reached begins when it can', async () => {
      const { wire, q } = await throughWire()
      const { changes } = told(q.watch('reconnect', { startRevision: direct.revision + 1n }))
      wire.cut()
      const second = told(q.watch('reconnect', { startRevision: direct.revision + 1n }))
      wire.cut()
      await direct.put('reconnect', '1')
      await expect
        .poll(() => [values(changes), values(second.changes)], PATIENT)
        .toEqual([['1'], ['1']])
    })

    test('leaves no connection behind, whatever there is still to tell', async () => {
      const { wire, q } = await throughWire()
      const watcher = q.watch('left')
      const closed = q.watch('left')
      await Promise.all([watcher.started, closed.started])
      for (const value of ['1', '2', '3']) await direct.put('left', value)
      for await (const { entry } of watcher) {
        expect(entry?.text()).toBe('1')
        await sleep(100)
        break
      }
      closed.close()
      // That of a session is everybody's.
      if (way === 'session') q.close()
      // Node keeps what a single call has used for some seconds more.
      await expect.poll(() => wire.open, PATIENT).toBe(0)
    })

    test('says where history begins, if that is too late', async () => {
      const q = connect({ url: server.url, ...options })
      const { revision } = await q.put('compacted', '1')
      await q.put('compacted', '2')
      await q.compact(q.revision)
      const error = await told(q.watch('compacted', { startRevision: revision })).end
      expect(error).toBeInstanceOf(QuorateError)
      expect(error).toMatchObject({ code: 'OUT_OF_RANGE', compactRevision: q.revision })
    })

    test('ends quietly when it is closed, or with its signal', async () => {
      const controller = new AbortController()
      const q = connect({ url: server.url, ...options })
      const watcher = q.watch('a', { signal: controller.signal })
      const { end } = told(watcher)
      await watcher.started
      controller.abort()
      expect(await end).toBeUndefined()
      expect(await told(q.watch('a', { signal: controller.signal })).end).toBeUndefined()
    })
  },
)

test('more keys than a function takes arguments may be deleted at once', async () => {
  const keys = 300_000
  const event = '{"type":"DELETE","kv":{"key":"YQ==","mod_revision":"2"}}'
  const events = Array.from({ length: keys }, () => event).join()
  const created = '{"result":{"header":{"revision":"1"},"created":true}}'
  const all = `{"result":{"header":{"revision":"2"},"events":[${events}]}}`
  const answer = (async () => new Response(`${created}\n${all}\n`)) as unknown as typeof fetch
  for await (const { changes } of connect({ url: 'http://127.0.0.1:1', fetch: answer })
    .watch({ prefix: '' })
    .batches()) {
    expect(changes.length).toBe(keys)
    break
  }
})

test('a server that ends every watch at once is not asked all the time', async () => {
  let asked = 0
  const refuse = (async () => {
    asked++
    return new Response('{"result":{"header":{"revision":"1"},"created":true}}\n')
  }) as unknown as typeof fetch
  const q = connect({ url: 'http://127.0.0.1:1', fetch: refuse })
  told(q.watch('a'))
  await sleep(2000)
  expect(asked).toBeLessThan(12)
  await expect.poll(() => asked, PATIENT).toBeGreaterThan(2)
})

test('one that never gets through says why', async () => {
  const q = connect({ url: 'http://127.0.0.1:1', timeout: 500 })
  expect(await told(q.watch('a')).end).toMatchObject({ code: 'UNAVAILABLE' })
})
