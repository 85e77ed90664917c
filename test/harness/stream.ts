/**
 * A simulated stream between two objects. It delivers messages once and in order until it is cut.
 */
import { STREAM_OPEN_MS } from '../../src/limits.ts'
import { type PeerStream, type StreamEvents, TIMED_OUT } from '../../src/ports.ts'
import { violated } from './faults.ts'
import type { Network } from './network.ts'
import type { SimNode } from './node.ts'

type NodeIncarnation = NonNullable<SimNode['incarnation']>

/** One direction of a stream. A blocked link stalls it, and a long stall cuts the stream. */
interface Way {
  readonly queue: { readonly sent: number; readonly at: number; readonly body: Uint8Array }[]
  last: number
  pumping: boolean
  stalledSince: number | null
}

const STREAM_PATIENCE = 4000
/** How long TCP retransmits before it reports that the peer is gone. */
const UNTOLD_MS = 900_000

export class SimStream {
  readonly near: PeerStream
  readonly far: PeerStream
  readonly fromObject: string
  readonly toObject: string
  private readonly net: Network
  private readonly node: SimNode
  private readonly nearIncarnation: NodeIncarnation
  private farIncarnation: NodeIncarnation | null = null
  private readonly nearEvents: StreamEvents
  private farEvents: StreamEvents | null = null
  private opened = false
  /** Whether the stream has broken without either end being notified. */
  private dead = false
  /** Marks the call that opens the stream as complete. */
  private answered: () => void = () => {}
  /** Whether this end is closed and receives no more events. */
  private nearOver = false
  private farOver = false
  private readonly out: Way = { queue: [], last: 0, pumping: false, stalledSince: null }
  private readonly back: Way = { queue: [], last: 0, pumping: false, stalledSince: null }
  private readonly nearMourner: () => void
  private readonly farMourner: () => void

  constructor(net: Network, node: SimNode, to: string, events: StreamEvents) {
    this.net = net
    this.node = node
    this.fromObject = node.object
    this.toObject = to
    this.nearEvents = events
    if (node.incarnation === null)
      throw new Error('cannot open a stream from a node that is not running')
    this.nearIncarnation = node.incarnation
    this.near = this.end(true)
    this.far = this.end(false)
    this.nearMourner = () => this.lost('far')
    this.farMourner = () => this.lost('near')
    this.nearIncarnation.terminationListeners.add(this.nearMourner)
    const timeout = net.loop.after(STREAM_OPEN_MS, () => this.closeNear(TIMED_OUT))
    const slots = net.slotsOf(this.nearIncarnation)
    node.whenDurable(this.nearIncarnation, () =>
      slots.acquire(() => {
        this.answered = () => {
          this.answered = () => {}
          net.loop.cancel(timeout)
          slots.release()
        }
        this.connect()
      }),
    )
  }

  private end(isNear: boolean): PeerStream {
    const stream = this
    return {
      send: (body) => stream.send(isNear, body),
      get buffered() {
        const way = isNear ? stream.out : stream.back
        let bytes = 0
        if (way.stalledSince !== null) for (const m of way.queue) bytes += m.body.length
        return bytes
      },
      close: (reason) => stream.closeBy(isNear, reason),
    }
  }

  private connect(): void {
    const { net } = this
    const target = net.nodes.get(this.toObject)
    const fail = (reason: string) => net.loop.after(net.latency(), () => this.closeNear(reason))
    if (this.nearOver) {
      this.answered()
      return
    }
    if (target === undefined) {
      fail('no such object')
      return
    }
    net.loop.after(net.transitTime(this.fromObject, this.toObject), () => {
      if (
        net.isBlocked(this.fromObject, this.toObject) ||
        net.isBlocked(this.toObject, this.fromObject)
      )
        return // dropped silently, so the caller times out
      target.event(
        'accept',
        (member) => {
          if (this.nearOver) return
          const incarnation = target.incarnation as NodeIncarnation
          this.farIncarnation = incarnation
          incarnation.terminationListeners.add(this.farMourner)
          this.farEvents = member.acceptStream(this.far)
          this.farEvents.open(this.far)
          target.whenDurable(incarnation, () => {
            net.loop.after(net.latency(), () => {
              if (this.nearOver) return
              this.node.eventFor(this.nearIncarnation, 'open', () => {
                if (this.nearOver) return
                this.answered()
                this.opened = true
                this.nearEvents.open(this.near)
              })
            })
          })
        },
        () => fail('refused'),
      )
    })
  }

  private send(isNear: boolean, body: Uint8Array): void {
    const { net } = this
    if (isNear ? this.nearOver : this.farOver) return
    if (isNear && !this.opened) violated(`${this.fromObject} sent on a stream that is not open`)
    const node = isNear ? this.node : (net.nodes.get(this.toObject) as SimNode)
    const incarnation = isNear ? this.nearIncarnation : this.farIncarnation
    const way = isNear ? this.out : this.back
    const [from, to] = isNear ? [this.fromObject, this.toObject] : [this.toObject, this.fromObject]
    if (incarnation === null) return
    node.whenDurable(incarnation, () => {
      net.messages++
      net.streamMessages++
      net.tap?.onSend(node, to, body, 'stream')
      if (net.faultRates.cutStream > 0 && net.prng.chance(net.faultRates.cutStream)) {
        net.faults.hit('stream cut')
        this.cut()
        return
      }
      way.last = Math.max(
        way.last + 0.01,
        net.loop.now + net.transitTime(from, to, net.faultRates.longStreamDelay),
      )
      way.queue.push({ sent: net.loop.now, at: way.last, body })
      this.pump(isNear)
    })
  }

