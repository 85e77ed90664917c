import { afterEach, beforeEach, vi } from 'vitest'

/**
 * The tests of this file wait as if in real time, but the clock stands while anything is computed,
 * and then jumps to the next timer. So timers go off in their order, however the machine stalls.
 * Not for tests that wait for a socket or for WebCrypto: the clock would not wait with them.
 */
export function useJumpingClock(): void {
  beforeEach(() => {
    vi.useFakeTimers({
      toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date'],
    })
    vi.setTimerTickMode('nextTimerAsync')
  })
  afterEach(() => {
    vi.useRealTimers()
  })
}
