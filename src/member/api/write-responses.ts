/** Responds to writes once they have been applied, by this attempt or an earlier one. */

import { type AuthResult, issuesToken } from '../../auth/index.ts'
import { MEMBERS_ACCOUNT } from '../../base/accounts.ts'
import { Code, Errors, type EtcdError } from '../../errors/index.ts'
import { encode } from '../../etcd/codec.ts'
import type { Header } from '../../etcd/convert.ts'
import * as convert from '../../etcd/convert.ts'
import { encodeRollbackResponse } from '../../etcd/history.ts'
import {
  type ApplyOutcome,
  type RecentEntry,
  resultToError,
  type WriteRequest,
  type WriteResponse,
} from '../../mvcc/index.ts'
import { type Revision, revision } from '../../types.ts'
import type { Engine } from '../engine/engine.ts'
import type { CompletedWrite } from '../engine/turn-order.ts'
import type { PendingWrite } from '../proposal/pending-writes.ts'
import { type EntryRequest, isStateRequest, type StateRequest } from '../storage/log-entry.ts'
import { type CallResponse, errorResponse, type Reply, replyOnError } from '../turn/reply.ts'
import type { ClusterCalls } from './clusters.ts'
import type { Maintenance } from './maintenance.ts'
import type { SettleCalls } from './settle.ts'

/** Builds write responses. Expensive ones run as jobs on the engine. */
export class WriteResponses {
  readonly #engine: Engine
  readonly #maintenance: Maintenance
  readonly #clusterCalls: ClusterCalls
  readonly #settleCalls: SettleCalls
  readonly #header: (at: Revision) => Header

  constructor(
    engine: Engine,
    maintenance: Maintenance,
    clusterCalls: ClusterCalls,
    settleCalls: SettleCalls,
    header: (at: Revision) => Header,
  ) {
    this.#engine = engine
    this.#maintenance = maintenance
    this.#clusterCalls = clusterCalls
    this.#settleCalls = settleCalls
    this.#header = header
  }

  respond({ write, applied }: CompletedWrite): void {
    switch (applied.kind) {
      case 'write':
        this.#respondApplied(write, applied.outcome, applied.request)
        return
      case 'state':
        this.#respondStateChange(write, applied.result, applied.request)
        return
      case 'duplicate':
        this.#respondDuplicate(write, applied.recent, applied.request, applied.permission)
        return
      case 'tooLate':
        for (const reply of write.replies)
          reply({ ...errorResponse(Errors.writeTooOld()), unknown: true })
    }
  }

