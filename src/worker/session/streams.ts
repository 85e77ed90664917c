/** Streams of a session: watches, keepalives, the leaders of an election, snapshots. */
import { Code, type ErrorFields, Errors, EtcdError } from '../../errors.ts'
import { decodeLeaseKeepAlive } from '../../etcd/convert.ts'
import { receivable } from '../../etcd/rpcs.ts'
import { watchRequestJSON } from '../../etcd/watch.ts'
import {
  SESSION_KEEPALIVES,
  SNAPSHOT_BLOB_BYTES,
  WATCH_ACK_BYTES,
  WATCH_EDGE_BYTES,
} from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import { checkEncoded } from '../../proto/json/encoded.ts'
import { type MessageName, readJSON } from '../../proto/json/protojson.ts'
import { ReverseWriter } from '../../proto/wire.ts'
import type { LeaseId } from '../../types.ts'
import { ETCD_STORAGE_VERSION } from '../../version.ts'
import {
  type EdgePorts,
  type MemberClient,
  type MemberSocket,
  Method,
  type RequestContext,
} from '../context/contract.ts'
import type { CallOptions } from '../http/headers.ts'
import { openBackup } from '../service/backup.ts'
import type { Client } from '../service/concurrency/client.ts'
import { observe } from '../service/concurrency/election.ts'
import { ask, callOf, errorOf } from '../service/members.ts'
import { ClientAcks } from '../transport/client-acks.ts'
import type { OpenCall, StreamRequest } from './open-call.ts'

const { Keepalives } = quorate.member
const encoder = new TextEncoder()
const NOTHING = new Uint8Array(0)
/** How a member's message, and a line of a stream, begin: an answer, or why the stream ends. */
const RESULT = encoder.encode('{"result":')
const ERROR = '{"error":'

/** The message in a line of a stream. */
function messageIn(name: MessageName, line: Uint8Array): Uint8Array {
  return readJSON(name, line, RESULT.length)?.message ?? NOTHING
}

function check(name: MessageName, message: Uint8Array): void {
  receivable(message)
  checkEncoded(name, message)
}

/**
 * Watches at a member, over a socket of the edge's own. The member says everything in JSON, and
 * sends no more than a window ahead of what the caller has taken. Resolves when the stream has
 * begun.
 */
export async function watch<E>(
  call: OpenCall,
  first: StreamRequest,
  context: RequestContext<E>,
  ports: EdgePorts<E>,
  { requireLeader, token, verified, closed }: CallOptions,
): Promise<void> {
  check('WatchRequest', first.message)
  const who = { requireLeader, token, verified, closed }
  const socket = await ports.watch(context.target, context, {
    ...who,
    encoding: 'json',
    acks: true,
  })
  new SessionWatch(call, socket).begin(first)
}

/** Guards what the member has said and the caller has not been sent. */
class SessionWatch {
  readonly #call: OpenCall
  readonly #socket: MemberSocket
  readonly #acks: ClientAcks
  readonly #queue: Uint8Array[] = []
  #queued = 0
  #isSending = false

  constructor(call: OpenCall, socket: MemberSocket) {
    this.#call = call
    this.#socket = socket
    this.#acks = new ClientAcks((message) => this.#send(message))
  }

  begin(first: StreamRequest): void {
    const socket = this.#socket
    const cut = (): void => this.#end(Errors.stopped())
    socket.addEventListener('message', ({ data }) => {
      this.#onMessage(data).catch((e: unknown) => this.#call.fail(e))
    })
    socket.addEventListener('close', cut)
    socket.addEventListener('error', cut)
    socket.accept()
    const { signal } = this.#call
    if (signal.aborted) this.#close()
    else signal.addEventListener('abort', () => this.#close(), { once: true })
    this.#request(first)
    this.#call.onRequest((request) => this.#request(request))
  }

  #request({ message }: StreamRequest): void {
    if (message.length === 0) return
    check('WatchRequest', message)
    this.#send(watchRequestJSON(message))
  }

  #send(data: string | Uint8Array): void {
    try {
      this.#socket.send(data)
    } catch (e) {
      // Else the socket is closed, and the event that says so is on its way.
      this.#end(e instanceof EtcdError ? e : Errors.stopped())
    }
  }

  async #onMessage(data: unknown): Promise<void> {
    if (typeof data !== 'string' || this.#call.isOver) return
    if (data.startsWith(ERROR)) {
      const { code, message, reason } = (JSON.parse(data) as { error: ErrorFields }).error
      this.#end(new EtcdError(code, message, reason))
      return
    }
    const line = encoder.encode(data)
    this.#queue.push(line)
    this.#queued += line.length
    // The member went on although it had heard how much was taken.
    if (this.#queued - line.length > WATCH_EDGE_BYTES) this.#end(Errors.tooManyRequests())
    else await this.#sent()
  }

  /** Sends what has come, as the caller takes it. */
  async #sent(): Promise<void> {
    if (this.#isSending) return
    this.#isSending = true
    for (let line = this.#queue.shift(); line !== undefined; line = this.#queue.shift()) {
      await this.#call.say(messageIn('WatchResponse', line))
      if (this.#call.isOver) return
      this.#queued -= line.length
      this.#acks.add(line.length)
      this.#acks.tell(this.#queue.length === 0 ? 1 : WATCH_ACK_BYTES)
    }
    this.#isSending = false
  }

  #end(error: EtcdError): void {
    this.#call.refuse(error)
    this.#close()
  }

  #close(): void {
    this.#queue.length = 0
    try {
      this.#socket.close(1000, 'done')
    } catch {
      // The other side has closed it.
    }
  }
}

