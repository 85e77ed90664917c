import { QuorateError } from '@quorate/client'
import type { Reason } from '../../../src/errors/index.ts'

export type { Reason }

/** Whether a call failed for one of these reasons. */
export function hasReason(error: unknown, ...reasons: Reason[]): boolean {
  return error instanceof QuorateError && reasons.some((reason) => reason === error.reason)
}
