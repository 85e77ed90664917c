/** A simulated Durable Object: its storage, clock and alarm, and the member that runs in it. */

import { MEMBERS_ACCOUNT } from '../../src/base/accounts.ts'
import { MemoryBudget } from '../../src/base/memory-budget.ts'
import { LEASE_CLOCK_STEP_MS, MEMORY_BUDGET_BYTES } from '../../src/limits.ts'
import { RESTART_REASON } from '../../src/member/api/status.ts'
import {
  type ClientSocket,
  type Host,
  noCrashes,
  type Ports,
  type Reservation,
  type Timer,
} from '../../src/ports.ts'
import { Disk } from './disk.ts'
import { type Fault, type FaultCounts, Violation, violated } from './faults.ts'
import type { Loop, ScheduledEvent } from './loop.ts'
import type { Prng } from './prng.ts'
import type { ICall, ICallResponse, SimMember } from './sim-member.ts'
import type { Trace } from './trace.ts'

/** The longest alarm delay, in milliseconds. A test that waits for quiescence must wait longer. */
const MAX_ALARM_DELAY_MS = 10_000

/** The platform may evict an object this long after its last request or alarm, in milliseconds. */
export const INACTIVITY_MS = 70_000

/** The reason that an incarnation ended. */
export type TerminationCause = 'crash' | 'throw' | 'abort' | 'eviction' | 'wipe'

/** One run of a member between restarts. Its timers and unsent messages end with it. */
interface Incarnation {
  readonly number: number
  member: SimMember | null
  readonly timers: Set<ScheduledEvent>
  /** Outgoing messages held by the output gate, in order. */
  readonly outbox: { readonly gate: number; readonly send: () => void }[]
  /** Called when this incarnation ends. */
  readonly terminationListeners: Set<() => void>
  pendingCalls: number
}

/** A client socket connected to an object. */
export interface NodeSocket {
  readonly isOpen: boolean
  /**
   * Whether all of the member's watches were caught up when it was evicted. If so, no compaction
   * can overtake them while it sleeps.
   */
  syncedWhenEvicted: boolean
  /** Returns the server side of the socket for one incarnation. */
  end(incarnation: Incarnation): ClientSocket
  /** Closes both ends immediately. */
  cut(): void
  /** Simulates a network failure, which the client notices at once and the member later. */
  breakConnection(): void
}

export interface NodeEnvironment {
  readonly loop: Loop
  readonly prng: Prng
  readonly faults: FaultCounts
  readonly trace: Trace
  /** Creates the member for a new incarnation, which recovers from the node's storage. */
  createMember(ports: Ports, object: string): SimMember
  /** Called after each event on the node, to check invariants. */
  afterEvent(node: SimNode): void
  /** Called after an incarnation ends and the disk has dropped the lost turns. */
  afterTermination(node: SimNode, cause: TerminationCause, lost: number): void
  afterDurable(node: SimNode): void
  /** Called after a new incarnation has loaded its storage, before its first event. */
  afterBoot(node: SimNode): void
  transportOf(node: SimNode): Ports['transport']
  /** Returns the one-way latency between a client and this object, in milliseconds. */
  latency(): number
}

export class SimNode {
  readonly object: string
  readonly disk = new Disk()
  /** The size of the memory budget that the next incarnation gets. */
  memoryBytes = MEMORY_BUDGET_BYTES
  /**
   * Returns how many bytes the latest incarnation has reserved for callers. Memory that the member
   * reserved for itself is not included.
   */
  callerBytes = (): number => 0
  /** The crash record in the node's isolate. If null, each incarnation has a new isolate. */
  crashes: Ports['crashes'] | null = null
  /** The open client sockets, which survive an eviction. */
  readonly sockets = new Set<NodeSocket>()
  incarnation: Incarnation | null = null
  incarnationCount = 0
  wiped = false
  /** Whether the member has been removed from its cluster. */
  removed = false
  /** The node receives no events before this time. */
  downUntil = 0
  /** If true, alarms are never delayed for long. */
  punctualAlarms = false
  /** If true, there is no jitter. Timers fire on time, and alarms fire once. */
  exact = false
  /** If `exact` is set, how long a turn takes to become durable, and how late an alarm fires. */
  exactDelays = { commitMs: 0, alarmDelayMs: 0 }
  /** The number of alarms delivered. */
  alarms = 0
  /** The virtual time of the last event. */
  lastEventAt = 0
  /** The time that one event takes, in milliseconds. */
  serviceTimeMs = 0.05
  /** The mean time until a turn is durable, in milliseconds. */
  diskMs = 2
  /** How long the first event waits if no incarnation is running, in milliseconds. */
  coldStartMs = 0
  clockOffset = 0
  /** How fast the clock and the timers run, relative to virtual time. Set it before any event. */
  clockRate = 1
  /** The history of `clockOffset`, as each offset and the virtual time when it took effect. */
  readonly offsets: { readonly at: number; readonly ms: number }[] = [{ at: 0, ms: 0 }]
  /**
   * The clock's forward jumps. `at` is the virtual time of a jump, `by` is its size, and `ms` is
   * how early it may cause leases to expire. All values are in milliseconds.
   */
  readonly jumps: { readonly at: number; readonly by: number; ms: number }[] = []
  /**
   * The result of a location lookup. If null, the lookup fails. If '', the lookup never completes.
   */
  colo: string | null = null
  /** If set, the clock is stopped at this time. */
  clockFrozen: number | null = null

