import { useState } from 'preact/hooks'
import { describeError } from './describe-error.ts'
import { useActiveEffect } from './idle.ts'

/** The delay before a retry, in milliseconds. */
const RETRY_MS = 3000

export interface LoadFailure {
  readonly message: string
}

/**
 * Returns a counter that increments RETRY_MS after each failure. Use it as an effect dependency.
 */
export function useRetry(failed: LoadFailure | null): number {
  const [retries, setRetries] = useState(0)
  useActiveEffect(() => {
    if (failed === null) return undefined
    const timer = setTimeout(() => setRetries((before) => before + 1), RETRY_MS)
    return () => clearTimeout(timer)
  }, [failed])
  return retries
}

/**
 * Runs `work` as an effect, and again after each failure or idle period. Its signal aborts when the
 * effect ends. Returns the last failure, until `work` calls `onLoaded`.
 */
export function useRetrying(
  work: (signal: AbortSignal, onLoaded: () => void) => Promise<unknown>,
  inputs: readonly unknown[],
): LoadFailure | null {
  const [failure, setFailure] = useState<LoadFailure | null>(null)
  const retries = useRetry(failure)
  useActiveEffect(() => {
    const controller = new AbortController()
    const { signal } = controller
    work(signal, () => setFailure(null)).catch(
      (thrown) => signal.aborted || setFailure({ message: describeError(thrown) }),
    )
    return () => controller.abort()
  }, [...inputs, retries])
  return failure
}
