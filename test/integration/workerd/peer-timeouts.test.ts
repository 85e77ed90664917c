import { expect, onTestFinished, test } from 'vitest'
import { MAX_CALLS_IN_FLIGHT, STREAM_OPEN_MS } from '../../../src/limits.ts'
import { TIMED_OUT } from '../../../src/ports.ts'
import { startServer } from './server.ts'

interface CallResult {
  readonly outcome: string
  readonly ms: number
}

interface Report {
  readonly requests: readonly CallResult[]
  readonly afterRequests: CallResult
  readonly streams: readonly CallResult[]
  readonly afterStreams: CallResult
}

test('calls to hung members release their slots when they time out, so that other calls proceed', async () => {
  const { url } = await startServer(
    onTestFinished,
    '--entry',
    'test/integration/workerd/peer-timeouts.worker.ts',
  )
  const report = (await (await fetch(url)).json()) as Report
  const allTimedOut = new Array(MAX_CALLS_IN_FLIGHT).fill(TIMED_OUT)
  expect(report.requests.map(({ outcome }) => outcome)).toEqual(allTimedOut)
  expect(report.streams.map(({ outcome }) => outcome)).toEqual(allTimedOut)
  expect(report.afterRequests.outcome).toBe('responded')
  expect(report.afterStreams.outcome).toBe('responded')
  // The calls to the healthy member had to wait for a free slot.
  expect(report.afterRequests.ms).toBeGreaterThanOrEqual(500)
  expect(report.afterStreams.ms).toBeGreaterThanOrEqual(500 + STREAM_OPEN_MS)
})
