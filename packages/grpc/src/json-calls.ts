/**
 * Calls of the JSON API that sessions carry to the cluster, as gRPC's are. A request of its own for
 * each costs the cluster several times as much. Everything else that comes on such a connection is
 * relayed (relay.ts), and so is all that follows it.
 */

import { STATUS_CODES } from 'node:http'
import type { Socket } from 'node:net'
import { type Client, clientOf } from './client.ts'
import type { Cluster } from './cluster.ts'
import { RPCS } from './generated/rpcs.ts'
import { guard } from './guard.ts'
import { type PlainRequest, readPlain } from './plain-request.ts'
import { LEFT_MS, leave } from './port.ts'
import { RequestAge } from './request-age.ts'
import type { Caller, Listener, Session } from './session.ts'
import { Code, httpStatus, OK, type Status, streamError } from './status.ts'

/** For how long a call is tried, as the cluster itself tries it. */
const TRY_MS = 7000
/** A request that has not come whole by then is passed on: the cluster has rules for slow ones. */
const WHOLE_MS = 1000
/** Of requests behind the one that is carried out. */
const MAX_WAITING_BYTES = 64 * 1024
const NOTHING = Buffer.alloc(0)

/** These are on every answer, and those below on every one that is no refusal. */
const HEADERS = `Content-Type: application/json\r
Access-Control-Allow-Origin: *\r
access-control-allow-headers: accept, content-type, authorization\r
access-control-allow-methods: POST, GET, OPTIONS, PUT, DELETE\r
`
const OF_CALLS = 'grpc-metadata-content-type: application/grpc\r\n'

/** A write was done, and its answer can't be told: the cluster's own words for it. */
const DONE = /^quorate: it was done/

export interface Ways {
  /** Serves a connection from its first request that is not a plain call. */
  readonly relay: (socket: Socket, read: Buffer) => void
  /** The sessions for callers of this machine, and for those of others. */
  readonly here: Cluster
  readonly elsewhere: Cluster
}

/** The HTTP/1.1 connections that have sent only plain calls so far. */
export class JsonServer {
  readonly ways: Ways
  readonly connections = new Set<Connection>()
  isDraining = false

  constructor(ways: Ways) {
    this.ways = ways
  }

  accept(socket: Socket): void {
    new Connection(socket, this).begin()
  }

  /** From now on, each connection is closed after its current request. */
  drain(): void {
    this.isDraining = true
  }

  closeIdle(): void {
    for (const connection of this.connections) connection.closeIfIdle()
  }
}

