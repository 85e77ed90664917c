/** Opens the WebSocket of a session. */

import { PROXY_ACCOUNT } from '../../base/accounts.ts'
import { callerAccount } from '../context/caller-account.ts'
import type { CallerIdentity, RequestScope } from '../context/context.ts'
import type { RequestContext } from '../http/request-context.ts'
import { callContext } from '../http/request-context.ts'
import { socketResponse } from '../http/response.ts'
import { CLIENT_HEADER, isFromProxy } from '../identity/client-address.ts'
import { checkCredentials } from '../service/members.ts'
import type { SessionEnv } from './session.ts'
import { Session } from './session.ts'

/** Serves `/v3/session`. Rejects with an EtcdError if the caller may not open one. */
export async function sessionSocket(http: RequestContext<SessionEnv>): Promise<Response> {
  // The gRPC proxy needs no token: each of its calls names a login, which is authenticated.
  if (await isFromProxy(http.headers.get(CLIENT_HEADER), http.env))
    return socketResponse(openSession({ ...http, account: PROXY_ACCOUNT }, 'proxy'), http.headers)
  const context = await callContext(http, true)
  await checkCredentials(context)
  // Recompute the account, because the check has revealed the token's user.
  const account = callerAccount(context, context.options)
  return socketResponse(openSession({ ...context, account }, context.options), http.headers)
}

/** Starts a session and returns the client's end of its socket. Throws an EtcdError. */
function openSession(scope: RequestScope<SessionEnv>, opener: CallerIdentity | 'proxy'): WebSocket {
  const { 0: client, 1: server } = new WebSocketPair()
  const session = new Session(server, scope, opener)
  server.binaryType = 'arraybuffer'
  server.accept()
  server.addEventListener('message', ({ data }) => {
    session.onMessage(typeof data === 'string' ? data : new Uint8Array(data as ArrayBuffer))
  })
  server.addEventListener('close', () => session.close(1000, 'closed'))
  server.addEventListener('error', () => session.close(1011, 'broken'))
  session.start()
  return client
}
