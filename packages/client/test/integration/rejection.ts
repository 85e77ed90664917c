import { QuorateError } from '../../src/index.ts'

/** The QuorateError with which a call fails. Throws if it succeeds or fails in another way. */
export async function rejection(call: Promise<unknown>): Promise<QuorateError> {
  const error = await call.then(
    () => undefined,
    (thrown: unknown) => thrown,
  )
  if (error instanceof QuorateError) return error
  throw new Error(`expected a QuorateError, got ${String(error)}`)
}
