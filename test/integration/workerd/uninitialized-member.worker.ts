/** Requests a peer stream from an uninitialized object, and responds with the resulting status. */
import type { QuorateMember } from '../../../src/durable/index.ts'
import { PEER_ORIGIN } from '../../../src/durable/transport.ts'

export { QuorateMember } from '../../../src/durable/index.ts'

interface Env {
  readonly MEMBERS: DurableObjectNamespace<QuorateMember>
}

export default {
  async fetch(_, env) {
    const peer = env.MEMBERS.get(env.MEMBERS.idFromName('default/m2'))
    const headers = { Upgrade: 'websocket' }
    const { status } = await peer.fetch(`${PEER_ORIGIN}/default%2Fm2`, { headers })
    return Response.json(status)
  },
} satisfies ExportedHandler<Env>
