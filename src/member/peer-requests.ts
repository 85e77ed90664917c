/**
 * Handles pipeline requests from peers. Requests to a removed member are handled in
 * bootstrap/removed-member.ts instead.
 */
import { UNINITIALIZED } from '../errors/index.ts'
import type { Sql } from '../ports.ts'
import type { quorate } from '../proto/generated/member.js'
import { fromU64, toU64 } from '../proto/int64.ts'
import type { Bootstrap } from './bootstrap/bootstrap.ts'
import type { MemberState } from './state.ts'
import { loadRemovedMember, removeStorageId } from './storage/member-table.ts'
import { type PeerBatch, PeerResponse, WIRE_VERSION } from './storage/peer-codec.ts'
import type { RemovalReason } from './storage/removal.ts'

/** The parts of `Member` that peer requests need. */
export interface PeerRequestHost {
  readonly state: MemberState
  readonly bootstrap: Bootstrap
  /** The highest format that this version supports. */
  readonly maxFormat: number
  readonly sql: Sql
  /** Called within a turn when the member is removed or its cluster is deleted. */
  onRemoved(reason: RemovalReason): void
  /** Called when the cluster is deleted before this object has joined it. */
  onWipedUninitialized(handleWipe: quorate.member.IWipe): void
}

function respondWith(fields: PeerResponse): () => Uint8Array {
  return () => PeerResponse.encode({ version: WIRE_VERSION, ...fields }).finish()
}

/** Handles a request within a turn. Returns a function that builds the response after the turn. */
export function handlePeerRequest(host: PeerRequestHost, batch: PeerBatch): () => Uint8Array {
  const { state, bootstrap, maxFormat } = host
  if (state.kind === 'retired') return respondWith({ rejection: state.reason })
  if (state.kind === 'obsolete') return respondWith({ rejection: 'has obsolete data' })
  if (batch.uninitialized)
    return respondWith({ uninitialized: state.kind !== 'active' && !bootstrap.creating, maxFormat })
  if (state.kind === 'active' && state.ending?.kind === 'removed')
    return respondWith({ rejection: 'being removed' })
  if (batch.wipe) return handleWipe(host, batch.wipe)
  if (batch.introduce) return respondWith(bootstrap.onIntroduction(batch.introduce))
  if (state.kind !== 'active') {
    // An initial member that is removed before it was initialized must leave no billable storage.
    if (batch.removal) removeStorageId(host.sql)
    return respondWith({
      uninitialized: true,
      rejection: UNINITIALIZED,
      incarnation: fromU64(bootstrap.incarnation),
    })
  }
  const response = state.engine.inbox.onRequest(batch)
  return typeof response === 'string' ? respondWith({ rejection: response }) : response
}

/**
 * Handles the deletion of the object's cluster. Whatever its state, the object keeps only a record
 * of the deletion.
 */
function handleWipe(host: PeerRequestHost, deletion: quorate.member.IWipe): () => Uint8Array {
  const { state, sql } = host
  if (state.kind !== 'active') host.onWipedUninitialized(deletion)
  else if (toU64(deletion.cluster) === state.engine.identity.origin) host.onRemoved('deleted')
  else return respondWith({ rejection: 'wrong cluster' })
  return () => {
    const removedMember = loadRemovedMember(sql)
    return respondWith(
      removedMember === null ? { rejection: 'being removed' } : { removedMember },
    )()
  }
}
