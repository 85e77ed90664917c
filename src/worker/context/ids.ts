/**
 * Generates request IDs: 16 random bytes per write. They are generated in batches, because one call
 * to `getRandomValues` costs more than all of a request's validation.
 */
const SIZE = 16
const DRAWN = 64

let drawn = new Uint8Array(0)
let next = 0

export function mintRequestId(): Uint8Array {
  if (next >= drawn.length) {
    drawn = crypto.getRandomValues(new Uint8Array(SIZE * DRAWN))
    next = 0
  }
  next += SIZE
  return drawn.slice(next - SIZE, next)
}
