/**
 * What an object answers to a request of the pipeline, whatever it is: a member, blank, or a member
 * that is about to leave. (A removed member answers by itself: member/bootstrap/removed-member.ts.)
 */
import { UNINITIALIZED } from '../errors.ts'
import type { Sql } from '../ports.ts'
import type { quorate } from '../proto/generated/member.js'
import { fromU64, toU64 } from '../proto/int64.ts'
import type { Bootstrap } from './bootstrap/bootstrap.ts'
import type { State } from './state.ts'
import { loadRemovedMember, removeStorageId } from './storage/member-table.ts'
import { type PeerBatch, PeerResponse, WIRE_VERSION } from './storage/peer-codec.ts'
import type { RemovalReason } from './storage/removal.ts'

/** What it needs of the object (member.ts). */
export interface PeerRequestsOwner {
  readonly state: State
  readonly bootstrap: Bootstrap
  /** The highest format that this code knows. */
  readonly maxFormat: number
  readonly sql: Sql
  /** The member was removed, or its cluster deleted, in this turn. */
  onRemoved(why: RemovalReason): void
  /** The object was no member, and never will be one. */
  onWipedUninitialized(wipe: quorate.member.IWipe): void
}

function say(fields: PeerResponse): () => Uint8Array {
  return () => PeerResponse.encode({ version: WIRE_VERSION, ...fields }).finish()
}

/** Takes a request, in a turn. Returns the function that builds the answer after the turn. */
export function answerPeer(owner: PeerRequestsOwner, batch: PeerBatch): () => Uint8Array {
  const { state, bootstrap, maxFormat: knows } = owner
  if (state.kind === 'retired') return say({ rejection: state.why })
  if (batch.uninitialized)
    return say({ uninitialized: state.kind !== 'living' && !bootstrap.creating, maxFormat: knows })
  if (state.kind === 'living' && state.ending?.kind === 'removed')
    return say({ rejection: 'leaves' })
  if (batch.wipe) return wipe(owner, batch.wipe)
  if (batch.introduce) return say(bootstrap.onIntroduction(batch.introduce))
  if (state.kind !== 'living') {
    // A founder that is removed before it was introduced is to cost nothing.
    if (batch.removal) removeStorageId(owner.sql)
    return say({
      uninitialized: true,
      rejection: UNINITIALIZED,
      incarnation: fromU64(bootstrap.incarnation),
    })
  }
  const response = state.replica.inbox.onRequest(batch)
  return typeof response === 'string' ? say({ rejection: response }) : response
}

/**
 * The object's cluster was deleted: whatever the object was, it keeps a row that says so, and is no
 * member any more.
 */
function wipe(owner: PeerRequestsOwner, deletion: quorate.member.IWipe): () => Uint8Array {
  const { state, sql } = owner
  if (state.kind !== 'living') owner.onWipedUninitialized(deletion)
  else if (toU64(deletion.cluster) === state.replica.identity.origin) owner.onRemoved('deleted')
  else return say({ rejection: 'belongs to another cluster' })
  return () => {
    const removedMember = loadRemovedMember(sql)
    return say(removedMember === null ? { rejection: 'leaves' } : { removedMember })()
  }
}
