/**
 * Builds responses that may take more than one turn or need a lot of memory. A job runs in bounded
 * steps called slices. Between slices, its revision is pinned so that compaction does not delete
 * the data it is reading.
 *
 * The size of a response is unknown until it has been built, so the first slice runs immediately.
 * Most jobs finish in that slice. Large responses are built one at a time. If a job exceeds its
 * user's share of the memory budget, it drops its partial result and starts over when enough memory
 * is available.
 */
import { Errors, EtcdError } from '../../errors.ts'
import {
  CALL_OVERHEAD_BYTES,
  MAX_RESPONSE_BYTES,
  MAX_RESPONSE_SHARE,
  MAX_SLICES_PER_TURN,
  MEMORY_WAIT_SHARE,
  PIN_MS,
  PROPOSAL_TIMEOUT_MS,
  RESPONSE_COPIES,
  SLICE_BYTES,
  SLICE_ROWS,
  SMALL_RESPONSE_BYTES,
  WORKING_MS,
} from '../../limits.ts'
import type { Job, Pin, Store } from '../../mvcc/index.ts'
import type { Clock, Memory, Owner, Ports, Reservation } from '../../ports.ts'
import { type Revision, revision } from '../../types.ts'
import type { BusyReason } from './awake-reason.ts'
import { isPastDeadline } from './caller-deadline.ts'

/** How often blocked jobs retry their memory reservation, in milliseconds. */
const POLL_MS = 25

/** A job and the receiver of its result. `done` or `fail` is called once. */
export interface JobRequest<T> {
  /**
   * Creates the job, possibly more than once. If `short` is set, other jobs are waiting, so a paged
   * response should start with a short page.
   */
  readonly createJob: (short: boolean) => Job<T>
  readonly done: (result: T) => void
  readonly fail: (error: EtcdError) => void
  /**
   * The caller's deadline on the member's clock. The job may wait for MEMORY_WAIT_SHARE of the
   * remaining time.
   */
  readonly deadline: number
  /** Reports that the job is running. From then on, the deadline does not apply. */
  readonly working?: (() => void) | undefined
  /** Reports that the job is queued. */
  readonly queued?: (() => void) | undefined
  /** The account that is charged. Queued jobs start round-robin by principal. */
  readonly owner: Owner
  /** The job may be long. If many such jobs arrive together, most start in later turns. */
  readonly long?: boolean
  /** The job continues a response, so it starts before the user's other jobs. */
  readonly isContinuation?: boolean
}

/** One job, its partial result and its reservation. */
class Task<T> {
  readonly request: JobRequest<T>
  readonly reservation: Reservation
  #job: Job<T> | null = null
  #result: T | null = null
  /** The bytes that the task must reserve before it leaves the queue. */
  requiredBytes = 0
  /** When the task first had to continue in a later turn. */
  since = 0
  /** When the task stops waiting and fails. */
  until = 0
  pin: Pin | null = null
  reportedWorking = false
  hasRun = false

  constructor(request: JobRequest<T>, memory: Memory) {
    this.request = request
    this.reservation = memory.open(request.owner)
  }

  /** The size of the result so far. */
  get bytes(): number {
    return this.#job?.bytes ?? 0
  }

  get pinRevision(): Revision | null {
    return this.#job === null ? null : revision(this.#job.pinRevision)
  }

  /**
   * Runs one slice of up to `bytes`, or only creates the job if `bytes` is 0. On `failed`, the
   * error has already been passed to the caller.
   */
  step(bytes: number, maxBytes: number, short = false): 'more' | 'done' | 'failed' {
    try {
      this.#job ??= this.request.createJob(short)
      if (bytes > 0) {
        this.hasRun = true
        this.#result = this.#job.step(SLICE_ROWS, bytes)
      }
      if (this.bytes > maxBytes) throw Errors.responseTooLarge(maxBytes)
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      this.fail(e)
      return 'failed'
    }
    return this.#result === null ? 'more' : 'done'
  }

  /** Reserves memory for the result so far. */
  reserve(): boolean {
    const { bytes, reservation } = this
    if (bytes <= CALL_OVERHEAD_BYTES) return true
    const needed = bytes > SMALL_RESPONSE_BYTES ? RESPONSE_COPIES * bytes : bytes
    return needed <= reservation.bytes || reservation.tryResize(needed)
  }

  deliver(): void {
    const result = this.#result
    this.drop()
    if (result !== null) this.request.done(result)
  }

  /** Discards the result so far. */
  drop(): void {
    this.#job = null
    this.#result = null
    this.reservation.release()
  }

  fail(error: EtcdError): void {
    this.drop()
    this.request.fail(error)
  }

  working(): void {
    if (this.request.working === undefined) return
    this.reportedWorking = true
    this.request.working()
  }
}

