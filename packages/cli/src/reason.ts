import { QuorateError } from '@quorate/client'
import type { Reason } from '../../../src/errors/index.ts'

export type { Reason }

/**
 * Maps each reason to a fragment of etcd's error message. The CLI needs these because it also works
 * with etcd, which does not send reasons.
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
