import { after } from '../base/time.ts'

/**
 * Starts a watchdog timer. If `reset` is not called for `ms` milliseconds, it calls `onSilence`. If
 * another third of that time passes, it calls `onDead`. Until the first `reset`, it skips
 * `onSilence` and calls `onDead` after `firstMs`.
 */
export function startWatchdog(ms: number, onSilence: () => void, onDead: () => void, firstMs = ms) {
  let stop = after(Math.min(ms, firstMs), onDead)
  return {
    reset: (): void => {
      stop()
      stop = after(ms, () => {
        stop = after(ms / 3, onDead)
        onSilence()
      })
    },
    stop: (): void => stop(),
  }
}
