// @module-tag slow
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { MemoryBudget, STALLED_MS } from '../../../src/base/memory-budget.ts'
import { durableClock } from '../../../src/durable/ports.ts'
import {
  LONG_RESPONSE_CHUNK_BYTES,
  LONG_RESPONSE_MS,
  PAGE_FIRST_HOLD_MS,
  PAGE_HOLD_MS,
} from '../../../src/limits.ts'
import { longResponse, type PageSource } from '../../../src/worker/service/long-response.ts'

const MiB = 1024 * 1024
const opened: ReadableStream<Uint8Array>[] = []
let memory: MemoryBudget

beforeEach(() => {
  memory = new MemoryBudget(32 * MiB, durableClock)
  vi.useFakeTimers()
})
afterEach(async () => {
  for (const stream of opened.splice(0)) if (!stream.locked) await stream.cancel().catch(() => {})
  vi.useRealTimers()
})

/** Returns a source of `pages` pages that counts its fetches and holds. */
function source(pages: number, bytes = MiB): PageSource & { holds: number; fetches: number } {
  const pageSource = {
    holds: 0,
    fetches: 0,
    get cursorBytes() {
      return pageSource.fetches < pages ? 100 : 0
    },
    next: async () => (pageSource.fetches++ < pages ? new Uint8Array(bytes) : null),
    hold: async () => {
      pageSource.holds++
    },
  }
  return pageSource
}

function openResponse(
  pageSource: PageSource,
  bytes = MiB,
  accountName = 'ann',
): ReadableStream<Uint8Array> {
  const stream = longResponse(new Uint8Array(bytes), 0, pageSource, {
    memory,
    account: { pool: 'a', name: accountName },
  })
  if (stream === null) throw new Error('out of memory')
  opened.push(stream)
  return stream
}

async function drain(reader: ReadableStreamDefaultReader<Uint8Array>): Promise<number> {
  let total = 0
  for (let next = await reader.read(); !next.done; next = await reader.read())
    total += next.value.length
  return total
}

test('sends chunks, and fetches the next page only after the previous one is read', async () => {
  const pageSource = source(2)
  const reader = openResponse(pageSource).getReader()
  for (let n = 0; n < MiB / LONG_RESPONSE_CHUNK_BYTES; n++) {
    expect((await reader.read()).value?.length).toBe(LONG_RESPONSE_CHUNK_BYTES)
    expect(pageSource.fetches).toBe(0)
  }
  expect(await drain(reader)).toBe(2 * MiB)
  await vi.advanceTimersByTimeAsync(10 * PAGE_HOLD_MS)
  expect([pageSource.fetches, pageSource.holds]).toEqual([3, 0])
})

test('renews the hold on the next page until the client disconnects', async () => {
  const pageSource = source(5)
  const stream = openResponse(pageSource)
  await vi.advanceTimersByTimeAsync(PAGE_FIRST_HOLD_MS)
  expect(pageSource.holds).toBe(1)
  await vi.advanceTimersByTimeAsync(10 * PAGE_HOLD_MS)
  expect(pageSource.holds).toBeGreaterThanOrEqual(10)
  const { holds } = pageSource
  await stream.cancel()
  await vi.advanceTimersByTimeAsync(10 * PAGE_HOLD_MS)
  expect(pageSource.holds).toBe(holds)
})

test('aborts a response that takes too long, and stops renewing its hold', async () => {
  const pageSource = source(5)
  const reader = openResponse(pageSource).getReader()
  await reader.read()
  await vi.advanceTimersByTimeAsync(LONG_RESPONSE_MS - PAGE_HOLD_MS)
  await reader.read()
  await vi.advanceTimersByTimeAsync(2 * PAGE_HOLD_MS)
  const { holds } = pageSource
  await expect(drain(reader)).rejects.toMatchObject({ retryable: true })
  await vi.advanceTimersByTimeAsync(10 * PAGE_HOLD_MS)
  expect(pageSource.holds).toBe(holds)
})