type AnyTask = Task<unknown>

/** The unfinished jobs of one member. */
export class Jobs {
  /** The size of the largest response that is not paged. */
  readonly maxBytes: number
  readonly #store: Store
  readonly #clock: Clock
  readonly #turn: (fn: () => void) => void
  readonly #memory: Memory
  /** The tasks in progress. At most one is large, and the others have small results so far. */
  #running: AnyTask[] = []
  #large: AnyTask | null = null
  /**
   * The waiting tasks, keyed by user. The first user in the map is served next. Empty queues are
   * removed.
   */
  readonly #queues = new Map<string, AnyTask[]>()
  /** True if none of the queued tasks could reserve the memory it needs. */
  #isBlocked = false
  #isPollScheduled = false
  /** How many tasks in this turn were large or unfinished after their first slice. */
  #startedLarge = 0

  constructor(
    store: Store,
    { clock, memory }: Pick<Ports, 'clock' | 'memory'>,
    turn: (fn: () => void) => void,
  ) {
    this.#store = store
    this.#clock = clock
    this.#turn = turn
    this.#memory = memory
    this.maxBytes = Math.min(MAX_RESPONSE_BYTES, Math.floor(MAX_RESPONSE_SHARE * memory.limit))
  }

  get pending(): number {
    return this.#running.length + this.#queued.length
  }

  get #queued(): AnyTask[] {
    return [...this.#queues.values()].flat()
  }

  busyReason(): BusyReason | null {
    return this.#running.length > 0 || this.#queues.size > 0 ? 'longRead' : null
  }

  /** Whether `run` has work to do. */
  get ready(): boolean {
    return this.#running.length > 0 || this.#mayDequeue
  }

