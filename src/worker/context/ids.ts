/**
 * Generates request IDs: 16 random bytes per write. They are generated in batches, because one call
 * to `getRandomValues` costs more than all of a request's validation.
 */
const ID_BYTES = 16
const BATCH_SIZE = 64

let pool = new Uint8Array(0)
let next = 0

export function generateRequestId(): Uint8Array {
  if (next >= pool.length) {
    pool = crypto.getRandomValues(new Uint8Array(ID_BYTES * BATCH_SIZE))
    next = 0
  }
  next += ID_BYTES
  return pool.slice(next - ID_BYTES, next)
}
