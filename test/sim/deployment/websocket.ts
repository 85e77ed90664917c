/** The parts of the Workers WebSocket API that the edge uses, on virtual time. */
import type { VirtualTime } from './virtual-time.ts'

type Data = string | Uint8Array
type EventType = 'message' | 'close' | 'error'
type Listener = (event: object) => void

/** The remote end of an `EdgeSocket`. It is responsible for network delays. */
export interface Peer {
  send(data: Data): void
  close(): void
}

/** The edge's end of a WebSocket, to a client or to a member. */
export class EdgeSocket {
  /** Bytes that the edge has sent and the peer has not read. The peer decrements it. */
  bufferedAmount = 0
  private readonly time: VirtualTime
  private readonly listeners: [EventType, Listener][] = []
  private peer: Peer | null = null
  /** Actions that the edge took before `connect`. */
  private readonly outgoing: ((peer: Peer) => void)[] = []
  /** Events that arrived before `accept` was called, or null once the socket is accepted. */
  private incoming: [EventType, object][] | null = []
  private isClosed = false

  constructor(time: VirtualTime) {
    this.time = time
  }

  // ---- called by the edge ----

  accept(): void {
    this.time.loop.after(0, () => {
      const events = this.incoming ?? []
      this.incoming = null
      for (const [type, event] of events) this.dispatch(type, event)
    })
  }

  addEventListener(type: EventType, listener: Listener): void {
    this.listeners.push([type, listener])
  }

  send(data: Data): void {
    if (this.isClosed) throw new TypeError("Can't call WebSocket send() after close().")
    this.bufferedAmount += data.length
    // The platform copies the message, so the edge may reuse its buffer.
    const copy = typeof data === 'string' ? data : Uint8Array.from(data)
    this.toPeer((peer) => peer.send(copy))
  }

  close(): void {
    if (this.isClosed) return
    this.isClosed = true
    this.toPeer((peer) => peer.close())
  }

  // ---- called by the simulator ----

  connect(peer: Peer): void {
    this.peer = peer
    for (const action of this.outgoing.splice(0)) action(peer)
  }

  receive(data: Data): void {
    if (this.isClosed) return
    this.dispatch('message', {
      data: typeof data === 'string' ? data : Uint8Array.from(data).buffer,
    })
  }

  /** Notifies the edge that the connection has ended. */
  hangUp(event = { code: 1006, reason: '' }): void {
    this.dispatch('close', event)
  }

  /** Closes the connection because its isolate was evicted. No listener runs again. */
  destroy(): void {
    this.listeners.length = 0
    this.close()
  }

  private toPeer(action: (peer: Peer) => void): void {
    if (this.peer === null) this.outgoing.push(action)
    else action(this.peer)
  }

  private dispatch(type: EventType, event: object): void {
    if (this.incoming !== null) {
      this.incoming.push([type, event])
      return
    }
    this.time.wake()
    for (const [listenerType, listener] of this.listeners)
      if (listenerType === type) listener(event)
  }
}

/** A `Response` that can switch protocols. Node's `Response` rejects status 101. */
export class EdgeResponse extends Response {
  readonly webSocket: EdgeSocket | null

  constructor(
    body: ConstructorParameters<typeof Response>[0],
    init: ResponseInit & { readonly webSocket?: EdgeSocket | null } = {},
  ) {
    const { webSocket = null, headers = {} } = init
    super(body, webSocket === null ? init : { headers })
    this.webSocket = webSocket
    if (webSocket !== null) Object.defineProperty(this, 'status', { value: 101 })
  }
}
