/** Passes one call of a session to the service layer, and sends the result. */

import { Code, Errors, EtcdError, unknownOutcome } from '../../errors/index.ts'
import type { Rpc } from '../../etcd/generated/rpcs.ts'
import type { CallContext } from '../context/context.ts'
import { JSON_ENCODING } from '../gateway/json.ts'
import { type ResponseStream, streamOfOne } from '../service/responses.ts'
import type { ServiceEnv } from '../service/service.ts'
import { openStream, unary } from '../service/service.ts'
import { PROTOBUF_ENCODING } from './protobuf.ts'
import type { SessionCall } from './session-call.ts'

/** Resolves when the call has ended. Rejects with the error that the caller must receive. */
export async function serveCall(
  rpc: Rpc,
  call: SessionCall,
  context: CallContext<ServiceEnv>,
): Promise<void> {
  if (call.isJSON && rpc.member === null)
    throw new EtcdError(
      Code.Unimplemented,
      'quorate: this method does not support JSON in a session. Use protobuf',
    )
  if (rpc.responseStream && !call.isJSON) {
    const requests = call.requests ?? streamOfOne(call.takeRequest(rpc))
    return sendStream(openStream(rpc, requests, context), call)
  }
  const encoding = call.isJSON ? JSON_ENCODING : PROTOBUF_ENCODING
  const { body, onDelivery } = await unary(rpc, call.takeRequest(rpc), context, encoding)
  if (body instanceof Uint8Array && !call.canBuffer(body)) {
    onDelivery?.(false)
    throw rpc.write ? unknownOutcome(Errors.tooManyRequests()) : Errors.tooManyRequests()
  }
  onDelivery?.(!call.isEnded)
  if (body instanceof ReadableStream) await sendLarge(body, call, rpc.write)
  else call.finish(body)
}

async function sendStream(responses: ResponseStream, call: SessionCall): Promise<void> {
  // If the stream times out or is evicted, fail the call even if it is blocked on flow control.
  responses.call.onAbort((error) => call.fail(error))
  for await (const batch of responses) await call.send(batch)
  call.finish()
}

async function sendLarge(
  body: ReadableStream<Uint8Array>,
  call: SessionCall,
  isWrite: boolean,
): Promise<void> {
  try {
    for await (const chunk of body) {
      await call.send([chunk], true)
      if (call.isEnded) return
    }
    call.finish()
  } catch (e) {
    const error = e instanceof EtcdError ? e : new EtcdError(Code.Unavailable, `quorate: ${e}`)
    // The response is incomplete, but a write was applied, so the error must not imply that it
    // failed.
    throw isWrite ? unknownOutcome(error) : error
  }
}
