/** Reports the errors of a cache. */
import { waitUntil } from '#wait-until'
import type { QuorateError } from '../base/errors.ts'

export type ErrorHandler = (error: QuorateError) => unknown

/** The default for `onError`. It leaves out the stack, so that it writes one line. */
export function logError({ message }: QuorateError): void {
  console.error(`quorate: ${message}`)
}

/** Calls the app's handler, which can neither delay nor fail the read. */
export function report(onError: ErrorHandler, error: QuorateError): void {
  waitUntil((async () => onError(error))().catch(console.error))
}
