/**
 * Simulates hibernatable WebSockets between clients and a member. A socket and its attachment
 * survive an eviction. Any other termination, or a network fault, cuts the connection.
 */
import type { WatchEncoding } from '../../src/etcd/watch.ts'
import { MAX_ATTACHMENT_BYTES } from '../../src/limits.ts'
import type { ClientSocket } from '../../src/ports.ts'
import { violated } from '../harness/faults.ts'
import type { SimNode } from '../harness/node.ts'
import { asJSON } from '../harness/watch-messages.ts'

type NodeIncarnation = NonNullable<SimNode['incarnation']>

export interface SocketOptions {
  readonly requireLeader: boolean
  readonly encoding: WatchEncoding
  readonly acks: boolean
}

/** The client's side of a socket. */
export interface SocketClient {
  /** Whether the client is reading messages. */
  readonly reading: boolean
  onMessage(data: string | Uint8Array): void
  /** Called once, after the last message. */
  onClose(reason: string): void
}

/** In the 'closing' state, the member has closed the socket but the client has not noticed yet. */
type State = 'opening' | 'open' | 'closing' | 'closed'

/** An item that has arrived at the client: a message or the close. */
type Delivery = { readonly data: string | Uint8Array } | { readonly closed: string }

export class SimSocket {
  readonly node: SimNode
  readonly options: SocketOptions
  /**
   * Whether all of the member's watches were synced when it was evicted. If so, the member must not
   * later cancel any of them as compacted.
   */
  syncedWhenEvicted = false
  private readonly client: SocketClient
  private state: State = 'opening'
  private attached: Uint8Array | null = null
  /** Bytes that the member has sent and the client has not read. */
  private bytes = 0
  private handle: { readonly incarnation: NodeIncarnation; readonly socket: ClientSocket } | null =
    null
  private lastToClient = 0
  private lastToMember = 0
  private arrived: Delivery[] = []
  /** Whether messages in flight to the client are dropped. */
  private dropsMessages = false
  /** Whether the network has cut the connection. */
  private isSevered = false
  /** Whether the client has disconnected or has seen the close. */
  private isClientClosed = false

  constructor(node: SimNode, options: SocketOptions, client: SocketClient) {
    this.node = node
    this.options = options
    this.client = client
    this.toMember(
      'watch opens',
      (member) => {
        if (this.isClientClosed) return
        this.state = 'open'
        node.sockets.add(this)
        member.openWatch(this.end(node.incarnation as NodeIncarnation), options)
      },
      () => this.toClient({ closed: 'connection refused' }),
    )
  }

  // ---- the client's end ----

  send(data: string | Uint8Array): void {
    this.toMember(
      'watch message',
      (member) => {
        if (this.state === 'open')
          member.onSocketMessage(this.end(this.node.incarnation as NodeIncarnation), data)
      },
      () => this.cut(),
    )
  }

  /** Disconnects the client abruptly. The member notices later. */
  disconnect(): void {
    this.isClientClosed = true
    this.notifyMember(this.node.latency())
  }

  /** Delivers buffered items while the client is reading. */
  pump(): void {
    while (!this.isClientClosed && this.client.reading) {
      const item = this.arrived.shift()
      if (item === undefined) return
      if ('closed' in item) {
        this.isClientClosed = true
        this.client.onClose(item.closed)
        this.notifyMember(this.node.latency())
      } else {
        this.bytes -= item.data.length
        this.client.onMessage(item.data)
      }
    }
  }

  private toMember(
    label: string,
    fn: Parameters<SimNode['event']>[1],
    onUnreachable: () => void,
  ): void {
    const { loop } = this.node
    this.lastToMember = Math.max(this.lastToMember, loop.now + this.node.latency())
    loop.at(this.lastToMember, () => {
      if (this.state === 'closed' || this.isSevered) return
      if (this.state === 'open' && !this.node.alive) this.node.hit('woken by a watch client')
      this.node.event(label, fn, onUnreachable)
    })
  }

  // ---- the member's end ----

  get isOpen(): boolean {
    return this.state === 'open'
  }

  /**
   * Returns the member's end of the socket. Within one incarnation, it always returns the same
   * object.
   */
  end(incarnation: NodeIncarnation): ClientSocket {
    if (this.handle?.incarnation === incarnation) return this.handle.socket
    const socket = this.createHandle(incarnation)
    this.handle = { incarnation, socket }
    return socket
  }

  private createHandle(incarnation: NodeIncarnation): ClientSocket {
    const sim = this
    const usable = (): boolean => {
      if (sim.node.incarnation !== incarnation)
        violated(`${sim.node.object}: a terminated incarnation used a socket`)
      return sim.state === 'open'
    }
    return {
      send(data) {
        if (!usable()) return
        const compacted = asJSON(data).find((json) => json.includes('"compact_revision"'))
        if (sim.syncedWhenEvicted && compacted !== undefined)
          violated(
            `${sim.node.object}: a watch that was synced at eviction was canceled as compacted: ${compacted}`,
          )
        sim.bytes += data.length
        sim.node.whenDurable(incarnation, () => sim.toClient({ data }))
      },
      get buffered() {
        return sim.bytes
      },
      close(_, reason) {
        if (!usable()) return
        sim.state = 'closing'
        sim.node.whenDurable(incarnation, () => sim.toClient({ closed: reason }))
      },
      get attachment() {
        return sim.attached
      },
      attach(bytes) {
        if (bytes.length > MAX_ATTACHMENT_BYTES)
          violated(`${sim.node.object}: an attachment of ${bytes.length} bytes exceeds the limit`)
        if (usable()) sim.attached = bytes.slice()
      },
    }
  }

  private toClient(item: Delivery): void {
    const { loop } = this.node
    this.lastToClient = Math.max(this.lastToClient, loop.now + this.node.latency())
    loop.at(this.lastToClient, () => {
      if (this.dropsMessages && 'data' in item) return
      this.arrived.push(item)
      this.pump()
    })
  }

  /** Notifies the member of the close after `ms`, if it still has the socket. */
  private notifyMember(ms: number): void {
    const { node } = this
    this.lastToMember = Math.max(this.lastToMember, node.loop.now + ms)
    node.loop.at(this.lastToMember, () => {
      if (this.state === 'closed') return
      this.state = 'closed'
      if (!node.sockets.delete(this)) return
      node.event('watch closed', (member) =>
        member.onSocketClose(this.end(node.incarnation as NodeIncarnation)),
      )
    })
  }

  /**
   * Closes the socket because the member was terminated for a reason other than eviction. Messages
   * in flight may still arrive.
   */
  cut(): void {
    if (this.state === 'closed') return
    this.state = 'closed'
    this.node.sockets.delete(this)
    this.abortClient()
  }

  /** Injects a network failure. The client notices immediately, and the member after a delay. */
  breakConnection(): void {
    if (this.isSevered) return
    this.isSevered = true
    this.abortClient()
    this.notifyMember(this.node.prng.exponential(1000))
  }

  private abortClient(): void {
    // This may run twice. Once a message has been lost, no later message may arrive.
    if (this.node.prng.chance(0.5)) this.dropsMessages = true
    if (this.dropsMessages) this.arrived = []
    this.toClient({ closed: 'connection cut' })
  }
}