  get #mayDequeue(): boolean {
    return this.#queues.size > 0 && this.#large === null && !this.#isBlocked
  }

  /** Runs the first slice in this turn, unless many large jobs have already done so. */
  start<T>(request: JobRequest<T>): void {
    const task = new Task(request, this.#memory) as AnyTask
    if (request.long === true && this.#startedLarge >= MAX_SLICES_PER_TURN) {
      if (task.step(0, this.maxBytes) === 'failed') return
      this.#limitWait(task)
      this.#continueLater(task)
      return
    }
    const isIdle =
      this.#startedLarge < MAX_SLICES_PER_TURN && this.#queues.size === 0 && this.#memory.spare > 0
    // Nearly all pages are large, so a trial slice would only read them twice.
    if (!isIdle && request.isContinuation === true) {
      this.#enqueue(task)
      return
    }
    const state = task.step(isIdle ? SLICE_BYTES : SMALL_RESPONSE_BYTES, this.maxBytes, !isIdle)
    if (state === 'failed') return
    if (state === 'more' || task.bytes > SMALL_RESPONSE_BYTES) this.#startedLarge++
    this.#afterSlice(task, state)
  }

  /**
   * Calls `build` once memory is available. `build` creates and sends a possibly large response in
   * a single step.
   */
  whenMemoryAvailable(
    build: () => void,
    request: Pick<JobRequest<unknown>, 'fail' | 'deadline' | 'queued' | 'owner'>,
  ): void {
    const step = (): true => {
      task.reservation.release()
      build()
      return true
    }
    const createJob = (): Job<unknown> => ({ pinRevision: this.#store.revision, bytes: 0, step })
    const task: AnyTask = new Task({ ...request, createJob, done: () => {} }, this.#memory)
    if (this.#queues.has(request.owner.principal) || !task.reservation.tryResize(SLICE_BYTES))
      this.#enqueue(task)
    else task.step(SLICE_BYTES, this.maxBytes)
  }

  /** Delivers, continues or queues a task. */
  #afterSlice(task: AnyTask, state: 'more' | 'done'): void {
    const isLarge = task.bytes > SMALL_RESPONSE_BYTES
    const mayProceed =
      !isLarge ||
      task === this.#large ||
      (this.#queues.size === 0 && (state === 'done' || this.#large === null))
    if (task === this.#large) this.#large = null
    if (!mayProceed || !task.reserve()) this.#enqueue(task, state === 'done')
    else if (state === 'done') {
      this.#unpin(task)
      task.deliver()
    } else {
      // A dequeued task keeps the large-task slot even while its result is still small. Otherwise
      // it could be requeued forever.
      if (isLarge || task.requiredBytes > 0) this.#large ??= task
      this.#continueLater(task)
    }
  }

  #continueLater(task: AnyTask): void {
    if (task.since === 0) task.since = this.#clock.now()
    this.#pin(task)
    this.#running.push(task)
  }

  /**
   * Drops the task's result and queues it. `isComplete` means that the result had its final size.
   */
  #enqueue(task: AnyTask, isComplete = false): void {
    // Double the estimate on each restart to limit the amount of wasted work.
    const expected = isComplete ? task.bytes : Math.max(2 * task.bytes, SLICE_BYTES)
    const copies = expected > SMALL_RESPONSE_BYTES ? RESPONSE_COPIES : 1
    task.requiredBytes = copies * Math.min(expected, this.maxBytes)
    this.#pin(task)
    task.drop()
    this.#limitWait(task)
    task.request.queued?.()
    const { owner, isContinuation } = task.request
    const queue = this.#queues.get(owner.principal) ?? []
    const before =
      isContinuation === true
        ? queue.findIndex(({ request }) => request.isContinuation !== true)
        : -1
    queue.splice(before < 0 ? queue.length : before, 0, task)
    if (queue[0] === task) this.#isBlocked = false
    this.#queues.set(owner.principal, queue)
  }

  /** Limits the wait, so that the task fails before its caller times out. */
  #limitWait(task: AnyTask): void {
    const now = this.#clock.now()
    if (task.reportedWorking) task.until = now + PROPOSAL_TIMEOUT_MS
    else if (task.until === 0) task.until = now + (task.request.deadline - now) * MEMORY_WAIT_SHARE
  }

  /**
   * Pins the revision that the task is reading. The pin is kept if the task's result is dropped,
   * because a write's response must be built at the revision of that write.
   */
  #pin(task: AnyTask): void {
    const until = this.#clock.now() + PIN_MS
    const at = task.pinRevision
    if (task.pin === null) task.pin = this.#store.pin(at ?? this.#store.revision, until)
    else if (at === null || task.pin.revision === at) this.#store.renew(task.pin, until)
    else {
      const pin = this.#store.pin(at, until)
      this.#unpin(task)
      task.pin = pin
    }
  }

  #unpin(task: AnyTask): void {
    if (task.pin !== null) this.#store.unpin(task.pin)
    task.pin = null
  }

  /** Reports tasks that take long, and fails those that have waited too long. */
  tick(now: number): void {
    this.#isBlocked = false
    this.#reportWorking(now)
    const keepWaiting = (task: AnyTask, isWaiting: boolean): boolean => {
      if (isWaiting && isPastDeadline(task.until, now)) {
        this.#unpin(task)
        task.fail(Errors.tooManyRequests())
        return false
      }
      if (task.pin !== null) this.#store.renew(task.pin, now + PIN_MS)
      return true
    }
    this.#running = this.#running.filter((task) =>
      keepWaiting(task, !task.hasRun && !task.reportedWorking),
    )
    for (const [user, queue] of this.#queues) {
      const left = queue.filter((task) => keepWaiting(task, true))
      if (left.length > 0) this.#queues.set(user, left)
      else this.#queues.delete(user)
    }
  }

  /** Lets the next turn start large jobs again. */
  endTurn(): void {
    this.#startedLarge = 0
  }

  /** Runs a few slices, one task after the other. */
  run(): void {
    for (let n = 0; n < MAX_SLICES_PER_TURN; n++) {
      const task = (this.#mayDequeue ? this.#dequeue() : null) ?? this.#running.shift()
      if (task === undefined) break
      const state = task.step(SLICE_BYTES, this.maxBytes)
      if (state !== 'failed') this.#afterSlice(task, state)
      else {
        if (task === this.#large) this.#large = null
        this.#unpin(task)
      }
    }
    if (this.#running.length > 0) this.#reportWorking(this.#clock.now())
  }

  /** Drops all tasks. Their callers are gone. */
  stop(): void {
    for (const task of this.#running) task.drop()
    this.#running = []
    this.#queues.clear()
    this.#large = null
  }

  #reportWorking(now: number): void {
    for (const task of this.#running) if (now - task.since >= WORKING_MS) task.working()
  }

  /**
   * Starts the next task of the first user who can reserve enough memory for it, and moves that
   * user to the back of the line.
   */
  #dequeue(): AnyTask | null {
    for (const [user, queue] of this.#queues) {
      const [task] = queue
      if (task === undefined || !task.reservation.tryResize(task.requiredBytes)) continue
      queue.shift()
      this.#queues.delete(user)
      if (queue.length > 0) this.#queues.set(user, queue)
      this.#large = task
      return task
    }
    this.#isBlocked = true
    this.#pollLater()
    return null
  }

  /**
   * Schedules a retry for blocked tasks. This needs its own timer, because the budget does not
   * report when memory is freed and a sleeping member does not tick.
   */
  #pollLater(): void {
    if (this.#isPollScheduled) return
    this.#isPollScheduled = true
    this.#clock.setTimer(POLL_MS, () => {
      this.#isPollScheduled = false
      this.#turn(() => this.tick(this.#clock.now()))
    })
  }
}
