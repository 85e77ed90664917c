/** Decides when `q.cached` serves its copy and when it refreshes it. Loaded on the first read. */
import { waitUntil } from '#wait-until'
import { type CallOptions, isWorker, type LastWrite } from './caller.ts'
import { type QuorateError, toError } from './errors.ts'
import { trackWrites } from './own-writes.ts'
import { loadShared, saveShared, sharedKey } from './shared-cache.ts'
import {
  type CachedOptions,
  type CacheSnapshot,
  type CacheTarget,
  type Copy,
  isOutage,
  lifetimeOf,
  mergeCopies,
  readCopy,
} from './snapshot.ts'
import { abortable, after, createDeadline, jitteredHalf, sleep, stopwatch } from './time.ts'

/**
 * A refresh that takes this many milliseconds indicates an outage. It is also the longest that a
 * read waits if it can fall back on a stale copy.
 */
const SLOW_REFRESH_MS = 2000
/** How long a failed or slow refresh counts as evidence of an outage, in milliseconds. */
const OUTAGE_MS = 10_000
/** How long an unsuccessful refresh delays the next one, in milliseconds. */
const RETRY_MS = 5000
/** Replaces RETRY_MS in a Worker, where a refresh never finishes if its request is killed. */
const WORKER_RETRY_MS = 1000
/** How often a read in a Worker checks on another read's refresh, in milliseconds. */
const POLL_MS = 2

/** One attempt to replace or revalidate the copy. */
interface Refresh {
  /** Refreshes are numbered from 1, in the order that they start. */
  readonly id: number
  /** Returns the time since it started, in milliseconds. */
  readonly age: () => number
  /** It started after the client's writes up to this `LastWrite.id`. */
  readonly writeId: number
  /** Resolves when `outcome` is set. */
  readonly done: Promise<void>
  outcome?: 'succeeded' | QuorateError
}

/** Holds the copy of one prefix. It has no timer of its own: only reads start refreshes. */
export class Refresher {
  readonly resets: number
  readonly #target: CacheTarget
  readonly #options: CachedOptions
  readonly #lastWrite: () => LastWrite
  #copy: Copy | undefined
  /** The age of the copy at which a read starts a background refresh, in milliseconds. */
  #refreshAge = 0
  /** The refresh that started last. */
  #refresh: Refresh | undefined
  /** Set when a refresh is slow or hits an outage, until one succeeds. `age` counts from then. */
  #outage: Pick<Refresh, 'age' | 'writeId'> | undefined
  /** Whether the cluster has rejected a refresh since the last success. */
  #isRejected = false

  constructor(target: CacheTarget, options: CachedOptions) {
    this.resets = target.resets
    this.#target = target
    this.#options = options
    this.#lastWrite = trackWrites(target.caller, target.space.range({ prefix: target.prefix }))
  }

