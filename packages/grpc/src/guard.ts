/**
 * The proxy's exception boundary. All clients share one process, so an uncaught exception in an
 * event listener, a timer or a promise would end every client's calls.
 */
import { Code, type Status, StatusError } from './status.ts'

/**
 * The minimum time between warnings, in milliseconds. Warnings are rate limited because a client
 * may be able to trigger them.
 */
const WARNING_MS = 10_000

let nextWarningAt = 0

/** Returns the status for a call that failed with `error`. Unexpected errors are also logged. */
export function statusOfFailure(error: unknown): Status {
  if (error instanceof StatusError) return error.status
  if (Date.now() >= nextWarningAt) {
    nextWarningAt = Date.now() + WARNING_MS
    const detail = error instanceof Error ? error.stack : error
    process.emitWarning(`quorate: an internal error ended a call or connection: ${detail}`)
  }
  return { code: Code.Internal, text: 'quorate: internal error' }
}

/** Wraps a callback. If it throws, `fail` is called to end the affected call or connection. */
export function guard<Args extends unknown[]>(
  callback: (...args: Args) => unknown,
  fail: (status: Status) => unknown,
): (...args: Args) => void {
  return (...args) => {
    try {
      callback(...args)
    } catch (error) {
      fail(statusOfFailure(error))
    }
  }
}
