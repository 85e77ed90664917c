/**
 * Serves streaming RPCs over HTTP POST. The request body is a sequence of JSON documents, and the
 * response has one line per message. If an error occurs after the headers have been sent, it is
 * written as the last line.
 */

import { streamError } from '../../base/status.ts'
import { accountForMethod } from '../../etcd/call-account.ts'
import type { Rpc } from '../../etcd/generated/rpcs.ts'
import { checkMessageSize } from '../../etcd/rpcs.ts'
import { readJSON } from '../../proto/json/protojson.ts'
import type { CallContext } from '../context/context.ts'
import { readBody } from '../http/body.ts'
import type { GatewayEnv, RequestContext } from '../http/request-context.ts'
import { callContext } from '../http/request-context.ts'
import { rpcResponse, streamErrorResponse, streamResponse } from '../http/response.ts'
import { toEtcdError } from '../logging/log.ts'
import type { MessageStream, StreamBatch } from '../service/responses.ts'
import { type ResponseStream, streamOfOne } from '../service/responses.ts'
import { isUnary, openStream, unary } from '../service/service.ts'
import { convertFairly } from './fair-time.ts'
import { JSON_ENCODING, readRequest, resultLineInSlices } from './json.ts'
import { RequestBody } from './request-body.ts'

const encoder = new TextEncoder()
const SHORT_BODY_BYTES = 1024

/**
 * Serves a stream. Rejects with an EtcdError if the headers or the RPC's single request are
 * invalid.
 */
export async function postStream(rpc: Rpc, http: RequestContext<GatewayEnv>): Promise<Response> {
  const caller = await callContext(http)
  const context = { ...caller, account: accountForMethod(caller.account, rpc.member) }
  const request = rpc.requestStream ? null : await readRequest(rpc, http)
  try {
    if (request !== null) {
      checkMessageSize(request)
      return await respondWithLines(rpc, streamOfOne(request), context, () => {})
    }
    const isShort = Number(http.headers.get('content-length') ?? Infinity) <= SHORT_BODY_BYTES
    let { body } = http.request
    if (isShort && isUnary(rpc)) {
      // Most keepalive bodies contain a single request, so the response can skip chunked encoding.
      const json = await readBody(http)
      const only = onlyDocument(rpc, json, http)
      if (only !== null)
        return rpcResponse((await unary(rpc, only, context, JSON_ENCODING)).body as BodyInit)
      body = new Response(json as BodyInit).body
    }
    const requests = new RequestBody(rpc, body, context)
    return await respondWithLines(rpc, requests, context, () => requests.cancel())
  } catch (e) {
    return streamErrorResponse(toEtcdError(e, context.trace))
  }
}

/** Returns the request in `json`, or null unless there is exactly one. */
function onlyDocument(rpc: Rpc, json: Uint8Array, { trace }: RequestContext): Uint8Array | null {
  const read = readJSON(rpc.request, json, 0, trace)
  if (read === null) return null
  return json.subarray(read.next).every((byte) => byte <= 0x20) ? read.message : null
}

/**
 * Opens the stream and waits until it is established, so that an early error can set the HTTP
 * status. `onEnd` is called when the stream ends for any reason.
 */
async function respondWithLines(
  rpc: Rpc,
  requests: MessageStream,
  context: CallContext<GatewayEnv>,
  onEnd: () => void,
): Promise<Response> {
  try {
    const responses = openStream(rpc, requests, context)
    const first = await responses.next()
    if (!first.done) return streamResponse(toLineStream(rpc, first.value, responses, onEnd))
  } catch (e) {
    onEnd()
    throw e
  }
  onEnd()
  return rpcResponse('')
}

/**
 * Writes each response as a separate chunk, because some clients parse one chunk at a time. The
 * platform only pulls the next chunk after it has sent the previous one, which provides
 * backpressure.
 */
function toLineStream(
  rpc: Rpc,
  first: StreamBatch,
  responses: ResponseStream,
  onEnd: () => void,
): ReadableStream<Uint8Array> {
  const { memory, account, trace } = responses.call.context
  const { signal } = responses.call
  const lineInFlight = memory.open(account)
  let batch = first.values()
  let isCanceled = false
  const end = (): void => {
    batch = [].values()
    onEnd()
  }
  responses.call.onAbort(end)

  async function nextLine(): Promise<Uint8Array | null> {
    for (;;) {
      const { value: response } = batch.next()
      if (response !== undefined)
        return convertFairly(resultLineInSlices(rpc, response, lineInFlight), account, signal)
      const next = await responses.next()
      if (next.done) return null
      batch = next.value.values()
    }
  }

  return new ReadableStream<Uint8Array>(
    {
      async pull(controller) {
        lineInFlight.release()
        try {
          const line = await nextLine()
          if (line !== null) {
            lineInFlight.resize(line.length)
            controller.enqueue(line)
            return
          }
        } catch (e) {
          lineInFlight.release()
          if (!isCanceled) controller.enqueue(encoder.encode(streamError(toEtcdError(e, trace))))
        }
        void responses.return()
        if (!isCanceled) controller.close()
      },
      async cancel() {
        isCanceled = true
        lineInFlight.release()
        await responses.return()
      },
    },
    { highWaterMark: 0 },
  )
}
