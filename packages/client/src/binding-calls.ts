/** Makes calls over a service binding. Loaded on the first such call. */

import { describe, QuorateError, toError } from './errors.ts'
import { errorFromBody, parseBody } from './gateway-response.ts'
import { isBytes } from './keys.ts'
import { decode, encode } from './protobuf.ts'
import { errorFromResponse, Session } from './session.ts'
import type { Binding, CallContext, RequestLocation } from './transport.ts'
import type { Input, Rpc } from './wire.ts'

/** The RPC methods of the QuorateBinding entrypoint (see src/worker/binding/). */
interface BindingRpc {
  call(
    method: number,
    request: Uint8Array,
    options: Pick<CallContext, 'requestId' | 'ageMs' | 'minRevision'> & {
      readonly near: RequestLocation | undefined
    },
  ): Promise<Uint8Array | globalThis.Response | BindingError>
}

interface BindingError {
  readonly code: number
  readonly text: string
  readonly reason: string
  readonly unknown: boolean
}

export async function callByBinding<Request, Response>(
  binding: Binding,
  near: RequestLocation | undefined,
  heartbeat: number,
  rpc: Rpc<Request, Response>,
  request: Input<Request>,
  context: CallContext,
): Promise<Response> {
  const { requestId, ageMs, minRevision } = context
  if (rpc.waits) {
    const session = await openSession(binding, near, heartbeat)
    return session.call(rpc, request, context).finally(() => session.close())
  }
  let response: Uint8Array | BindingError
  try {
    const { call } = binding as unknown as BindingRpc
    const result = await call(rpc.method, encode(rpc.request, request), {
      requestId,
      ageMs,
      minRevision,
      near: near && pickLocation(near),
    })
    // Not `instanceof`: Wrangler's getPlatformProxy has its own Response class.
    const isLarge = 'arrayBuffer' in result
    if (isLarge) context.onBegin?.()
    response = isLarge ? new Uint8Array(await result.arrayBuffer()) : result
  } catch (cause) {
    if (/does not implement/.test(describe(cause)))
      throw new QuorateError('UNIMPLEMENTED', 'the binding needs the entrypoint QuorateBinding')
    throw toError(cause, rpc.writes ? 'unknown' : 'not done')
  }
  if (isBytes(response)) return decode(rpc.response, response)
  throw errorFromResponse(response)
}

export async function openSession(
  binding: Binding,
  near: RequestLocation | undefined,
  heartbeat: number,
): Promise<Session> {
  const init = { headers: { upgrade: 'websocket' }, cf: near && pickLocation(near) }
  const response = await binding.fetch('http://quorate/session', init)
  const { webSocket } = response as { readonly webSocket?: WebSocket & { accept(): void } }
  if (!webSocket) throw errorFromBody(parseBody(await response.text()), response)
  webSocket.accept()
  return new Session(webSocket, undefined, heartbeat)
}

/** Copies only the location fields from `request.cf`, which also has many unrelated fields. */
function pickLocation({ latitude, longitude, continent }: RequestLocation): RequestLocation {
  return { latitude, longitude, continent }
}
