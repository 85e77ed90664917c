/** Checks writes before they are proposed. */

import { ANONYMOUS_PRINCIPAL, AuthResult, type Principal } from '../../auth/index.ts'
import { Errors, type EtcdError } from '../../errors/index.ts'
import { accountOf } from '../../etcd/call-account.ts'
import { MAX_APPLY_LAG, MAX_SCAN_ROWS, MAX_USER_KEY_BYTES } from '../../limits.ts'
import {
  incrementsOf,
  type RecentEntry,
  resultToError,
  shapeOf,
  type WriteShape,
} from '../../mvcc/index.ts'
import type { Clock, Random } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import { leaseId, logIndex, type RequestId } from '../../types.ts'
import { permitsRequest } from '../access/permissions.ts'
import type { Engine } from '../engine/engine.ts'
import type { PendingWrite } from '../proposal/pending-writes.ts'
import { decodeWrite, type EntryRequest, isStateRequest } from '../storage/log-entry.ts'
import { mintId, requireRequestId } from '../turn/ids.ts'
import { errorResponse, type Reply, replyOnError } from '../turn/reply.ts'
import { rateLimitedResponse } from './admission.ts'
import type { IncomingCall } from './call-meter.ts'
import type { HandlerContext } from './context.ts'

const Method = quorate.member.Method
type Call = IncomingCall

/** The steps that have been completed for a write. */
interface WriteProgress {
  /** Whether a ReadIndex round has completed. */
  readonly isConfirmed: boolean
  /** The cost of the write's scans, once they are measured. */
  readonly scannedRows?: number
}

export class WriteCalls {
  readonly #engine: Engine
  readonly #clock: Clock
  readonly #random: Random
  readonly #context: HandlerContext

  constructor(engine: Engine, ports: { clock: Clock; random: Random }, context: HandlerContext) {
    this.#engine = engine
    this.#clock = ports.clock
    this.#random = ports.random
    this.#context = context
  }

