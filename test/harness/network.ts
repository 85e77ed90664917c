/** The simulated network between objects: latency, loss, duplicates, partitions and resets. */

import { ConnectionLimiter } from '../../src/durable/connection-limiter.ts'
import {
  type PeerAddress,
  TIMED_OUT,
  type Transport,
  type TransportResult,
} from '../../src/ports.ts'
import type { Fault, FaultCounts } from './faults.ts'
import type { Loop } from './loop.ts'
import type { SimNode } from './node.ts'
import type { Prng } from './prng.ts'
import { SimStream } from './stream.ts'
import type { Trace } from './trace.ts'

/** The probability of each fault per message. All are 0 in a healthy network. */
export interface FaultRates {
  drop: number
  duplicate: number
  delay: number
  cut: number
  cutStream: number
  /** The message is delayed for longer than an election takes, and later messages overtake it. */
  longDelay: number
  /**
   * Like `longDelay`, but on a stream, where all later messages queue behind the delayed message.
   */
  longStreamDelay: number
  /** The probability that neither end is notified when a stream breaks. */
  silentBreak: number
}

export const NO_FAULTS: FaultRates = {
  drop: 0,
  duplicate: 0,
  delay: 0,
  cut: 0,
  cutStream: 0,
  longDelay: 0,
  longStreamDelay: 0,
  silentBreak: 0,
}

/** Observes every message that is sent, for invariant checks. */
export interface Tap {
  onSend(from: SimNode, to: string, body: Uint8Array, kind: 'request' | 'response' | 'stream'): void
}

/** The cap on an ordinary delay, which should rarely exceed the caller's timeout. */
const MAX_DELAY_MS = 3000

/** An election takes one to two seconds, and a long delay must outlast it. */
const MIN_LONG_DELAY_MS = 3000
const MAX_LONG_DELAY_MS = 8000
const LEADER = 2

/** A link with too little bandwidth. Its latency keeps growing, but no message is lost. */
interface Congestion {
  readonly since: number
  /** The latency added per millisecond of congestion. */
  readonly growth: number
}

type NodeIncarnation = NonNullable<SimNode['incarnation']>

export class Network {
  faultRates: FaultRates = { ...NO_FAULTS }
  /** Directed links that drop all traffic, as "from>to". */
  readonly blocked = new Set<string>()
  /** Directed links that are congested, keyed by "from>to". */
  readonly congested = new Map<string, Congestion>()
  readonly nodes = new Map<string, SimNode>()
  /**
   * Creates an object on first use, in the region that its first caller requests. If this is null,
   * requests to unknown objects fail.
   */
  spawn: ((object: string, region: string) => SimNode) | null = null
  tap: Tap | null = null
  readonly loop: Loop
  readonly prng: Prng
  readonly faults: FaultCounts
  readonly trace: Trace
  /** The mean one-way latency between two objects, in milliseconds. */
  latencyMs = 5
  /** Returns the one-way latency that is added between two objects, in milliseconds. */
  distance: (from: string, to: string) => number = () => 0
  /** The number of requests, responses and stream messages sent so far. */
  messages = 0
  requests = 0
  streamMessages = 0
  private readonly slots = new WeakMap<NodeIncarnation, ConnectionLimiter>()
  private readonly lastArrival = new Map<string, number>()
  readonly streams = new Set<SimStream>()

  constructor(loop: Loop, prng: Prng, faults: FaultCounts, trace: Trace) {
    this.loop = loop
    this.prng = prng
    this.faults = faults
    this.trace = trace
  }

  /** The number of streams that keep an object in memory. */
  get heldStreams(): number {
    let n = 0
    for (const stream of this.streams) if (stream.held) n++
    return n
  }

  isBlocked(from: string, to: string): boolean {
    return this.blocked.has(`${from}>${to}`)
  }

  latency(): number {
    const { prng } = this
    return this.latencyMs * (0.6 + prng.exponential(0.4))
  }

  /** Congests the links for `ms`. Delayed messages still arrive, and streams stay in order. */
  congest(links: readonly string[], growth: number, ms: number): void {
    const congestion = { since: this.loop.now, growth }
    for (const link of links) this.congested.set(link, congestion)
    this.loop.after(ms, () => {
      for (const link of links)
        if (this.congested.get(link) === congestion) this.congested.delete(link)
    })
  }

  /** Returns the latency of one message in milliseconds, including injected delays. */
  transitTime(from: string, to: string, longDelayRate = this.faultRates.longDelay): number {
    const { prng, faults, loop } = this
    let ms = this.latency() + this.distance(from, to)
    if (longDelayRate > 0 && prng.chance(longDelayRate))
      ms += MIN_LONG_DELAY_MS + prng.float() * (MAX_LONG_DELAY_MS - MIN_LONG_DELAY_MS)
    const congestion = this.congested.get(`${from}>${to}`)
    if (congestion !== undefined)
      ms += Math.min((loop.now - congestion.since) * congestion.growth, MAX_LONG_DELAY_MS)
    if (this.faultRates.delay > 0 && prng.chance(this.faultRates.delay)) {
      ms += Math.min(prng.exponential(300), MAX_DELAY_MS)
      faults.hit('message delayed')
    }
    const link = `${from}>${to}`
    const arrival = loop.now + ms
    if (arrival < (this.lastArrival.get(link) ?? 0)) faults.hit('messages reordered')
    else this.lastArrival.set(link, arrival)
    return ms
  }

