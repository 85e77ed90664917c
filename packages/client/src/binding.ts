/** The transport for a Worker with a binding to Quorate. It needs no URL, token or JSON. */

import { is, isPlain, type Rule } from './check.ts'
import { describe, QuorateError, toError } from './errors.ts'
import type {
  Binding,
  CallContext,
  Listener,
  RequestLocation,
  Stream,
  Transport,
} from './transport.ts'
import type { Input, Rpc } from './wire.ts'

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

/** Transport over a service binding. Its implementation is loaded on the first call. */
export class BindingTransport implements Transport {
  readonly #binding: () => Binding
  readonly #heartbeat: number
  readonly #near: RequestLocation | undefined

  constructor(binding: () => Binding, heartbeat: number, near: RequestLocation | undefined) {
    this.#binding = binding
    this.#heartbeat = heartbeat
    this.#near = near
  }

  async call<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    context: CallContext,
  ): Promise<Response> {
    const { callByBinding } = await import('./lazy.ts')
    return callByBinding(this.#binding(), this.#near, this.#heartbeat, rpc, request, context)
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
    const opening = import('./lazy.ts').then(async ({ openSession }) => {
      const session = await openSession(this.#binding(), this.#near, this.#heartbeat)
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
}
