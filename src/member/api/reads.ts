/** Answers calls that read keys, page by page, once they may be answered here. */
import { Code, Errors, type EtcdError } from '../../errors.ts'
import * as convert from '../../etcd/convert.ts'
import { MIN_REVISION_WAIT_MS, PAGE_BYTES, SHORT_PAGE_BYTES } from '../../limits.ts'
import {
  decodeCursor,
  encodeCursor,
  hasPages,
  type RangeCursor,
  type RangePage,
  type RangeRequest,
  type RequestOp,
  type TxnRequest,
} from '../../mvcc/index.ts'
import type { Clock } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { fromU64, toNumber, toU64 } from '../../proto/int64.ts'
import { decodeMessage } from '../../proto/wire.ts'
import { type Revision, revision } from '../../types.ts'
import { permitsTxn } from '../access/permissions.ts'
import type { Replica } from '../replica/replica.ts'
import { type CallResponse, type Reply, refusing, rejection } from '../turn/answer.ts'
import type { IncomingCall } from './call-meter.ts'
import type { CallContext } from './context.ts'
import { encodeResponse } from './write-answers.ts'

type Call = IncomingCall

/** Guards nothing of its own. */
export class ReadCalls {
  readonly #replica: Replica
  readonly #clock: Clock
  readonly #owner: Pick<CallContext, 'header' | 'deadline' | 'requireState'>

  constructor(
    replica: Replica,
    clock: Clock,
    owner: Pick<CallContext, 'header' | 'deadline' | 'requireState'>,
  ) {
    this.#replica = replica
    this.#clock = clock
    this.#owner = owner
  }

  /**
   * Runs `serve` when the read may be answered here: at once; when this member has applied the
   * revision that the call asks for; or after a quorum round.
   */
  whenReadable(call: Call, linearizable: boolean, reply: Reply, serve: () => void): void {
    this.#owner.requireState()
    const minRevision = revision(toNumber(call.minRevision))
    const read = minRevision > 0 ? () => this.#atRevision(minRevision, call, reply, serve) : serve
    // Until this member is sure to show all that its earlier life has shown, every read is asked of
    // a quorum.
    if (!this.#replica.isCurrent || (linearizable && minRevision === 0))
      this.#afterRound(call, linearizable, reply, read)
    else refusing(reply, read)
  }

  #atRevision(minRevision: Revision, call: Call, reply: Reply, serve: () => void): void {
    const { reads, store } = this.#replica
    if (store.revision >= minRevision) {
      refusing(reply, serve)
      return
    }
    reads.addAtRevision(minRevision, {
      serve: () => {
        call.waits?.onReached(this.#clock.now())
        refusing(reply, serve)
      },
      fail: (e) => reply(rejection(e)),
      deadline:
        this.#clock.now() + Math.min(call.timeoutMs || MIN_REVISION_WAIT_MS, MIN_REVISION_WAIT_MS),
    })
  }

  #afterRound(call: Call, linearizable: boolean, reply: Reply, serve: () => void): void {
    if (this.#replica.isLearner)
      throw linearizable ? Errors.learnerNotSupported() : Errors.catchingUp()
    const { waits } = call
    this.#replica.reads.add({
      serve: () => {
        waits?.onReadable(this.#clock.now())
        refusing(reply, serve)
      },
      fail: (e) => reply(rejection(e)),
      deadline: this.#owner.deadline(call),
      ...(waits ? { waits } : {}),
    })
  }

  range(body: Uint8Array, call: Call, reply: Reply): void {
    const request = convert.decodeRange(body)
    this.whenReadable(call, !request.serializable, reply, () =>
      this.#range(request, body, call, reply),
    )
  }

