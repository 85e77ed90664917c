/** Lets a test run over HTTP or over the dashboard's session transport. */
import { createClient } from '../src/connect.ts'
import type { Client, ConnectOptions } from '../src/index.ts'
import { Caller } from '../src/transport/caller.ts'
import { SessionTransport } from '../src/transport/session-transport.ts'

export interface ViaOptions extends ConnectOptions {
  readonly session?: boolean
}

/** Like `connect`, but uses a session if `session` is set. */
export function connectVia({ session, ...options }: ViaOptions): Client {
  return createClient(Caller, [options], session ? SessionTransport : undefined)
}
