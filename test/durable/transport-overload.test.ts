import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { ConnectionLimiter } from '../../src/durable/connection-limiter.ts'
import { DurableTransport } from '../../src/durable/transport.ts'
import {
  MAX_CALLS_IN_FLIGHT,
  OVERLOADED_PEER_PAUSE_MS,
  PIPELINE_TIMEOUT_MS,
  STREAM_OPEN_MS,
} from '../../src/limits.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** Returns a transport whose requests all fail with `error`, and the objects that it has called. */
function failingTransport(error: Error) {
  const called: string[] = []
  const fetch = (object: string) => async () => {
    called.push(object)
    throw error
  }
  const namespace = { idFromName: String, get: (object: string) => ({ fetch: fetch(object) }) }
  const transport = new DurableTransport(namespace as never, new ConnectionLimiter())
  const request = (object: string): void =>
    transport.request({ object, region: '' }, new Uint8Array(0), PIPELINE_TIMEOUT_MS, () => {})
  const stream = (object: string): void =>
    void transport.stream(
      { object, region: '' },
      { open() {}, message() {}, close() {} },
      STREAM_OPEN_MS,
    )
  return { called, request, stream }
}

test.each(['request', 'stream'] as const)(
  'a %s to an overloaded peer waits, and does not delay the other peers',
  async (kind) => {
    const peers = failingTransport(Object.assign(new Error('busy'), { overloaded: true }))
    peers[kind]('m2')
    await vi.advanceTimersByTimeAsync(0)
    peers[kind]('m2')
    peers[kind]('m3')
    await vi.advanceTimersByTimeAsync(OVERLOADED_PEER_PAUSE_MS - 1)
    expect(peers.called).toEqual(['m2', 'm3'])
    await vi.advanceTimersByTimeAsync(OVERLOADED_PEER_PAUSE_MS + 1)
    expect(peers.called).toEqual(['m2', 'm3', 'm2'])
  },
)

test.each(['request', 'stream'] as const)(
  'a hanging %s to a read replica gives up its connection slot to a voter',
  async (kind) => {
    const called: string[] = []
    const hang =
      (object: string) =>
      (_: string, { signal }: { signal: AbortSignal }) => {
        called.push(object)
        return new Promise((_, reject) => signal.addEventListener('abort', reject))
      }
    const namespace = { idFromName: String, get: (object: string) => ({ fetch: hang(object) }) }
    const transport = new DurableTransport(namespace as never, new ConnectionLimiter())
    const failed: string[] = []
    const call = (object: string, replica: boolean): void => {
      const [to, close] = [{ object, region: '', replica }, () => void failed.push(object)]
      if (kind === 'stream')
        transport.stream(to, { open() {}, message() {}, close }, STREAM_OPEN_MS)
      else transport.request(to, new Uint8Array(0), PIPELINE_TIMEOUT_MS, close)
    }
    for (let i = 0; i <= MAX_CALLS_IN_FLIGHT; i++) call(`r${i}`, true)
    call('m2', false)
    call('m3', false)
    await vi.advanceTimersByTimeAsync(0)
    expect(called.slice(MAX_CALLS_IN_FLIGHT)).toEqual(['m2', 'm3'])
    expect(failed).toEqual(['r0', 'r1'])
  },
)

test('a peer that was reset is called again immediately', async () => {
  const { called, request } = failingTransport(new Error('reset'))
  request('m2')
  await vi.advanceTimersByTimeAsync(0)
  request('m2')
  expect(called).toEqual(['m2', 'm2'])
})
