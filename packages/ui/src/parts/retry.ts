import { useEffect, useState } from 'preact/hooks'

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
  useEffect(() => {
    if (failed === null) return undefined
    const timer = setTimeout(() => setRetries((before) => before + 1), RETRY_MS)
    return () => clearTimeout(timer)
  }, [failed])
  return retries
}