  private readonly env: NodeEnvironment
  private busyUntil = 0
  private lastRequestAt = 0
  private isStalled = false
  /** Whether an event handler is running. */
  running = false
  private pendingTermination: TerminationCause | null = null
  private durableAt = 0
  private abortReason = ''
  private alarmEvent: ScheduledEvent | null = null
  /** The time of the alarm that is currently scheduled. */
  private scheduledAlarmTime: number | null = null
  private readonly host: Host

  constructor(object: string, env: NodeEnvironment) {
    this.object = object
    this.env = env
    this.disk.onTurn = () => this.turnWritten()
    this.host = {
      abort: (reason) => {
        env.trace.event(env.loop.now, 'abort', object, reason)
        this.abortReason = reason
        this.pendingTermination ??= 'abort'
      },
      log: (synced, event, fields) => {
        if (event === 'moving leader') this.checkLeaderTransfer()
        env.trace.note(env.loop.now, `log ${synced}`, object, () => {
          const text = JSON.stringify(fields, (_, v: unknown) =>
            typeof v === 'bigint' ? v.toString(16) : v,
          )
          return `${event} ${text}`
        })
      },
    }
  }

  /** Checks that an automatic leadership transfer does not interrupt work in progress. */
  private checkLeaderTransfer(): void {
    this.env.faults.hit('leader moved by placement')
    const state = this.incarnation?.member?.inspect()
    const work = state?.longWork ?? null
    if (
      state !== undefined &&
      (work?.includes('sliced') || work?.includes('snapshot') || state.applied < state.commit)
    )
      violated(`${this.object} transferred leadership during ${work ?? 'apply'}`)
  }

  get loop(): Loop {
    return this.env.loop
  }

  get prng(): Prng {
    return this.env.prng
  }

  latency(): number {
    return this.env.latency()
  }

  hit(fault: Fault): void {
    this.env.faults.hit(fault)
  }

  /** Whether the node can still host a member. */
  get usable(): boolean {
    return !this.wiped && !this.removed
  }

  get up(): boolean {
    return this.env.loop.now >= this.downUntil
  }

  /**
   * Moves the clock by `by` milliseconds. A member that is awake detects the jump and advances its
   * lease clock by one step at most. A sleeping or stopped member treats the jump as elapsed time.
   */
  jump(by: number): void {
    if (by > 0)
      this.jumps.push({
        at: this.env.loop.now,
        by,
        ms: this.timers === 0 ? by : LEASE_CLOCK_STEP_MS,
      })
    this.clockOffset += by
    this.offsets.push({ at: this.env.loop.now, ms: this.clockOffset })
    this.scheduleAlarm()
  }

  /**
   * Returns the largest forward and backward shifts of the clock offset since virtual time `at`.
   */
  clockShiftSince(at: number): { readonly forwards: number; readonly backwards: number } {
    const since = this.offsets
      .filter((_, i) => (this.offsets[i + 1]?.at ?? Number.POSITIVE_INFINITY) > at)
      .map(({ ms }) => ms)
    const moves = since.flatMap((to, i) => since.slice(0, i).map((from) => to - from))
    return { forwards: Math.max(0, ...moves), backwards: Math.max(0, ...moves.map((ms) => -ms)) }
  }

  /** The number of pending timers in the current incarnation. */
  get timers(): number {
    let n = 0
    for (const timerEvent of this.incarnation?.timers ?? []) if (timerEvent.fn !== null) n++
    return n
  }

  get alive(): boolean {
    return this.incarnation !== null
  }

  now(): number {
    return Math.floor(this.clockFrozen ?? this.unfrozenTime)
  }

