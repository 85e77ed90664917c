/**
 * Builds responses that may take more than one turn or need a lot of memory. A job runs in bounded
 * steps called slices. Between slices, its revision is pinned so that compaction does not delete
 * the data it is reading.
 *
 * The size of a response is unknown until it has been built, so the first slice runs immediately.
 * Most jobs finish in that slice. For the rest, accounts alternate, with one slice's worth of work
 * each. An account builds one large response at a time. If a job exceeds its account's share of the
 * memory budget, it drops its partial result and starts over when enough memory is available.
 */
import { Errors, EtcdError } from '../../errors/index.ts'
import {
  CALL_OVERHEAD_BYTES,
  LONG_READ_MS,
  MAX_LONG_READS,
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
import type { Account, Clock, Memory, Ports, Reservation } from '../../ports.ts'
import { type Revision, revision } from '../../types.ts'
import type { BusyReason } from './awake-reason.ts'
import { isPastDeadline } from './caller-deadline.ts'

/** How often blocked jobs retry their memory reservation, in milliseconds. */
const POLL_MS = 25
/** The first slice of a busy account's job. It is enough for a few single keys. */
const SHORT_SLICE_ROWS = 16
/** A later slice. Each step of another call may have to wait for one, so it is kept short. */
const LATER_SLICE_ROWS = SLICE_ROWS / 4
/** Once an account's first slices have cost this many rows in one turn, it gets no more of them. */
const MAX_ROWS_PER_TURN = 4 * SLICE_ROWS

/** A job and the receiver of its result. `done` or `fail` is called once. */
export interface JobRequest<T> {
  /**
   * Creates the job, possibly more than once. If `short` is set, other jobs are waiting, so a paged
   * response should start with a short page.
   */
  readonly createJob: (short: boolean) => Job<T>
  /** Called before each slice. If it returns an error, the job fails. */
  readonly check?: () => EtcdError | null
  readonly done: (result: T) => void
  readonly fail: (error: EtcdError) => void
  /**
   * The caller's deadline on the member's clock. The job may wait for MEMORY_WAIT_SHARE of the
   * remaining time.
   */
  readonly deadline: number
  /** Reports that the job is running, which lifts the deadline. False means that nobody waits. */
  readonly working?: (() => boolean) | undefined
  /** Reports that the job is queued. */
  readonly queued?: (() => void) | undefined
  /** The account that is charged for memory and time. */
  readonly account: Account
  /** The job may be long. If many such jobs arrive together, most start in later turns. */
  readonly long?: boolean
  /** A write is waiting for the job, so its later slices are not shortened. */
  readonly isUrgent?: boolean
  /** The job continues a response, so it starts before the user's other jobs. */
  readonly isContinuation?: boolean
}

/** One job, its partial result and its reservation. */
class Task<T> {
  readonly request: JobRequest<T>
  readonly reservation: Reservation
  #job: Job<T> | null = null
  #result: T | null = null
  /** If set, the task fails with this error instead of running another slice. */
  cancellation: EtcdError | null = null
  /** The bytes that the task must reserve before it leaves the queue. */
  requiredBytes = 0
  /** When the task first had to continue in a later turn. */
  since = 0
  /** When the task stops waiting and fails. */
  until = 0
  pin: Pin | null = null
  reportedWorking = false
  hasRun = false
  /** The cost of the last slice, in rows. */
  sliceCost = 0

  constructor(request: JobRequest<T>, memory: Memory) {
    this.request = request
    this.reservation = memory.open(request.account)
  }

  /** The size of the result so far. */
  get bytes(): number {
    return this.#job?.bytes ?? 0
  }

  get pinRevision(): Revision | null {
    return this.#job === null ? null : revision(this.#job.pinRevision)
  }

  /**
   * Runs one slice, or only creates the job if `rows` is 0. On `failed`, the error has already been
   * passed to the caller.
   */
  step(rows: number, bytes: number, maxBytes: number, short = false): 'more' | 'done' | 'failed' {
    const before = this.#job?.cost ?? 0
    try {
      const error = this.cancellation ?? this.request.check?.()
      if (error) throw error
      this.#job ??= this.request.createJob(short)
      if (rows > 0) {
        this.hasRun = true
        // A slice that throws has not counted its work.
        this.sliceCost = rows
        this.#result = this.#job.step(rows, bytes)
        this.sliceCost = this.#job.cost - before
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
    if (!this.request.working()) this.cancellation ??= Errors.timeout()
  }
}

type AnyTask = Task<unknown>

/** The unfinished tasks of one account. */
interface AccountTasks {
  /** The tasks in progress. At most one is large, and the others have small results so far. */
  running: AnyTask[]
  large: AnyTask | null
  /** The tasks that wait to become the large one. */
  queue: AnyTask[]
  /** True if the first queued task could not reserve the memory it needs. */
  isBlocked: boolean
}

function mayDequeue({ queue, large, isBlocked }: AccountTasks): boolean {
  return queue.length > 0 && large === null && !isBlocked
}

function isReady(tasks: AccountTasks): boolean {
  return tasks.running.length > 0 || mayDequeue(tasks)
}

function taskCount({ running, queue }: AccountTasks): number {
  return running.length + queue.length
}

/** The unfinished jobs of one member. */
export class Jobs {
  /** The size of the largest response that is not paged. */
  readonly maxBytes: number
  readonly #store: Store
  readonly #clock: Clock
  readonly #turn: (fn: () => void) => void
  readonly #memory: Memory
  /** The accounts with unfinished tasks, by name. The first one is served next. */
  readonly #accounts = new Map<string, AccountTasks>()
  /** The cost of each account's first slices in this turn, in rows. */
  readonly #spent = new Map<string, number>()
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
    return [...this.#accounts.values()].reduce((sum, tasks) => sum + taskCount(tasks), 0)
  }

  busyReason(): BusyReason | null {
    return this.#accounts.size > 0 ? 'longRead' : null
  }

  /** Whether `run` has work to do. */
  get ready(): boolean {
    return this.#someAccount(isReady)
  }

  #someAccount(test: (tasks: AccountTasks) => boolean): boolean {
    for (const tasks of this.#accounts.values()) if (test(tasks)) return true
    return false
  }

  #tasksOf({ request }: AnyTask): AccountTasks {
    const { name: accountName } = request.account
    const empty = { running: [], large: null, queue: [], isBlocked: false }
    const tasks = this.#accounts.get(accountName) ?? empty
    this.#accounts.set(accountName, tasks)
    return tasks
  }

  /** Runs the first slice in this turn, unless the turn has already done much work. */
  start<T>(request: JobRequest<T>): void {
    const task = new Task(request, this.#memory) as AnyTask
    const { name: accountName } = request.account
    const spent = this.#spent.get(accountName) ?? 0
    const mayStartLarge = this.#startedLarge < MAX_SLICES_PER_TURN
    if (spent >= MAX_ROWS_PER_TURN || (request.long === true && !mayStartLarge)) {
      if (task.step(0, 0, this.maxBytes) === 'failed') return
      this.#limitWait(task)
      this.#continueLater(task)
      return
    }
    const isIdle =
      mayStartLarge && this.#memory.spare > 0 && !this.#someAccount(({ queue }) => queue.length > 0)
    // Nearly all pages are large, so a trial slice would only read them twice.
    if (!isIdle && request.isContinuation === true) {
      this.#enqueue(task)
      return
    }
    const isBusy = spent >= SLICE_ROWS || Boolean(this.#accounts.get(accountName)?.running.length)
    const state = task.step(
      isBusy ? SHORT_SLICE_ROWS : SLICE_ROWS,
      isIdle ? SLICE_BYTES : SMALL_RESPONSE_BYTES,
      this.maxBytes,
      !isIdle,
    )
    if (task.sliceCost > 0) this.#spent.set(accountName, spent + task.sliceCost)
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
    request: Pick<JobRequest<unknown>, 'fail' | 'deadline' | 'queued' | 'account'>,
  ): void {
    const step = (): true => {
      task.reservation.release()
      build()
      return true
    }
    const createJob = (): Job<unknown> => ({
      pinRevision: this.#store.revision,
      bytes: 0,
      cost: 0,
      step,
    })
    const task: AnyTask = new Task({ ...request, createJob, done: () => {} }, this.#memory)
    const hasQueue = Boolean(this.#accounts.get(request.account.name)?.queue.length)
    if (hasQueue || !task.reservation.tryResize(SLICE_BYTES)) this.#enqueue(task)
    else task.step(SLICE_ROWS, SLICE_BYTES, this.maxBytes)
  }

  /** Delivers, continues or queues a task. */
  #afterSlice(task: AnyTask, state: 'more' | 'done'): void {
    const isLarge = task.bytes > SMALL_RESPONSE_BYTES
    const tasks = this.#accounts.get(task.request.account.name)
    const mayProceed =
      !isLarge ||
      tasks === undefined ||
      task === tasks.large ||
      (tasks.queue.length === 0 && (state === 'done' || tasks.large === null))
    if (task === tasks?.large) tasks.large = null
    if (!mayProceed || !task.reserve()) this.#enqueue(task, state === 'done')
    else if (state === 'done') {
      this.#unpin(task)
      task.deliver()
    } else {
      // A dequeued task keeps the large-task slot even while its result is still small. Otherwise
      // it could be requeued forever.
      if (isLarge || task.requiredBytes > 0) this.#tasksOf(task).large ??= task
      this.#continueLater(task)
    }
  }

  #continueLater(task: AnyTask): void {
    if (task.since === 0) task.since = this.#clock.now()
    this.#pin(task)
    this.#tasksOf(task).running.push(task)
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
    const tasks = this.#tasksOf(task)
    const { queue } = tasks
    const before =
      task.request.isContinuation === true
        ? queue.findIndex(({ request }) => request.isContinuation !== true)
        : -1
    queue.splice(before < 0 ? queue.length : before, 0, task)
    if (queue[0] === task) tasks.isBlocked = false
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
    for (const [accountName, tasks] of this.#accounts) {
      tasks.isBlocked = false
      tasks.running = tasks.running.filter((task) =>
        keepWaiting(task, !task.hasRun && !task.reportedWorking),
      )
      tasks.queue = tasks.queue.filter((task) => keepWaiting(task, true))
      if (taskCount(tasks) === 0) this.#accounts.delete(accountName)
    }
  }

  /** Lets the next turn start jobs again. */
  endTurn(): void {
    this.#startedLarge = 0
    if (this.#spent.size > 0) this.#spent.clear()
  }

  /** Serves the first account that has work, and moves it to the back of the line. */
  run(): void {
    for (const [accountName, tasks] of this.#accounts) {
      if (!isReady(tasks)) continue
      this.#serve(tasks)
      this.#accounts.delete(accountName)
      if (taskCount(tasks) > 0) this.#accounts.set(accountName, tasks)
      this.#reportWorking(this.#clock.now())
      return
    }
  }

  /** Runs an account's tasks in order, for one slice's worth of work or one large response. */
  #serve(tasks: AccountTasks): void {
    for (let rows = SLICE_ROWS; rows >= SHORT_SLICE_ROWS; ) {
      const task = this.#dequeue(tasks) ?? tasks.running.shift()
      if (task === undefined) return
      const isLarge = task === tasks.large
      const sliceRows = task.request.isUrgent ? SLICE_ROWS : LATER_SLICE_ROWS
      const state = task.step(sliceRows, SLICE_BYTES, this.maxBytes)
      if (state !== 'failed') this.#afterSlice(task, state)
      else {
        if (isLarge) tasks.large = null
        this.#unpin(task)
      }
      if (isLarge || state === 'more') return
      rows -= Math.max(SHORT_SLICE_ROWS, task.sliceCost)
    }
  }

  /** Drops all tasks. Their callers are gone. */
  stop(): void {
    for (const { running } of this.#accounts.values()) for (const task of running) task.drop()
    this.#accounts.clear()
  }

  /** Reports the slow tasks, and cancels those that are abandoned or too many. */
  #reportWorking(now: number): void {
    for (const { running } of this.#accounts.values()) {
      let long = 0
      for (const task of running) {
        if (now - task.since >= WORKING_MS) task.working()
        const isLong = task.cancellation === null && now - task.since >= LONG_READ_MS
        if (isLong && ++long > MAX_LONG_READS) task.cancellation = Errors.tooManyRequests()
      }
    }
  }

  /** Makes the account's first queued task its large one, if it can reserve enough memory. */
  #dequeue(tasks: AccountTasks): AnyTask | null {
    const [task] = tasks.queue
    if (task === undefined || !mayDequeue(tasks)) return null
    if (!task.reservation.tryResize(task.requiredBytes)) {
      tasks.isBlocked = true
      this.#pollLater()
      return null
    }
    tasks.queue.shift()
    tasks.large = task
    return task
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
