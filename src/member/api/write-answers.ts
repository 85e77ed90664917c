/** Answers the callers of a write that was applied, now or at an earlier try. */
import type { AuthResult } from '../../auth/index.ts'
import { Code, Errors, type EtcdError } from '../../errors.ts'
import { encodeAuthResponse } from '../../etcd/auth.ts'
import type { Header } from '../../etcd/convert.ts'
import * as convert from '../../etcd/convert.ts'
import {
  errorOf,
  type Outcome,
  type RecentEntry,
  type WriteRequest,
  type WriteResponse,
} from '../../mvcc/index.ts'
import { type Revision, revision } from '../../types.ts'
import type { PendingWrite } from '../proposal/pending-writes.ts'
import type { Replica } from '../replica/replica.ts'
import type { Answered } from '../replica/turn-order.ts'
import { type EntryRequest, isStateRequest, type StateRequest } from '../storage/log-entry.ts'
import { type CallResponse, type Reply, refusing, rejection } from '../turn/answer.ts'
import type { ClusterCalls } from './clusters.ts'
import type { Maintenance } from './maintenance.ts'

/** Guards nothing of its own: an answer that takes long is one of the replica's jobs. */
export class WriteResponses {
  readonly #replica: Replica
  readonly #maintenance: Maintenance
  readonly #clusterCalls: ClusterCalls
  readonly #header: (at: Revision) => Header

  constructor(
    replica: Replica,
    maintenance: Maintenance,
    clusterCalls: ClusterCalls,
    header: (at: Revision) => Header,
  ) {
    this.#replica = replica
    this.#maintenance = maintenance
    this.#clusterCalls = clusterCalls
    this.#header = header
  }

  response({ write, applied }: Answered): void {
    switch (applied.kind) {
      case 'write':
        this.#answerApplied(write, applied.outcome, applied.request)
        return
      case 'state':
        this.#answerStateChange(write, applied.result, applied.request)
        return
      case 'duplicate':
        this.#duplicate(write, applied.recent, applied.request, applied.may)
        return
      case 'tooLate':
        for (const reply of write.replies)
          reply({ ...rejection(Errors.writeTooOld()), unknown: true })
    }
  }

  /** `request`: what the entry asked for. */
  #answerApplied(write: PendingWrite, outcome: Outcome, request: WriteRequest): void {
    const reply: Reply = (response) => {
      for (const r of write.replies) r(response)
    }
    const working = (): void => {
      for (const r of write.replies) r.working?.()
    }
    if (outcome.error !== null) {
      reply(refused(outcome.error))
      return
    }
    const response = (): void =>
      this.#replica.jobs.start({
        make: () => this.#replica.store.response(request, outcome),
        done: (result) =>
          reply({ body: encodeResponse(this.#header(result.revision), result.response) }),
        fail: (error) => reply(doneAnd(error)),
        deadline: write.deadline,
        working,
        queued: () => {
          for (const r of write.replies) r.queued?.()
        },
        user: write.who?.user ?? '',
      })
    if (request.kind !== 'compaction' || !request.physical) {
      response()
      return
    }
    refusing(reply, () =>
      this.#replica.physical.wait({
        revision: revision(request.revision),
        done: response,
        working,
      }),
    )
  }

  /**
   * Answers a write that an earlier try applied: its answer is built again, if the caller may see
   * it.
   */
  #duplicate(
    write: PendingWrite,
    recent: RecentEntry,
    request: EntryRequest,
    may: AuthResult,
  ): void {
    const error = errorOf(may) ?? errorOf(recent.result)
    if (error !== null) {
      for (const r of write.replies) r(refused(error))
      return
    }
    if (isStateRequest(request)) {
      this.#answerStateChange(write, recent.result, request)
      return
    }
    const fail = (e: EtcdError): void => {
      for (const r of write.replies) r(doneAnd(e))
    }
    this.#replica.jobs.start({
      make: () => this.#replica.store.recover(request, recent),
      done: ({ outcome }) => {
        if (outcome !== null) this.#answerApplied(write, outcome, request)
        // The history is compacted, so only the header can be answered, if that says enough. A bare
        // answer to a transaction would read as "not succeeded", and one to a delete as "nothing
        // was there".
        else if (saysEnough(request)) {
          const { revision, wrote } = recent
          this.#answerApplied(
            write,
            { revision, wrote, error: null, branches: [], ops: [] },
            request,
          )
        } else for (const r of write.replies) r({ ...rejection(Errors.timeout()), unknown: true })
      },
      fail,
      deadline: write.deadline,
      working: () => {
        for (const r of write.replies) r.working?.()
      },
      queued: () => {
        for (const r of write.replies) r.queued?.()
      },
      user: write.who?.user ?? '',
    })
  }

  /** Answers a change of the flags or of the list of clusters that was made or refused. */
  #answerStateChange(write: PendingWrite, result: number, request: StateRequest): void {
    if (write.replies.length === 0) return
    if (request.kind === 'clusters') {
      this.#clusterCalls.respond(write, request, result)
      return
    }
    const response = this.#maintenance.buildResponse(request, result)
    for (const reply of write.replies) reply(response)
  }
}

/**
 * The answer that says why a write was refused. If auth has changed since the member was asked,
 * another try of the write may have been applied or may come: its outcome is unknown.
 */
function refused(error: EtcdError): CallResponse {
  return error.reason === 'authOldRevision'
    ? { ...rejection(error), unknown: true }
    : rejection(error)
}

/**
 * The answer that says why a write that was done has no answer. The next try may have one, unless
 * it is too large: that is final.
 */
function doneAnd(error: EtcdError): CallResponse {
  return error.code === Code.ResourceExhausted
    ? rejection(Errors.writeResponseTooLarge())
    : { ...rejection(error), unknown: true }
}

/** Encodes the answer to a write, or to a transaction that only read; null: to a compaction. */
export function encodeResponse(header: Header, response: WriteResponse | null): Uint8Array {
  switch (response?.kind) {
    case 'put':
      return convert.encodePutResponse(header, response)
    case 'deleteRange':
      return convert.encodeDeleteRangeResponse(header, response)
    case 'txn':
      return convert.encodeTxnResponse(header, response)
    case 'leaseGrant':
      return convert.encodeLeaseGrantResponse(header, response.id, response.ttl)
    case 'leaseRevoke':
      return convert.encodeLeaseRevokeResponse(header)
    case 'auth':
      return encodeAuthResponse(header, response.token)
    default:
      return convert.encodeCompactionResponse(header)
  }
}

/** Whether the header alone is an answer to the request. */
function saysEnough(request: WriteRequest): boolean {
  if (request.kind === 'auth') return request.op.kind !== 'authenticate'
  return (
    request.kind !== 'txn' &&
    request.kind !== 'deleteRange' &&
    !(request.kind === 'put' && request.prevKv)
  )
}
