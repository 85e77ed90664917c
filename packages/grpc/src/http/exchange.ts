/** One HTTP request that the proxy relays to the cluster, and its response. */
import type { ClientRequest, IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { type Readable, Transform, type Writable } from 'node:stream'
import type { Client } from '../client.ts'
import { guard, statusOfFailure } from '../guard.ts'
import { reset } from '../listener.ts'
import { REQUESTS, STREAMS, UPLOADS } from '../slots.ts'
import { STOPPED, type Status, streamError, unreachable } from '../status.ts'
import { CLIENT_HEADER } from '../upstream/assertions.ts'
import type { Cluster } from '../upstream/cluster.ts'
import { readBody } from './body.ts'

/** Hop-by-hop headers, which are not forwarded. */
const HOP_BY_HOP: ReadonlySet<string> = new Set([
  'connection',
  'expect',
  'http2-settings',
  'keep-alive',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
])
/** Paths that stream their response or block on other clients. */
const OPEN_ENDED =
  /^[^?]*\/v3\/(watch|lease\/keepalive|lock\/lock|election\/(campaign|observe))(\?|$)/
/** Paths that respond with one line of JSON per message. */
const BY_LINE = /\/v3\/(watch|lease\/keepalive|election\/observe|maintenance\/snapshot)(\?|$)/
/**
 * Do not reuse a connection after sending a body larger than this. workerd closes a connection if
 * it responds without reading a large body, and that could interrupt another client's request on
 * the same connection.
 */
const MAX_REUSED_BYTES = 32 * 1024
/**
 * A request counts as an upload if its body is larger or slower than these limits. Uploads have
 * their own pool of slots, because a client can hold a slot indefinitely by withholding the rest of
 * the body.
 */
const [MAX_SMALL_BYTES, SMALL_MS] = [32 * 1024, 500]
const NEWLINE = 10
/** etcd's response to a JSON call with a client certificate, if authentication is enabled. */
const NAME_IGNORED =
  'CommonName of client sending a request against gateway will be ignored and not used as expected'

export type Header = readonly [name: string, value: string]

/** A client's HTTP/1.1 or HTTP/2 request. */
export interface Request {
  readonly method: string
  readonly path: string
  readonly headers: readonly Header[]
  readonly client: Client
  /** The part of the body that has already been read. */
  readonly bodyStart?: Buffer
  readonly body: Readable
  /** The length of the body is not known in advance. */
  readonly isChunked: boolean
  /** Closes when the response is complete or the client disconnects. */
  readonly response: Writable
  /** Sends the status and headers. */
  readonly respond: (status: number, headers: readonly Header[]) => void
  /** Set for a WebSocket upgrade request. Called when the cluster has accepted the upgrade. */
  readonly onUpgrade?: (response: IncomingMessage, server: Socket, head: Buffer) => void
}

/**
 * Relays one request. It holds a concurrency slot and a connection to the cluster until the
 * response to the client is closed.
 */
export class Exchange {
  readonly #cluster: Cluster
  readonly #request: Request
  readonly #isStream: boolean
  /** The Content-Length header. */
  readonly #length: string | undefined
  readonly #disconnected = new AbortController()
  #upstream: ClientRequest | null = null
  #incoming: IncomingMessage | null = null
  #hasResponded = false
  #lines: Readable | null = null
  readonly #abort = (): void => void this.#request.response.destroy(new Error('relay aborted'))

  constructor(cluster: Cluster, request: Request) {
    this.#cluster = cluster
    this.#request = request
    this.#isStream = request.onUpgrade !== undefined || OPEN_ENDED.test(request.path)
    this.#length = request.headers.find(([name]) => /^content-length$/i.test(name))?.[1]
  }

  start(): void {
    this.#request.response.once(
      'close',
      guard(() => this.#disconnect(), this.#abort),
    )
    this.#send()
      .catch((error: unknown) => {
        if (!this.#disconnected.signal.aborted) this.#fail(statusOfFailure(error))
      })
      .catch(this.#abort)
  }

  /** Ends the request if it is open-ended, such as a watch. Sends a retryable error if possible. */
  endIfStream(): void {
    if (this.#isStream) guard(() => this.#stop(), this.#abort)()
  }

  #stop(): void {
    const { response } = this.#request
    if (response.writableEnded) return
    if (!this.#hasResponded) this.#fail(STOPPED)
    else if (this.#lines !== null) {
      this.#lines.unpipe(response)
      response.end(streamError(STOPPED))
    }
    // Abort a WebSocket. Any other response that has started is left to finish.
    else if (this.#incoming === null) this.#abort()
    else return
    this.#disconnect()
  }

  async #send(): Promise<void> {
    const { method, path, client, body, isChunked, response, onUpgrade } = this.#request
    const { signal } = this.#disconnected
    // An HTTP/2 CONNECT has no path, and its body may exceed its declared length.
    if (method === 'CONNECT') return this.#reject('quorate: the CONNECT method is not supported')
    if (
      client.user &&
      path.startsWith('/v3/') &&
      (await this.#cluster.isAuthEnabled(client, signal))
    )
      return this.#reject(NAME_IGNORED)
    const hasBody = isChunked || Number(this.#length) > 0
    let { bodyStart } = this.#request
    if (hasBody && !this.#isStream) bodyStart ??= await readBody(body, MAX_SMALL_BYTES, SMALL_MS)
    const slots = this.#isStream ? STREAMS : hasBody && !body.readableEnded ? UPLOADS : REQUESTS
    const release = await slots.acquire(client, signal)
    if (signal.aborted) return release()
    response.once('close', release)
    const upstream = this.#open()
    // Some HTTP/2 requests cannot be expressed in HTTP/1.1.
    if (upstream === null) return this.#reject('quorate: malformed HTTP request')
    this.#upstream = upstream
    upstream.on(
      'error',
      guard((error) => this.#fail(unreachable(error).status), this.#abort),
    )
    upstream.once(
      'response',
      guard((incoming) => this.#onResponse(incoming), this.#abort),
    )
    // Node emits no error if the cluster switches protocols unexpectedly.
    const onClose = (): void => this.#fail(unreachable('connection closed').status)
    upstream.once('close', guard(onClose, this.#abort))
    if (onUpgrade === undefined) {
      // Send the headers now, because the cluster may respond before it receives any of the body.
      upstream.flushHeaders()
      if (bodyStart?.length) upstream.write(bodyStart)
      body.pipe(upstream)
      return
    }
    const upgrade = (incoming: IncomingMessage, server: Socket, head: Buffer): void => {
      this.#hasResponded = true
      this.#upstream = null
      server.on('error', () => {}).setTimeout(0)
      response.once('close', () => reset(server))
      onUpgrade(incoming, server, head)
    }
    upstream.once('upgrade', guard(upgrade, this.#abort)).end()
  }

  /** Returns null if Node rejects the method, the path or a header. */
  #open(): ClientRequest | null {
    const { method, path, client, isChunked, onUpgrade } = this.#request
    const { link } = this.#cluster
    const { upstream, isLocal } = link
    const length = this.#length
    // A local cluster needs the client's Host header to detect DNS rebinding.
    const overrides: Record<string, string> = isLocal ? {} : { host: upstream.url.host }
    if (onUpgrade) Object.assign(overrides, { connection: 'Upgrade', upgrade: 'websocket' })
    // Set the header explicitly, because Node adds it for a POST but not for a GET. Without it, the
    // cluster would parse the body as the next request on this connection, and every later caller
    // would receive another caller's response.
    else if (isChunked) overrides['transfer-encoding'] = 'chunked'
    else if (length !== undefined || method === 'POST') overrides['content-length'] = length ?? '0'
    const kept = endToEnd(this.#request.headers).filter(([name]) => {
      const key = name.toLowerCase()
      return key !== CLIENT_HEADER && key !== 'content-length' && !Object.hasOwn(overrides, key)
    })
    try {
      const request = link.request(method, path, [...kept, ...Object.entries(overrides)], client)
      const mayStayUnread = isChunked || Number(length) > (method === 'POST' ? MAX_REUSED_BYTES : 0)
      if (onUpgrade || (isLocal && mayStayUnread)) request.shouldKeepAlive = false
      return request
    } catch {
      return null
    }
  }

  #onResponse(incoming: IncomingMessage): void {
    const { path, response, respond } = this.#request
    if (this.#hasResponded || this.#disconnected.signal.aborted) return
    this.#hasResponded = true
    this.#incoming = incoming
    respond(incoming.statusCode ?? 0, endToEnd(pairsOf(incoming.rawHeaders)))
    incoming.once('close', () => {
      if (!incoming.readableEnded && !response.writableEnded) this.#abort()
    })
    const { 'content-length': length, 'content-encoding': encoding = 'identity' } = incoming.headers
    if (BY_LINE.test(path) && length === undefined && encoding === 'identity')
      this.#lines = incoming.pipe(wholeLines())
    const source = this.#lines ?? incoming
    source.pipe(response)
  }

  #disconnect(): void {
    // Skip the abort if the response is complete. Aborting creates an Error, which is too slow to
    // do on every request.
    if (!this.#incoming?.readableEnded) this.#disconnected.abort()
    const upstream = this.#upstream
    if (upstream !== null && !upstream.destroyed) {
      if (upstream.socket) reset(upstream.socket)
      upstream.destroy()
    }
    this.#request.body.unpipe().resume()
  }

  #reject(text: string): void {
    this.#reply(400, [['content-type', 'text/plain; charset=utf-8']], `${text}\n`)
  }

  #fail({ code, text, reason }: Status): void {
    const headers: Header[] = [['content-type', 'application/json']]
    if (reason !== undefined) headers.push(['quorate-reason', reason])
    // The cluster may have received the request.
    if (this.#upstream?.socket) headers.push(['quorate-outcome', 'unknown'])
    this.#reply(503, headers, JSON.stringify({ code, message: text }))
  }

  #reply(status: number, headers: readonly Header[], text: string): void {
    const { response, respond, body } = this.#request
    if (this.#hasResponded || response.destroyed) return
    this.#hasResponded = true
    respond(status, headers)
    response.end(text)
    body.unpipe().resume()
  }
}

/** Emits each line as one chunk, because some etcd clients parse each HTTP chunk as a message. */
function wholeLines(): Transform {
  let chunks: Buffer[] = []
  return new Transform({
    readableObjectMode: true,
    readableHighWaterMark: 1,
    transform(chunk: Buffer, _, done) {
      let start = 0
      for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, start)) {
        this.push(Buffer.concat([...chunks, chunk.subarray(start, end + 1)]))
        chunks = []
        start = end + 1
      }
      if (start < chunk.length) chunks.push(chunk.subarray(start))
      done()
    },
    flush: (done) => done(null, chunks.length > 0 ? Buffer.concat(chunks) : undefined),
  })
}

/** Turns Node's flat list of names and values into pairs. */
export function pairsOf(raw: readonly string[]): Header[] {
  return raw.flatMap((name, i): Header[] => (i % 2 === 0 ? [[name, raw[i + 1] ?? '']] : []))
}

function endToEnd(headers: readonly Header[]): Header[] {
  return headers.filter(([name]) => !name.startsWith(':') && !HOP_BY_HOP.has(name.toLowerCase()))
}
