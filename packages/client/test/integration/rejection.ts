import { QuorateError } from '../../src/index.ts'

/**
 * Returns the QuorateError that `call` rejects with. Throws if it succeeds or fails with another
 * error.
 */
export async function rejection(call: Promise<unknown>): Promise<QuorateError> {
  const error = await call.then(
    () => undefined,
    (thrown: unknown) => thrown,
  )
  if (error instanceof QuorateError) return error
  throw new Error(`expected a QuorateError, got ${String(error)}`)
}
