import { expect, onTestFinished, test } from 'vitest'
import { MAX_CALLS_IN_FLIGHT, STREAM_OPEN_MS } from '../../../src/limits.ts'
import { TIMED_OUT } from '../../../src/ports.ts'
import { startServer } from './server.ts'

interface Ended {
  readonly what: string
  readonly ms: number
}

interface Course {
  readonly requests: readonly Ended[]
  readonly afterRequests: Ended
  readonly streams: readonly Ended[]
  readonly afterStreams: Ended
}

test('calls to hung members release their slots when they time out, so that other calls proceed', async () => {
  const { url } = await startServer(
    onTestFinished,
    '--entry',
    'test/integration/workerd/peer-timeouts.worker.ts',
  )
  const course = (await (await fetch(url)).json()) as Course
  const given = new Array(MAX_CALLS_IN_FLIGHT).fill(TIMED_OUT)
  expect(course.requests.map(({ what }) => what)).toEqual(given)
  expect(course.streams.map(({ what }) => what)).toEqual(given)
  expect(course.afterRequests.what).toBe('responded')
  expect(course.afterStreams.what).toBe('responded')
  // The calls to the healthy member had to wait for a free slot.
  expect(course.afterRequests.ms).toBeGreaterThanOrEqual(500)
  expect(course.afterStreams.ms).toBeGreaterThanOrEqual(500 + STREAM_OPEN_MS)
})
