/** A client's gRPC call, carried to the cluster and back: bytes of both sides pass as they are. */
import { randomBytes } from 'node:crypto'
import type { Again, Next } from './again.ts'
import { authenticate } from './authenticate.ts'
import type { GrpcCall } from './call.ts'
import type { Cluster } from './cluster.ts'
import { guard } from './guard.ts'
import type { LeaderMonitors } from './leader-monitor.ts'
import type { Way } from './methods.ts'
import { RangeChunks, refusalOfStream } from './range-stream.ts'
import { RequestAge } from './request-age.ts'
import type { Handler } from './server.ts'
import type { Caller, Listener, Request, Session } from './session.ts'
import { CALLS } from './slots.ts'
import { Code, OK, STOPPED, type Status, StatusError } from './status.ts'
import { unreachable } from './upstream.ts'

/** For how long a call without a timeout of its own is tried: as long as etcd tries a write. */
const TRY_MS = 7000
const NOTHING = new Uint8Array(0)
const ID_BYTES = 16

/** `invalid auth token`, and `revision of auth store is old`. */
const OF_TOKENS: ReadonlySet<number> = new Set([Code.Unauthenticated, Code.InvalidArgument])

/** A cluster, and the monitors of its leader. */
export interface Backend {
  readonly cluster: Cluster
  readonly monitors: LeaderMonitors
}

/** What is known of those who call. */
export interface Callers {
  /** The sessions that carry a call: whom they are opened for is up to its headers. */
  readonly backendOf: (call: GrpcCall) => Backend
  /** Whose it is, as the cluster is to be told when the call begins; empty: nobody's. */
  readonly tokenOf: (call: GrpcCall) => string
}

export function forward({ backendOf, tokenOf }: Callers, way: Way): Handler {
  const kind = way.isDuplex ? 'duplex' : way.answers === 'one' ? 'unary' : 'server-stream'
  return (call) => {
    const backend = backendOf(call)
    const caller = { client: call.client, token: () => tokenOf(call) }
    const forwarding = new Forwarding(call, backend, caller, way)
    const release = CALLS.take(call.client)
    call.serve({
      kind,
      // A snapshot ends by itself.
      isOpenEnded: way.waits === true && !way.alone,
      onMessage: (message) => {
        forwarding.request(message)
        waitForRoom(call, backend.cluster)
      },
      onHalfClose: () => forwarding.halfClose(),
      onClose: () => {
        release()
        forwarding.close()
      },
    })
    forwarding.monitorLeader()
    waitForRoom(call, backend.cluster)
  }
}

/** Reads nothing more of a client while the cluster takes less than comes. */
function waitForRoom(call: GrpcCall, cluster: Cluster): void {
  if (!call.isOver && cluster.isFull) call.pauseUntil(cluster.room())
}

/** `Auth/Authenticate`. */
export function logIn({ backendOf }: Callers): Handler {
  return (call) => {
    const onMessage = (message: Buffer): void => {
      authenticate(backendOf(call).cluster.link, call.client, message, call.signal)
        .then(guard((answer) => call.answer(answer), call.fail))
        .catch((error: unknown) => call.fail(statusOf(error)))
    }
    call.serve({ kind: 'unary', onMessage, onClose: CALLS.take(call.client) })
  }
}

function statusOf(error: unknown): Status {
  return error instanceof StatusError ? error.status : unreachable(error)
}

/** Bytes that nobody has had: to draw them for each request costs as much as for many. */
let random = randomBytes(0)

function newRequestId(): Buffer {
  if (random.length === 0) random = randomBytes(256 * ID_BYTES)
  const id = random.subarray(0, ID_BYTES)
  random = random.subarray(ID_BYTES)
  return id
}

/** Guards where one call is: not begun, waiting for a session, or in one. */
class Forwarding implements Listener {
  readonly #call: GrpcCall
  readonly #cluster: Cluster
  readonly #way: Way
  readonly #caller: Caller
  readonly #monitors: LeaderMonitors
  #unsubscribe: (() => void) | null = null
  #request: Request | null = null
  readonly #age = new RequestAge()
  #giveUpAt = 0
  #session: Session | null = null
  #id = 0
  /** Requests of a stream that came before it was in a session. */
  #waiting: { readonly message: Uint8Array; readonly last: boolean }[] = []
  /** Of a message that has not come whole. */
  #pieces: Uint8Array[] = []
  #chunks: RangeChunks | null = null
  readonly #again: Again | null
  #isHalfClosed = false
  /** It goes on in another session than the one it began in. */
  #isResumed = false

  constructor(call: GrpcCall, { cluster, monitors }: Backend, caller: Caller, way: Way) {
    this.#call = call
    this.#cluster = cluster
    this.#way = way
    this.#caller = caller
    this.#monitors = monitors
    this.#again = way.again?.() ?? null
  }

  // ---- from the client ----

