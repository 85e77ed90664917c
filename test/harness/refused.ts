/** Errors for failed calls, and helpers for asserting on them. */
import type { ICallResponse } from './sim-member.ts'

/** An error response, with its exact message and gRPC code. */
export class Refused extends Error {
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
export class CutOff extends Error {
  override name = 'CallCutError'
}

/** Returns the response if the call succeeded, and throws otherwise. */
export function accepted(response: ICallResponse | null): ICallResponse {
  if (response === null) throw new CutOff('the connection was cut')
  if (response.code) throw new Refused(response)
  return response
}

/** Returns the error message of a rejected call. Throws if the call succeeds or is cut. */
export function rejection(ask: () => unknown): string {
  try {
    ask()
  } catch (error) {
    if (error instanceof Refused) return error.message
    throw error
  }
  throw new Error('expected the call to be rejected')
}

/** Returns 'ok', 'cut', or the code and message of the error. */
export function outcome(ask: () => unknown): string {
  try {
    ask()
    return 'ok'
  } catch (error) {
    if (error instanceof Refused) return `${error.code} ${error.message}`
    if (error instanceof CutOff) return 'cut'
    throw error
  }
}
