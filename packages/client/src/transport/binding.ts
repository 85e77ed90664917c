/** The transport for a Worker with a binding to Quorate. It needs no URL, token or JSON. */

import { is, isPlain, type Rule } from '../base/check.ts'
import { describe, QuorateError, toError } from '../base/errors.ts'
import { isBytes } from '../base/keys.ts'
import type { Input, Rpc } from '../base/wire.ts'
import { errorFromBody } from './gateway-response.ts'
import { decode, encode } from './protobuf.ts'
import { errorFromResponse, Session } from './session.ts'
import type {
  Binding,
  CallContext,
  Listener,
  RequestLocation,
  Stream,
  Transport,
} from './transport.ts'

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
  readonly retryAfterMs?: number
}

export function isBinding(value: unknown): value is Binding {
  // A service binding is a proxy, so it appears to have every method.
  const { call, fetch } = Object(value)
  return typeof call === 'function' && typeof fetch === 'function'
}

/** Requires a binding. `expected` describes what the caller accepts. */
export function bindingRule(expected: string): Rule {
  return (value, path) => {
    // Before this date, a service binding has only HTTP methods.
    const rpc = 'a binding with RPC (compatibility date 2024-04-03, or the flag "rpc")'
    is(Object(value).fetch && !isPlain(value) ? rpc : expected, isBinding)(value, path)
  }
}

/** Returns the binding for one call. An error is not transient, so the client does not retry. */
export function resolveBinding(source: Binding | (() => Binding)): Binding {
  if (isBinding(source)) return source
  try {
    const binding = source()
    bindingRule('a binding declared in the Wrangler configuration')(binding, 'its result')
    return binding
  } catch (cause) {
    const message = `the function passed to connect failed: ${describe(cause)}`
    throw new QuorateError('FAILED_PRECONDITION', message, { cause })
  }
}

/**
 * Fetches the binding's scope from the server, because the client cannot read a binding's props.
 * Rejects if the server is too old to support this call.
 */
export function scopeOfBinding(binding: Binding): Promise<string | null> {
  return (binding as unknown as { scope(): Promise<string | null> }).scope()
}

/** Transport over a service binding. */
export class BindingTransport implements Transport {
  readonly #binding: () => Binding
  readonly #heartbeat: number
  readonly #near: RequestLocation | undefined

  constructor(binding: () => Binding, heartbeat: number, near: RequestLocation | undefined) {
    this.#binding = binding
    this.#heartbeat = heartbeat
    this.#near = near && pickLocation(near)
  }

  async call<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    context: CallContext,
  ): Promise<Response> {
    const { requestId, ageMs, minRevision } = context
    if (rpc.waits) {
      const session = await this.#openSession()
      return session.call(rpc, request, context).finally(() => session.close())
    }
    const binding = this.#binding()
    let response: Uint8Array | BindingError
    try {
      const { call } = binding as unknown as BindingRpc
      const result = await call(rpc.method, encode(rpc.request, request), {
        requestId,
        ageMs,
        minRevision,
        near: this.#near,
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
    throw errorFromResponse({ ...response, retry_after_ms: response.retryAfterMs ?? 0 })
  }

  open<Request, Response>(
    rpc: Rpc<Request, Response>,
    first: Input<Request>,
    _: unknown,
    listener: Listener<Response>,
  ): Stream<Request> {
    let isClosed = false
    let close = (): void => {
      isClosed = true
    }
    const opening = this.#openSession().then((session) => {
      // Each stream gets its own session, because a WebSocket belongs to the request that opened
      // it.
      close = () => session.close()
      if (isClosed) close()
      else session.open(rpc, first, { token: undefined }, listener)
    })
    opening.catch((cause: unknown) => isClosed || listener.onEnd(toError(cause)))
    return { send: undefined, close: () => close() }
  }

  supportsRequestIds(): Promise<boolean> {
    return Promise.resolve(true)
  }

  close(): void {}

  async #openSession(): Promise<Session> {
    const init: object = { headers: { upgrade: 'websocket' }, cf: this.#near }
    const response = await this.#binding().fetch('http://quorate/v3/session', init)
    const { webSocket } = response as { readonly webSocket?: WebSocket & { accept(): void } }
    if (!webSocket) throw errorFromBody(await response.text(), response)
    webSocket.accept()
    return new Session(webSocket, undefined, this.#heartbeat)
  }
}

/** Copies only the location fields from `request.cf`, which also has many unrelated fields. */
function pickLocation({ latitude, longitude, continent }: RequestLocation): RequestLocation {
  return { latitude, longitude, continent }
}