  /**
   * Counts a message that arrives after a long delay. If the receiver is a deposed leader that has
   * not stepped down yet, the message is also counted as a separate fault.
   */
  countLongDelay(fault: Fault, ms: number, receiver: SimNode): void {
    if (ms < MIN_LONG_DELAY_MS || !receiver.up) return
    this.faults.hit(fault)
    const state = receiver.incarnation?.member?.inspect()
    if (state?.role !== LEADER) return
    for (const node of this.nodes.values()) {
      const other = node.incarnation?.member?.inspect()
      if (other?.role === LEADER && other.term > state.term) {
        this.faults.hit('late message to old leader')
        return
      }
    }
  }

  transportOf(node: SimNode): Transport {
    return {
      request: (to, body, timeoutMs, done) => this.request(node, to, body, timeoutMs, done),
      stream: (to, events, openTimeoutMs) => {
        const stream = new SimStream(this, node, to, events, openTimeoutMs)
        this.streams.add(stream)
        return stream.near
      },
    }
  }

  request(
    from: SimNode,
    to: PeerAddress,
    body: Uint8Array,
    timeoutMs: number,
    done: (r: TransportResult) => void,
  ): void {
    const incarnation = from.incarnation
    if (incarnation === null) return
    const slots = this.slotsOf(incarnation)
    let state: 'queued' | 'out' | 'done' = 'queued'
    let release = (): void => {}
    const finish = (result: TransportResult) => {
      if (state === 'done') return
      if (state === 'out') release()
      state = 'done'
      this.loop.cancel(timeout)
      if (from.incarnation === incarnation)
        from.eventFor(incarnation, result.ok ? 'answered' : 'failed', () => done(result))
    }
    const timeout = this.loop.after(timeoutMs, () => finish({ ok: false, reason: TIMED_OUT }))
    const depart = (releaseSlot: () => void) => {
      release = releaseSlot
      if (state === 'done') {
        release()
        return
      }
      if (from.incarnation !== incarnation) return
      state = 'out'
      this.messages++
      this.requests++
      this.tap?.onSend(from, to.object, body, 'request')
      this.send(from, to, body, finish)
    }
    const preempt = () => this.loop.after(0, () => finish({ ok: false, reason: 'preempted' }))
    from.whenDurable(incarnation, () => slots.acquire(depart, to.replica ? preempt : undefined))
  }

  /**
   * Returns the limiter for the incarnation's outgoing connections. Each request takes a slot, and
   * so does each stream while it is being opened.
   */
  slotsOf(incarnation: NodeIncarnation): ConnectionLimiter {
    let slots = this.slots.get(incarnation)
    if (slots === undefined) {
      slots = new ConnectionLimiter()
      this.slots.set(incarnation, slots)
    }
    return slots
  }

  private send(
    from: SimNode,
    { object: to, region }: PeerAddress,
    body: Uint8Array,
    finish: (r: TransportResult) => void,
  ): void {
    const { loop, prng, faults, faultRates } = this
    const target = this.nodes.get(to) ?? this.spawn?.(to, region)
    if (target === undefined) {
      loop.after(this.latency(), () => finish({ ok: false, reason: 'no such object' }))
      return
    }
    const sentAt = loop.now
    const deliver = (first: boolean) => {
      // The request is dropped silently, and the caller times out.
      if (this.isBlocked(from.object, to)) return
      this.countLongDelay('request long-delayed', loop.now - sentAt, target)
      const respond = first ? finish : () => {}
      const onRefused = () => {
        if (first) faults.hit('connection refused')
        loop.after(this.latency(), () => respond({ ok: false, reason: 'refused' }))
      }
      target.event(
        'peer',
        (member) => this.sendResponse(from, target, member.peer(body), respond),
        onRefused,
      )
    }
    if (prng.chance(faultRates.drop)) {
      faults.hit('request lost')
    } else if (prng.chance(faultRates.cut)) {
      faults.hit('connection cut')
      if (prng.chance(0.5)) loop.after(this.transitTime(from.object, to), () => deliver(false))
      loop.after(this.latency(), () => finish({ ok: false, reason: 'cut' }))
    } else {
      loop.after(this.transitTime(from.object, to), () => deliver(true))
    }
    if (faultRates.duplicate > 0 && prng.chance(faultRates.duplicate)) {
      faults.hit('request duplicated')
      loop.after(
        this.transitTime(from.object, to) + Math.min(prng.exponential(100), MAX_DELAY_MS),
        () => deliver(false),
      )
    }
  }

  /**
   * Sends the response once its turn is durable. If the target crashes first, the caller sees a cut
   * connection.
   */
  private sendResponse(
    from: SimNode,
    target: SimNode,
    response: Uint8Array,
    finish: (r: TransportResult) => void,
  ): void {
    const { loop, prng, faults, faultRates } = this
    const incarnation = target.incarnation
    if (incarnation === null) return
    const cut = () => loop.after(this.latency(), () => finish({ ok: false, reason: 'cut' }))
    incarnation.terminationListeners.add(cut)
    target.whenDurable(incarnation, () => {
      incarnation.terminationListeners.delete(cut)
      this.messages++
      this.tap?.onSend(target, from.object, response, 'response')
      if (this.isBlocked(target.object, from.object)) return
      if (prng.chance(faultRates.drop)) {
        faults.hit('response lost')
        return
      }
      const sentAt = loop.now
      loop.after(this.transitTime(target.object, from.object), () => {
        if (this.isBlocked(target.object, from.object)) return
        this.countLongDelay('response long-delayed', loop.now - sentAt, from)
        finish({ ok: true, body: response })
      })
    })
  }
}