  request(received: Uint8Array): void {
    const message = this.#again?.onRequest(received) ?? received
    if (this.#request !== null) {
      this.#more(message, false)
      return
    }
    const { method, answers, waits } = this.#way
    const { timeoutMs, headers } = this.#call
    if (answers === 'chunks') {
      const refusal = refusalOfStream(message)
      if (refusal !== null) {
        this.#call.end(refusal)
        return
      }
      this.#chunks = new RangeChunks()
    }
    this.#giveUpAt = Date.now() + (timeoutMs ?? TRY_MS)
    this.#request = {
      method,
      request: message,
      // The same on every try, so that a write is done once.
      ...(answers === 'one' && { requestId: newRequestId() }),
      ...(timeoutMs !== null && !waits && { timeoutMs: Math.ceil(timeoutMs) }),
      ...(headers.hasleader === 'true' && { requireLeader: true }),
    }
    if (this.#way.endless) {
      // The member itself ends a watch stream that requires a leader.
      this.#unsubscribe?.()
      this.#unsubscribe = null
    }
    this.#begin(this.#request)
  }

  halfClose(): void {
    this.#isHalfClosed = true
    if (this.#request !== null) this.#more(NOTHING, true)
    // A stream of keepalives ends with its requests, one of watches when the client leaves.
    else if (!this.#way.endless) this.#call.end()
  }

  close(): void {
    this.#unsubscribe?.()
    this.#session?.cancel(this.#id)
  }

  /** Ends a stream with the metadata `hasleader` when the leader is lost, even if it is idle. */
  monitorLeader(): void {
    const call = this.#call
    if (call.isOver || call.headers.hasleader !== 'true' || this.#again === null) return
    const subscriber = { caller: this.#caller, onNoLeader: call.fail }
    this.#unsubscribe ??= this.#monitors.subscribe(subscriber)
  }

  #more(message: Uint8Array, last: boolean): void {
    if (this.#session === null) this.#waiting.push({ message, last })
    else this.#session.request(this.#id, message, last)
  }

  // ---- to the cluster ----

  #begin(request: Request): void {
    const call = this.#call
    if (call.isOver) return
    const { alone = false } = this.#way
    const session = alone ? null : this.#cluster.session()
    if (session !== null) {
      this.#start(session, request)
      return
    }
    const wish = { alone, giveUpAt: this.#giveUpAt, signal: call.signal }
    const start = guard((opened: Session) => this.#start(opened, request), call.fail)
    const begun = this.#cluster
      .withSession(this.#caller, wish, start)
      .catch(guard((error) => this.#end(statusOf(error)), call.fail))
    // Until then all that comes has to be kept.
    this.#call.pauseUntil(begun)
  }

  /**
   * A token counts when a stream begins, and may have ended since. Its client did not begin anew,
   * so it hears what makes it do that, with a new token.
   */
  #end(status: Status): void {
    this.#call.end(this.#isResumed && OF_TOKENS.has(status.code) ? STOPPED : status)
  }

  #start(session: Session, request: Request): void {
    this.#session = session
    const ageMs = this.#age.onSend()
    this.#id = session.call(ageMs > 0 ? { ...request, ageMs } : request, this.#caller, this)
    for (const { message, last } of this.#waiting.splice(0))
      session.request(this.#id, message, last)
  }

  // ---- from the cluster ----

  onMessage(bytes: Uint8Array, isWhole: boolean): void {
    const session = this.#session
    const id = this.#id
    const taken = () => session?.taken(id, bytes.length)
    if (this.#chunks !== null) {
      const chunk = this.#chunks.add(bytes)
      if (chunk === null) taken()
      else this.#call.send(chunk, taken)
      return
    }
    this.#pieces.push(bytes)
    // gRPC wants to know a message's length before its first byte, so it is kept until it is whole.
    if (!isWhole) taken()
    else if (this.#way.answers === 'stream') {
      const message = this.#joined()
      const told = this.#again === null ? message : this.#again.onAnswer(message)
      if (told === null) taken()
      else this.#call.send(told, taken)
      if (!this.#again?.isReady) return
      session?.cancel(id)
      this.onCut()
    }
  }

  onFailure(status: Status): void {
    this.#call.fail(status)
  }

  onDrain(): void {
    const asked = this.#again?.onDrain?.()
    if (asked !== undefined) this.#session?.request(this.#id, asked, false)
  }

  onEnd(status: Status): void {
    if (status.code !== Code.OK || this.#way.answers === 'stream') this.#end(status)
    else this.#call.answer(this.#chunks === null ? this.#joined() : this.#chunks.last())
  }

  onCut(): void {
    this.#session = null
    this.#pieces = []
    if (this.#chunks?.hasBegun === false) this.#chunks = new RangeChunks()
    const request = this.#request
    // It has waited for another caller, and not for the cluster.
    if (this.#way.waits) this.#giveUpAt = Date.now() + TRY_MS
    if (this.#again !== null) this.#goOn(this.#again.next())
    else if (
      request === null ||
      this.#way.answers === 'stream' ||
      this.#chunks?.hasBegun ||
      Date.now() > this.#giveUpAt
    )
      this.#call.end(STOPPED)
    else this.#begin(request)
  }

  /** Goes on with a stream in another session. */
  #goOn(next: Next | null): void {
    const [first, ...others] = next?.requests ?? []
    if (next === null) this.#call.end(STOPPED)
    else if (first !== undefined) {
      this.#giveUpAt = Date.now() + TRY_MS
      this.#isResumed = true
      this.#waiting = others.map((message) => ({ message, last: false }))
      if (this.#isHalfClosed) this.#waiting.push({ message: NOTHING, last: true })
      this.#begin({ ...this.#request, request: first, ...(next.told && { told: next.told }) })
    } else if (this.#isHalfClosed) this.#call.end(this.#way.endless ? STOPPED : OK)
    else {
      // The client's next request starts the call.
      this.#request = null
      this.monitorLeader()
    }
  }

  #joined(): Uint8Array {
    const pieces = this.#pieces
    this.#pieces = []
    return pieces.length === 1 && pieces[0] ? pieces[0] : Buffer.concat(pieces)
  }
}
