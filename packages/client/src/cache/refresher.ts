/**
 * Runs the reads and refreshes of `q.cached` and `q.config`. Start with policy.ts, which decides
 * what a read does. This file computes the states that it needs, and carries out its decision.
 *
 * Refreshes can overlap and finish in any order, because one that hangs must not block the next.
 */
import { waitUntil } from '#wait-until'
import { cancellationError, isRejection, QuorateError, toError } from '../base/errors.ts'
import { toText } from '../base/keys.ts'
import { after, pause, stopwatch, timeoutError } from '../base/time.ts'
import { type CallOptions, isWorker, type LastWrite } from '../transport/caller.ts'
import { CopyHolder } from './copy-holder.ts'
import { logError, report } from './errors.ts'
import { trackWrites } from './own-writes.ts'
import { type ClusterState, type CopyState, decide, LATE_MS, MEMORY_MS } from './policy.ts'
import {
  type CachedOptions,
  type CacheSnapshot,
  type CacheTarget,
  fallbackOf,
  type Values,
} from './snapshot.ts'

/**
 * The longest time from the start of one refresh to the next, in milliseconds. A busy reader thus
 * notices another failure before it forgets the last, and waits only once in an outage.
 */
const MAX_BACKOFF_MS = 4000
/** The first backoff after a failed refresh, in milliseconds. It doubles until one succeeds. */
const FIRST_BACKOFF_MS = 250
/**
 * The first backoff while a refresh is still running, in milliseconds. It is short in a Worker,
 * where a refresh dies without an error if its request is killed.
 */
const RUNNING_BACKOFF_MS = isWorker ? 1000 : MAX_BACKOFF_MS
/** The longest `retryAfter` that a reader accepts from an overloaded member, in milliseconds. */
const MAX_RETRY_AFTER_MS = 300_000
/** The bounds of the interval at which a waiting read checks the state again, in milliseconds. */
const MIN_POLL_MS = 2
const MAX_POLL_MS = 100

/** One attempt to replace or revalidate the copy. */
interface Refresh {
  /** Refreshes are numbered from 1, in the order that they start. */
  readonly id: number
  /** Returns the time since it started, in milliseconds. */
  readonly age: () => number
  /** It started after the client's writes up to this `LastWrite.id`. */
  readonly writeId: number
  /** The `age` at which the next refresh may start. */
  nextAt: number
  /** Set until the refresh has ended. Never rejects. */
  running?: Promise<void> | undefined
  /** Set once it has taken `LATE_MS`. */
  isLate?: boolean
}

/** The latest refresh that has failed or is late. */
interface Failure {
  readonly refresh: Refresh
  readonly error: QuorateError
  /** The refresh's `age` at which the reader forgets the failure. */
  readonly forgetAt: number
  /** The refresh's `age` before which the member wants no further call. */
  readonly retryAt: number
  /** Returns the time since the start of this unbroken series of failures, in milliseconds. */
  readonly outageAge: () => number
}

/** Serves the reads of one cache. It has no timer of its own: only reads start refreshes. */
export class Refresher {
  readonly #target: CacheTarget
  readonly #options: CachedOptions
  readonly #lastWrite: () => LastWrite
  readonly #holder: CopyHolder
  /** Whether reads treat a rejection as an outage, instead of throwing. */
  readonly #survivesRejection: boolean
  /**
   * What was last served or renewed, or else the fallback. Unlike the holder's content, it is never
   * an expired copy that a refresh has merely found in the shared cache.
   */
  #lastValues: Values | undefined
  /** The refresh that started last. */
  #refresh: Refresh = { id: 0, age: () => 0, writeId: 0, nextAt: 0 }
  /** The highest ID of a refresh that has renewed the copy. */
  #renewedId = 0
  #failure: Failure | undefined
  /** What `onError` was last called for, since a refresh last succeeded in time. */
  #reported: 'nothing' | 'outage' | 'rejection' = 'nothing'

  constructor(target: CacheTarget, options: CachedOptions, { survivesRejection = false } = {}) {
    const { caller, space, prefix } = target
    this.#target = target
    this.#options = options
    this.#lastWrite = trackWrites(caller, space.range({ prefix }))
    this.#holder = new CopyHolder(target, options, this.#lastWrite)
    this.#survivesRejection = survivesRejection
    this.#lastValues = options.fallback && fallbackOf(prefix, options.fallback)
  }

