/** The connections behind a watch. promises.ts has what a watch delivers. */
import { afterAll, beforeAll, describe, test, vi } from 'vitest'
import type { Change, Client, Watcher } from '../../src/index.ts'
import { connectVia, type ViaOptions } from '../connect-via.ts'
import { BlockedWebSocket } from '../scripted.ts'
import { clusters, type Server } from './servers.ts'
import { Wire } from './wire.ts'

vi.setConfig({ maxConcurrency: 20 })

const HEARTBEAT_MS = 1500

/**
 * Reads a watch in the background. Returns a growing array of changes and a promise for the final
 * error, if any.
 */
function collect(watcher: Watcher): { readonly changes: Change[]; readonly end: Promise<unknown> } {
  const changes: Change[] = []
  const read = async () => {
    for await (const change of watcher) changes.push(change)
  }
  return { changes, end: read().catch((error: unknown) => error) }
}

const values = (changes: readonly Change[]) => changes.map(({ entry }) => entry?.text())

const TRANSPORTS = [
  { transport: 'WebSocket', session: false },
  { transport: 'POST', session: false, WebSocket: BlockedWebSocket },
  { transport: 'session', session: true },
] as const

describe.concurrent.each(clusters)('$name', ({ name, start }) => {
  const transports = TRANSPORTS.filter(({ session }) => name === 'Quorate' || !session)
  const opened: (Client | Wire)[] = []
  let server: Server
  beforeAll(async () => {
    server = await start()
  })
  afterAll(() => {
    for (const resource of opened) resource.close()
    return server.stop()
  })

  function client(options: ViaOptions = {}): Client {
    const q = connectVia({ url: server.url, timeout: 60_000, ...options })
    opened.push(q)
    return q
  }

  async function throughWire(options: ViaOptions): Promise<{ wire: Wire; q: Client }> {
    const wire = await Wire.to(server.url)
    opened.push(wire)
    return { wire, q: client({ ...options, url: wire.url }) }
  }

  // These tests wait for heartbeats and reconnects, so they run concurrently.
  describe.each(transports)('via $transport, over time', ({ transport, ...settings }) => {
    const options = { ...settings, prefix: `${transport}/` }
    let direct: Client
    beforeAll(() => {
      direct = client({ prefix: options.prefix })
    })

    test('detects a silently dropped connection and resumes', async ({ expect }) => {
      const { wire, q } = await throughWire({ ...options, heartbeat: HEARTBEAT_MS })
      const watcher = await q.watch('silent')
      const { changes } = collect(watcher)
      await direct.put('silent', '1')
      await expect.poll(() => values(changes)).toEqual(['1'])
      wire.state = 'silent'
      await direct.put('silent', '2')
      // The client notices the silence and reconnects, but the wire is still down.
      const { connections } = wire
      await expect.poll(() => wire.connections).toBeGreaterThan(connections)
      expect(values(changes)).toEqual(['1'])
      wire.state = 'open'
      await direct.put('silent', '3')
      await expect.poll(() => values(changes)).toEqual(['1', '2', '3'])
    })

    test('stays alive while nothing changes', async ({ expect }) => {
      /** The most pings on one connection. Each is sent only after the previous one got a reply. */
      let pings = 0
      let posts = 0
      class CountingWebSocket extends WebSocket {
        #sent = 0
        override send(data: Parameters<WebSocket['send']>[0]): void {
          pings = Math.max(pings, this.#sent++)
          super.send(data)
        }
      }
      const countingFetch = (url: string, init: RequestInit) => {
        if (url.endsWith('/watch')) posts++
        return fetch(url, init)
      }
      const q = client({
        heartbeat: HEARTBEAT_MS,
        WebSocket: CountingWebSocket,
        fetch: countingFetch,
        ...options,
      })
      const watcher = await q.watch('quiet')
      const { changes } = collect(watcher)
      // A POST cannot be pinged, so the client renews it.
      await expect.poll(() => (transport === 'POST' ? posts : pings)).toBeGreaterThan(2)
      await direct.put('quiet', '1')
      await expect.poll(() => values(changes)).toEqual(['1'])
    })

    test('closes its connection even if changes are still unread', async ({ expect }) => {
      const { wire, q } = await throughWire(options)
      const watcher = await q.watch('left')
      const closed = await q.watch('left')
      for (const value of ['1', '2', '3']) await direct.put('left', value)
      for await (const { entry } of watcher) {
        expect(entry?.text()).toBe('1')
        // Lets the other two changes arrive.
        for await (const later of await q.watch('left', { startRevision: entry?.revision }))
          if (later.entry?.text() === '3') break
        break
      }
      closed.close()
      // A session's connection belongs to the client, not to one watch.
      if (transport === 'session') q.close()
      // Node keeps the idle connection of a unary call open for a few more seconds.
      await expect.poll(() => wire.open).toBe(0)
    })
  })

  test('slow readers receive every change on every transport', { concurrent: false }, async ({
    expect,
  }) => {
    const watchers = await Promise.all(
      transports.map(({ transport: _, ...options }) => client(options).watch('slow')),
    )
    const direct = client()
    for (let i = 0; i < 1300; i += 50)
      await Promise.all(Array.from({ length: 50 }, () => direct.put('slow', 'x')))
    for (const watcher of watchers) {
      let last = 0n
      let count = 0
      for await (const { revision } of watcher) {
        expect(revision).toBeGreaterThan(last)
        last = revision
        if (++count === 1300) break
      }
      expect(count).toBe(1300)
    }
  })
})
