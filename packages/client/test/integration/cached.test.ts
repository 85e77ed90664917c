/** Cached reads against real servers. ../cached.test.ts checks the timing. */
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import { type Client, connect } from '../../src/index.ts'
import { connectVia } from '../connect-via.ts'
import { type Server, targets } from './servers.ts'

afterEach(() => void vi.useRealTimers())

describe.each(targets)('$name over $transport', ({ start, options }) => {
  let server: Server
  let writer: Client
  let reader: Client
  beforeAll(async () => {
    server = await start()
    writer = connect({ url: server.url })
    reader = connectVia({ url: server.url, ...options })
  })
  afterAll(() => {
    reader.close()
    return server.stop()
  })

  test.each([{}, { maxStale: 5000 }])('a refresh finds every change with %o', async (mode) => {
    const cache = reader.cached('n/', mode)
    // A linearizable read brings the reader's member up to date, and the copy then expires.
    const refreshed = async () => {
      await reader.get('n/a')
      vi.setSystemTime(Date.now() + 5000)
      return (await cache.snapshot()).entries
    }
    const texts = async () => [...(await refreshed())].map(([key, entry]) => key + entry.text())
    expect(await texts()).toEqual([])
    await writer.put('n/a', '1')
    await writer.put('n/b', '1')
    expect(await texts()).toEqual(['n/a1', 'n/b1'])
    const entries = await refreshed()
    await writer.put('outside', '1')
    expect(await refreshed()).toBe(entries)
    await writer.delete('n/a')
    expect(await texts()).toEqual(['n/b1'])
    await writer.delete('n/b')
    await writer.put('n/a', '2')
    expect(await texts()).toEqual(['n/a2'])
    await reader.delete({ prefix: 'n/' })
    expect(await cache.getAll()).toEqual([])
  })

  test('a prefix that spans many pages is loaded in full', async () => {
    for (let i = 0; i < 6; i++) await reader.put(`large/${i}`, new Uint8Array(1_000_000).fill(i))
    const entries = await reader.cached('large/').getAll()
    expect(entries.map(({ value }) => value[999_999])).toEqual([0, 1, 2, 3, 4, 5])
  })
})
