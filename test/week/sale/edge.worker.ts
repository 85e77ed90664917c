/** The edge of one region, behind a proxy that can fail. A request to it sets the failure rate. */
import { delayedMembers } from '../../../packages/server/src/cluster/delayed-members.worker.ts'
import { edgeEnv } from '../../../packages/server/src/cluster/separate.worker.ts'
import { QuorateBinding as Binding, type Env } from '../../../src/worker/index.ts'
import { emulatedTraceUrl } from '../../../src/worker/routing/own-location.ts'

export { QuorateMember } from '../../../src/worker/index.ts'

const ERROR_STATUSES = [502, 403, 429, 404, 524]
let rate = 0
let errors = 0

function fails(): boolean {
  const isFailure = Math.random() < rate
  if (isFailure) errors++
  return isFailure
}

export class QuorateBinding extends Binding {
  constructor(ctx: ExecutionContext, env: Env & { readonly DISTANCES: string }) {
    const distances = JSON.parse(env.DISTANCES)
    const MEMBERS = delayedMembers(edgeEnv(env).MEMBERS, distances)
    super(ctx, { ...env, MEMBERS, QUORATE_TRACE_URL: emulatedTraceUrl(distances.caller) })
  }

  /** A failure loses either the request or its response. */
  override async call(...args: Parameters<Binding['call']>) {
    if (!fails()) return super.call(...args)
    if (Math.random() < 0.5) await super.call(...args)
    throw new Error('Network connection lost.')
  }

  override async fetch(request: Request): Promise<Response> {
    const status = ERROR_STATUSES[errors % ERROR_STATUSES.length] as number
    if (fails()) return new Response('<html>Proxy error</html>', { status })
    const response = await super.fetch(request)
    if (response.webSocket === null) return response
    const { 0: app, 1: proxy } = new WebSocketPair()
    forward(proxy, response.webSocket)
    forward(response.webSocket, proxy)
    return new Response(null, { status: 101, webSocket: app })
  }
}

function forward(from: WebSocket, to: WebSocket): void {
  const close = () => {
    for (const socket of [from, to]) if (socket.readyState === WebSocket.OPEN) socket.close()
  }
  from.binaryType = 'arraybuffer'
  from.accept()
  from.addEventListener('message', ({ data }) =>
    to.readyState !== WebSocket.OPEN || fails() ? close() : to.send(data),
  )
  from.addEventListener('close', close)
  from.addEventListener('error', close)
}

export default {
  /** Returns the number of errors so far. */
  async fetch(request) {
    rate = await request.json()
    return Response.json(errors)
  },
} satisfies ExportedHandler
