/** Errors, with what to do about them. */
import { QuorateError } from '@quorate/client'
import type { Reason } from '../reason.ts'

const LOG_IN = 'You have to log in: load the page again.'
const WRONG_PASSWORD = 'Name or password are wrong.'

const ADVICE: Readonly<Partial<Record<Reason, string>>> = {
  invalidAuthToken: LOG_IN,
  authOldRevision: LOG_IN,
  userEmpty: LOG_IN,
  permissionDenied: 'Your user may not do this. Ask for a role that allows it.',
  authFailed: WRONG_PASSWORD,
  noPasswordUser: WRONG_PASSWORD,
  noSpace: 'The database is full. Compact it and disarm the alarm: see Cluster.',
  compacted: 'This part of the history was compacted away.',
  leaseNotFound: 'The lease of this key has ended meanwhile. Load the key again.',
  unhealthy:
    'Too few members answer for this change. Bring those back that are away, or remove the dead one first.',
  notEnoughStarted:
    'A member that was added has not come up yet. Wait until it is no longer joining.',
  learnerNotReady: 'This learner has not got all the data yet. Try again in a moment.',
  tooManyLearners: 'There is a learner already. Promote it or remove it first.',
  peerURLExists: 'A member has this name already. Choose another.',
  userExists: 'There is a user of this name already.',
  roleExists: 'There is a role of this name already.',
  roleNotFound: 'This role is not there any more. Load the page again.',
  invalidAuthManagement: 'While auth is on, the user root and its role root have to stay.',
  learnerNotSupported:
    'A learner answers only reads that need not be the newest. Promote it first.',
  tooManyRequests: 'The cluster has more to do than it can. Try again in a moment.',
}

export function explain(error: unknown): string {
  if (!(error instanceof QuorateError))
    return error instanceof Error ? error.message : String(error)
  const advice = ADVICE[error.reason as Reason]
  const unknown =
    error.outcome === 'unknown' ? ' It may have been done all the same: look first.' : ''
  if (advice !== undefined) return advice + unknown
  if (error.code === 'UNAVAILABLE' || error.code === 'DEADLINE_EXCEEDED')
    return `The cluster does not answer (${error.message}). Try again in a moment.${unknown}`
  return error.message + unknown
}
