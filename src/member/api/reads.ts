/** Serves key reads, including paged ranges, at the requested consistency level. */
import { ANONYMOUS_PRINCIPAL } from '../../auth/index.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import { type CachedCopy, decodeCachedCopy, withCacheStatus } from '../../etcd/cache.ts'
import { accountOf } from '../../etcd/call-account.ts'
import { decode, encode } from '../../etcd/codec.ts'
import * as convert from '../../etcd/convert.ts'
import { decodeHistory, decodeRollback, encodeHistoryResponse } from '../../etcd/history.ts'
import { MIN_REVISION_WAIT_MS, PAGE_BYTES, SHORT_PAGE_BYTES } from '../../limits.ts'
import {
  decodeCursor,
  encodeCursor,
  isPageable,
  type Job,
  type RangeCursor,
  type RangePage,
  type RangeRequest,
  type RequestOp,
  type RollbackRequest,
  resultToError,
  type TxnRequest,
  type WriteResponse,
} from '../../mvcc/index.ts'
import type { Clock } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { fromU64, toNumber, toU64 } from '../../proto/int64.ts'
import { decodeMessage } from '../../proto/wire.ts'
import { type Revision, revision } from '../../types.ts'
import { permitsRequest } from '../access/permissions.ts'
import type { Schemas } from '../access/schemas.ts'
import type { Engine } from '../engine/engine.ts'
import { requireRequestId } from '../turn/ids.ts'
import { type CallResponse, errorResponse, type Reply, replyOnError } from '../turn/reply.ts'
import { reserveRollback } from './admission.ts'
import type { IncomingCall } from './call-meter.ts'
import type { HandlerContext } from './context.ts'
import { RefreshLimit } from './refresh-limit.ts'
import { getSchema } from './schema.ts'
import { encodeResponse } from './write-responses.ts'

type Call = IncomingCall
type ReadContext = Pick<
  HandlerContext,
  'header' | 'deadline' | 'requireState' | 'rejectInSafeMode' | 'write'
>

export class ReadCalls {
  readonly #engine: Engine
  readonly #clock: Clock
  readonly #context: ReadContext
  readonly #refreshLimit: RefreshLimit

  constructor(engine: Engine, clock: Clock, context: ReadContext) {
    this.#engine = engine
    this.#clock = clock
    this.#context = context
    this.#refreshLimit = new RefreshLimit(clock)
  }

  /**
   * Runs `serve` when the read is safe: immediately, once this member has applied the call's
   * minimum revision, or after a ReadIndex round.
   */
  whenReadable(call: Call, linearizable: boolean, reply: Reply, serve: () => void): void {
    this.#context.requireState()
    const minRevision = revision(toNumber(call.minRevision))
    const read = minRevision > 0 ? () => this.#atRevision(minRevision, call, reply, serve) : serve
    if (linearizable && minRevision === 0) this.#context.rejectInSafeMode(call)
    const { isCurrent, safeMode } = this.#engine
    // After a restart, every read needs a ReadIndex round until the member has reapplied everything
    // that its previous incarnation may have served. In safe mode, it never will.
    if ((!isCurrent && !safeMode.isActive) || (linearizable && minRevision === 0))
      this.#afterReadIndex(call, linearizable, reply, read)
    else replyOnError(reply, read)
  }

  #atRevision(minRevision: Revision, call: Call, reply: Reply, serve: () => void): void {
    const { reads, store } = this.#engine
    if (store.revision >= minRevision) {
      replyOnError(reply, serve)
      return
    }
    this.#context.rejectInSafeMode(call)
    reads.addAtRevision(minRevision, {
      serve: () => {
        call.waits?.onReached(this.#clock.now())
        replyOnError(reply, serve)
      },
      fail: (e) => reply(errorResponse(e)),
      deadline:
        this.#clock.now() + Math.min(call.timeoutMs || MIN_REVISION_WAIT_MS, MIN_REVISION_WAIT_MS),
    })
  }

