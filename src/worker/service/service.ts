/**
 * The service layer: etcd's RPCs over protobuf messages, independent of HTTP. The adapters
 * (gateway/, session/, binding/) build a CallContext, call `unary` or `openStream`, and frame the
 * result. They pass only well-formed messages.
 *
 * Most RPCs are forwarded to the member method that proto/services.proto names. The others need a
 * handler in one of the two tables below, and the compiler reports a missing one.
 */

import type { RPCS, Rpc, RpcName } from '../../etcd/generated/rpcs.ts'
import { checkMessageSize } from '../../etcd/rpcs.ts'
import type { CallContext } from '../context/context.ts'
import { createApiKey } from './api-keys.ts'
import type { AuthEnv } from './authenticate.ts'
import { authenticate } from './authenticate.ts'
import { campaign, leader, observe, proclaim, resign } from './concurrency/election.ts'
import { withClient } from './concurrency/handler.ts'
import { lock, unlock } from './concurrency/lock.ts'
import { forward, increment } from './forward.ts'
import { keepAlive } from './keepalive.ts'
import type { ResponseEncoding } from './paging.ts'
import type { EncodedResponse, MessageStream, UnaryResponse } from './responses.ts'
import { ResponseStream } from './responses.ts'
import { RunningCall } from './running-call.ts'
import { setCacheLifetime, settle } from './settle.ts'
import { snapshot } from './snapshot.ts'
import { watch } from './watch.ts'

/** The configuration that the handlers read. */
export type ServiceEnv = AuthEnv

type NamesOf<Shape> = Extract<(typeof RPCS)[RpcName], Shape>['name']
type UnaryName = NamesOf<{ member: null; responseStream: false }>
type StreamName = NamesOf<{ responseStream: true }>

type UnaryHandler = (request: Uint8Array, call: RunningCall<ServiceEnv>) => Promise<UnaryResponse>
type StreamHandler = (requests: MessageStream, call: RunningCall<ServiceEnv>) => MessageStream

const UNARY_HANDLERS: Readonly<Record<UnaryName, UnaryHandler>> = {
  ApiKeyCreate: createApiKey,
  Authenticate: authenticate,
  Increment: increment,
  Lock: withClient(lock),
  Unlock: withClient(unlock),
  Campaign: withClient(campaign),
  Proclaim: withClient(proclaim),
  Leader: withClient(leader),
  Resign: withClient(resign),
  Settle: settle,
  SetCacheLifetime: setCacheLifetime,
}

const STREAM_HANDLERS: Readonly<Record<StreamName, StreamHandler>> = {
  // WebSocket and gRPC watches skip this relay: see `openDirectWatch`.
  Watch: watch,
  LeaseKeepAlive: keepAlive,
  Observe: observe,
  Snapshot: snapshot,
}

/** Whether `unary` can serve an RPC. That includes a keepalive with a single request. */
export function isUnary(rpc: Rpc): boolean {
  return rpc.member !== null || !rpc.responseStream
}

/**
 * Runs an RPC with one request and one response, which is encoded with `encoding`. Rejects with an
 * EtcdError, or with an UnknownOutcome if a write may have been applied.
 */
export async function unary(
  rpc: Rpc,
  request: Uint8Array,
  context: CallContext<ServiceEnv>,
  encoding: ResponseEncoding,
): Promise<EncodedResponse> {
  checkMessageSize(request)
  if (rpc.member !== null) return forward(rpc, rpc.member, request, context, encoding)
  const call = new RunningCall(context, request.length)
  try {
    const { message, onDelivery } = await UNARY_HANDLERS[rpc.name as UnaryName](request, call)
    return { body: encoding.whole(rpc, message), length: null, onDelivery }
  } finally {
    call.close()
  }
}

/**
 * Starts an RPC that streams its responses. The first batch arrives when the stream is established,
 * and may be empty. The stream reports failures as EtcdErrors. If the caller is over its memory
 * budget, this function throws an EtcdError instead of returning a stream.
 */
export function openStream(
  rpc: Rpc,
  requests: MessageStream,
  context: CallContext<ServiceEnv>,
): ResponseStream {
  const call = new RunningCall(context)
  return new ResponseStream(STREAM_HANDLERS[rpc.name as StreamName](requests, call), call)
}
