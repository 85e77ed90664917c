/** Serves streaming RPCs over WebSocket: `/v3/watch` and `/v3/lease/keepalive`. */

import { closeCode, closeReason, streamError } from '../../base/status.ts'
import { Code, Errors, type EtcdError, invalidArgument } from '../../errors/index.ts'
import { accountForMethod } from '../../etcd/call-account.ts'
import type { Rpc } from '../../etcd/generated/rpcs.ts'
import { RPCS } from '../../etcd/generated/rpcs.ts'
import type { WatchEncoding } from '../../etcd/watch.ts'
import { KEEPALIVE_SOCKET_BYTES, SOCKET_IDLE_BYTES, SOCKET_POLL_MS } from '../../limits.ts'
import type { Reservation } from '../../ports.ts'
import { frame, framedMessages } from '../../proto/frames.ts'
import { checkEncoded } from '../../proto/json/encoded.ts'
import { JsonRequestStream } from '../../proto/json/request-stream.ts'
import { callerAccount } from '../context/caller-account.ts'
import type { CallContext } from '../context/context.ts'
import type { MemberSocket } from '../context/contract.ts'
import type { GatewayEnv, RequestContext } from '../http/request-context.ts'
import { callContext } from '../http/request-context.ts'
import { socketResponse } from '../http/response.ts'
import { parseQuery } from '../http/target.ts'
import { toEtcdError } from '../logging/log.ts'
import { checkCredentials } from '../service/members.ts'
import { MessageQueue } from '../service/message-queue.ts'
import type { ResponseStream } from '../service/responses.ts'
import { openStream } from '../service/service.ts'
import { openDirectWatch } from '../service/watch.ts'
import { pause } from '../transport/pause.ts'
import { convertFairly } from './fair-time.ts'
import { resultLineInSlices } from './json.ts'

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/**
 * Returns a socket that connects the client directly to a member, unless the edge has to check its
 * requests. The gRPC proxy sets `?encoding=protobuf`, which selects gRPC's framing instead of JSON.
 */
export async function watchSocket(http: RequestContext<GatewayEnv>): Promise<Response> {
  const encoding = parseQuery(http.request.url).get('encoding') ?? 'json'
  if (encoding !== 'json' && encoding !== 'protobuf')
    throw invalidArgument('encoding must be "json" or "protobuf"')
  if (http.ports.checksWatches) return relayedSocket(RPCS.Watch, http, encoding)
  const socket = await openDirectWatch(await callContext(http, true), encoding)
  return socketResponse(socket as WebSocket, http.headers)
}

/** Accepts a socket that carries one keepalive stream. Each response is a text message. */
export function keepAliveSocket(http: RequestContext<GatewayEnv>): Promise<Response> {
  return relayedSocket(RPCS.LeaseKeepAlive, http, 'json')
}

/** Accepts a socket that ends at the edge, and passes its messages to the service layer. */
async function relayedSocket(
  rpc: Rpc,
  http: RequestContext<GatewayEnv>,
  encoding: WatchEncoding,
): Promise<Response> {
  const context = await callContext(http, true)
  await checkCredentials(context)
  const account = accountForMethod(callerAccount(context, context.options), rpc.member)
  const stream = new SocketStream(rpc, { ...context, account }, encoding)
  const { 0: client, 1: server } = new WebSocketPair()
  server.binaryType = 'arraybuffer'
  server.accept()
  server.addEventListener('message', ({ data }) => {
    // Reply as a member's socket does, unless the client has stopped reading.
    if (data !== 'ping' || rpc !== RPCS.Watch) stream.onMessage(data as string | ArrayBuffer)
    else if (server.readyState === WebSocket.OPEN && !isBacklogged(server)) server.send('pong')
  })
  server.addEventListener('close', () => stream.cancel())
  server.addEventListener('error', () => stream.cancel())
  void stream.sendResponses(server)
  return socketResponse(client, http.headers)
}

