/**
 * Writes a key with a new lease in one round trip. The client chooses the lease's ID, so it can
 * send the write without waiting for the response to the grant.
 *
 * The ID has 63 random bits and cannot be predicted. If it is taken nevertheless, the grant fails,
 * and so does the call. A lease is renewed or revoked only after its grant has succeeded.
 */

import { waitUntil } from '#wait-until'
import { invalid } from '../base/check.ts'
import { QuorateError, toError } from '../base/errors.ts'
import { abortable, createDeadline, stopwatch } from '../base/time.ts'
import type { Input, Rpc } from '../base/wire.ts'
import type { PutRequest, TxnRequest, TxnResponse } from '../generated/messages.ts'
import { LeaseGrant, LeaseRevoke } from '../generated/rpcs.ts'
import type { Caller, CallOptions } from '../transport/caller.ts'

/** Call options for cleaning up. If the call times out, the lease expires instead. */
export const CLEANUP_OPTIONS = { timeout: 5000 } as const

/** The number of different TTLs in one write. Each is a grant that is sent before the write. */
const MAX_TTLS = 128

/** Returns a random, positive lease ID. */
export function randomLeaseId(): bigint {
  const [bits = 0n] = crypto.getRandomValues(new BigUint64Array(1))
  return bits >> 1n || 1n
}

/**
 * Sends a write that uses a lease whose `grant` is still in flight. If the write overtakes the
 * grant, it is sent again after the grant has succeeded. `signal` stops the wait for the grant.
 */
export async function writeDuringGrant<T>(
  grant: Promise<unknown>,
  signal: AbortSignal,
  write: () => Promise<T>,
): Promise<T> {
  try {
    return await write()
  } catch (thrown) {
    // This rejection also covers earlier attempts whose responses were lost. Only Quorate gets such
    // retries, and it returns the same result for every attempt with the same request ID.
    if (toError(thrown).reason !== 'leaseNotFound') throw thrown
  }
  await abortable(signal, grant)
  return write()
}

/** Returns the ID of a write's lease for `ttl` seconds. Keys with the same TTL share it. */
export type LeaseFor = (ttl: number) => bigint

type Calls = Pick<Caller, 'call' | 'timeout'>

/** Sends the request that `build` returns, and grants a fixed lease for each TTL that it uses. */
export async function callWithTTLs<Request, Response>(
  caller: Calls,
  rpc: Rpc<Request, Response>,
  build: (leaseFor: LeaseFor) => Input<Request>,
  options: CallOptions = {},
): Promise<Response> {
  const ids = new Map<number, bigint>()
  const request = build((ttl) => {
    const id = ids.get(ttl) ?? randomLeaseId()
    if (ids.set(ttl, id).size > MAX_TTLS)
      invalid(`a transaction can have at most ${MAX_TTLS} different TTLs`)
    return id
  })
  if (ids.size === 0) return caller.call(rpc, request, options)
  const { signal, timeout = caller.timeout } = options
  const age = stopwatch()
  const remaining = () => ({ signal, timeout: timeout - age() })
  const write = () => caller.call(rpc, request, remaining())
  try {
    return await grantAndWrite(caller, ids, request as object, write, remaining())
  } catch (thrown) {
    // A short lease can expire before its write arrives, for example during an election.
    const mayHaveExpired = age() >= Math.min(...ids.keys()) * 1000
    if (toError(thrown).reason !== 'leaseNotFound' || !mayHaveExpired || age() >= timeout)
      throw thrown
    return callWithTTLs(caller, rpc, build, remaining())
  }
}

/** Grants leases during `write`, and revokes those that it is known not to have used. */
async function grantAndWrite<Response>(
  caller: Calls,
  ids: ReadonlyMap<number, bigint>,
  request: object,
  write: () => Promise<Response>,
  { timeout, signal: parent }: CallOptions & { readonly timeout: number },
): Promise<Response> {
  const { signal, release } = createDeadline(timeout, parent)
  try {
    signal.throwIfAborted()
    // Do not abort a grant, because the lease can only be revoked if its response arrives.
    const leases = Array.from(ids, ([ttl, ID]) => ({
      ID,
      grant: caller.call(LeaseGrant, { ID, TTL: BigInt(ttl), quorate_fixed: true }, { timeout }),
    }))
    const revoke = (unused: typeof leases) =>
      Promise.allSettled(
        unused.map(({ ID, grant }) =>
          grant.then(() => caller.call(LeaseRevoke, { ID }, CLEANUP_OPTIONS)),
        ),
      )
    // A write that did nothing waits for this, because its caller is likely to exit.
    const revokeAll = () => abortable(signal, revoke(leases)).catch(() => {})
    const grants = Promise.all(leases.map(({ grant }) => grant))
    grants.catch(() => {})
    const response = await writeDuringGrant(grants, signal, write).catch(async (thrown) => {
      // If the write may have been applied, revoking a lease would delete its keys.
      if (toError(thrown, 'unknown').outcome === 'not done') await revokeAll()
      throw thrown
    })
    const result = response as Partial<TxnResponse>
    const used = usedLeases(request, result)
    if (used.length === 0) await revokeAll()
    else waitUntil(revoke(leases.filter(({ ID }) => !used.includes(ID))))
    const needed = leases.map(({ ID, grant }) => used.includes(ID) && grant)
    if (needed.some(Boolean))
      await abortable(signal, Promise.all(needed)).catch((cause: QuorateError) => {
        // The key was written, but its lease is not confirmed to be the one that was requested.
        throw new QuorateError(cause.code, cause.message, { ...cause, outcome: 'unknown', cause })
      })
    return response
  } finally {
    release()
  }
}

/**
 * Returns the lease of each operation that a put or a transaction ran, or 0n if it has none. If a
 * transaction's response is missing, both branches count.
 */
function usedLeases(
  { lease = 0n, success, failure = [] }: Input<PutRequest> & Input<TxnRequest>,
  response: Partial<TxnResponse> | undefined,
): bigint[] {
  if (success === undefined) return [lease]
  const ran = response ? (response.succeeded ? success : failure) : [...success, ...failure]
  return ran.flatMap(({ request_put, request_txn }, i) =>
    usedLeases(request_put ?? request_txn ?? {}, response?.responses?.[i]?.response_txn),
  )
}