/** Guards what has been read of one connection, and the call that is carried out for it. */
class Connection implements Listener {
  readonly #socket: Socket
  readonly #server: JsonServer
  readonly #client: Client
  readonly #closed = new AbortController()
  /** Read, and not carried out. */
  #chunks: Buffer[] = []
  #bytes = 0
  /** How many there have to be, for a request to be whole. */
  #wanted = 1
  #timer: NodeJS.Timeout | null = null
  #request: PlainRequest | null = null
  #age = new RequestAge()
  #giveUpAt = 0
  #session: Session | null = null
  #id = 0
  /** Of the answer. */
  #timing = ''
  #message: Uint8Array = NOTHING
  /** Its head has left, and it comes in pieces. */
  #isChunked = false
  #isPassedOn = false
  readonly #onData = this.#guard((chunk: Buffer): void => {
    this.#chunks.push(chunk)
    this.#bytes += chunk.length
    if (this.#request === null && !this.#socket.writableNeedDrain) this.#next()
    else if (this.#bytes > MAX_WAITING_BYTES) this.#socket.pause()
  })
  readonly #onHalfClose = this.#guard((): void => {
    if (this.#request !== null) this.#wait(LEFT_MS, () => this.#socket.destroy())
    // He is still taking an answer, and `#goOn` comes back here when he has it.
    else if (this.#socket.writableNeedDrain) return
    else if (this.#bytes > 0) this.#passOn()
    else this.#socket.end()
  })
  readonly #onClose = (): void => {
    this.#server.connections.delete(this)
    if (this.#request !== null && this.#session === null) this.#closed.abort()
    this.#stopWaiting()
    if (this.#request !== null) this.#session?.cancel(this.#id)
  }

  constructor(socket: Socket, server: JsonServer) {
    this.#socket = socket
    this.#server = server
    this.#client = clientOf(socket)
  }

  /** Wraps a callback so that an exception closes this connection only. */
  #guard<Args extends unknown[]>(callback: (...args: Args) => void): (...args: Args) => void {
    return guard(callback, () => this.onFailure())
  }

  closeIfIdle(): void {
    if (this.#request === null && this.#bytes === 0) this.#leave()
  }

  #leave(): void {
    this.#server.connections.delete(this)
    this.#stopWaiting()
    leave(this.#socket.off('data', this.#onData).off('end', this.#onHalfClose))
  }

  begin(): void {
    this.#server.connections.add(this)
    this.#socket.on('data', this.#onData).on('end', this.#onHalfClose).on('close', this.#onClose)
  }

  // ---- from the client ----

  /** Begins the next request, if it is whole. */
  #next(): void {
    if (this.#bytes === 0) return
    const read = this.#bytes < this.#wanted ? this.#wanted : readPlain(this.#read())
    if (read === null) this.#passOn()
    else if (typeof read === 'number') {
      this.#wanted = read
      if (this.#timer === null) this.#wait(WHOLE_MS, () => this.#passOn())
    } else {
      this.#stopWaiting()
      this.#begin(read)
    }
  }

  /** What has been read, in one piece. */
  #read(): Buffer {
    const [first = NOTHING] = this.#chunks
    const bytes = this.#chunks.length > 1 ? Buffer.concat(this.#chunks) : first
    this.#chunks = [bytes]
    return bytes
  }

  #wait(ms: number, late: () => void): void {
    this.#stopWaiting()
    this.#timer = setTimeout(this.#guard(late), ms)
  }

  #stopWaiting(): void {
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timer = null
  }

  /** Leaves the connection, with what has been read, to the relay. */
  #passOn(): void {
    this.#isPassedOn = true
    this.#stopWaiting()
    const socket = this.#socket
    socket.pause()
    socket.off('data', this.#onData).off('end', this.#onHalfClose).off('close', this.#onClose)
    this.#server.connections.delete(this)
    this.#server.ways.relay(socket, this.#read())
  }

  // ---- to the cluster ----

