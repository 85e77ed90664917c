/**
 * A simulated stream between two objects. It delivers messages once and in order until it is cut.
 */
import { type PeerAddress, type PeerStream, type StreamEvents, TIMED_OUT } from '../../src/ports.ts'
import { violated } from './faults.ts'
import type { Network } from './network.ts'
import type { SimNode } from './node.ts'

type NodeIncarnation = NonNullable<SimNode['incarnation']>

/** One direction of a stream. A blocked link stalls it, and a long stall cuts the stream. */
interface Direction {
  readonly queue: { readonly sent: number; readonly at: number; readonly body: Uint8Array }[]
  last: number
  pumping: boolean
  stalledSince: number | null
}

const STALL_TIMEOUT_MS = 4000
/** How long TCP retransmits before it reports that the peer is gone. */
const TCP_TIMEOUT_MS = 900_000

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
  private finishOpening: () => void = () => {}
  /** Whether this end is closed and receives no more events. */
  private nearClosed = false
  private farClosed = false
  private readonly out: Direction = { queue: [], last: 0, pumping: false, stalledSince: null }
  private readonly back: Direction = { queue: [], last: 0, pumping: false, stalledSince: null }
  private readonly onNearTerminated: () => void
  private readonly onFarTerminated: () => void

  constructor(
    net: Network,
    node: SimNode,
    to: PeerAddress,
    events: StreamEvents,
    openTimeoutMs: number,
  ) {
    this.net = net
    this.node = node
    this.fromObject = node.object
    this.toObject = to.object
    this.nearEvents = events
    if (node.incarnation === null)
      throw new Error('cannot open a stream from a node that is not running')
    this.nearIncarnation = node.incarnation
    this.near = this.end(true)
    this.far = this.end(false)
    this.onNearTerminated = () => this.onPeerLost('far')
    this.onFarTerminated = () => this.onPeerLost('near')
    this.nearIncarnation.terminationListeners.add(this.onNearTerminated)
    const timeout = net.loop.after(openTimeoutMs, () => this.closeNear(TIMED_OUT))
    const slots = net.slotsOf(this.nearIncarnation)
    const start = (release: () => void) => {
      this.finishOpening = () => {
        this.finishOpening = () => {}
        net.loop.cancel(timeout)
        release()
      }
      this.connect()
    }
    const preempt = () =>
      net.loop.after(0, () => {
        this.finishOpening()
        this.closeNear('preempted')
      })
    node.whenDurable(this.nearIncarnation, () =>
      slots.acquire(start, to.replica ? preempt : undefined),
    )
  }

  private end(isNear: boolean): PeerStream {
    const stream = this
    return {
      send: (body) => stream.send(isNear, body),
      get buffered() {
        const direction = isNear ? stream.out : stream.back
        let bytes = 0
        if (direction.stalledSince !== null) for (const m of direction.queue) bytes += m.body.length
        return bytes
      },
      close: (reason) => stream.closeBy(isNear, reason),
    }
  }

  private connect(): void {
    const { net } = this
    const target = net.nodes.get(this.toObject)
    const fail = (reason: string) => net.loop.after(net.latency(), () => this.closeNear(reason))
    if (this.nearClosed) {
      this.finishOpening()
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
          if (this.nearClosed) return
          const incarnation = target.incarnation as NodeIncarnation
          this.farIncarnation = incarnation
          incarnation.terminationListeners.add(this.onFarTerminated)
          this.farEvents = member.acceptStream(this.far)
          this.farEvents.open(this.far)
          target.whenDurable(incarnation, () => {
            net.loop.after(net.latency() + net.distance(this.toObject, this.fromObject), () => {
              if (this.nearClosed) return
              this.node.eventFor(this.nearIncarnation, 'open', () => {
                if (this.nearClosed) return
                this.finishOpening()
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
    if (isNear ? this.nearClosed : this.farClosed) return
    if (isNear && !this.opened) violated(`${this.fromObject} sent on a stream that is not open`)
    const node = isNear ? this.node : (net.nodes.get(this.toObject) as SimNode)
    const incarnation = isNear ? this.nearIncarnation : this.farIncarnation
    const direction = isNear ? this.out : this.back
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
      direction.last = Math.max(
        direction.last + 0.01,
        net.loop.now + net.transitTime(from, to, net.faultRates.longStreamDelay),
      )
      direction.queue.push({ sent: net.loop.now, at: direction.last, body })
      this.pump(isNear)
    })
  }

  private pump(isNear: boolean): void {
    const { net } = this
    const direction = isNear ? this.out : this.back
    const head = direction.queue[0]
    if (direction.pumping || head === undefined) return
    direction.pumping = true
    net.loop.at(head.at, () => this.arrive(isNear))
  }

  private arrive(isNear: boolean): void {
    const { net } = this
    const direction = isNear ? this.out : this.back
    direction.pumping = false
    if (this.dead || (isNear ? this.farClosed : this.nearClosed)) return
    const [from, to] = isNear ? [this.fromObject, this.toObject] : [this.toObject, this.fromObject]
    if (net.isBlocked(from, to)) {
      if (direction.stalledSince === null) {
        direction.stalledSince = net.loop.now
        net.faults.hit('stream stalled')
      }
      if (net.loop.now - direction.stalledSince > STALL_TIMEOUT_MS) {
        this.cut()
        return
      }
      direction.pumping = true
      net.loop.after(50, () => this.arrive(isNear))
      return
    }
    direction.stalledSince = null
    const head = direction.queue.shift()
    if (head !== undefined) {
      const receiver = isNear ? net.nodes.get(this.toObject) : this.node
      if (receiver !== undefined)
        net.countLongDelay('stream message long-delayed', net.loop.now - head.sent, receiver)
      if (isNear) this.toFar('message', (events) => events.message(this.far, head.body))
      else this.toNear('message', (events) => events.message(this.near, head.body))
    }
    this.pump(isNear)
  }

  private toNear(label: string, fn: (events: StreamEvents) => void): void {
    this.node.eventFor(this.nearIncarnation, label, () => {
      if (!this.nearClosed) fn(this.nearEvents)
    })
  }

  private toFar(label: string, fn: (events: StreamEvents) => void): void {
    const node = this.net.nodes.get(this.toObject)
    const incarnation = this.farIncarnation
    if (node === undefined || incarnation === null) return
    node.eventFor(incarnation, label, () => {
      if (!this.farClosed && this.farEvents !== null) fn(this.farEvents)
    })
  }

  /** Breaks the stream. Messages in flight are lost, and each end is notified after a delay. */
  cut(): void {
    const { net } = this
    this.dead = this.breaksSilently()
    const ms = this.dead ? TCP_TIMEOUT_MS : 0
    net.loop.after(ms + net.latency(), () => this.closeNear('cut'))
    net.loop.after(ms + net.latency(), () => this.closeFar('cut'))
  }

  /** Randomly decides whether a break goes unnoticed, as after a power loss or a NAT timeout. */
  private breaksSilently(): boolean {
    const { faultRates, prng, faults } = this.net
    if (faultRates.silentBreak === 0 || !prng.chance(faultRates.silentBreak)) return false
    faults.hit('stream broken silently')
    return true
  }

  private endNear(): void {
    this.nearClosed = true
    this.finishOpening()
  }

  private onPeerLost(end: 'near' | 'far'): void {
    const { net } = this
    if (end === 'far') this.endNear()
    else this.farClosed = true
    this.removeIfClosed()
    const ms = this.breaksSilently() ? TCP_TIMEOUT_MS : 1
    net.loop.after(net.latency() + ms, () =>
      end === 'near' ? this.closeNear('lost') : this.closeFar('lost'),
    )
  }

  private closeBy(isNear: boolean, reason: string): void {
    const { net } = this
    if (isNear ? this.nearClosed : this.farClosed) return
    const node = isNear ? this.node : (net.nodes.get(this.toObject) as SimNode)
    const incarnation = isNear ? this.nearIncarnation : this.farIncarnation
    if (isNear) this.endNear()
    else this.farClosed = true
    this.removeIfClosed()
    if (incarnation === null) return
    node.whenDurable(incarnation, () => {
      const direction = isNear ? this.out : this.back
      const ms = net.latency() + net.distance(this.fromObject, this.toObject)
      const at = Math.max(direction.last + 0.01, net.loop.now + ms)
      net.loop.at(at, () => (isNear ? this.closeFar(reason) : this.closeNear(reason)))
    })
  }

  private closeNear(reason: string): void {
    if (this.nearClosed) return
    this.toNear('closed', (events) => {
      this.endNear()
      this.nearIncarnation.terminationListeners.delete(this.onNearTerminated)
      this.removeIfClosed()
      events.close(this.near, reason)
    })
  }

  private closeFar(reason: string): void {
    if (this.farClosed || this.farEvents === null) {
      this.farClosed = true
      this.removeIfClosed()
      return
    }
    this.toFar('closed', (events) => {
      this.farClosed = true
      this.farIncarnation?.terminationListeners.delete(this.onFarTerminated)
      this.removeIfClosed()
      events.close(this.far, reason)
    })
  }

  /** Whether an end is open in a running incarnation, which keeps that object in memory. */
  get held(): boolean {
    const far = this.net.nodes.get(this.toObject)
    const nearHeld = !this.nearClosed && this.node.incarnation === this.nearIncarnation
    return (
      nearHeld ||
      (!this.farClosed && this.farIncarnation !== null && far?.incarnation === this.farIncarnation)
    )
  }

  private removeIfClosed(): void {
    if (this.nearClosed && this.farClosed) this.net.streams.delete(this)
  }
}
