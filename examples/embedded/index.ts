/** A visit counter with an embedded cluster, deployed as a single Worker. */
import { env } from 'cloudflare:workers'
import { connect } from '@quorate/client'
import { createQuorate, type QuorateEnv } from 'quorate'
import { dashboard } from 'quorate/dashboard'

export { QuorateMember } from 'quorate'

const quorate = createQuorate(env as QuorateEnv, { path: '/quorate', dashboard })
const q = connect(quorate.binding)

export default {
  async fetch(request: Request): Promise<Response> {
    const { pathname } = new URL(request.url)
    // Serves the dashboard and the HTTP API. Remove this line to keep the cluster private.
    if (pathname.startsWith('/quorate/')) return quorate.fetch(request)
    const visits = await q.increment(`visits${pathname}`)
    return new Response(`Visit ${visits} of ${pathname}\n`)
  },
}
