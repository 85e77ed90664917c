/** Classifies the platform's exceptions. Its storage errors have no code, only a message. */

/**
 * Reports whether a request to an object failed because of overload. Such a request must not be
 * retried. It may still have run: the platform does not promise otherwise, and workerd also sets
 * the flag if a request that has already started exceeds a resource limit.
 *
 * https://developers.cloudflare.com/durable-objects/best-practices/error-handling/
 */
export function isOverloaded(error: unknown): boolean {
  return (error as { readonly overloaded?: unknown } | null | undefined)?.overloaded === true
}

/** Reports whether an exception means that the database cannot grow. */
export function isDatabaseFull(error: unknown): boolean {
  return error instanceof Error && /SQLITE_FULL|database or disk is full/.test(error.message)
}

/** Reports whether an exception is a temporary failure of the platform, whatever the entry. */
export function isPlatformError(error: unknown): boolean {
  if (!(error instanceof Error)) return false
  const flags = error as { retryable?: unknown; overloaded?: unknown; durableObjectReset?: unknown }
  if (flags.retryable || flags.overloaded || flags.durableObjectReset) return true
  return /SQLITE_(IOERR|NOMEM|BUSY|CANTOPEN|INTERRUPT)|^internal error/.test(error.message)
}