  async read({
    signal,
    timeout = this.#target.caller.timeout,
  }: CallOptions): Promise<CacheSnapshot> {
    const writeId = this.#lastWrite().id
    const valid = this.#validCopy(writeId)
    if (valid !== undefined) {
      if (valid.age() >= this.#refreshAge) this.#refreshInBackground()
      return snapshotOf(valid, false)
    }
    const stale = this.#staleCopy()
    if (stale !== undefined && this.#isInOutage(writeId)) {
      this.#refreshInBackground()
      return snapshotOf(stale, true)
    }
    // Other reads may share the refresh, so this deadline does not cancel it.
    const deadline = createDeadline(stale ? Math.min(timeout, SLOW_REFRESH_MS) : timeout, signal)
    try {
      return snapshotOf(await this.#waitForCopy(writeId, timeout, deadline.signal), false)
    } catch (error) {
      if (signal?.aborted || !isOutage(error as QuorateError)) throw error
      // Another refresh may have succeeded in the meantime.
      const refreshed = this.#validCopy(writeId)
      if (refreshed !== undefined) return snapshotOf(refreshed, false)
      if (stale === undefined || this.#isRejected) throw error
      return snapshotOf(this.#copy ?? stale, true)
    } finally {
      deadline.release()
    }
  }

  /** Returns the copy if it has not expired and includes the client's writes up to `writeId`. */
  #validCopy(writeId: number): Copy | undefined {
    const copy = this.#copy
    return copy && copy.writeId >= writeId && copy.age() < this.#lifetime ? copy : undefined
  }

  /** Returns the copy if `staleIfError` allows serving it. */
  #staleCopy(): Copy | undefined {
    const { staleIfError } = this.#options
    const copy = this.#copy
    if (!staleIfError || copy === undefined || this.#isRejected) return undefined
    return staleIfError === true || copy.age() < this.#lifetime + staleIfError ? copy : undefined
  }

  get #lifetime(): number {
    return lifetimeOf(this.#copy, this.#options)
  }

  /** Reports whether a refresh that started after the write `writeId` has just hit an outage. */
  #isInOutage(writeId = 0): boolean {
    const outage = this.#outage
    return outage !== undefined && outage.writeId >= writeId && outage.age() < OUTAGE_MS
  }

  get #retryMs(): number {
    return isWorker && !this.#isInOutage() ? WORKER_RETRY_MS : RETRY_MS
  }

  #refreshInBackground(): void {
    const last = this.#refresh
    if (last === undefined || last.outcome === 'succeeded' || last.age() >= this.#retryMs)
      this.#start(0)
  }

  /** Waits for a copy that is valid, or that was requested after this method was called. */
  async #waitForCopy(writeId: number, timeout: number, signal: AbortSignal): Promise<Copy> {
    const earlierId = this.#refresh?.id ?? 0
    for (;;) {
      signal.throwIfAborted()
      const last = this.#refresh
      const canShare =
        last !== undefined &&
        last.outcome === undefined &&
        last.writeId >= writeId &&
        last.age() < Math.min(this.#lifetime, this.#retryMs)
      const refresh = canShare ? last : this.#start(timeout)
      // In a Worker, a request must not await a promise of another request.
      await (canShare && isWorker ? sleep(POLL_MS, signal) : abortable(signal, refresh.done))
      const { outcome, id } = refresh
      if (typeof outcome === 'object') throw outcome
      const copy = outcome && id > earlierId ? this.#copy : this.#validCopy(writeId)
      if (copy !== undefined) return copy
    }
  }

  /** Starts a refresh with at least the client's timeout. */
  #start(timeout: number): Refresh {
    const { caller } = this.#target
    const before = this.#copy
    const writeId = caller.lastWrite.id
    // A failure is not reported if another refresh has succeeded since this one started.
    const onOutage = (): void => {
      if (this.#copy === before) this.#outage = { age: stopwatch(), writeId }
    }
    const cancelSlowTimer = after(SLOW_REFRESH_MS, onOutage)
    const onSuccess = (): void => {
      cancelSlowTimer()
      refresh.outcome = 'succeeded'
    }
    const onFailure = (thrown: unknown): void => {
      cancelSlowTimer()
      refresh.outcome = toError(thrown)
      if (isOutage(refresh.outcome)) onOutage()
      else if (this.#copy === before) this.#isRejected = true
    }
    const refresh: Refresh = {
      id: (this.#refresh?.id ?? 0) + 1,
      age: stopwatch(),
      writeId,
      done: this.#load(Math.max(timeout, caller.timeout)).then(onSuccess, onFailure),
    }
    this.#refresh = refresh
    waitUntil(refresh.done)
    return refresh
  }

  /** Updates the copy from the shared cache if that has a recent one, or else from the cluster. */
  async #load(timeout: number): Promise<void> {
    const options = this.#options
    // The shared cache is an optimization: if it fails, the cluster is read instead.
    const url = options.shared && (await sharedKey(this.#target, options, timeout).catch(() => ''))
    if (url && (await this.#loadShared(url).catch(() => false))) return
    const { id, revision, unknownId } = this.#lastWrite()
    const { content: previous, writeId = 0 } = this.#copy ?? {}
    const write = id > writeId ? { revision, isUnknown: unknownId > writeId } : undefined
    const needsQuorum = options.maxStale !== undefined
    const copy = this.#store(
      await readCopy(this.#target, { previous, write, needsQuorum, timeout }),
    )
    if (url && !copy.content.isShared) await saveShared(url, copy, this.#lifetime).catch(() => {})
  }

  /** Stores the shared copy and returns true, unless it is due for a refresh or lacks data. */
  async #loadShared(url: string): Promise<boolean> {
    const writeId = this.#copy?.writeId ?? 0
    if (this.#lastWrite().id > writeId) return false
    const shared = await loadShared(url, writeId)
    if (shared === undefined || !(shared.age() < lifetimeOf(shared, this.#options) / 2))
      return false
    const { cluster, revision } = this.#copy?.content ?? shared.content
    if (shared.content.cluster !== cluster || shared.content.revision < revision) return false
    this.#store(shared)
    return true
  }

  #store(received: Copy): Copy {
    this.#copy = mergeCopies(this.#copy, received)
    this.#refreshAge = jitteredHalf(this.#lifetime)
    this.#outage = undefined
    this.#isRejected = false
    return this.#copy
  }
}

function snapshotOf({ content: { entries, revision } }: Copy, stale: boolean): CacheSnapshot {
  return Object.defineProperty({ entries, revision, stale }, 'toJSON', { value: snapshotToJSON })
}

function snapshotToJSON(this: CacheSnapshot): unknown {
  return { ...this, entries: [...this.entries.values()], revision: String(this.revision) }
}
