/** A minimal server on fake timers whose streams expire and whose sessions drain on command. */
import { streamError } from '../../../src/base/status.ts'
import { Errors } from '../../../src/errors/index.ts'
import { ClientMessage, ServerMessage } from '../src/generated/session.ts'
import { type Client, connect } from '../src/index.ts'
import * as etcd from '../src/rpc.ts'
import { fromJSON, toJSON } from '../src/transport/json.ts'
import { decode, encode } from '../src/transport/protobuf.ts'
import { connectVia } from './connect-via.ts'
import { BlockedWebSocket, now, quorateVersion } from './scripted.ts'

export const TRANSPORTS = ['POST', 'WebSocket', 'session', 'binding'] as const
type Transport = (typeof TRANSPORTS)[number]
type Rpc = etcd.Rpc<object, object>

const RPCS = [etcd.Range, etcd.Watch, etcd.LeaseGrant, etcd.LeaseKeepAlive] as unknown as Rpc[]
const EXPIRED = Errors.streamExpired()
const REJECTION = { code: EXPIRED.code, text: EXPIRED.message, reason: EXPIRED.reason }
const DRAIN_MS = 30_000
const encoder = new TextEncoder()

/** Receives the responses of one call. */
interface Sink {
  readonly send: (response: object) => void
  readonly expire: () => void
}

/** The client's end of a WebSocket. */
class Socket extends EventTarget {
  readyState = 1
  onSend = (_: string | Uint8Array): void => {}
  onClose = (): void => {}

  accept(): void {}

  send(data: string | Uint8Array): void {
    if (data === 'ping') this.deliver('pong')
    else this.onSend(data)
  }

  deliver(data: string | ArrayBuffer): void {
    queueMicrotask(() => this.dispatchEvent(new MessageEvent('message', { data })))
  }

  close(): void {
    if (this.readyState !== 1) return
    this.readyState = 3
    this.onClose()
    queueMicrotask(() => this.dispatchEvent(new Event('close')))
  }
}

export class ExpiringServer {
  /** The transport of each watch that was created. */
  readonly watches: Transport[] = []
  /** The times at which the lease was renewed. */
  readonly renewals: number[] = []
  /** How many of the next keepalives fail with streamExpired. */
  expiringKeepAlives = 0
  readonly #history: Partial<etcd.KeyValue>[] = []
  readonly #watchers = new Set<Sink>()
  readonly #sessions: Socket[] = []
  readonly #exhausted = new Set<Socket>()

  get sessionCount(): number {
    return this.#sessions.length
  }

