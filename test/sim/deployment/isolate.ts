/**
 * A simulated Worker isolate. It runs the real edge (src/worker/edge.ts) on virtual time, with its
 * own memory and a lossy network to the members. It may be evicted at any moment.
 */

import { quorate } from '../../../src/proto/generated/member.js'
import type { FaultCounts } from '../../harness/faults.ts'
import type { ScheduledEvent } from '../../harness/loop.ts'
import type { Network } from '../../harness/network.ts'
import { EPOCH, type SimNode } from '../../harness/node.ts'
import type { Prng } from '../../harness/prng.ts'
import type { ICall, ICallResponse } from '../../harness/sim-member.ts'
import { SimSocket } from '../sockets.ts'
import { startEdge } from './bundle.ts'
import { waitUntil } from './runtime.ts'
import type { VirtualTime } from './virtual-time.ts'
import { EdgeResponse, EdgeSocket } from './websocket.ts'

const { ResponseBatch, CallBatch } = quorate.member
const HOST = 'https://quorate.example.workers.dev'

export interface IsolateWorld {
  readonly time: VirtualTime
  readonly net: Network
  readonly faults: FaultCounts
  readonly prng: Prng
  /** The source of `Math.random`, which the edge uses for jitter. */
  readonly jitter: Prng
  /** The probability that a batch or its response is lost between the edge and a member. */
  loss: number
  /** The Worker's variables and bindings, except for MEMBERS. */
  readonly env: object
  readonly limits: Readonly<Record<string, number>>
  /**
   * Returns the named object, creating it in `region` if needed, or undefined if it is unreachable.
   */
  object(name: string, region: string): SimNode | undefined
  /** Receives each line of the edge's log. */
  log(line: Readonly<Record<string, unknown>>): void
}

/** An HTTP response from the edge, with its body parsed. */
export interface EdgeReply {
  readonly status: number
  readonly headers: Headers
  readonly json: Readonly<Record<string, unknown>>
}

/**
 * A request from the edge to a member. It is either a batch of calls or a WebSocket upgrade, which
 * has no body.
 */
interface MemberRequest {
  readonly body?: Uint8Array
  readonly headers?: Record<string, string>
}

interface Edge {
  readonly edge: {
    fetch(request: Request, env: object, context: object): Promise<Response>
    scheduled(controller: object, env: object, context: object): Promise<void>
  }
  setLimits(to: Readonly<Record<string, number>>): void
}

/** A stand-in for the Workers class of the same name. */
class FixedLengthStream extends TransformStream<Uint8Array, Uint8Array> {
  constructor(size: number) {
    let remaining = size
    super({
      transform(chunk, controller) {
        remaining -= chunk.length
        if (remaining < 0) throw new TypeError('more bytes than were declared')
        controller.enqueue(chunk)
      },
      flush() {
        if (remaining > 0) throw new TypeError('fewer bytes than were declared')
      },
    })
  }
}

export class Isolate {
  alive = true
  private readonly world: IsolateWorld
  private readonly edge: Edge['edge']
  private readonly env: object
  private readonly timers = new Set<ScheduledEvent>()
  private readonly sockets: EdgeSocket[] = []
  /** Resolves when the isolate is evicted. */
  private readonly evicted: Promise<null>
  private onEvicted: () => void = () => {}

  constructor(world: IsolateWorld) {
    this.world = world
    this.evicted = new Promise((resolve) => {
      this.onEvicted = () => resolve(null)
    })
    const exports = this.evaluate()
    exports.setLimits(world.limits)
    this.edge = exports.edge
    this.env = {
      ...world.env,
      MEMBERS: {
        idFromName: (name: string) => name,
        get: (name: string, { locationHint = '' }: { readonly locationHint?: string } = {}) => ({
          fetch: (url: string, { body, headers }: MemberRequest) =>
            body === undefined
              ? this.openWatch(name, locationHint, new URL(url), new Headers(headers))
              : this.sendBatch(name, locationHint, CallBatch.decode(body).calls),
        }),
      },
    }
  }

  private evaluate(): Edge {
    const { time, prng, jitter, log } = this.world
    const line = (text: string): void => log(JSON.parse(text) as Record<string, unknown>)
    const newSocket = (): EdgeSocket => this.newSocket()
    // The simulated client connects to the edge's end, so both ends are the same object.
    class WebSocketPair {
      readonly 0 = newSocket()
      readonly 1 = this[0]
    }
    return startEdge({
      now: () => Math.floor(EPOCH + time.now),
      after: (ms, fn) => {
        const planned = this.after(ms, fn)
        return () => time.loop.cancel(planned)
      },
      prng,
      jitter,
      subtle: crypto.subtle,
      globals: {
        console: { info: line, warn: line, error: line, log: line },
        fetch: () => this.fetchTrace(),
        FixedLengthStream,
        Response: EdgeResponse,
        WebSocketPair,
      },
    })
  }

  /** Responds to the edge's lookup of its own location. */
  private async fetchTrace(): Promise<Response> {
    const { prng } = this.world
    await new Promise<void>((resolve) => this.after(prng.exponential(10), resolve))
    return new Response(prng.pick(['colo=AMS', 'colo=SJC', 'colo=NRT', '']))
  }