function isBacklogged(socket: Pick<MemberSocket, 'send' | 'bufferedAmount'>): boolean {
  return (socket.bufferedAmount ?? 0) > SOCKET_IDLE_BYTES
}

/** A stream whose requests and responses are messages on a WebSocket. */
export class SocketStream {
  readonly #rpc: Rpc
  readonly #encoding: WatchEncoding
  /** As in etcd's gateway, a request may span several messages. */
  readonly #parser: JsonRequestStream
  readonly #incomplete: Reservation
  readonly #requests: MessageQueue
  readonly #responses: ResponseStream

  /** Throws an EtcdError if the caller is over its memory budget. */
  constructor(rpc: Rpc, context: CallContext<GatewayEnv>, encoding: WatchEncoding = 'json') {
    this.#encoding = encoding
    this.#rpc = rpc
    this.#parser = new JsonRequestStream(
      rpc.request,
      KEEPALIVE_SOCKET_BYTES,
      Errors.tooManyRequests,
    )
    this.#requests = new MessageQueue(context, (error) => this.#responses.call.abort(error))
    this.#incomplete = context.memory.open(context.account, () => {
      this.#parser.clear()
      this.#requests.end(Errors.tooManyRequests())
    })
    // The socket's events report a disconnect. The upgrade request's signal does not.
    this.#responses = openStream(rpc, this.#requests, { ...context, signal: undefined })
    this.#responses.call.onAbort((error) => this.#requests.abort(error))
  }

  onMessage(data: string | ArrayBuffer): void {
    try {
      const bytes = typeof data === 'string' ? encoder.encode(data) : new Uint8Array(data)
      if (bytes.length > KEEPALIVE_SOCKET_BYTES) throw Errors.tooManyRequests()
      const requests = this.#encoding === 'json' ? this.#parser.take(bytes) : this.#unframe(bytes)
      for (const request of requests) if (!this.#requests.push(request.slice())) return
      if (!this.#incomplete.tryResize(this.#parser.waiting)) throw Errors.tooManyRequests()
    } catch (e) {
      this.#parser.clear()
      this.#requests.end(e)
    }
  }

  *#unframe(bytes: Uint8Array): Generator<Uint8Array> {
    for (const request of framedMessages(bytes)) {
      checkEncoded(this.#rpc.request, request)
      yield request
    }
  }

  /** Call this when the client has disconnected. */
  cancel(): void {
    this.#responses.call.abort(Errors.canceled())
  }

  /** Sends responses until the stream ends. An error is the last message. Never rejects. */
  async sendResponses(socket: Pick<MemberSocket, 'send' | 'close' | 'bufferedAmount'>) {
    const { signal, context } = this.#responses.call
    const inFlight = context.memory.open(context.account)
    try {
      for await (const batch of this.#responses)
        for (const response of batch) {
          socket.send(await this.#encode(response, inFlight))
          while (isBacklogged(socket)) {
            inFlight.resize(socket.bufferedAmount ?? 0)
            await pause(SOCKET_POLL_MS, signal)
          }
          inFlight.release()
        }
    } catch (e) {
      inFlight.release()
      this.#close(socket, toEtcdError(e, context.trace))
    }
  }

  async #encode(response: Uint8Array, memory: Reservation): Promise<string | Uint8Array> {
    if (this.#encoding === 'protobuf') return frame(response)
    const { signal, context } = this.#responses.call
    const conversion = resultLineInSlices(this.#rpc, response, memory)
    return decoder.decode(await convertFairly(conversion, context.account, signal)).trimEnd()
  }

  #close(socket: Pick<MemberSocket, 'send' | 'close'>, error: EtcdError): void {
    this.#incomplete.release()
    this.#requests.abort(error)
    try {
      if (error.code !== Code.Canceled) socket.send(streamError(error).trimEnd())
      socket.close(closeCode(error), closeReason(error))
    } catch {
      // The client closed it first.
    }
  }
}
