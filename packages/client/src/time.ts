/** Waiting, and the end of it. */
import { cancellationError, QuorateError } from './errors.ts'

/** Ends with the signal that it was made of, when its time is up, or by hand. */
export interface Cut {
  readonly signal: AbortSignal
  readonly end: (why: QuorateError) => void
  /** Takes back the timer and the listener. */
  readonly release: () => void
}

export function late(): QuorateError {
  const text = 'there was no answer in time'
  return new QuorateError('DEADLINE_EXCEEDED', text, { retryable: true })
}

/**
 * Calls `work` after `ms`, unless the function that it returns is called before. What is longer
 * than timers can hold never comes.
 */
export function after(ms: number, work: () => void): () => void {
  if (ms >= 2 ** 31) return () => {}
  const timer = setTimeout(work, Math.max(ms, 0))
  return () => clearTimeout(timer)
}

export function cutAfter(ms: number, signal: AbortSignal | undefined): Cut {
  const controller = new AbortController()
  const end = (why: QuorateError): void => controller.abort(why)
  const onAbort = (): void => end(cancellationError(signal?.reason))
  const stop = after(ms, () => end(late()))
  if (signal?.aborted) onAbort()
  else signal?.addEventListener('abort', onAbort)
  const release = (): void => {
    stop()
    signal?.removeEventListener('abort', onAbort)
  }
  return { signal: controller.signal, end, release }
}

/** What comes of `promise`, unless `signal` is aborted before: then that is thrown. */
export async function unless<T>(signal: AbortSignal, promise: Promise<T>): Promise<T> {
  let onAbort = (): void => {}
  const aborted = new Promise<never>((_, reject) => {
    onAbort = () => reject(signal.reason)
    if (signal.aborted) onAbort()
    else signal.addEventListener('abort', onAbort)
  })
  try {
    return await Promise.race([promise, aborted])
  } finally {
    signal.removeEventListener('abort', onAbort)
  }
}

/** Resolves after `ms`, or as soon as `signal` is aborted. */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const wake = (): void => {
      stop()
      signal?.removeEventListener('abort', wake)
      resolve()
    }
    const stop = after(ms, wake)
    if (signal?.aborted) wake()
    else signal?.addEventListener('abort', wake)
  })
}

/** Milliseconds before the next try after so many failures: longer each time, by some chance. */
export function backoff(failures: number): number {
  return Math.min(2000, 50 * 2 ** failures) * (0.5 + Math.random() / 2)
}

/**
 * Tells how many milliseconds have passed, by the clock that says more: one stands still while a
 * computer sleeps, the other may be set back.
 */
export function stopwatch(): () => number {
  const [wall, steady] = [Date.now(), performance.now()]
  return () => Math.max(Date.now() - wall, performance.now() - steady)
}

/** Calls `onSilence` after `ms` without a word, and `onDead` if that changes nothing. */
export function pulse(ms: number, onSilence: () => void, onDead: () => void) {
  let stop = after(ms, onDead)
  return {
    heard: (): void => {
      stop()
      stop = after(ms, () => {
        stop = after(ms / 3, onDead)
        onSilence()
      })
    },
    stop: (): void => stop(),
  }
}
