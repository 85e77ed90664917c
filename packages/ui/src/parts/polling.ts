import { useEffect, useState } from 'preact/hooks'
import { describeError } from './describe-error.ts'
import { idleSince, onIdleChange } from './idle.ts'

/**
 * Calls `poll` immediately, and again `ms` milliseconds after each call finishes. Polling pauses
 * while the page is hidden or idle. `onError` receives the error message, or null on success.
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
  let isPolling = false
  const tick = async (): Promise<void> => {
    clearTimeout(timer)
    if (isPolling || idleSince !== null) return
    isPolling = true
    try {
      if (!document.hidden) await poll(() => stopped)
      if (!stopped) onError(null)
    } catch (thrown) {
      if (!stopped) onError(describeError(thrown))
    }
    isPolling = false
    if (!stopped) timer = setTimeout(tick, ms)
  }
  const unsubscribe = onIdleChange(() => void tick())
  void tick()
  return () => {
    stopped = true
    unsubscribe()
    clearTimeout(timer)
  }
}

/** Polls `read`, and restarts when `inputs` change. Returns its latest result, and any error. */
export function usePolled<T>(read: () => Promise<T>, ms: number, inputs: readonly unknown[]) {
  const [found, setFound] = useState<T | null>(null)
  const [error, setError] = useState<string | null>(null)
  useEffect(() => {
    const poll = async (isStopped: () => boolean) => {
      const next = await read()
      if (!isStopped()) setFound(next)
    }
    return startPolling(poll, ms, setError)
  }, inputs)
  return { found, error }
}