  private get unfrozenTime(): number {
    return EPOCH + this.env.loop.now * this.clockRate + this.clockOffset
  }

  /**
   * Queues a request or an alarm behind the node's earlier events. Calls `onDropped` if it cannot
   * be delivered.
   */
  event(label: string, fn: (member: SimMember) => void, onDropped?: () => void): void {
    this.lastRequestAt = this.env.loop.now
    this.enqueue(label, fn, onDropped)
  }

  private enqueue(label: string, fn: (member: SimMember) => void, onDropped?: () => void): void {
    const { loop } = this.env
    if (!this.up) {
      onDropped?.()
      return
    }
    if (!this.alive && this.busyUntil <= loop.now) this.busyUntil = loop.now + this.coldStartMs
    const start = Math.max(loop.now, this.busyUntil)
    this.busyUntil = start + this.serviceTimeMs * (this.exact ? 1 : 0.5 + this.env.prng.float())
    if (start <= loop.now && !this.running) this.dispatch(label, fn, onDropped)
    else loop.at(start, () => this.dispatch(label, fn, onDropped))
  }

  /**
   * Like `event`, but only delivers to the given incarnation. Used for timers, responses and stream
   * messages, none of which prevents an eviction.
   */
  eventFor(
    incarnation: Incarnation,
    label: string,
    fn: (member: SimMember) => void,
    onDropped?: () => void,
  ): void {
    this.enqueue(
      label,
      (member) => {
        if (this.incarnation === incarnation) fn(member)
        else onDropped?.()
      },
      onDropped,
    )
  }

  private dispatch(label: string, fn: (member: SimMember) => void, onDropped?: () => void): void {
    const { loop, trace } = this.env
    if (!this.up) {
      onDropped?.()
      return
    }
    if (this.running) violated(`${this.object}: an event started inside another event`)
    const incarnation = this.boot()
    if (incarnation === null || incarnation.member === null) {
      onDropped?.()
      return
    }
    this.lastEventAt = loop.now
    trace.event(loop.now, label, this.object, incarnation.number)
    this.runHandler(() => fn(incarnation.member as SimMember))
    if (this.incarnation !== incarnation) return
    this.env.afterEvent(this)
    if (this.disk.alarm !== this.scheduledAlarmTime) this.scheduleAlarm()
  }

  private runHandler(fn: () => void): void {
    this.running = true
    try {
      fn()
    } catch (error) {
      if (error instanceof Violation) throw error
      if (!this.disk.threw) this.reportUnexpected(error)
      this.pendingTermination ??= 'throw'
    } finally {
      this.running = false
    }
    const cause = this.pendingTermination
    if (cause === null) return
    if (this.disk.threw) this.env.faults.hit('exception during a turn')
    else if (cause === 'abort' && this.abortReason !== RESTART_REASON)
      violated(`${this.object} aborted itself: ${this.abortReason}`)
    this.pendingTermination = null
    this.terminate(cause)
  }

  /** Reports an error that was not injected, such as a failed assertion in the member, as a bug. */
  private reportUnexpected(error: unknown): void {
    const stack = error instanceof Error ? (error.stack ?? error.message) : String(error)
    violated(`${this.object} threw: ${stack}`)
  }

  private boot(): Incarnation | null {
    if (this.incarnation !== null) return this.incarnation
    const incarnation: Incarnation = {
      number: ++this.incarnationCount,
      member: null,
      timers: new Set(),
      outbox: [],
      terminationListeners: new Set(),
      pendingCalls: 0,
    }
    this.incarnation = incarnation
    this.lastRequestAt = this.env.loop.now
    this.env.trace.event(this.env.loop.now, 'boot', this.object, incarnation.number)
    this.runHandler(() => {
      incarnation.member = this.env.createMember(this.ports(incarnation), this.object)
    })
    for (const socket of this.sockets) socket.syncedWhenEvicted = false
    if (this.incarnation === incarnation) this.env.afterBoot(this)
    return this.incarnation
  }

  /** Evicts a member that still has timers, at the earliest time that the platform would. */
  private evictIfInactive(): void {
    const { now } = this.env.loop
    if (this.incarnation?.pendingCalls !== 0) this.lastRequestAt = now
    else if (now - this.lastRequestAt >= INACTIVITY_MS) this.terminate('eviction')
  }

