/** Turns errors into messages that tell the user what to do. */
import { QuorateError } from '@quorate/client'
import { hasReason, type Reason } from '../reason.ts'

const LOG_IN = 'You need to log in. Reload the page.'
const WRONG_PASSWORD = 'Incorrect username or password.'

const ADVICE: Readonly<Partial<Record<Reason, string>>> = {
  invalidAuthToken: LOG_IN,
  authOldRevision: LOG_IN,
  userEmpty: LOG_IN,
  permissionDenied: 'Permission denied. Ask an administrator for a role that allows this.',
  authFailed: WRONG_PASSWORD,
  noPasswordUser: WRONG_PASSWORD,
  noSpace: 'The database is full. An administrator can free space on the Cluster page.',
  compacted: 'This revision has been compacted.',
  leaseNotFound: "This key's lease has expired. Reload the key.",
  unhealthy:
    'Too few members are reachable for this change. Bring them back, or remove the failed member first.',
  notEnoughStarted: 'A new member has not started yet. Wait until it has finished joining.',
  learnerNotReady: 'This learner has not caught up yet. Try again in a moment.',
  tooManyLearners: 'The cluster already has a learner. Promote or remove it first.',
  peerURLExists: 'A member with this name already exists. Choose another name.',
  userExists: 'A user with this name already exists.',
  roleExists: 'A role with this name already exists.',
  roleNotFound: 'This role no longer exists. Reload the page.',
  invalidAuthManagement:
    'The root user and its root role cannot be removed while authentication is enabled.',
  learnerNotSupported: 'A learner serves only serializable reads. Promote it first.',
  tooManyPasswordChanges: 'You have changed your password too often. Try again later.',
  upgradeNotFinalized: 'This is not available until an administrator has finalized the upgrade.',
  tooManyRequests: 'The cluster is overloaded. Try again in a moment.',
}

export function describeError(error: unknown): string {
  if (!(error instanceof QuorateError))
    return error instanceof Error ? error.message : String(error)
  const advice = ADVICE[error.reason as Reason]
  const unknown =
    error.outcome === 'unknown'
      ? ' The change may have been applied anyway, so check before you retry.'
      : ''
  if (advice !== undefined) return advice + unknown
  if (hasReason(error, 'invalidValue', 'invalidSchema'))
    return `Rejected: ${error.message.replace(/^quorate: /, '')}`
  if (error.code === 'UNAVAILABLE' || error.code === 'DEADLINE_EXCEEDED')
    return `The cluster is unavailable (${error.message}). Try again in a moment.${unknown}`
  return error.message + unknown
}