  /** The ID of the cluster that the copy came from. A restore changes it. */
  get cluster(): bigint | undefined {
    return this.#holder.content?.cluster
  }

  async read({
    signal,
    timeout = this.#target.caller.timeout,
  }: CallOptions): Promise<CacheSnapshot> {
    const write = this.#lastWrite()
    const earlierId = this.#refresh.id
    const waited = stopwatch()
    let own: Refresh | undefined
    for (;;) {
      const copy = this.#copyState(write, earlierId)
      const cluster = waited() < timeout ? this.#clusterState(write, timeout) : 'down'
      const { action, refresh } = decide(copy, cluster, this.#mayRefresh(write, earlierId, cluster))
      if (action !== 'serve' && signal?.aborted) throw cancellationError(signal.reason)
      if (refresh) own = this.#start(timeout)
      if (action === 'serve') return this.#serve(this.#holder.content as Values)
      if (action === 'serveStale')
        return this.#serve(this.#staleValues as Values, this.#reportError(action))
      if (action === 'fail') throw this.#reportError(action)
      // In a Worker, a request must not await a promise of another request, so it polls.
      const running = isWorker && this.#refresh !== own ? undefined : this.#refresh.running
      const pollMs = Math.min(timeout - waited(), MAX_POLL_MS, MIN_POLL_MS + waited() / 8)
      await pause(Math.ceil(pollMs), signal, running)
    }
  }

  #serve(values: Values, error?: QuorateError): CacheSnapshot {
    this.#lastValues = values
    const { entries, revision } = values
    const snapshot = { entries, revision, stale: error !== undefined, error }
    return Object.defineProperty(snapshot, 'toJSON', { value: snapshotToJSON })
  }

