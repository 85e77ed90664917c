/**
 * Pure functions that validate a membership change at apply time (etcd's
 * ValidateConfigurationChange) and compute the new membership. Every member gets the same result.
 */
import { type ErrorFor, Errors } from '../errors/index.ts'
import type { LogIndex, MemberId } from '../types.ts'
import { asVoter, type MemberInfo, type Membership } from './membership.ts'

/** A change to the membership, carried by one log entry. */
export type MemberChange =
  | {
      readonly kind: 'add'
      readonly id: MemberId
      readonly member: MemberInfo
      /** The proposer's learner limit. It is in the entry so that every member applies the same. */
      readonly maxLearners: number
    }
  | { readonly kind: 'promote'; readonly id: MemberId }
  | { readonly kind: 'update'; readonly id: MemberId; readonly peerURLs: readonly string[] }
  | { readonly kind: 'remove'; readonly id: MemberId }
  /** The member has caught up. From now on, vote requests go to this incarnation of its object. */
  | {
      readonly kind: 'publish'
      readonly id: MemberId
      readonly incarnation: bigint
      readonly voter: boolean
      readonly clientURLs: readonly string[]
    }
  /** A self-hosted member announces its display name and client URLs. */
  | {
      readonly kind: 'describe'
      readonly id: MemberId
      readonly label: string
      readonly clientURLs: readonly string[]
    }
  /** The leader rejected the change. Applying this entry has no effect. */
  | { readonly kind: 'refused'; readonly id: MemberId; readonly reason: number }

/** Error codes by reason. The codes are persisted, so never reuse one. */
const CHANGE_ERRORS = {
  memberNotFound: [1, Errors.memberNotFound],
  memberExists: [2, Errors.memberExists],
  peerURLExists: [3, Errors.peerURLExists],
  notLearner: [4, Errors.notLearner],
  tooManyLearners: [5, Errors.tooManyLearners],
  notEnoughStarted: [6, Errors.notEnoughStarted],
  unhealthy: [7, Errors.unhealthy],
  learnerNotReady: [8, Errors.learnerNotReady],
  tooManyMembers: [9, Errors.tooManyMembers],
  tooManyRemoved: [10, Errors.tooManyRemoved],
} as const

/** An error that rejects a membership change and has a persisted code. */
export type ChangeError = ErrorFor<keyof typeof CHANGE_ERRORS>

/** Returns the persisted code of an error, or 0 for null. */
export function changeErrorCode(error: ChangeError | null): number {
  return error === null ? 0 : CHANGE_ERRORS[error.reason][0]
}

/**
 * Returns the error for a persisted code, or null for 0. A code introduced by a newer version maps
 * to "unhealthy cluster".
 */
export function changeErrorFromCode(code: number): ChangeError | null {
  if (code === 0) return null
  const known = Object.values(CHANGE_ERRORS).find(([n]) => n === code)
  return known === undefined ? Errors.unhealthy() : known[1]()
}

/** Validates the change in the entry at `index`. Returns null if it can be applied. */
export function checkChange(
  membership: Membership,
  change: MemberChange,
  index: LogIndex,
): ChangeError | null {
  if (index <= membership.voidUpTo) return Errors.unhealthy()
  if (change.kind === 'refused') return changeErrorFromCode(change.reason)
  const member = membership.members.find(({ id }) => id === change.id)
  if (change.kind === 'add') {
    if (membership.removed.includes(change.id)) return Errors.memberNotFound()
    if (member !== undefined) return Errors.memberExists()
    const { name, peerURLs, learner, replica } = change.member
    if (membership.members.some((other) => other.name === name)) return Errors.peerURLExists()
    if (hasPeerURLConflict(membership, change.id, peerURLs)) return Errors.peerURLExists()
    // Replicas do not count, so that a cluster with replicas can still add a voter as a learner.
    const learners = membership.members.filter((other) => other.learner && !other.replica).length
    return learner && !replica && learners >= change.maxLearners ? Errors.tooManyLearners() : null
  }
  if (member === undefined) return Errors.memberNotFound()
  if (change.kind === 'promote' && !member.learner) return Errors.notLearner()
  if (change.kind === 'promote' && member.joining) return Errors.learnerNotReady()
  // Once an incarnation is recorded, it cannot be replaced. A candidate that expects a vote from
  // the recorded incarnation must not receive it from a different one.
  if (change.kind === 'publish' && (!member.joining || change.voter === member.learner))
    return Errors.learnerNotReady()
  if (change.kind === 'update' && hasPeerURLConflict(membership, change.id, change.peerURLs))
    return Errors.peerURLExists()
  return null
}

function hasPeerURLConflict(
  membership: Membership,
  id: MemberId,
  urls: readonly string[],
): boolean {
  return membership.members.some(
    (other) => other.id !== id && other.peerURLs.some((url) => urls.includes(url)),
  )
}

/** Returns the membership after the entry at `index`. The change must have passed validation. */
export function applyMemberChange(
  membership: Membership,
  change: MemberChange,
  index: LogIndex,
): Membership {
  const edit = (fields: Partial<MemberInfo>): Membership => ({
    ...membership,
    members: membership.members.map((member) =>
      member.id === change.id ? { ...member, ...fields } : member,
    ),
    version: index,
  })
  switch (change.kind) {
    case 'add':
      return {
        ...membership,
        members: [...membership.members, change.member].sort((a, b) => (a.id < b.id ? -1 : 1)),
        version: index,
      }
    case 'promote':
      return {
        ...membership,
        members: membership.members.map((m) => (m.id === change.id ? asVoter(m) : m)),
        version: index,
      }
    case 'update':
      return edit({ peerURLs: change.peerURLs })
    case 'publish':
      return edit({
        joining: false,
        incarnation: change.incarnation,
        clientURLs: change.clientURLs,
      })
    case 'describe':
      return edit({ label: change.label, clientURLs: change.clientURLs })
    case 'remove':
      return {
        ...membership,
        members: membership.members.filter(({ id }) => id !== change.id),
        removed: [...membership.removed, change.id],
        version: index,
      }
    case 'refused':
      return membership
  }
}
