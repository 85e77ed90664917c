/**
 * Queues callers in front of the password and token rate limiters. A limiter counts an attempt
 * before its result is known, so pending attempts alone can exhaust it. In that case, new callers
 * wait here instead of failing. This keeps a burst of valid credentials from being treated as
 * guessing.
 */
import { Errors } from '../../errors/index.ts'
import { AUTH_WAIT_MS, MAX_AUTH_WAITERS } from '../../limits.ts'

/** Waiters poll, because a promise cannot safely be resolved by another request. */
const POLL_MS = 100

/** The waiters in this isolate, oldest first. */
const waiters = new Set<{ readonly until: number }>()

/**
 * Calls `attempt` until it returns something other than `'busy'`.
 *
 * @throws EtcdError too many requests, if the queue is full or the wait exceeds `timeoutMs`
 */
export async function whenNotBusy<T>(
  attempt: () => T | 'busy' | Promise<T | 'busy'>,
  timeoutMs = AUTH_WAIT_MS,
): Promise<T> {
  let result = await attempt()
  if (result !== 'busy') return result
  const now = Date.now()
  // Remove expired entries. If the platform cancels a request, its entry is left behind.
  for (const other of waiters) {
    if (other.until > now) break
    waiters.delete(other)
  }
  if (waiters.size >= MAX_AUTH_WAITERS) throw Errors.tooManyRequests()
  const waiter = { until: now + Math.min(timeoutMs, AUTH_WAIT_MS) }
  waiters.add(waiter)
  try {
    while (result === 'busy') {
      if (Date.now() + POLL_MS > waiter.until) throw Errors.tooManyRequests()
      await new Promise((resolve) => setTimeout(resolve, POLL_MS))
      result = await attempt()
    }
    return result
  } finally {
    waiters.delete(waiter)
  }
}