  private ports(incarnation: Incarnation): Ports {
    const { loop, prng } = this.env
    const clock: Ports['clock'] = {
      now: () => this.now(),
      setTimer: (ms, fn): Timer => {
        const late = prng.chance(0.05) ? prng.exponential(20) : prng.float()
        const timerEvent = loop.after(
          Math.max(ms, 0) / this.clockRate + (this.exact ? 0 : late),
          () => {
            incarnation.timers.delete(timerEvent)
            this.evictIfInactive()
            if (this.incarnation !== incarnation) return
            this.eventFor(incarnation, 'timer', () => {
              if (timerEvent.fn !== null) fn()
            })
          },
        )
        incarnation.timers.add(timerEvent)
        return timerEvent
      },
      clearTimer: (timer) => {
        const timerEvent = timer as ScheduledEvent
        incarnation.timers.delete(timerEvent)
        loop.cancel(timerEvent)
      },
    }
    return {
      sql: this.disk,
      clock,
      memory: this.openMemory(clock),
      random: { bytes: (n) => prng.bytes(n), int: (n) => prng.int(n) },
      transport: this.env.transportOf(this),
      alarm: {
        get: () => this.disk.alarm,
        set: (at) => {
          this.disk.setAlarm(at)
          if (!this.running) this.scheduleAlarm()
        },
        clear: () => this.disk.setAlarm(null),
      },
      sockets: {
        open: () => [...this.sockets].filter((s) => s.isOpen).map((s) => s.end(incarnation)),
      },
      locator: { colo: (done) => this.lookUpColo(incarnation, done) },
      host: this.host,
      crashes: this.crashes ?? noCrashes(),
    }
  }

  /**
   * Creates the memory budget for a new incarnation. Each incarnation has its own isolate, and
   * therefore its own budget.
   */
  private openMemory(clock: Ports['clock']): Ports['memory'] {
    const memory = new MemoryBudget(this.memoryBytes, clock).forMember(this.object)
    const { open } = memory
    const own: Reservation[] = []
    memory.open = (account, onEvict) => {
      const reservation = open(account, onEvict)
      if (account === MEMBERS_ACCOUNT) own.push(reservation)
      return reservation
    }
    this.callerBytes = () => own.reduce((used, { bytes }) => used - bytes, memory.used)
    return memory
  }

  /** Simulates a location lookup. It may be slow or never complete, so nothing may depend on it. */
  private lookUpColo(incarnation: Incarnation, done: (colo: string | null) => void): void {
    const { loop, prng } = this.env
    if (this.colo === null) done(null)
    else if (this.colo !== '')
      loop.after(prng.exponential(200), () => {
        if (this.incarnation === incarnation) done(this.colo)
      })
  }

  // ---- The output gate ----

  /** Calls `send` once all turns written so far are durable, unless the incarnation ends first. */
  whenDurable(incarnation: Incarnation, send: () => void): void {
    const gate = this.disk.gate()
    if (this.incarnation !== incarnation) return
    if (gate <= this.disk.durable && incarnation.outbox.length === 0 && !this.isStalled) send()
    else incarnation.outbox.push({ gate, send })
  }

  /** Holds all output, as behind a write that is not confirmed. Returns a function that ends this. */
  stall(): () => void {
    this.isStalled = true
    return () => {
      this.isStalled = false
      this.openGate(this.disk.durable)
    }
  }

  private turnWritten(): void {
    const { loop, prng } = this.env
    const incarnation = this.incarnation
    const seq = this.disk.issued
    const { commitMs } = this.exactDelays
    if (this.exact && commitMs === 0) {
      this.becomeDurable(seq)
      return
    }
    // Group commit: an occasional slow flush makes many turns durable at once.
    const delay = this.exact
      ? commitMs
      : this.diskMs * (prng.chance(0.02) ? 5 + prng.exponential(10) : 0.3 + prng.exponential(0.7))
    this.durableAt = Math.max(this.durableAt + 0.01, loop.now + delay)
    loop.at(this.durableAt, () => {
      if (this.incarnation !== incarnation || seq > this.disk.issued || seq <= this.disk.durable)
        return
      this.becomeDurable(seq)
    })
  }

  private becomeDurable(seq: number): void {
    this.disk.setDurable(seq)
    this.env.afterDurable(this)
    this.openGate(seq)
  }

  private openGate(seq: number): void {
    const outbox = this.incarnation?.outbox
    if (outbox === undefined || this.isStalled) return
    let sent = 0
    while (sent < outbox.length && (outbox[sent] as { gate: number }).gate <= seq) {
      ;(outbox[sent] as { send: () => void }).send()
      sent++
    }
    outbox.splice(0, sent)
  }

  // ---- Termination ----

