/**
 * Decides whether a user may make a request. The user needs permission for the request's
 * _footprint_: everything that it could reveal or change, whichever branches it takes.
 *
 * The order of the checks does not matter. The error for a missing permission depends only on the
 * user, and not on the key.
 */
import { type AuthOp, AuthResult, type Principal } from '../../auth/index.ts'
import { EMPTY } from '../../base/bytes.ts'
import type { RequestOp, Store, WriteRequest } from '../../mvcc/index.ts'
import { type LeaseId, NO_LEASE } from '../../types.ts'

/** A range of keys, or one key if it has no end. */
interface Keys {
  readonly key: Uint8Array
  readonly rangeEnd?: Uint8Array
}

interface Footprint {
  readonly read: Keys[]
  readonly write: Keys[]
  /** The leases that the request revokes or attaches keys to. All their keys count as written. */
  readonly leases: Set<LeaseId>
}

/** Internal auth operations of members and the edge, which need no user. */
const INTERNAL_AUTH_OPS: readonly string[] = ['authenticate', 'use', 'bootstrap']

/** Checks a write or a read-only transaction. For a write, the check during apply decides. */
export function permitsRequest(
  store: Store,
  principal: Principal,
  request: WriteRequest,
): AuthResult {
  const { auth } = store
  if (!auth.enabled) return AuthResult.Ok
  if (request.kind === 'auth') return permitsAuthOp(store, principal, request.op)
  const footprint = footprintOf(request)
  for (const type of ['write', 'read'] as const)
    for (const { key, rangeEnd = EMPTY } of footprint[type]) {
      const result = auth.checkRange(principal, key, rangeEnd, type)
      if (result !== AuthResult.Ok) return result
    }
  for (const id of footprint.leases) {
    const result = permitsLease(store, principal, id, 'write')
    if (result !== AuthResult.Ok) return result
  }
  return AuthResult.Ok
}

function permitsAuthOp({ auth }: Store, principal: Principal, op: AuthOp): AuthResult {
  if (INTERNAL_AUTH_OPS.includes(op.kind)) return AuthResult.Ok
  if (op.kind !== 'userChangePassword' || op.checked === undefined)
    return auth.checkAdmin(principal)
  if (op.name !== principal.user) return AuthResult.PermissionDenied
  // Otherwise, the holder of a leaked password could overwrite an admin's reset of it.
  return op.checked === auth.revision ? AuthResult.Ok : AuthResult.OldRevision
}

function footprintOf(request: WriteRequest): Footprint {
  const footprint: Footprint = { read: [], write: [], leases: new Set() }
  const { read, write, leases } = footprint
  const pending: (WriteRequest | RequestOp)[] = [request]
  for (let part = pending.pop(); part !== undefined; part = pending.pop()) {
    switch (part.kind) {
      case 'txn':
        for (const compare of part.compare) read.push(compare)
        for (const op of [...part.success, ...part.failure]) pending.push(op)
        break
      case 'range':
        read.push(part)
        break
      case 'put':
      case 'deleteRange':
        write.push(part)
        if (part.prevKv) read.push(part)
        if (part.kind === 'put' && part.lease !== NO_LEASE) leases.add(part.lease)
        break
      case 'increment':
      case 'rollback':
        write.push(part)
        read.push(part)
        break
      case 'leaseRevoke':
        leases.add(part.id)
        break
      default:
        part.kind satisfies 'empty' | 'compaction' | 'leaseGrant' | 'auth'
    }
  }
  return footprint
}

/**
 * Checks all keys attached to a lease. A lease that does not exist passes, and so does a user with
 * the root role, even if that user's auth revision is out of date.
 */
export function permitsLease(
  store: Store,
  principal: Principal,
  id: LeaseId,
  type: 'read' | 'write',
): AuthResult {
  const { auth } = store
  if (auth.checkAdmin(principal) === AuthResult.Ok) return AuthResult.Ok
  return auth.checkKeys(principal, (from, bytes) => store.leaseKeyFrom(id, from, bytes), type)
}