  /** `request` is the request as decoded from the log entry. */
  #respondApplied(write: PendingWrite, outcome: ApplyOutcome, request: WriteRequest): void {
    const reply: Reply = (response) => {
      for (const r of write.replies) r(response)
    }
    const working = (): boolean => reportWorking(write)
    if (outcome.error !== null) {
      reply(rejectedWrite(outcome.error, true))
      return
    }
    const respond = (): void =>
      this.#engine.jobs.start({
        createJob: () => this.#engine.store.response(request, outcome),
        done: (result) =>
          reply({ body: encodeResponse(this.#header(result.revision), result.response) }),
        fail: (error) => reply(appliedWithoutResponse(error)),
        deadline: write.deadline,
        working,
        queued: () => {
          for (const r of write.replies) r.queued?.()
        },
        account: write.account ?? MEMBERS_ACCOUNT,
      })
    if (request.kind !== 'compaction' || !request.physical) {
      respond()
      return
    }
    replyOnError(reply, () =>
      this.#engine.physical.wait({
        revision: revision(request.revision),
        done: respond,
        working,
      }),
    )
  }

  /**
   * Responds to a retry of an applied write by rebuilding its response, if the caller may still see
   * it.
   */
  #respondDuplicate(
    write: PendingWrite,
    recent: RecentEntry,
    request: EntryRequest,
    permission: AuthResult,
  ): void {
    // A denial only describes this attempt. The earlier one may have succeeded.
    const denial = resultToError(permission)
    const error = denial ?? resultToError(recent.result)
    if (error !== null) {
      for (const r of write.replies) r(rejectedWrite(error, denial === null))
      return
    }
    if (isStateRequest(request)) {
      this.#respondStateChange(write, recent.result, request)
      return
    }
    const fail = (e: EtcdError): void => {
      for (const r of write.replies) r(appliedWithoutResponse(e))
    }
    this.#engine.jobs.start({
      createJob: () => this.#engine.store.recover(request, recent),
      done: ({ outcome }) => {
        if (outcome !== null) this.#respondApplied(write, outcome, request)
        // The history has been compacted, so only the response header can be rebuilt. That is not
        // enough for a transaction, which would appear to have failed, or for a delete, which would
        // appear to have deleted nothing.
        else if (isHeaderSufficient(request)) {
          const { revision, wrote } = recent
          this.#respondApplied(
            write,
            { revision, wrote, error: null, branches: [], ops: [] },
            request,
          )
        } else
          for (const r of write.replies) r({ ...errorResponse(Errors.timeout()), unknown: true })
      },
      fail,
      deadline: write.deadline,
      working: () => reportWorking(write),
      queued: () => {
        for (const r of write.replies) r.queued?.()
      },
      account: write.account ?? MEMBERS_ACCOUNT,
    })
  }

  /**
   * Responds to a change of state outside the store, whether it succeeded or was rejected.
   */
  #respondStateChange(write: PendingWrite, result: number, request: StateRequest): void {
    if (write.replies.length === 0) return
    const reply: Reply = (response) => {
      for (const r of write.replies) r(response.code ? { ...response, recorded: true } : response)
    }
    if (request.kind === 'clusters') {
      this.#clusterCalls.respond({ replies: [reply] }, request, result)
      return
    }
    const response =
      request.kind === 'alarm' || request.kind === 'downgrade' || request.kind === 'raiseFormat'
        ? this.#maintenance.buildResponse(request, result)
        : this.#settleCalls.lifetime()
    reply(response)
  }
}

/**
 * Returns the response for a rejected write. If the auth revision changed after the call arrived,
 * another attempt may have been applied or may still be, so the outcome is unknown.
 */
function rejectedWrite(error: EtcdError, recorded: boolean): CallResponse {
  return error.reason === 'authOldRevision'
    ? { ...errorResponse(error), unknown: true }
    : { ...errorResponse(error), recorded }
}

/**
 * Returns the error for a write that was applied but whose response could not be built. A retry may
 * succeed, unless the response is too large.
 */
function appliedWithoutResponse(error: EtcdError): CallResponse {
  return error.code === Code.ResourceExhausted
    ? { ...errorResponse(Errors.writeResponseTooLarge()), recorded: true }
    : { ...errorResponse(error), unknown: true }
}

/**
 * Encodes the response to a write or a read-only transaction. `response` is null for a compaction.
 */
export function encodeResponse(header: Header, response: WriteResponse | null): Uint8Array {
  switch (response?.kind) {
    case 'put':
      return convert.encodePutResponse(header, response)
    case 'deleteRange':
      return convert.encodeDeleteRangeResponse(header, response)
    case 'txn':
      return convert.encodeTxnResponse(header, response)
    case 'rollback':
      return encodeRollbackResponse(header, response)
    case 'leaseGrant':
      return convert.encodeLeaseResponse(header, response.id, response.ttl)
    case 'auth':
      // The responses to the other auth writes have only the header.
      return encode('AuthenticateResponse', { header, token: response.token })
    default:
      return convert.encodeHeaderResponse(header)
  }
}

/** Reports whether the header alone is a valid response to the request. */
function isHeaderSufficient(request: WriteRequest): boolean {
  if (request.kind === 'auth') return !issuesToken(request.op)
  return (
    request.kind !== 'txn' &&
    request.kind !== 'deleteRange' &&
    !(request.kind === 'put' && request.prevKv)
  )
}

/** Reports progress to every attempt of a write, and returns whether any is still waiting. */
function reportWorking({ replies }: PendingWrite): boolean {
  return replies.map((reply) => reply.working?.() ?? true).includes(true)
}
