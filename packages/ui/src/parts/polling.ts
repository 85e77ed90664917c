import { describeError } from './describe-error.ts'

/**
 * Calls `poll` immediately, and again `ms` milliseconds after each call finishes. Polling pauses
 * while the page is hidden. `onError` receives the error message, or null after a success.
 *
 * Returns a function that stops polling. A call that is already in flight may still finish, so it
 * should check `isStopped`.
 */
export function startPolling(
  poll: (isStopped: () => boolean) => Promise<void>,
  ms: number,
  onError: (message: string | null) => void,
): () => void {
  let stopped = false
  let timer: ReturnType<typeof setTimeout> | undefined
  const tick = async (): Promise<void> => {
    try {
      if (!document.hidden) await poll(() => stopped)
      if (!stopped) onError(null)
    } catch (thrown) {
      if (!stopped) onError(describeError(thrown))
    }
    if (!stopped) timer = setTimeout(tick, ms)
  }
  void tick()
  return () => {
    stopped = true
    clearTimeout(timer)
  }
}
