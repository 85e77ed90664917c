/** Errors for failed calls, and helpers for asserting on them. */
import type { ICallResponse } from './sim-member.ts'

/** An error response, with its exact message and gRPC code. */
export class CallRejectedError extends Error {
  override name = 'CallRejectedError'
  readonly code: number
  /** Whether the outcome is unknown, meaning that the request may have been applied. */
  readonly unknown: boolean

  constructor({ code, message, unknown }: ICallResponse) {
    super(message ?? '')
    this.code = code ?? 0
    this.unknown = unknown ?? false
  }
}

/** The connection was cut, or no response arrived within a minute. */
export class CallCutError extends Error {
  override name = 'CallCutError'
}

/** Returns the response if the call succeeded, and throws otherwise. */
export function requireOk(response: ICallResponse | null): ICallResponse {
  if (response === null) throw new CallCutError('the connection was cut')
  if (response.code) throw new CallRejectedError(response)
  return response
}

/** Returns the error message of a rejected call. Throws if the call succeeds or is cut. */
export function rejectionMessage(fn: () => unknown): string {
  try {
    fn()
  } catch (error) {
    if (error instanceof CallRejectedError) return error.message
    throw error
  }
  throw new Error('expected the call to be rejected')
}

/** Returns 'ok', 'cut', or the code and message of the error. */
export function callOutcome(fn: () => unknown): string {
  try {
    fn()
    return 'ok'
  } catch (error) {
    if (error instanceof CallRejectedError) return `${error.code} ${error.message}`
    if (error instanceof CallCutError) return 'cut'
    throw error
  }
}