/**
 * Keepalives: the requests of one message are asked together, and answered when their answers are
 * there. The first refusal ends the stream, as in etcd.
 */
export function keepAlive(
  call: OpenCall,
  first: StreamRequest,
  client: MemberClient,
  options: CallOptions,
): void {
  // IDs rather than requests: a request is a view that keeps its whole WebSocket message in memory.
  const queue: LeaseId[] = []
  let asked = 0
  let last = false
  let isLeaving = false
  const renewal = async (method: Method, body: Uint8Array): Promise<Uint8Array> => {
    const answer = await ask(client, callOf(method, body, false, options), false)
    const error = errorOf(answer)
    if (error !== null) throw error
    return answer.body ?? NOTHING
  }
  const renew = async (requests: readonly Uint8Array[]): Promise<void> => {
    asked += requests.length
    const answers =
      (await renewedTogether(requests, renewal)) ??
      requests.map((request) => renewal(Method.LEASE_KEEP_ALIVE, request))
    // Responses that are ready at the same time are sent in one message.
    await Promise.all(answers.map(async (answer) => call.say(await answer)))
    asked -= requests.length
    next()
  }
  const next = (): void => {
    isLeaving = false
    const requests = call.isOver ? [] : queue.splice(0, SESSION_KEEPALIVES - asked).map(keepAliveOf)
    if (requests.length > 0) renew(requests).catch((e: unknown) => call.fail(e))
    else if (last && asked === 0 && queue.length === 0) call.finish()
  }
  const take = ({ message, last: isLast }: StreamRequest): void => {
    if (message.length > 0) {
      check('LeaseKeepAliveRequest', message)
      queue.push(decodeLeaseKeepAlive(message))
    }
    if (queue.length > MOST_WAITING) throw Errors.tooManyRequests()
    last ||= isLast
    // The other requests of the same message come in this very event.
    if (!isLeaving) queueMicrotask(next)
    isLeaving = true
  }
  take(first)
  call.onRequest(take)
}

/**
 * The answers to some keepalives, by one call to the member. Null: each is to be asked by itself,
 * since one of them is refused, or the member's code is older.
 */
async function renewedTogether(
  requests: readonly Uint8Array[],
  renewal: (method: Method, body: Uint8Array) => Promise<Uint8Array>,
): Promise<readonly Uint8Array[] | null> {
  if (requests.length < 2) return null
  try {
    const body = Keepalives.encode({ messages: [...requests] }).finish()
    return Keepalives.decode(await renewal(Method.LEASE_KEEP_ALIVES, body)).messages
  } catch (e) {
    if (!(e instanceof EtcdError) || !SINGLY.includes(e.code)) throw e
    return null
  }
}

const SINGLY: readonly Code[] = [Code.Unimplemented, Code.PermissionDenied]

/** Keepalives that may wait on one stream: about 3 MB. A client renews all its leases at once. */
const MOST_WAITING = 100_000

/** Encodes a LeaseKeepAliveRequest. */
function keepAliveOf(id: LeaseId): Uint8Array {
  const w = new ReverseWriter(16)
  w.bigint(1, id)
  return w.finish()
}

/**
 * The leaders of an election, until the caller leaves. `told`: the KeyValue that it has heard last;
 * empty: none.
 */
export async function observeLeaders<E>(
  call: OpenCall,
  message: Uint8Array,
  told: Uint8Array,
  client: Client<E>,
): Promise<void> {
  try {
    check('LeaderRequest', message)
    check('KeyValue', told)
    for await (const line of observe(client, message, told)) {
      await call.say(messageIn('LeaderResponse', encoder.encode(line)))
      if (call.isOver) return
    }
    call.finish()
  } finally {
    client.close()
  }
}

/** A snapshot in etcd's form: the database in blobs, then its SHA-256. */
export async function snapshot(
  call: OpenCall,
  message: Uint8Array,
  client: MemberClient,
  options: CallOptions,
): Promise<void> {
  check('SnapshotRequest', message)
  const backup = await openBackup(client, options)
  let left = backup.databaseBytes
  for await (const blob of backup.pieces(SNAPSHOT_BLOB_BYTES)) {
    left = Math.max(0, left - blob.length)
    const w = new ReverseWriter(blob.length + 32)
    w.string(4, ETCD_STORAGE_VERSION)
    w.bytes(3, blob)
    w.number(2, left)
    await call.say(w.finish())
    if (call.isOver) return
  }
  call.finish()
}
