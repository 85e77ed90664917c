import { useEffect, useState } from 'preact/hooks'

/** The delay before a retry, in milliseconds. */
export const AGAIN_MS = 3000

export interface Failed {
  readonly why: string
}

/**
 * Returns a counter that increments RETRY_MS after each failure. Use it as an effect dependency.
 */
export function useTries(failed: Failed | null): number {
  const [tries, setTries] = useState(0)
  useEffect(() => {
    if (failed === null) return undefined
    const timer = setTimeout(() => setTries((before) => before + 1), AGAIN_MS)
    return () => clearTimeout(timer)
  }, [failed])
  return tries
}
