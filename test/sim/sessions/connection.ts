/**
 * The client's end of one session. It uses only the wire protocol
 * (docs/internals/edge.md#sessions).
 */
import { quorate } from '../../../packages/grpc/src/generated/session.js'
import { type FaultCounts, violated } from '../../harness/faults.ts'
import type { Loop } from '../../harness/loop.ts'
import type { EdgeSocket } from '../deployment/websocket.ts'

const { ClientMessage, ServerMessage } = quorate.session

export type Call = Omit<quorate.session.Call.$Properties, 'id'>
export type CallResponse = quorate.session.CallResponse.$Properties

/** How long calls are batched into one message, in milliseconds. */
const BATCH_MS = 4

export interface ConnectionWorld {
  readonly loop: Loop
  readonly faults: FaultCounts
  /** The one-way latency between the client and the edge, in milliseconds. */
  latency(): number
}

/**
 * Called with each part of a call's response, or with null if the session ends before the last
 * part.
 */
export type Listener = (response: CallResponse | null) => void

function emptyMessage() {
  return {
    calls: [] as quorate.session.Call.$Properties[],
    requests: [] as quorate.session.Request.$Properties[],
    acks: [] as quorate.session.Ack.$Properties[],
    cancels: [] as number[],
  }
}

export class Connection {
  /** Set once the edge has sent a drain notice. New calls must then use another session. */
  isDraining = false
  isClosed = false
  private readonly world: ConnectionWorld
  private readonly window: number
  private readonly listeners = new Map<number, Listener>()
  private socket: EdgeSocket | null = null
  private nextId = 1
  private nextMessage: ReturnType<typeof emptyMessage> | null = null
  /** Messages queued until the WebSocket opens. */
  private readonly unsent: Uint8Array[]
  /** Messages that have arrived but have not been read. Null marks the end of the connection. */
  private readonly unread: (Uint8Array | null)[] = []
  private pausedUntil = 0
  /**
   * The arrival time of the latest message in each direction. Later messages must not overtake it.
   */
  private readonly arrival = { edge: 0, client: 0 }

  /**
   * `window` is the maximum number of unacknowledged bytes per call, or 0 for no limit. It is sent
   * in `Hello`.
   */
  constructor(world: ConnectionWorld, window: number) {
    this.world = world
    this.window = window
    this.unsent = [ClientMessage.encode({ hello: { version: 1, window } }).finish()]
  }

  get openCalls(): number {
    return this.listeners.size
  }

  /** Handles the result of the upgrade request. Null means that it failed. */
  onUpgrade(socket: EdgeSocket | null): void {
    const arrive = (message: Uint8Array | null): void =>
      this.travel('client', () => {
        this.unread.push(message)
        this.read()
      })
    if (socket === null) {
      arrive(null)
      return
    }
    this.socket = socket
    socket.connect({ send: (data) => arrive(Buffer.from(data)), close: () => arrive(null) })
    for (const message of this.unsent.splice(0)) this.transmit(message)
    if (this.isClosed) this.travel('edge', () => socket.hangUp())
  }

  /** Starts a call and returns its ID. */
  call(call: Call, listener: Listener): number {
    const id = this.nextId++
    this.listeners.set(id, listener)
    this.batch().calls.push({ ...call, id })
    return id
  }

  request(request: quorate.session.Request.$Properties): void {
    this.batch().requests.push(request)
  }

  acknowledge(call: number, bytes: number): void {
    if (this.window > 0 && bytes > 0) this.batch().acks.push({ call, bytes })
  }

  cancel(call: number): void {
    this.batch().cancels.push(call)
  }

  /** Stops reading for `ms` milliseconds. */
  pause(ms: number): void {
    const { loop } = this.world
    this.pausedUntil = loop.now + ms
    loop.at(this.pausedUntil, () => this.read())
  }

  /** Drops the connection. Messages that were already sent still reach the edge. */
  close(): void {
    if (this.isClosed) return
    this.isClosed = true
    const { socket } = this
    if (socket !== null) this.travel('edge', () => socket.hangUp())
    const listeners = [...this.listeners.values()]
    this.listeners.clear()
    for (const listener of listeners) listener(null)
  }

  private batch(): ReturnType<typeof emptyMessage> {
    if (this.nextMessage !== null) return this.nextMessage
    const message = emptyMessage()
    this.nextMessage = message
    this.world.loop.after(BATCH_MS, () => {
      this.nextMessage = null
      if (!this.isClosed) this.transmit(ClientMessage.encode(message).finish())
    })
    return message
  }

  private transmit(message: Uint8Array): void {
    const { socket } = this
    if (socket === null) this.unsent.push(message)
    else this.travel('edge', () => socket.receive(message))
  }

  private travel(to: 'edge' | 'client', arrive: () => void): void {
    const { loop, latency } = this.world
    this.arrival[to] = Math.max(this.arrival[to], loop.now + latency())
    loop.at(this.arrival[to], arrive)
  }

  private read(): void {
    while (!this.isClosed && this.world.loop.now >= this.pausedUntil) {
      const message = this.unread.shift()
      if (message === undefined) return
      if (message === null) this.close()
      else this.onMessage(message)
    }
  }

  private onMessage(message: Uint8Array): void {
    if (this.socket !== null) this.socket.bufferedAmount -= message.length
    const { responses, drain } = ServerMessage.decode(message)
    for (const response of responses) {
      const id = response.call ?? 0
      const listener =
        this.listeners.get(id) ?? violated(`a session responded to call ${id}, which is not open`)
      if (!response.partial && !response.more) this.listeners.delete(id)
      listener(response)
    }
    if (!drain) return
    this.world.faults.hit('session drained')
    this.isDraining = true
  }
}
