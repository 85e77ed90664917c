/** Randomly lengthens a backoff by up to half, so that calls that failed together spread out. */
export function withJitter(ms: number): number {
  return Math.round(ms * (1 + Math.random() / 2))
}

/**
 * Resolves after `ms` milliseconds. Rejects with the signal's reason once the signal is aborted.
 */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
  if (signal === undefined) return new Promise((resolve) => setTimeout(resolve, ms))
  return new Promise((resolve, reject) => {
    if (signal.aborted) {
      reject(signal.reason)
      return
    }
    const aborted = (): void => {
      clearTimeout(timer)
      reject(signal.reason)
    }
    const timer = setTimeout(() => {
      signal.removeEventListener('abort', aborted)
      resolve()
    }, ms)
    signal.addEventListener('abort', aborted, { once: true })
  })
}
