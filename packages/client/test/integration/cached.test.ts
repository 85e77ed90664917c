/** Revalidation of cached reads against real servers. ../cached.test.ts checks the timing. */
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import { type Client, connect } from '../../src/index.ts'
import { clusters, type Server } from './servers.ts'

const maxStale = 600_000

afterEach(() => void vi.useRealTimers())

describe.each(clusters)('$name', ({ start }) => {
  let server: Server
  let writer: Client
  beforeAll(async () => {
    server = await start()
    writer = connect({ url: server.url, session: false })
  })
  afterAll(() => server.stop())

  /** Returns a function that moves the clock by `age` times maxStale, and then reads `prefix`. */
  function reader(prefix: string) {
    const calls: string[] = []
    const countingFetch = (url: string, init: RequestInit) => {
      calls.push(url.replace(/.*\//, ''))
      return fetch(url, init)
    }
    const q = connect({ url: server.url, session: false, fetch: countingFetch })
    const cached = q.cached(prefix, { maxStale })
    return async (age: number) => {
      vi.setSystemTime(Date.now() + age * maxStale)
      const current = await cached.getAll()
      return {
        entries: current.map((entry) => `${entry.key}=${entry.text()}`),
        calls: calls.splice(0),
      }
    }
  }

  test('reads values again only if they have changed', async () => {
    const readAfter = reader('n/')
    expect(await readAfter(0)).toEqual({ entries: [], calls: ['range'] })
    expect(await readAfter(0.6)).toEqual({ entries: [], calls: ['txn'] })
    for (const value of ['1', '2']) {
      await writer.put('n/a', value)
      const entries = [`n/a=${value}`]
      expect(await readAfter(0.6)).toEqual({ entries, calls: ['txn', 'range'] })
      expect(await readAfter(0)).toEqual({ entries, calls: [] })
      await writer.put('outside', value)
      expect(await readAfter(0.6)).toEqual({ entries, calls: ['txn'] })
    }
  })

  test.each([0.6, 1.1])('a deleted or recreated key is noticed at %s of maxStale', async (age) => {
    const readAfter = reader('gone/')
    await writer.put('gone/a', '1')
    await writer.put('gone/b', '1')
    expect((await readAfter(0)).entries).toEqual(['gone/a=1', 'gone/b=1'])
    await writer.delete('gone/a')
    expect((await readAfter(age)).entries).toEqual(['gone/b=1'])
    await writer.delete('gone/b')
    await writer.put('gone/a', '2')
    expect((await readAfter(age)).entries).toEqual(['gone/a=2'])
    await writer.delete({ prefix: 'gone/' })
    expect((await readAfter(age)).entries).toEqual([])
  })
})