  /** Checks a write and queues it. After a step that may take several turns, it starts over. */
  write(
    call: Call,
    method: PendingWrite['method'],
    body: Uint8Array,
    reply: Reply,
    progress: WriteProgress = { isConfirmed: false },
  ): void {
    const engine = this.#engine
    const { isConfirmed, scannedRows } = progress
    this.#context.rejectInSafeMode(call)
    if (engine.isLearner) throw Errors.learnerNotSupported()
    if (engine.applyLag > MAX_APPLY_LAG) throw Errors.etcdTooManyRequests()
    // A caller that is logging in has no identity yet.
    const principal = method === Method.AUTHENTICATE ? null : engine.access.identify(call)
    const id = requireRequestId(call)
    const request = this.#withGrants(decodeWrite(method, body))
    const recent = engine.store.recent(id)
    // A retry of an applied request does not count against the quota.
    if (recent === null && engine.quota.rejectIfFull(request, reply)) return
    const denial = checkPermission(engine, call, id, principal, request)
    const isDuplicate = recent !== null || engine.writes.get(id) !== undefined
    const account = accountOf(call)
    let rejection = denial
    if (rejection === null && !isDuplicate && !isStateRequest(request)) {
      const shape = shapeOf(request)
      if (shape.limited.length > 0 && scannedRows === undefined) {
        this.#measureScans(call, shape, reply, (rest, rows) =>
          this.write(rest, method, body, reply, { isConfirmed, scannedRows: rows }),
        )
        return
      }
      if (!mayPutKeys(engine, principal, shape)) rejection = Errors.keyTooLong()
      else if ((scannedRows ?? 0) > MAX_SCAN_ROWS) rejection = Errors.scanTooLarge()
      else rejection = engine.schemas.checkWrite(request, account.name, principal)
    }
    const confirm = (onError: Reply): void =>
      this.#context.read({ timeoutMs: call.timeoutMs ?? 0 }, true, onError, () =>
        this.write(call, method, body, reply, { isConfirmed: true }),
      )
    if (rejection !== null) {
      if (isConfirmed) throw rejection
      // An entry that this member has not applied yet may grant the permission, change the schema,
      // empty a range, or be an earlier attempt.
      confirm(reply)
      return
    }
    if (!engine.writeRate.tryAdmit(request, account.name, isDuplicate)) {
      // An earlier attempt may be in an entry that this member has not applied yet.
      if (call.retry && !isConfirmed && !isDuplicate)
        confirm((error) => reply({ ...error, unknown: true }))
      else reply(rateLimitedResponse(call, isDuplicate))
      return
    }
    // `proposeAndApply` proposes it at the end of this turn. `WriteResponses` responds once it is
    // applied.
    engine.writes.add({
      id,
      method,
      body,
      principal,
      account,
      ...(call.waits ? { waits: call.waits } : {}),
      request,
      time: this.#clock.now(),
      replies: [reply],
      deadline: this.#context.deadline(call),
      retry: call.retry ?? false,
      ...this.attemptBounds(call, recent),
      proposedAt: null,
    })
  }

  /**
   * Measures a write's scans, and passes on the call with the time that it has left. The leader
   * measures them again, but cannot reject a write, because it may be proposed more than once.
   */
  #measureScans(
    call: Call,
    shape: WriteShape,
    reply: Reply,
    next: (call: Call, scannedRows: number) => void,
  ): void {
    const { jobs, store, writes } = this.#engine
    const deadline = this.#context.deadline(call)
    const leftMs = (): number => deadline - this.#clock.now()
    jobs.start({
      createJob: () => store.applyCost({ ...shape, exempt: null }),
      check: () => (leftMs() > 0 ? null : Errors.tooManyRequests()),
      done: ({ scannedRows }) =>
        replyOnError(reply, () => next({ ...call, timeoutMs: Math.max(1, leftMs()) }, scannedRows)),
      fail: (error) =>
        reply({
          ...errorResponse(error),
          unknown: writes.get(requireRequestId(call)) !== undefined,
        }),
      deadline,
      queued: reply.queued,
      isUrgent: true,
      account: accountOf(call),
    })
  }

  /**
   * Determines where in the log earlier attempts of a write could be. `recent` is an attempt that
   * this member has already applied, if any. Because 0 means unknown, `since` is raised to at least
   * 1. This is safe because the first entry of a log is never a write.
   */
  attemptBounds(call: Call, recent: RecentEntry | null): Pick<PendingWrite, 'since' | 'isTracked'> {
    if (recent !== null) return { since: logIndex(recent.index - 1), isTracked: false }
    const { store, pastCommits } = this.#engine
    const ageMs = (call.ageMs ?? 0) + this.#transitMs(call)
    const since = ageMs > 0 ? pastCommits.before(ageMs) : store.appliedIndex
    const isTracked = store.canDeduplicate(since)
    return { since: logIndex(Math.max(1, isTracked ? store.appliedIndex : since)), isTracked }
  }

  /**
   * Returns how long ago the edge sent this attempt, in milliseconds. This matters because a first
   * attempt can be delayed until its retry has been applied and has left the deduplication window.
   * A send time in the future means that the clocks disagree, which could hide such a delay, so we
   * use the absolute difference.
   */
  #transitMs(call: Call): number {
    const sentAt = toNumber(call.sentAt)
    return sentAt === 0 ? 0 : Math.abs(this.#clock.now() - sentAt)
  }

  /** Adds what a request needs to grant leases, because apply has no clock and no randomness. */
  #withGrants(request: EntryRequest): EntryRequest {
    if (request.kind === 'leaseGrant') return { ...request, time: this.#clock.now() }
    if (request.kind !== 'txn' || !incrementsOf(request).some(({ ttl }) => ttl > 0)) return request
    // With 62 bits, the IDs that follow it are also positive.
    const firstId = leaseId((mintId(this.#random) >> 2n) + 1n)
    return { ...request, grants: { firstId, time: this.#clock.now() } }
  }
}

/**
 * Checks a write's permissions before it is proposed. Returns the error that applying it now
 * would produce, or null if it may be proposed. This only avoids a wasted log entry, since every
 * entry is checked again when it is applied.
 */
function checkPermission(
  { store, flags, writes, quota }: Engine,
  call: Call,
  id: RequestId,
  principal: Principal | null,
  request: EntryRequest,
): EtcdError | null {
  if (isStateRequest(request)) return null
  // Skip the check if an earlier attempt may still be applied, because only the log can order
  // this attempt after it. The retry flag is ignored for client-assigned request IDs, since a
  // client could set it on any request.
  if (writes.get(id) !== undefined || (call.retry && !call.clientAssignedId)) return null
  const permission = permitsRequest(store, principal ?? ANONYMOUS_PRINCIPAL, request)
  return permission === AuthResult.Ok
    ? quota.alarmError(id, request)
    : resultToError(flags.checkAlarms(request) ?? permission)
}

/** Root may put any key, so that it can copy whatever another cluster holds. */
function mayPutKeys({ store }: Engine, principal: Principal | null, shape: WriteShape): boolean {
  if (shape.longestKey <= MAX_USER_KEY_BYTES) return true
  return store.auth.checkAdmin(principal ?? ANONYMOUS_PRINCIPAL) === AuthResult.Ok
}