  /**
   * Ends the incarnation. Unless the cause is an eviction, a random number of the most recent
   * non-durable turns is lost.
   */
  terminate(cause: TerminationCause): void {
    const { loop, prng, trace, faults } = this.env
    const incarnation = this.incarnation
    if (this.running) {
      this.pendingTermination = cause
      return
    }
    // The next incarnation has only the stored rows and cannot tell a clock jump from elapsed time.
    // Earlier jumps may therefore expire leases early by their full size.
    for (const jump of this.jumps) jump.ms = jump.by
    const { issued, durable } = this.disk
    let keep = durable
    // A member that holds messages in memory has pending timers, and the platform does not evict
    // such an object. Simulate a crash instead, which also closes the sockets.
    if (cause === 'eviction' && incarnation?.member?.inspect().holdsMessages) {
      this.terminate('crash')
      return
    }
    if (cause === 'eviction') {
      // The platform only evicts idle objects, so all writes are durable and all messages are sent.
      if (issued > durable) this.becomeDurable(issued)
      keep = issued
      const synced = incarnation?.member?.inspect().watchesSynced ?? false
      for (const socket of this.sockets) socket.syncedWhenEvicted = synced
      if (this.sockets.size > 0) faults.hit('eviction with open watches')
    } else if (issued > durable) {
      keep = prng.between(durable, issued)
    }
    const lost = issued - keep
    this.incarnation = null
    this.disk.crashTo(keep)
    this.durableAt = loop.now
    if (lost > 0) faults.hit('crash losing turns')
    trace.event(loop.now, cause, this.object, lost)
    if (incarnation !== null) {
      for (const timerEvent of incarnation.timers) loop.cancel(timerEvent)
      for (const listener of [...incarnation.terminationListeners]) listener()
    }
    if (cause !== 'eviction') for (const socket of [...this.sockets]) socket.cut()
    if (cause === 'wipe') {
      this.disk.wipe()
      this.wiped = true
    }
    this.env.afterTermination(this, cause, lost)
    this.scheduleAlarm()
  }

  // ---- Alarms: delivered at least once, possibly late ----

  scheduleAlarm(): void {
    const { loop, prng, faults } = this.env
    if (this.alarmEvent !== null) loop.cancel(this.alarmEvent)
    this.alarmEvent = null
    const at = this.disk.alarm
    this.scheduledAlarmTime = at
    if (at === null) return
    let late = prng.exponential(5)
    if (prng.chance(0.05) && !this.punctualAlarms) {
      late += Math.min(prng.exponential(2000), MAX_ALARM_DELAY_MS)
      faults.hit('late alarm')
    }
    if (this.exact) late = this.exactDelays.alarmDelayMs
    const wait = Math.max(at - this.unfrozenTime, 0) / this.clockRate + late
    this.alarmEvent = loop.after(Math.max(wait, this.downUntil - loop.now), () => this.fireAlarm())
  }

  private fireAlarm(): void {
    const { prng, faults } = this.env
    this.alarmEvent = null
    this.scheduledAlarmTime = null
    if (this.disk.alarm === null) return
    const twice = prng.chance(0.05) && !this.exact
    this.event(
      'alarm',
      (member) => {
        if (this.disk.alarm === null) return
        this.alarms++
        if (twice) faults.hit('duplicate alarm')
        else this.disk.fireAlarm()
        member.alarm()
      },
      () => this.scheduleAlarm(),
    )
  }

  // ---- Calls from the edge ----

  /**
   * Sends a batch of calls. `respond` runs once per call, with the response or with null if the
   * connection was cut.
   */
  call(
    batch: readonly ICall[],
    respond: (i: number, response: ICallResponse | null) => void,
  ): void {
    const settled = new Array<boolean>(batch.length).fill(false)
    const cutAll = () => {
      for (let i = 0; i < batch.length; i++) {
        if (settled[i]) continue
        settled[i] = true
        respond(i, null)
      }
    }
    this.event(
      'calls',
      (member) => {
        const incarnation = this.incarnation as Incarnation
        const replied = new Array<boolean>(batch.length).fill(false)
        incarnation.terminationListeners.add(cutAll)
        incarnation.pendingCalls += batch.length
        member.calls(batch, (i, a) => {
          if (replied[i]) violated(`${this.object}: responded twice to call ${i}`)
          replied[i] = true
          incarnation.pendingCalls--
          this.whenDurable(incarnation, () => {
            if (settled[i]) return
            settled[i] = true
            if (settled.every((h) => h)) incarnation.terminationListeners.delete(cutAll)
            respond(i, a)
          })
        })
      },
      cutAll,
    )
  }
}

/** The Unix time at which virtual time starts, in milliseconds. */
export const EPOCH = 1_700_000_000_000