test('aborts the response with a retryable error if the source fails', async () => {
  const reader = openResponse({
    cursorBytes: 1,
    next: () => Promise.reject(new Error('gone')),
    hold: async () => {},
  }).getReader()
  await expect(drain(reader)).rejects.toMatchObject({
    retryable: true,
    message: 'the response was aborted: gone',
  })
})

/** Opens responses of 1 MiB that their client does not read, until one is rejected. */
function fillShare(): ReadableStream<Uint8Array>[] {
  const streams = Array.from({ length: 21 }, () => openResponse(source(3)))
  expect(() => openResponse(source(3))).toThrow('out of memory')
  return streams
}

test('a client that stalls is evicted when the memory is needed, and one that reads is not', async () => {
  const streams = fillShare()
  await vi.advanceTimersByTimeAsync(STALLED_MS - 1)
  const second = streams[1]?.getReader()
  await second?.read()
  await vi.advanceTimersByTimeAsync(200)
  const late = openResponse(source(3)).getReader()
  await expect(streams[0]?.getReader().read()).rejects.toThrow('the client stopped reading')
  expect(await drain(late)).toBe(4 * MiB)
  expect((await second?.read())?.done).toBe(false)
  await second?.cancel()
})

test('a client that waits for a slow page is not evicted', async () => {
  const page = Promise.withResolvers<Uint8Array | null>()
  const reader = openResponse(
    { cursorBytes: 1, next: () => page.promise, hold: async () => {} },
    1,
  ).getReader()
  await reader.read()
  const next = reader.read()
  await vi.advanceTimersByTimeAsync(3 * STALLED_MS)
  expect(() => openResponse(source(0), 20 * MiB)).toThrow('out of memory')
  page.resolve(new Uint8Array(5))
  expect((await next).value).toHaveLength(5)
})

test('completes many more concurrent responses than there is memory for pages', async () => {
  let peak = 0
  const read = async (stream: ReadableStream<Uint8Array>): Promise<number> => {
    let total = 0
    for await (const chunk of stream) {
      peak = Math.max(peak, memory.used)
      total += chunk.length
      await new Promise((resolve) => setTimeout(resolve, 50))
    }
    return total
  }
  const streams = Promise.all(Array.from({ length: 48 }, () => read(openResponse(source(2), 1))))
  await vi.advanceTimersByTimeAsync(60_000)
  expect(new Set(await streams)).toEqual(new Set([2 * MiB + 1]))
  expect(peak).toBeLessThan(memory.limit)
  expect(memory.used).toBe(0)
})

test('leaves memory in its account for a member in the same isolate to build the page', async () => {
  const built = (): PageSource => {
    const pages = source(1)
    const next = async () => {
      await new Promise((resolve) => setTimeout(resolve, 50))
      const building = memory.open({ pool: 'a', name: 'ann' })
      if (!building.tryResize(6 * MiB)) throw new Error('the member has no memory')
      building.release()
      return pages.next()
    }
    return Object.create(pages, { next: { value: next } })
  }
  const streams = Array.from({ length: 48 }, () => openResponse(built(), 1))
  const sizes = Promise.all(streams.map((stream) => drain(stream.getReader())))
  await vi.advanceTimersByTimeAsync(60_000)
  expect(new Set(await sizes)).toEqual(new Set([MiB + 1]))
})

test("one client's unread responses leave memory for another's", () => {
  fillShare()
  expect(() => openResponse(source(1), MiB, 'bob')).not.toThrow()
})

test('discards a pending page after the client disconnects', async () => {
  const waiting = Promise.withResolvers<Uint8Array | null>()
  const stream = openResponse(
    { cursorBytes: 1, next: () => waiting.promise, hold: async () => {} },
    1,
  )
  const reader = stream.getReader()
  await reader.read()
  const next = reader.read()
  await reader.cancel()
  waiting.resolve(new Uint8Array(5))
  expect((await next).done).toBe(true)
})
