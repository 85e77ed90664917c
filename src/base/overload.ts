/** Recognizes the errors that the platform raises for an overloaded Durable Object. */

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
