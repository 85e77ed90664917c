/** The client of the CLI and the dashboard, whose calls must not keep a cluster warm. */
import type { Fields, Input, Rpc } from './base/wire.ts'
import type { Client } from './client.ts'
import { type ConnectOptions, createClient } from './connect.ts'
import { Caller, type Context } from './transport/caller.ts'
import { SessionTransport } from './transport/session-transport.ts'

class PassiveCaller extends Caller {
  override call<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    context?: Context,
  ): Promise<Response> {
    const mark = 'quorate_passive' in (rpc.request as Fields) && { quorate_passive: true }
    return super.call(rpc, Object.assign({}, request, mark), context)
  }
}

/** Like `connect`, but sets `quorate_passive` in every request that has this field. */
export function connectPassive(options: ConnectOptions): Client {
  return createClient(PassiveCaller, [options])
}

/**
 * Like `connectPassive`, but calls and watches share one WebSocket, which stays open until
 * `close()`. Do not use it in a Worker, where a WebSocket belongs to one request.
 */
export function connectSession(options: ConnectOptions): Client {
  return createClient(PassiveCaller, [options], SessionTransport)
}