  /** `earlierId` is the last refresh that started before the read. */
  #copyState(write: LastWrite, earlierId: number): CopyState {
    const holder = this.#holder
    // A copy that was requested after the read started is valid for it, however short its lifetime.
    if (this.#renewedId > earlierId) return 'valid'
    if (holder.isValid(write.id)) return holder.isDue ? 'due' : 'valid'
    if (this.#staleValues) return 'expired'
    return holder.rejection ? 'rejected' : 'absent'
  }

  #clusterState(write: LastWrite, timeout: number): ClusterState {
    if (this.#failure === undefined) return 'responsive'
    const { refresh, error, forgetAt, retryAt, outageAge } = this.#failure
    // If a write has succeeded since the failed refresh started, the cluster is back.
    const hasWritten = write.id > refresh.writeId && write.unknownId !== write.id
    if (hasWritten || refresh.age() >= forgetAt) return 'responsive'
    const canRecover = error.retryable && outageAge() < timeout && retryAt < timeout
    return canRecover ? 'failing' : 'down'
  }

  /**
   * Reports whether a read may start a refresh. It normally must wait for the backoff, but not if
   * the last refresh is of no use to it: that one started before the client's latest write, or so
   * long ago that its copy would arrive expired, or that it has probably died with its request.
   */
  #mayRefresh(write: LastWrite, earlierId: number, cluster: ClusterState): boolean {
    const { id, age, writeId, nextAt } = this.#refresh
    const maxAge = Math.min(this.#holder.lifetime, 2 * RUNNING_BACKOFF_MS)
    const isTooOld = id === earlierId && age() >= maxAge
    return age() >= nextAt || writeId < write.id || (isTooOld && cluster === 'responsive')
  }

  /** What a read returns if it cannot get a valid copy. */
  get #staleValues(): Values | undefined {
    if (this.#options.maxStale !== undefined) return undefined
    if (this.#holder.rejection) return this.#survivesRejection ? this.#lastValues : undefined
    return this.#holder.content ?? this.#lastValues
  }

  /** Starts a refresh with at least the client's timeout. Reads share it, so none can cancel it. */
  #start(timeout: number): Refresh {
    const { caller } = this.#target
    const attempts = this.#refresh.id - this.#renewedId
    const refresh: Refresh = {
      id: this.#refresh.id + 1,
      age: stopwatch(),
      writeId: caller.lastWrite.id,
      nextAt: backoffMs(this.#failure ? MAX_BACKOFF_MS : RUNNING_BACKOFF_MS, attempts),
    }
    this.#refresh = refresh
    refresh.running = this.#renew(refresh, Math.max(timeout, caller.timeout))
      .catch((thrown: unknown) => {
        const retryAt = refresh.age() + backoffMs(FIRST_BACKOFF_MS, attempts)
        refresh.nextAt = Math.min(retryAt, backoffMs(MAX_BACKOFF_MS, 0))
        this.#onFailure(refresh, toError(thrown))
      })
      .finally(() => {
        refresh.running = undefined
      })
    waitUntil(refresh.running)
    return refresh
  }

  /** Renews the copy, or throws. Until `retryAfter` has passed, it only checks the shared cache. */
  async #renew(refresh: Refresh, timeout: number): Promise<void> {
    const holder = this.#holder
    const delayMs = this.#delayMs
    if (delayMs > 0) refresh.nextAt = Math.min(refresh.nextAt, delayMs)
    const isRenewed =
      this.#options.shared !== undefined &&
      (await this.#timed(refresh, holder.renewFromShared(delayMs <= 0, timeout)))
    if (!isRenewed && delayMs > 0) return
    if (!isRenewed) await this.#timed(refresh, holder.renewFromCluster(timeout))
    if (refresh.id < this.#renewedId) return
    this.#renewedId = refresh.id
    this.#lastValues = holder.content
    // After a late response, the next read would probably wait in vain too, so the backoff stays.
    if (refresh.isLate) return
    this.#refresh.nextAt = 0
    this.#failure = undefined
    this.#reported = 'nothing'
  }

  /** What is left of the last `retryAfter`, in milliseconds. The client's own write ends it. */
  get #delayMs(): number {
    const failure = this.#failure
    if (failure === undefined || this.#lastWrite().id > failure.refresh.writeId) return 0
    return failure.retryAt - failure.refresh.age()
  }

  /**
   * Records a failure if `step` is late. It uses a timer rather than the refresh's age, because a
   * refresh that died with its request says nothing about the cluster, and its timer dies too.
   */
  #timed<T>(refresh: Refresh, step: Promise<T>): Promise<T> {
    const cancel = after(LATE_MS, () => {
      refresh.isLate = true
      this.#onFailure(refresh, timeoutError())
    })
    return step.finally(cancel)
  }

  #onFailure(refresh: Refresh, error: QuorateError): void {
    const last = this.#failure
    // The outcome of a later refresh is better evidence.
    if (refresh.id < Math.max(this.#renewedId, last?.refresh.id ?? 0)) return
    const isSameOutage = last !== undefined && last.refresh.age() - refresh.age() < last.forgetAt
    const delayMs = Math.min(error.retryAfter ?? 0, MAX_RETRY_AFTER_MS)
    const retryAt = delayMs > 0 ? refresh.age() + delayMs : 0
    // A rejection shows that the cluster responds. A read that would throw waits for each retry.
    const waitsForRetry = isRejection(error) && !this.#survivesRejection
    const forgetAt = Math.max(waitsForRetry ? refresh.nextAt : MEMORY_MS, retryAt)
    const outageAge = isSameOutage ? last.outageAge : refresh.age
    this.#failure = { refresh, error, forgetAt, retryAt, outageAge }
  }

  /** Returns the error of a read, and passes it to `onError` once per outage or rejection. */
  #reportError(action: 'serveStale' | 'fail'): QuorateError {
    const { space, prefix } = this.#target
    const { rejection } = this.#holder
    const cause = rejection ?? this.#failure?.error ?? timeoutError()
    const effect = action === 'fail' ? 'cannot read' : 'serving stale values of'
    const text = `${effect} "${toText(space.key(prefix))}": ${cause.message}`
    const described = new QuorateError(cause.code, text, { ...cause, cause })
    const error = rejection && action === 'fail' ? rejection : described
    const problem = rejection ? 'rejection' : 'outage'
    if (this.#reported !== problem) report(this.#options.onError ?? logError, error)
    this.#reported = problem
    return error
  }
}

/** Doubles `firstMs` for each earlier attempt, and takes off up to a quarter as jitter. */
function backoffMs(firstMs: number, attempts: number): number {
  return Math.min(MAX_BACKOFF_MS, firstMs * 2 ** attempts) * (1 - Math.random() / 4)
}

function snapshotToJSON(this: CacheSnapshot): unknown {
  return { ...this, entries: [...this.entries.values()], revision: String(this.revision) }
}
