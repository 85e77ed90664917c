/** Helpers that wait for in-process sockets without using timers. */
import { onTestFinished, vi } from 'vitest'

/** Far more event loop turns than a round trip over an in-process socket takes. */
const QUIET_TURNS = 500

/** Resolves after `count` turns of the event loop. */
export async function turns(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await new Promise(setImmediate)
}

/**
 * Lets pending I/O run until `progress` stops changing. Use it before asserting that something has
 * not happened. To wait for something that must happen, wait for its event instead.
 */
export async function settle(progress: () => number = () => 0): Promise<void> {
  let before: number
  do {
    before = progress()
    await turns(QUIET_TURNS)
  } while (progress() !== before)
}

/** Fakes `setTimeout` until the test ends. Sockets keep working. */
export function stopTimers(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
}
