/** Serves unary RPCs over HTTP POST. */

import { RPCS, type Rpc } from '../../etcd/generated/rpcs.ts'
import { DISCONNECT_CHECK_MS, DISCONNECT_CHECKS, LOCK_DELIVERY_MS } from '../../limits.ts'
import type { CallContext } from '../context/context.ts'
import { hasSmallBody } from '../http/body.ts'
import type { GatewayEnv, RequestContext } from '../http/request-context.ts'
import { admitRequest, identifyCaller } from '../http/request-context.ts'
import { rpcResponse, streamResponse } from '../http/response.ts'
import { isNewApiKey, refreshAsAdmission } from '../service/accounts.ts'
import { unary } from '../service/service.ts'
import { withLength } from '../service/truncation.ts'
import { pause } from '../transport/pause.ts'
import { JSON_ENCODING, readRequest } from './json.ts'

/** Serves one JSON request. Rejects with an EtcdError, which routes.ts turns into a response. */
export async function postUnary(rpc: Rpc, http: RequestContext<GatewayEnv>): Promise<Response> {
  const options = await identifyCaller(http)
  const isEarly = rpc === RPCS.Range && hasSmallBody(http) && isNewApiKey(http, options)
  const early = isEarly ? await readRequest(rpc, http) : null
  const refreshed = early && (await refreshAsAdmission(http, options, early))
  if (refreshed) return rpcResponse(JSON_ENCODING.whole(rpc, refreshed) as BodyInit)
  await admitRequest(http, options)
  const context = { ...http, options }
  const request = early ?? (await readRequest(rpc, http))
  const { body, length, onDelivery } = await unary(rpc, request, context, JSON_ENCODING)
  if (body instanceof ReadableStream)
    return rpcResponse(length === null ? body : withLength(body, length))
  if (onDelivery !== undefined) return streamResponse(confirmDelivery(body, onDelivery, context))
  return rpcResponse(body as BodyInit)
}

/**
 * Sends a response that grants a lock, and reports whether the client received it. The last byte is
 * held back until the edge has confirmed that the client is still connected. Local workerd only
 * detects a closed connection when it writes, so on loopback the edge pauses briefly before sending
 * the last byte.
 */
function confirmDelivery(
  json: Uint8Array,
  onDelivery: (delivered: boolean) => void,
  { isLoopback, signal, waitUntil }: CallContext,
): ReadableStream<Uint8Array> {
  const reported = Promise.withResolvers<void>()
  waitUntil(reported.promise)
  let isReported = false
  const report = (delivered: boolean): void => {
    if (isReported) return
    isReported = true
    clearTimeout(timer)
    onDelivery(delivered)
    reported.resolve()
  }
  const timer = setTimeout(() => report(false), LOCK_DELIVERY_MS)
  signal?.addEventListener('abort', () => report(false), { once: true })
  let isStarted = false
  return new ReadableStream<Uint8Array>(
    {
      async pull(controller) {
        if (!isStarted) {
          isStarted = true
          controller.enqueue(json.subarray(0, -1))
          return
        }
        // Each short pause lets the runtime poll its connections, however busy the machine is.
        for (let i = 0; isLoopback && i < DISCONNECT_CHECKS && !isReported; i++)
          await pause(DISCONNECT_CHECK_MS)
        if (isReported) return
        report(true)
        controller.enqueue(json.subarray(-1))
        controller.close()
      },
      cancel: () => report(false),
    },
    { highWaterMark: 0 },
  )
}
