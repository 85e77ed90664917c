/** Permission checks for requests, ported from etcd's server/etcdserver/apply/auth.go. */
import { AuthResult, type Principal } from '../../auth/index.ts'
import type { PutRequest, RequestOp, Store, TxnRequest, WriteRequest } from '../../mvcc/index.ts'
import { type LeaseId, NO_LEASE } from '../../types.ts'

const ONE_KEY = new Uint8Array(0)

/** Checks whether `principal` may perform a write. Runs when the entry is applied. */
export function permitsWrite(
  store: Store,
  principal: Principal,
  request: WriteRequest,
): AuthResult {
  const { auth } = store
  if (!auth.enabled) return AuthResult.Ok
  switch (request.kind) {
    case 'put':
      return permitsPut(store, principal, request, new Map())
    case 'deleteRange': {
      const write = auth.checkRange(principal, request.key, request.rangeEnd, 'write')
      if (write !== AuthResult.Ok || !request.prevKv) return write
      return auth.checkRange(principal, request.key, request.rangeEnd, 'read')
    }
    case 'txn':
      return permitsTxn(store, principal, request)
    case 'rollback': {
      const write = auth.checkRange(principal, request.key, request.rangeEnd, 'write')
      if (write !== AuthResult.Ok) return write
      return auth.checkRange(principal, request.key, request.rangeEnd, 'read')
    }
    case 'leaseRevoke':
      return permitsLease(store, principal, request.id, 'write')
    case 'auth':
      return INTERNAL_AUTH_OPS.includes(request.op.kind)
        ? AuthResult.Ok
        : auth.checkAdmin(principal)
    default:
      return AuthResult.Ok
  }
}

/** Internal auth operations of members and the edge, which need no user. */
const INTERNAL_AUTH_OPS: readonly string[] = ['authenticate', 'use', 'bootstrap']

/** Caches the result for each lease while one request is checked. */
type LeaseResults = Map<LeaseId, AuthResult>

/** Checks all comparisons and both branches of a transaction, regardless of which branch runs. */
export function permitsTxn(
  store: Store,
  principal: Principal,
  txn: TxnRequest,
  leases: LeaseResults = new Map(),
): AuthResult {
  for (const compare of txn.compare) {
    const result = store.auth.checkRange(principal, compare.key, compare.rangeEnd, 'read')
    if (result !== AuthResult.Ok) return result
  }
  for (const op of [...txn.success, ...txn.failure]) {
    const result = permitsOp(store, principal, op, leases)
    if (result !== AuthResult.Ok) return result
  }
  return AuthResult.Ok
}

function permitsOp(
  store: Store,
  principal: Principal,
  op: RequestOp,
  leases: LeaseResults,
): AuthResult {
  const { auth } = store
  switch (op.kind) {
    case 'range':
      return auth.checkRange(principal, op.key, op.rangeEnd, 'read')
    case 'put':
      return permitsPut(store, principal, op, leases)
    case 'deleteRange': {
      // etcd checks these in the opposite order for a standalone delete.
      const read = op.prevKv
        ? auth.checkRange(principal, op.key, op.rangeEnd, 'read')
        : AuthResult.Ok
      return read !== AuthResult.Ok
        ? read
        : auth.checkRange(principal, op.key, op.rangeEnd, 'write')
    }
    case 'txn':
      return permitsTxn(store, principal, op, leases)
    case 'empty':
      return AuthResult.Ok
  }
}

/** A user who attaches a key to a lease must be permitted to revoke the lease. */
function permitsPut(
  store: Store,
  principal: Principal,
  put: PutRequest,
  leases: LeaseResults,
): AuthResult {
  const { auth } = store
  const write = auth.checkRange(principal, put.key, ONE_KEY, 'write')
  if (write !== AuthResult.Ok) return write
  const lease =
    put.lease === NO_LEASE
      ? AuthResult.Ok
      : (leases.get(put.lease) ?? permitsLease(store, principal, put.lease, 'write'))
  leases.set(put.lease, lease)
  if (lease !== AuthResult.Ok || !put.prevKv) return lease
  return auth.checkRange(principal, put.key, ONE_KEY, 'read')
}

/** Checks all keys attached to a lease. A lease that does not exist passes. */
export function permitsLease(
  store: Store,
  principal: Principal,
  id: LeaseId,
  type: 'read' | 'write',
): AuthResult {
  const { auth } = store
  if (auth.checkAdmin(principal) === AuthResult.Ok) return AuthResult.Ok
  return auth.checkKeys(principal, (from) => store.leaseKeyFrom(id, from), type)
}
