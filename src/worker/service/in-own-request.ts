/**
 * Returns a function that schedules `callback` once, in the context of the current request. Use it
 * for `onEvict` (ports.ts), which another request calls and which must not perform I/O itself.
 */
export function inOwnRequest(callback: () => void): () => void {
  const { promise, resolve } = Promise.withResolvers<void>()
  void promise.then(callback)
  return resolve
}