  #begin(request: PlainRequest): void {
    const rest = this.#read().subarray(request.bytes.length)
    this.#chunks = rest.length > 0 ? [rest] : []
    this.#bytes = rest.length
    this.#wanted = 1
    this.#request = request
    this.#age = new RequestAge()
    this.#giveUpAt = Date.now() + TRY_MS
    this.#call(request)
  }

  #call(request: PlainRequest): void {
    const { here, elsewhere } = this.#server.ways
    const cluster = request.isHere ? here : elsewhere
    const session = cluster.isFull ? null : cluster.session()
    if (session !== null) {
      this.#start(session, request)
      return
    }
    // What takes none may answer all the same, and nobody should wait for that.
    const giveUpAt = cluster.hasSessions ? this.#giveUpAt : Date.now()
    const wish = { giveUpAt, signal: this.#closed.signal }
    const start = this.#guard((opened: Session) => this.#start(opened, request))
    // Without a session, relay the request, so that the client gets the cluster's own error.
    const passOn = this.#guard(() => {
      if (this.#socket.destroyed) return
      this.#request = null
      this.#chunks.unshift(this.#withAge(request))
      this.#passOn()
    })
    cluster
      .room()
      .then(() => cluster.withSession(this.#callerOf(request), wish, start))
      .catch(passOn)
  }

  #callerOf({ token }: PlainRequest): Caller {
    return { client: this.#client, token: () => token }
  }

  /** The request as it came. One with a name that has been sent before says how long ago. */
  #withAge({ bytes, requestId }: PlainRequest): Buffer {
    const ageMs = this.#age.onSend()
    if (requestId === null || ageMs === 0) return bytes
    const at = bytes.indexOf('\n') + 1
    const header = Buffer.from(`Quorate-Request-Age: ${ageMs}\r\n`)
    return Buffer.concat([bytes.subarray(0, at), header, bytes.subarray(at)])
  }

  #start(session: Session, request: PlainRequest): void {
    const { method, body, requestId, minRevision } = request
    const ageMs = this.#age.onSend()
    this.#session = session
    this.#id = session.call(
      {
        method,
        request: body,
        json: true,
        ...(requestId !== null && { requestId, ageMs }),
        ...(minRevision > 0 && { minRevision }),
      },
      this.#callerOf(request),
      this,
    )
  }

  // ---- from the cluster ----

  onFailure(): void {
    this.#socket.destroy()
  }

  onTiming(timing: string): void {
    this.#timing = timing
  }

  onMessage(message: Uint8Array, isWhole: boolean): void {
    if (isWhole && !this.#isChunked) {
      this.#message = message
      return
    }
    const [session, id] = [this.#session, this.#id]
    const socket = this.#socket
    if (!this.#isChunked) socket.write(`${this.#headOf(OK)}Transfer-Encoding: chunked\r\n\r\n`)
    this.#isChunked = true
    socket.write(`${message.length.toString(16)}\r\n`)
    socket.write(message)
    socket.write('\r\n', () => session?.taken(id, message.length))
  }

  onEnd(status: Status, isUnknown: boolean): void {
    const socket = this.#socket
    if (!this.#isChunked) {
      const isRefused = status.code !== Code.OK
      const isStream = this.#request?.method === RPCS.LeaseKeepAlive.id
      const body = isRefused
        ? Buffer.from(isStream ? streamError(status) : refusal(status))
        : this.#message
      const head = this.#headOf(status, isUnknown)
      socket.write(withHead(`${head}Content-Length: ${body.length}\r\n\r\n`, body))
    } else if (status.code === Code.OK) socket.write('0\r\n\r\n')
    else {
      // No client can take what it has for the whole.
      socket.destroy()
      return
    }
    this.#answered()
  }

  onCut(isUndone: boolean): void {
    const request = this.#request
    this.#session = null
    // A write with a name is done once, however often it is asked for. To name all of them would
    // cost members a seventh of what a put costs.
    const mayAskAgain = isUndone || !request?.writes || request.requestId !== null
    if (request !== null && !this.#isChunked && mayAskAgain && Date.now() < this.#giveUpAt)
      this.#call(request)
    // As where an etcd dies: its client can't know what was done.
    else this.#socket.destroy()
  }

  #headOf({ code, text }: Status, isUnknown = false): string {
    const timing = this.#timing
    const lines = [
      code === Code.OK ? OF_CALLS : '',
      timing === '' ? '' : `server-timing: ${timing}\r\n`,
      this.#isLast ? 'Connection: close\r\n' : '',
    ]
    if (code !== Code.OK) {
      const id = /^trace;desc=(\w+)/.exec(timing)?.[1]
      const outcome = isUnknown ? 'unknown' : DONE.test(text) ? 'done' : null
      if (id !== undefined) lines.push(`quorate-trace-id: ${id}\r\n`)
      if (outcome !== null) lines.push(`quorate-outcome: ${outcome}\r\n`)
      if (code === Code.Unauthenticated)
        lines.push(`www-authenticate: ${text.replace(/[^\x20-\x7e]/g, '?')}\r\n`)
    }
    const status = httpStatus(code)
    return `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}\r\n${HEADERS}${lines.join('')}`
  }

  get #isLast(): boolean {
    return this.#request?.isLast === true || this.#server.isDraining
  }

  #answered(): void {
    const isLast = this.#isLast
    this.#request = null
    this.#session = null
    this.#isChunked = false
    this.#message = NOTHING
    this.#timing = ''
    const socket = this.#socket
    if (isLast) {
      this.#leave()
      return
    }
    this.#stopWaiting()
    // Who does not take his answers gets no more of them.
    if (socket.writableNeedDrain)
      socket.once(
        'drain',
        this.#guard(() => this.#goOn()),
      )
    else this.#goOn()
  }

  #goOn(): void {
    const socket = this.#socket
    if (socket.isPaused()) socket.resume()
    this.#next()
    if (socket.readableEnded && this.#request === null && !this.#isPassedOn) this.#onHalfClose()
  }
}

/** As etcd's gateway writes it. */
function refusal({ code, text }: Status): string {
  return JSON.stringify({ error: text, code, message: text })
}

function withHead(head: string, body: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(head.length + body.length)
  bytes.write(head, 'latin1')
  bytes.set(body, head.length)
  return bytes
}