  private after(ms: number, fn: () => void): ScheduledEvent {
    const { time } = this.world
    const planned = time.loop.after(Math.max(ms, 0.1), () => {
      this.timers.delete(planned)
      time.wake()
      fn()
    })
    this.timers.add(planned)
    return planned
  }

  /** Evicts the isolate, which cancels its timers and disconnects all callers. */
  evict(): void {
    this.alive = false
    const { time } = this.world
    for (const planned of this.timers) time.loop.cancel(planned)
    for (const socket of this.sockets) socket.destroy()
    time.wake()
    this.onEvicted()
  }

  /** Returns null if the isolate was evicted or the connection was cut. */
  async fetch(path: string, init: RequestInit, cf?: object): Promise<EdgeReply | null> {
    const context = { waitUntil }
    const request = Object.assign(new Request(`${HOST}${path}`, init), { cf })
    const reply = this.edge.fetch(request, this.env, context).then(async (response) => {
      // The edge aborts a response that it cannot complete.
      const text = await response.text().catch(() => null)
      if (text === null) return null
      const json = text.startsWith('{') ? (JSON.parse(text) as EdgeReply['json']) : { text }
      return { status: response.status, headers: response.headers, json }
    })
    return Promise.race([reply, this.evicted])
  }

  /**
   * Opens a WebSocket, or returns null on failure. `cf` is Cloudflare's metadata about the client.
   */
  async upgrade(path: string, cf: object): Promise<EdgeSocket | null> {
    const request = new Request(`${HOST}${path}`, { headers: { upgrade: 'websocket' } })
    const context = { waitUntil }
    const responded = this.edge.fetch(Object.assign(request, { cf }), this.env, context)
    const response = await Promise.race([responded, this.evicted])
    return response instanceof EdgeResponse ? response.webSocket : null
  }

  /** Runs the cron handler. Returns whether it succeeded, or null if the isolate was evicted. */
  scheduled(): Promise<boolean | null> {
    const controller = { scheduledTime: Math.floor(EPOCH + this.world.time.loop.now) }
    const done = this.edge
      .scheduled(controller, this.env, { waitUntil })
      .then(() => true)
      .catch(() => false)
    return Promise.race([done, this.evicted])
  }

  private newSocket(): EdgeSocket {
    const socket = new EdgeSocket(this.world.time)
    this.sockets.push(socket)
    if (!this.alive) socket.destroy()
    return socket
  }

  /** Opens a watch socket at a member, with the options that src/durable/index.ts reads. */
  private async openWatch(
    name: string,
    region: string,
    { searchParams }: URL,
    headers: Headers,
  ): Promise<Response> {
    const { net, prng } = this.world
    await new Promise<void>((resolve) => this.after(net.latency(), resolve))
    const node = this.world.object(name, region)
    if (!node?.up || !node.usable || prng.chance(this.world.loss))
      throw new Error('the connection was cut')
    const options = {
      requireLeader: searchParams.has('leader'),
      encoding: searchParams.has('protobuf') ? ('protobuf' as const) : ('json' as const),
      acks: searchParams.has('acks'),
      credentials: JSON.parse(decodeURIComponent(headers.get('quorate-identity') ?? '{}')),
    }
    const webSocket = this.newSocket()
    const link = new SimSocket(node, options, {
      reading: true,
      onMessage: (data) => webSocket.receive(data),
      onClose: () => webSocket.hangUp(),
    })
    webSocket.connect({
      send(data) {
        webSocket.bufferedAmount -= data.length
        // The platform responds to pings, without the member.
        if (data === 'ping') webSocket.receive('pong')
        else link.send(data)
      },
      close: () => link.disconnect(),
    })
    return new EdgeResponse(null, { webSocket })
  }

  /** Sends a batch of calls to an object and returns the response. */
  private sendBatch(name: string, region: string, calls: readonly ICall[]): Promise<Response> {
    const { time, net, prng, faults, loss } = this.world
    const { loop } = time
    return new Promise((resolve, reject) => {
      const later = (fn: () => void): void => {
        loop.after(net.latency(), () => {
          if (!this.alive) return
          time.wake()
          fn()
        })
      }
      const cut = (): void => later(() => reject(new Error('the connection was cut')))
      if (prng.chance(loss)) {
        faults.hit('client call lost')
        cut()
        return
      }
      const responses: (ICallResponse | null)[] = []
      let remaining = calls.length
      let node: SimNode | undefined
      const onResponse = (i: number, response: ICallResponse | null): void => {
        responses[i] = response
        if (--remaining > 0) return
        if (prng.chance(loss)) faults.hit('client response lost')
        else if (!responses.includes(null)) {
          const list = {
            ...node?.incarnation?.member?.batchFields?.(),
            responses: responses as ICallResponse[],
          }
          const body = ResponseBatch.encode(list).finish() as Uint8Array<ArrayBuffer>
          later(() => resolve(new Response(body)))
          return
        }
        cut()
      }
      loop.after(net.latency(), () => {
        node = this.world.object(name, region)
        if (node === undefined) cut()
        else node.call(calls, onResponse)
        if (calls.length === 0) later(() => resolve(new Response()))
      })
    })
  }
}
