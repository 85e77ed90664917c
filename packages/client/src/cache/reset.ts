/** Lets an app's tests discard what the client keeps in memory. */

let resets = 0

/** Makes every cache discard its copy at its next read. For `@quorate/client/testing`. */
export function discardCopies(): void {
  resets++
}

/**
 * Returns a getter for a value that is created on first use, and again after `discardCopies`.
 * `create` receives a number that differs each time. Outside tests, it is always 0.
 */
export function resettable<T>(create: (id: number) => T): () => T {
  let current: { readonly id: number; readonly value: T } | undefined
  return () => {
    if (current?.id !== resets) current = { id: resets, value: create(resets) }
    return current.value
  }
}