  connect(transport: Transport): Client {
    if (transport === 'binding') return connect(this.#binding())
    const accept = (socket: Socket, url: string): void =>
      url.endsWith('/session') ? this.#serveSession(socket) : this.#serveWatch(socket)
    class Connecting extends Socket {
      constructor(url: string) {
        super()
        accept(this, url)
        queueMicrotask(() => this.dispatchEvent(new Event('open')))
      }
    }
    const WebSocket = transport === 'POST' ? BlockedWebSocket : (Connecting as never)
    const session = transport === 'session'
    return connectVia({ url: 'http://quorate.test', fetch: this.fetch, WebSocket, session })
  }

  /** Attaches every key to lease 1, so that a key such as `e/1` is an election's candidate. */
  put(key: string, value: string): void {
    const mod_revision = this.#header.revision + 1n
    const kv = { key: encoder.encode(key), value: encoder.encode(value), mod_revision, lease: 1n }
    this.#history.push(kv)
    for (const watcher of this.#watchers) watcher.send({ header: this.#header, events: [{ kv }] })
  }

  /** Ends every watch with streamExpired. */
  expire(): void {
    for (const watcher of this.#watchers) watcher.expire()
    this.#watchers.clear()
  }

  /** Makes the open sessions ignore calls, as if they had no subrequests left. */
  exhaust(): void {
    for (const socket of this.#sessions) this.#exhausted.add(socket)
  }

  /** Drains the open sessions and closes them later. Watches outside of sessions expire. */
  drain(): void {
    const open = this.#sessions.filter(({ readyState }) => readyState === 1)
    if (this.watches.at(-1) !== 'session') this.expire()
    for (const socket of open) {
      socket.deliver(encode(ServerMessage, { drain: { ms: DRAIN_MS } }).slice().buffer)
      setTimeout(() => socket.close(), DRAIN_MS)
    }
  }

  readonly fetch = async (url: string, init: RequestInit): Promise<Response> => {
    if (url.endsWith('/version')) return quorateVersion()
    const rpc = RPCS.find(({ path }) => url.endsWith(`/v3/${path}`)) as Rpc
    const body = new ReadableStream<Uint8Array>({
      start: (controller) => {
        const sink = jsonSink(rpc, (line, isLast) => {
          controller.enqueue(encoder.encode(line))
          if (isLast) controller.close()
        })
        init.signal?.addEventListener('abort', () => this.#watchers.delete(sink))
        this.#serve('POST', rpc, fromJSON(rpc.request, JSON.parse(init.body as string)), sink)
      },
    })
    return new Response(body)
  }

  get #header() {
    return { cluster_id: 1n, revision: BigInt(this.#history.length + 1) }
  }

  #serve(transport: Transport, { path }: Rpc, request: object, sink: Sink): void {
    const header = this.#header
    if (path === 'kv/range') sink.send({ header, kvs: this.#history.slice(-1) })
    else if (path === 'watch') {
      const from = (request as etcd.WatchRequest).create_request?.start_revision
      this.watches.push(transport)
      this.#watchers.add(sink)
      sink.send({ header, created: true })
      const missed = from ? this.#history.filter((kv) => (kv.mod_revision ?? 0n) >= from) : []
      for (const kv of missed) sink.send({ header, events: [{ kv }] })
    } else if (path === 'lease/keepalive' && this.expiringKeepAlives-- > 0) sink.expire()
    else {
      if (path === 'lease/keepalive') this.renewals.push(now())
      sink.send({ header, ID: 7n, TTL: 9n })
    }
  }

  #serveWatch(socket: Socket): void {
    const rpc = etcd.Watch as unknown as Rpc
    const sink = jsonSink(rpc, (line) => socket.deliver(line))
    socket.onClose = () => this.#watchers.delete(sink)
    socket.onSend = (text) =>
      this.#serve('WebSocket', rpc, fromJSON(rpc.request, JSON.parse(text as string)), sink)
  }

  #serveSession(socket: Socket): void {
    this.#sessions.push(socket)
    const sinks: Sink[] = []
    const reply = (response: object): void =>
      socket.deliver(encode(ServerMessage, { responses: [response] }).slice().buffer)
    socket.onClose = () => {
      for (const sink of sinks) this.#watchers.delete(sink)
    }
    socket.onSend = (data) => {
      if (this.#exhausted.has(socket)) return
      for (const { id, method, request } of decode(ClientMessage, data as Uint8Array).calls) {
        const rpc = RPCS.find((candidate) => candidate.method === method) as Rpc
        const more = rpc.path === 'watch' || rpc.path === 'lease/keepalive'
        const sink: Sink = {
          send: (response) => reply({ call: id, message: encode(rpc.response, response), more }),
          expire: () => reply({ call: id, ...REJECTION }),
        }
        sinks.push(sink)
        this.#serve('session', rpc, decode(rpc.request, request), sink)
      }
    }
  }

  #binding() {
    return {
      call: (method: number, request: Uint8Array) =>
        new Promise((resolve) => {
          const rpc = RPCS.find((candidate) => candidate.method === method) as Rpc
          this.#serve('binding', rpc, decode(rpc.request, request), {
            send: (response) => resolve(encode(rpc.response, response)),
            expire: () => resolve(REJECTION),
          })
        }),
      fetch: async () => {
        const webSocket = new Socket()
        this.#serveSession(webSocket)
        return { webSocket } as unknown as Response
      },
    }
  }
}

function jsonSink(rpc: Rpc, write: (line: string, isLast: boolean) => void): Sink {
  return {
    send: (response) => write(`{"result":${toJSON(response)}}\n`, rpc.path !== 'watch'),
    expire: () => write(streamError(EXPIRED), true),
  }
}
