import { QuorateError } from '@quorate/client'
import type { Reason } from '../../../src/errors.ts'

export type { Reason }

/**
 * A fragment of etcd's error text for each reason. Commands also work with etcd, which sends no
 * reasons.
 */
export const ETCD_TEXTS: Readonly<Partial<Record<Reason, string>>> = {
  authFailed: 'invalid user ID or password',
  compacted: 'revision has been compacted',
  messageTooLarge: 'message larger than max',
  noSpace: 'database space exceeded',
  permissionDenied: 'permission denied',
  requestTooLarge: 'request is too large',
  rootRoleNotExist: 'does not have root role',
  tooManyOps: 'too many operations',
}

/** Whether a call failed for one of these reasons. */
export function hasReason(error: unknown, ...reasons: Reason[]): boolean {
  if (!(error instanceof QuorateError)) return false
  return reasons.some((reason) => {
    if (error.reason !== undefined) return error.reason === reason
    const text = ETCD_TEXTS[reason]
    return text !== undefined && error.message.includes(text)
  })
}
