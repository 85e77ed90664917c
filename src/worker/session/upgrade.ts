/** `/v3/session`: the WebSocket of a session. It is opened as one for keepalives is. */
import { OpenSockets } from '../../base/open-sockets.ts'
import { Errors } from '../../errors.ts'
import { MAX_NETWORK_SESSIONS, MAX_SESSIONS } from '../../limits.ts'
import type { EdgePorts, RequestContext } from '../context/contract.ts'
import { holderOf } from '../gateway/keepalive.ts'
import { errorAnswer } from '../http/answer.ts'
import { networkOfCaller } from '../http/caller.ts'
import { socketToken } from '../http/headers.ts'
import { isFromPort } from '../identity/client-address.ts'
import { optionsOf } from '../identity/identity.ts'
import type { SessionEnv } from './carry-out.ts'
import { Session } from './session.ts'

/** In this isolate. */
const open = new OpenSockets(MAX_SESSIONS, MAX_NETWORK_SESSIONS)

export async function sessionSocket<E extends SessionEnv>(
  context: RequestContext<E>,
  ports: EdgePorts<E>,
): Promise<Response> {
  const { protocol } = socketToken(context.headers, true)
  // The port needs no token: each of its calls names a login, and is authenticated by that.
  const options = (await isFromPort(context)) ? null : await optionsOf(context, true)
  const holder =
    options && (await holderOf(context, ports.client(context.target, context), options))
  const refusal = open.refusal(holder)
  if (refusal !== null) return errorAnswer(refusal)
  const { 0: theirs, 1: server } = new WebSocketPair()
  open.add(holder)
  const own = options ? { token: options.token, verified: options.verified } : Errors.userEmpty()
  const session = new Session(
    server,
    context,
    ports,
    own,
    options && networkOfCaller(context.request),
    () => open.remove(holder),
  )
  server.binaryType = 'arraybuffer'
  server.accept()
  server.addEventListener('message', ({ data }) => {
    session.onMessage(typeof data === 'string' ? data : new Uint8Array(data as ArrayBuffer))
  })
  server.addEventListener('close', () => session.close(1000, 'closed'))
  server.addEventListener('error', () => session.end())
  session.begin()
  return new Response(null, {
    status: 101,
    webSocket: theirs,
    headers: protocol === null ? {} : { 'sec-websocket-protocol': protocol },
  })
}
