/** Computes HashKV in the background, one slice per turn with a pause after each. */
import { Errors, EtcdError } from '../../errors/index.ts'
import {
  HASH_PAUSE_MS,
  HASH_SLICE_ROWS,
  MAX_HASHES,
  PIN_MS,
  SLICE_BYTES,
  SLICE_ROWS,
  WORKING_MS,
} from '../../limits.ts'
import type { HashResponse, Job, Pin, Store } from '../../mvcc/index.ts'
import type { Clock } from '../../ports.ts'
import { type Revision, revision } from '../../types.ts'
import type { BusyReason } from '../turn/awake-reason.ts'

/** Limits how much of the member's time a hash computation uses. */
export interface HashPace {
  /** The number of rows read per slice. */
  readonly rows: number
  /** The pause between slices, in milliseconds. */
  readonly pauseMs: number
}

/** The pace when no caller is waiting. */
const BACKGROUND_PACE: HashPace = { rows: HASH_SLICE_ROWS, pauseMs: HASH_PAUSE_MS }
/** The pace when a caller is waiting. Other work still runs between slices. */
const FOREGROUND_PACE: HashPace = { rows: SLICE_ROWS, pauseMs: 0 }

/** A single hash computation. */
export class HashRun {
  /** Null while the computation is running. */
  result: HashResponse | 'failed' | null = null
  /** The cause of the failure. Null if the run has not failed or was stopped. */
  error: EtcdError | null = null
  readonly revision: Revision
  readonly compactRevision: Revision
  readonly #store: Store
  readonly #clock: Clock
  readonly #turn: (fn: () => void) => void
  readonly #pace: HashPace
  readonly #onStep: () => void
  #job: Job<HashResponse> | null = null
  #pin: Pin | null = null

  /**
   * Runs the first slice immediately, which is enough for a small store. Must be called in a turn.
   * `onStep` is called after each later slice.
   */
  constructor(
    store: Store,
    clock: Clock,
    turn: (fn: () => void) => void,
    at: Revision,
    pace = BACKGROUND_PACE,
    onStep: () => void = () => {},
  ) {
    this.#store = store
    this.#clock = clock
    this.#turn = turn
    this.#pace = pace
    this.#onStep = onStep
    this.revision = at
    this.compactRevision = store.compactRevision
    this.#step()
  }

  /** Cancels the run. */
  stop(): void {
    if (this.result === null) this.#end('failed')
  }

  #step(): void {
    if (this.result !== null) return
    try {
      this.#job ??= this.#store.hashKV(this.revision)
      const response = this.#job.step(this.#pace.rows, SLICE_BYTES)
      if (response !== null) {
        this.#end(response)
        return
      }
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      this.error = e
      this.#end('failed') // the revision was compacted, or a snapshot replaced the store
      return
    }
    const pin = this.#store.pin(revision(this.#job.pinRevision), this.#clock.now() + PIN_MS)
    this.#unpin()
    this.#pin = pin
    this.#clock.setTimer(this.#pace.pauseMs, () =>
      this.#turn(() => {
        this.#step()
        this.#onStep()
      }),
    )
  }

  #end(result: HashResponse | 'failed'): void {
    this.result = result
    this.#job = null
    this.#unpin()
  }

  #unpin(): void {
    if (this.#pin !== null) this.#store.unpin(this.#pin)
    this.#pin = null
  }
}

/** A caller that is waiting for a hash. Exactly one of `done` and `fail` is called, once. */
export interface HashWaiter {
  readonly done: (response: HashResponse) => void
  readonly fail: (error: EtcdError) => void
  /** Notifies the caller that the hash is still being computed. */
  readonly working: (() => void) | undefined
}

interface HashRequest {
  /** 0 means the current revision at the time the run starts. */
  readonly revision: Revision
  readonly waiters: HashWaiter[]
  /** When the first caller made the request, in milliseconds. */
  readonly since: number
}

/**
 * A queue of client hash requests. Hashes are computed one at a time, and callers that request the
 * same revision share a run.
 */
export class HashRuns {
  readonly #store: Store
  readonly #clock: Clock
  readonly #turn: (fn: () => void) => void
  readonly #queue: HashRequest[] = []
  #running: { readonly request: HashRequest; readonly run: HashRun } | null = null

  constructor(store: Store, clock: Clock, turn: (fn: () => void) => void) {
    this.#store = store
    this.#clock = clock
    this.#turn = turn
  }

  busyReason(): BusyReason | null {
    return this.#running === null ? null : 'longRead'
  }

  /**
   * Requests a hash, which usually completes immediately. Must be called in a turn. Throws "too
   * many requests" if the queue is full.
   */
  enqueue(at: Revision, waiter: HashWaiter): void {
    const request = this.#findShared(at)
    if (request === undefined) {
      if (this.#queue.length >= MAX_HASHES) throw Errors.tooManyRequests()
      this.#queue.push({ revision: at, waiters: [waiter], since: this.#clock.now() })
    } else request.waiters.push(waiter)
    // This run or an earlier one is in progress, and it may take a long time.
    if (this.#running !== null) waiter.working?.()
    this.#startNext()
  }

  /** Sends a progress notice to callers that have waited for WORKING_MS or longer. */
  tick(now: number): void {
    for (const { waiters, since } of this.#running === null
      ? []
      : [this.#running.request, ...this.#queue]) {
      if (now - since >= WORKING_MS) for (const { working } of waiters) working?.()
    }
  }

  /**
   * Returns a request that a new caller can join, if there is one. The active run qualifies only if
   * it has the requested revision and the current compact revision.
   */
  #findShared(at: Revision): HashRequest | undefined {
    const running = this.#running
    const { revision: current, compactRevision } = this.#store
    if (
      running?.run.revision === (at === 0 ? current : at) &&
      running.run.compactRevision === compactRevision
    )
      return running.request
    return this.#queue.find((request) => request.revision === at)
  }

  #startNext(): void {
    while (this.#running === null) {
      const request = this.#queue.shift()
      if (request === undefined) return
      const at = request.revision === 0 ? this.#store.revision : revision(request.revision)
      const run: HashRun = new HashRun(
        this.#store,
        this.#clock,
        this.#turn,
        at,
        FOREGROUND_PACE,
        () => {
          this.tick(this.#clock.now())
          if (run.result === null) return
          this.#running = null
          this.#respond(request, run)
          this.#startNext()
        },
      )
      if (run.result === null) this.#running = { request, run }
      else this.#respond(request, run)
    }
  }

  #respond({ waiters }: HashRequest, { result, error }: HashRun): void {
    for (const { done, fail } of waiters) {
      if (result !== null && result !== 'failed') done(result)
      else fail(error ?? Errors.stopped())
    }
  }
}