  txn(request: TxnRequest, call: Call, reply: Reply): void {
    this.whenReadable(call, !serializable(request), reply, () => this.#txn(request, call, reply))
  }

  #range(request: RangeRequest, body: Uint8Array, call: Call, reply: Reply): void {
    const { access, counters, store } = this.#replica
    access.requireRange(call, request.key, request.rangeEnd)
    const changed = access.revisionCheck(call)
    counters.ranges++
    this.#replica.jobs.start({
      make: (short) => store.read(request, null, short ? SHORT_PAGE_BYTES : PAGE_BYTES),
      done: (page: RangePage) => {
        const stale = changed()
        if (stale !== null) reply(rejection(stale))
        else
          reply(
            this.#paged(
              convert.encodeRangeResponse(this.#owner.header(page.headerRevision), page),
              body,
              page,
            ),
          )
      },
      fail: (error) => reply(rejection(error)),
      deadline: this.#owner.deadline(call),
      working: reply.working,
      queued: reply.queued,
      user: access.principalOf(call),
      long: request.rangeEnd.length > 0 && !request.countOnly && !hasPages(request),
    })
  }

  /**
   * Answers the rest of an answer, whichever member began it: all members have the same at its
   * revision, until that is compacted.
   */
  page(body: Uint8Array, call: Call, reply: Reply): void {
    this.#owner.requireState()
    const { access, store, jobs } = this.#replica
    const { request, cursor } = this.#rest(body)
    const gone = (error: EtcdError): void =>
      reply(rejection(error.code === Code.OutOfRange ? Errors.continuationExpired() : error))
    // A member that is behind serves the page once it has applied that revision. There all have the
    // same, also one that may have shown more in an earlier life.
    this.#atRevision(cursor.revision, { timeoutMs: call.timeoutMs ?? 0 }, reply, () =>
      jobs.start({
        make: () => store.read(convert.decodeRange(request), cursor, PAGE_BYTES),
        done: (page) => reply(this.#paged(convert.encodeRangePage(page.kvs), request, page)),
        fail: gone,
        deadline: this.#owner.deadline(call),
        queued: reply.queued,
        user: access.principalOf(call),
        long: true,
        goesOn: true,
      }),
    )
  }

  /**
   * The edge will ask for the rest of an answer, perhaps here: what that reads must still be there.
   */
  hold(body: Uint8Array, reply: Reply): void {
    this.#replica.pagePins.hold(this.#rest(body).cursor.revision)
    reply({})
  }

  /** What a NEXT or HOLD asks for. */
  #rest(body: Uint8Array): { readonly request: Uint8Array; readonly cursor: RangeCursor } {
    const { request, cluster, cursor } = decodeMessage(quorate.member.Continuation, body)
    // A cluster that began anew from one member may have written other things at these revisions.
    const of = toU64(cluster)
    if (of !== 0n && of !== this.#replica.identity.cluster) throw Errors.continuationExpired()
    return { request, cursor: decodeMessage({ decode: decodeCursor }, cursor) }
  }

  /** A page, and the request for the next one. What that reads must still be there then. */
  #paged(body: Uint8Array, request: Uint8Array, { next }: RangePage): CallResponse {
    if (next === null) return { body }
    this.#replica.pagePins.hold(next.revision)
    const { cluster } = this.#replica.identity
    return {
      body,
      next: quorate.member.Continuation.encode({
        request,
        cursor: encodeCursor(next),
        cluster: fromU64(cluster),
      }).finish(),
    }
  }

  #txn(request: TxnRequest, call: Call, reply: Reply): void {
    const { access, store, counters } = this.#replica
    access.check(call, (who) => permitsTxn(store, who, request))
    const changed = access.revisionCheck(call)
    this.#replica.jobs.start({
      make: () => store.readTxn(request),
      done: (result) => {
        const stale = changed()
        counters.countRead(result.response)
        reply(
          stale !== null
            ? rejection(stale)
            : { body: encodeResponse(this.#owner.header(result.revision), result.response) },
        )
      },
      fail: (error) => reply(rejection(error)),
      deadline: this.#owner.deadline(call),
      working: reply.working,
      queued: reply.queued,
      user: access.principalOf(call),
    })
  }

  hash(at: Revision, reply: Reply): void {
    this.#owner.requireState()
    this.#replica.hashes.enqueue(at, {
      done: (h) =>
        reply({ body: convert.encodeHashKVResponse(this.#owner.header(h.headerRevision), h) }),
      fail: (error) => reply(rejection(error)),
      working: reply.working,
    })
  }
}

/** As in etcd: every operation is a serializable range. */
function serializable(txn: TxnRequest): boolean {
  const test = (op: RequestOp): boolean => op.kind === 'range' && op.serializable
  return txn.success.every(test) && txn.failure.every(test)
}