  private pump(isNear: boolean): void {
    const { net } = this
    const way = isNear ? this.out : this.back
    const head = way.queue[0]
    if (way.pumping || head === undefined) return
    way.pumping = true
    net.loop.at(head.at, () => this.arrive(isNear))
  }

  private arrive(isNear: boolean): void {
    const { net } = this
    const way = isNear ? this.out : this.back
    way.pumping = false
    if (this.dead || (isNear ? this.farOver : this.nearOver)) return
    const [from, to] = isNear ? [this.fromObject, this.toObject] : [this.toObject, this.fromObject]
    if (net.isBlocked(from, to)) {
      if (way.stalledSince === null) {
        way.stalledSince = net.loop.now
        net.faults.hit('stream stalled')
      }
      if (net.loop.now - way.stalledSince > STREAM_PATIENCE) {
        this.cut()
        return
      }
      way.pumping = true
      net.loop.after(50, () => this.arrive(isNear))
      return
    }
    way.stalledSince = null
    const head = way.queue.shift()
    if (head !== undefined) {
      const receiver = isNear ? net.nodes.get(this.toObject) : this.node
      if (receiver !== undefined)
        net.countLongDelay('stream message held up', net.loop.now - head.sent, receiver)
      if (isNear) this.toFar('message', (events) => events.message(this.far, head.body))
      else this.toNear('message', (events) => events.message(this.near, head.body))
    }
    this.pump(isNear)
  }

  private toNear(what: string, fn: (events: StreamEvents) => void): void {
    this.node.eventFor(this.nearIncarnation, what, () => {
      if (!this.nearOver) fn(this.nearEvents)
    })
  }

  private toFar(what: string, fn: (events: StreamEvents) => void): void {
    const node = this.net.nodes.get(this.toObject)
    const incarnation = this.farIncarnation
    if (node === undefined || incarnation === null) return
    node.eventFor(incarnation, what, () => {
      if (!this.farOver && this.farEvents !== null) fn(this.farEvents)
    })
  }

  /** Breaks the stream. Messages in flight are lost, and each end is notified after a delay. */
  cut(): void {
    const { net } = this
    this.dead = this.isUntold()
    const ms = this.dead ? UNTOLD_MS : 0
    net.loop.after(ms + net.latency(), () => this.closeNear('cut'))
    net.loop.after(ms + net.latency(), () => this.closeFar('cut'))
  }

  /** Randomly decides whether a break goes unnoticed, as after a power loss or a NAT timeout. */
  private isUntold(): boolean {
    const { faultRates: weather, prng, faults } = this.net
    if (weather.silentBreak === 0 || !prng.chance(weather.silentBreak)) return false
    faults.hit('stream dead and nobody told')
    return true
  }

  private endNear(): void {
    this.nearOver = true
    this.answered()
  }

  private lost(end: 'near' | 'far'): void {
    const { net } = this
    if (end === 'far') this.endNear()
    else this.farOver = true
    this.done()
    const ms = this.isUntold() ? UNTOLD_MS : 1
    net.loop.after(net.latency() + ms, () =>
      end === 'near' ? this.closeNear('lost') : this.closeFar('lost'),
    )
  }

  private closeBy(isNear: boolean, reason: string): void {
    const { net } = this
    if (isNear ? this.nearOver : this.farOver) return
    const node = isNear ? this.node : (net.nodes.get(this.toObject) as SimNode)
    const incarnation = isNear ? this.nearIncarnation : this.farIncarnation
    if (isNear) this.endNear()
    else this.farOver = true
    this.done()
    if (incarnation === null) return
    node.whenDurable(incarnation, () => {
      const way = isNear ? this.out : this.back
      const at = Math.max(way.last + 0.01, net.loop.now + net.latency())
      net.loop.at(at, () => (isNear ? this.closeFar(reason) : this.closeNear(reason)))
    })
  }

  private closeNear(reason: string): void {
    if (this.nearOver) return
    this.toNear('closed', (events) => {
      this.endNear()
      this.nearIncarnation.terminationListeners.delete(this.nearMourner)
      this.done()
      events.close(this.near, reason)
    })
  }

  private closeFar(reason: string): void {
    if (this.farOver || this.farEvents === null) {
      this.farOver = true
      this.done()
      return
    }
    this.toFar('closed', (events) => {
      this.farOver = true
      this.farIncarnation?.terminationListeners.delete(this.farMourner)
      this.done()
      events.close(this.far, reason)
    })
  }

  /** Whether an end is open in a running incarnation, which keeps that object in memory. */
  get held(): boolean {
    const far = this.net.nodes.get(this.toObject)
    const nearHeld = !this.nearOver && this.node.incarnation === this.nearIncarnation
    return (
      nearHeld ||
      (!this.farOver && this.farIncarnation !== null && far?.incarnation === this.farIncarnation)
    )
  }

  private done(): void {
    if (this.nearOver && this.farOver) this.net.streams.delete(this)
  }
}