  #afterReadIndex(call: Call, linearizable: boolean, reply: Reply, serve: () => void): void {
    if (this.#engine.isLearner) {
      if (linearizable) throw Errors.learnerNotSupported()
      // The attempt to reach a leader at startup may have failed.
      this.#engine.sleeper.wake('restartedLearner')
      throw Errors.catchingUp()
    }
    const { waits } = call
    this.#engine.reads.add({
      serve: () => {
        waits?.onReadable(this.#clock.now())
        replyOnError(reply, serve)
      },
      fail: (e) => reply(errorResponse(e)),
      deadline: this.#context.deadline(call),
      ...(waits ? { waits } : {}),
    })
  }

  range(body: Uint8Array, call: Call, reply: Reply): void {
    const request = convert.decodeRange(body)
    const cached = decodeCachedCopy(body)
    if (cached !== null) this.#admitRefresh(request, call)
    const read = (stale: boolean): void =>
      this.#range(request, { cached, stale }, body, call, reply)
    if (cached !== null && request.serializable) this.#whenFreshnessKnown(call, reply, read)
    else this.whenReadable(call, !request.serializable, reply, () => read(false))
  }

  /**
   * Throws if a refresh exceeds the rate limit. A refresh without permission takes no token. It is
   * not rejected yet, because this member may be about to apply the permission.
   */
  #admitRefresh({ key, rangeEnd }: RangeRequest, call: Call): void {
    try {
      this.#engine.access.requireRange(call, key, rangeEnd)
    } catch (error) {
      if (error instanceof EtcdError) return
      throw error
    }
    const shed = this.#refreshLimit.admit(accountOf(call).name)
    if (shed !== null) throw shed
  }

  /**
   * Runs a cache refresh. It needs no ReadIndex round after a restart: a fresh member has all that
   * it served before, and a stale response promises nothing. The errors of a stale member are
   * marked too, because its users and permissions may be out of date.
   */
  #whenFreshnessKnown(call: Call, reply: Reply, serve: (stale: boolean) => void): void {
    this.#engine.freshness.whenKnown((isFresh) => {
      const fail: Reply = (error) => reply({ ...error, stale: !isFresh })
      replyOnError(reply, () => {
        this.#context.requireState()
        this.#atRevision(revision(toNumber(call.minRevision)), call, reply, () =>
          replyOnError(fail, () => serve(!isFresh)),
        )
      })
    })
  }

  txn(request: TxnRequest, call: Call, reply: Reply): void {
    this.whenReadable(call, !isSerializable(request), reply, () => this.#txn(request, call, reply))
  }

  history(body: Uint8Array, call: Call, reply: Reply): void {
    const request = decodeHistory(body)
    this.whenReadable(call, true, reply, () => {
      const { access, store } = this.#engine
      access.requireRange(call, request.key, request.rangeEnd)
      this.#respond(call, reply, {
        createJob: () => store.changes(request),
        encode: (page) => encodeHistoryResponse(this.#context.header(page.headerRevision), page),
        long: true,
      })
    })
  }

  schema(body: Uint8Array, call: Call, reply: Reply): void {
    const { prefix } = decode('GetSchemaRequest', body)
    this.whenReadable(call, true, reply, () => {
      const principal = this.#engine.access.identify(call) ?? ANONYMOUS_PRINCIPAL
      const response = getSchema(this.#engine, principal, accountOf(call).name, prefix)
      reply({ body: encode('GetSchemaResponse', { header: this.#context.header(), ...response }) })
    })
  }

  /** Serves a dry run, or queues a rollback. If a schema may apply, it first checks the values. */
  rollback(body: Uint8Array, call: Call, reply: Reply): void {
    const { schemas, store, writes } = this.#engine
    const request = decodeRollback(body)
    const write = (): void => this.#context.write(call, quorate.member.Method.ROLLBACK, body, reply)
    const isRetry = (id = requireRequestId(call)) => Boolean(store.recent(id) ?? writes.get(id))
    if (!request.dryRun) reserveRollback(call)
    if (request.dryRun) this.#dryRun(request, call, reply)
    else if (isRetry() || !schemas.concerns(request)) write()
    else {
      // The dry run catches up first, so it may reveal that an earlier attempt was applied.
      const onResponse: Reply = (response) =>
        response.code && !isRetry() ? reply(response) : replyOnError(reply, write)
      this.#dryRun(request, { ...call, minRevision: 0 }, Object.assign(onResponse, reply))
    }
  }

  /** Serves the dry run of a rollback. It needs the same permissions as the rollback itself. */
  #dryRun(request: RollbackRequest, call: Call, reply: Reply): void {
    this.whenReadable(call, true, reply, () => {
      const { access, store, schemas } = this.#engine
      access.check(call, (principal) => permitsRequest(store, principal, request))
      this.#respond(call, reply, {
        createJob: () => store.dryRun(request),
        encode: ({ revision, response }) => {
          const invalid = checkRestored(schemas, response, call)
          if (invalid !== null) throw invalid
          return encodeResponse(this.#context.header(revision), response)
        },
        long: true,
      })
    })
  }

  #range(
    request: RangeRequest,
    { cached, stale }: { readonly cached: CachedCopy | null; readonly stale: boolean },
    body: Uint8Array,
    call: Call,
    reply: Reply,
  ): void {
    const { access, counters, store, flags, identity } = this.#engine
    access.requireRange(call, request.key, request.rangeEnd)
    counters.ranges++
    if (cached !== null && request.serializable && !call.hedge) this.#engine.keepWarm.onRefresh()
    // A restored or recovered cluster has a new ID, and may have other data at the same revisions.
    const copy = cached?.cluster === identity.cluster ? cached : null
    let lifetimeMs = 0
    this.#engine.jobs.start({
      createJob: (short) => {
        // Read the lifetime together with the revision. A write that the copy lacks may be settled
        // with this lifetime, even if the lifetime is raised before the job finishes.
        lifetimeMs = flags.cacheLifetimeMs
        return store.read(request, null, short ? SHORT_PAGE_BYTES : PAGE_BYTES, copy)
      },
      check: access.revisionCheck(call),
      done: (page: RangePage) => {
        const range = convert.encodeRangeResponse(this.#context.header(page.headerRevision), page)
        if (cached === null) return reply(this.#pageResponse(range, body, page))
        const status = { lifetimeMs, unchanged: page.unchanged ?? false, stale }
        reply({ ...this.#pageResponse(withCacheStatus(range, status), body, page), stale })
      },
      fail: (error) => reply(errorResponse(error)),
      deadline: this.#context.deadline(call),
      working: reply.working,
      queued: reply.queued,
      account: accountOf(call),
      long: request.rangeEnd.length > 0 && !request.countOnly && !isPageable(request),
    })
  }

  /**
   * Serves the next page of a range, even if another member served the earlier pages. All members
   * have the same data at the cursor's revision until it is compacted.
   */
  page(body: Uint8Array, call: Call, reply: Reply): void {
    this.#context.requireState()
    const { store, jobs } = this.#engine
    const { request, cursor } = this.#decodeContinuation(body)
    const fail = (error: EtcdError): void =>
      reply(errorResponse(error.code === Code.OutOfRange ? Errors.continuationExpired() : error))
    // A lagging member waits until it has applied that revision. No ReadIndex round is needed, even
    // after a restart, because the data at a given revision never changes.
    this.#atRevision(cursor.revision, { timeoutMs: call.timeoutMs ?? 0 }, reply, () =>
      jobs.start({
        createJob: () => store.read(convert.decodeRange(request), cursor, PAGE_BYTES),
        done: (page) => reply(this.#pageResponse(convert.encodeRangePage(page.kvs), request, page)),
        fail,
        deadline: this.#context.deadline(call),
        queued: reply.queued,
        account: accountOf(call),
        long: true,
        isContinuation: true,
      }),
    )
  }

  /**
   * Pins a paged response's revision to delay its compaction, since the edge may request the next
   * page from this member.
   */
  hold(body: Uint8Array, reply: Reply): void {
    this.#engine.pagePins.hold(this.#decodeContinuation(body).cursor.revision)
    reply({})
  }

  /** Decodes the body of a NEXT or HOLD call. */
  #decodeContinuation(body: Uint8Array): {
    readonly request: Uint8Array
    readonly cursor: RangeCursor
  } {
    const { request, cluster, cursor } = decodeMessage(quorate.member.Continuation, body)
    // A cluster that was recovered from one member may have different data at the same revisions.
    const clusterId = toU64(cluster)
    if (clusterId !== 0n && clusterId !== this.#engine.identity.cluster)
      throw Errors.continuationExpired()
    return { request, cursor: decodeMessage({ decode: decodeCursor }, cursor) }
  }

  /** Returns a page with its continuation, and pins the revision that the next page will read. */
  #pageResponse(body: Uint8Array, request: Uint8Array, { next }: RangePage): CallResponse {
    if (next === null) return { body }
    this.#engine.pagePins.hold(next.revision)
    const { cluster } = this.#engine.identity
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
    const { access, store, counters, flags } = this.#engine
    access.identify(call) // An invalid token is reported first.
    // etcd sends every nested transaction through its log, where a CORRUPT alarm rejects it.
    const isNested = [...request.success, ...request.failure].some(({ kind }) => kind === 'txn')
    const alarm = isNested ? flags.checkAlarms(request) : null
    if (alarm !== null) throw resultToError(alarm)
    access.check(call, (principal) => permitsRequest(store, principal, request))
    this.#respond(call, reply, {
      createJob: () => store.readTxn(request),
      encode: (result) => {
        counters.countRead(result.response)
        return encodeResponse(this.#context.header(result.revision), result.response)
      },
      long: false,
    })
  }

  /** Runs an authorized read and sends its response, unless auth has changed in the meantime. */
  #respond<T>(
    call: Call,
    reply: Reply,
    read: { createJob(): Job<T>; encode(result: T): Uint8Array; readonly long: boolean },
  ): void {
    const { access, jobs } = this.#engine
    jobs.start({
      createJob: read.createJob,
      long: read.long,
      check: access.revisionCheck(call),
      done: (result) => replyOnError(reply, () => reply({ body: read.encode(result) })),
      fail: (error) => reply(errorResponse(error)),
      deadline: this.#context.deadline(call),
      working: reply.working,
      queued: reply.queued,
      account: accountOf(call),
    })
  }

  hash(at: Revision, reply: Reply): void {
    this.#context.requireState()
    this.#engine.hashes.enqueue(at, {
      done: ({ headerRevision, hash, compactRevision, hashRevision }) => {
        const header = this.#context.header(headerRevision)
        const response = { header, hash: hash >>> 0, compactRevision, hashRevision }
        reply({ body: encode('HashKVResponse', response) })
      },
      fail: (error) => reply(errorResponse(error)),
      working: reply.working,
    })
  }
}

function checkRestored(schemas: Schemas, dryRun: WriteResponse, call: Call): EtcdError | null {
  const events = dryRun.kind === 'rollback' ? dryRun.events : []
  return schemas.checkPuts(
    events.flatMap(({ kv, deleted }) => (deleted ? [] : { ...kv, isRestored: true })),
    accountOf(call).name,
  )
}

/** Reports whether every operation is a serializable range, which is etcd's rule. */
function isSerializable(txn: TxnRequest): boolean {
  const isSerializableRange = (op: RequestOp): boolean => op.kind === 'range' && op.serializable
  return txn.success.every(isSerializableRange) && txn.failure.every(isSerializableRange)
}
