import { membersVersion } from '../cluster/membership.ts'
import { Code, Errors, EtcdError } from '../errors/index.ts'
import { StoreFormatError } from '../mvcc/index.ts'
import type { CallDispatcher } from './api/dispatch.ts'
import type { RemovedMember } from './bootstrap/removed-member.ts'
import type { Engine } from './engine/engine.ts'
import type { EngineOptions } from './engine/options.ts'
import { NewerDataError, ObsoleteDataError } from './storage/member-table.ts'
import type { RemovalReason } from './storage/removal.ts'
import type { CallResponse } from './turn/reply.ts'

/** The lifecycle state of a member's object. */
export type MemberState =
  /** The object has not joined a cluster. */
  | { readonly kind: 'uninitialized' }
  | ActiveState
  /** The member was removed or its cluster was deleted. Only a record of that remains. */
  | { readonly kind: 'removed'; readonly removed: RemovedMember }
  /**
   * The object has found stored data or received a message in a format that this version does not
   * support. It rejects all requests with `reason`.
   */
  | { readonly kind: 'retired'; readonly reason: string }
  /** The object has data from Quorate 0.4.0 or earlier. It never writes or sets an alarm. */
  | { readonly kind: 'obsolete' }

/** An active member of a cluster. */
export interface ActiveState {
  readonly kind: 'active'
  readonly engine: Engine
  readonly calls: CallDispatcher
  /**
   * Set during the turn that ends this state. The transition happens after the turn's output is
   * sent.
   */
  ending: Ending | null
}

export type Ending =
  /** The member was removed or its cluster was deleted. */
  | { readonly kind: 'removed'; readonly reason: RemovalReason }
  /** The cluster is being recovered from this member. `reply` responds to the recovery call. */
  | { readonly kind: 'recover'; readonly reply: (response: CallResponse) => void }

export interface MemberConfig extends Partial<EngineOptions> {
  /** The object's name, such as `default/m1`. */
  readonly object: string
}

/** Returns the state after an error about an unsupported format. Rethrows any other error. */
export function unsupportedState(error: unknown): MemberState {
  if (error instanceof ObsoleteDataError) return { kind: 'obsolete' }
  if (error instanceof NewerDataError || error instanceof StoreFormatError)
    return { kind: 'retired', reason: error.message }
  throw error
}

/** Returns the error of an uninitialized, retired or obsolete member. */
export function unavailableError(state: MemberState): EtcdError {
  if (state.kind === 'obsolete') return Errors.obsoleteData()
  const hint = 'it does not belong to a cluster yet. Create one with POST /clusters/<name>'
  return state.kind === 'retired'
    ? new EtcdError(Code.Unavailable, state.reason)
    : Errors.uninitialized(hint)
}

/** Returns the error that the object rejects all requests with, or null if it is active. */
export function rejectionOf(state: MemberState): EtcdError | null {
  if (state.kind === 'removed') return state.removed.error
  return state.kind === 'active' ? null : unavailableError(state)
}

/** Returns the error that the object rejects watches with, or null if it serves them. */
export function watchRejectionOf(state: MemberState): EtcdError | null {
  if (state.kind !== 'active') return rejectionOf(state)
  const { safeMode, self, store, isCurrent } = state.engine
  if (safeMode.isActive) return safeMode.error(false)
  // The edge can fail over only before a member has accepted the socket.
  return self?.replica && (store.restoring || !isCurrent) ? Errors.catchingUp() : null
}

/** Returns the version of the object's member address list. */
export function membersVersionOf(state: MemberState): number {
  if (state.kind === 'active') return membersVersion(state.engine.membership)
  return state.kind === 'removed' ? state.removed.membersVersion : 0
}
