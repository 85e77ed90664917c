import { afterEach, beforeEach, vi } from 'vitest'

/**
 * The tests of this file wait as if in real time, but the clock stands while anything is computed,
 * and then jumps to the next timer. So timers go off in their order, however the machine stalls.
 * Not for tests that wait for a socket or for WebCrypto: the clock would not wait with them.
 *
 * Each test starts ten minutes after the previous one ended, so time-limited module state, such as
 * the edge's circuit breaker, has expired.
 */
export function useJumpingClock(): void {
  let now = Date.now()
  beforeEach(() => {
    vi.useFakeTimers({
      now,
      toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date'],
    })
    vi.setTimerTickMode('nextTimerAsync')
  })
  afterEach(() => {
    now = Date.now() + 600_000
    vi.useRealTimers()
  })
}
