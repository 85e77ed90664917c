/** A visit counter with an embedded cluster, deployed as a single Worker. */
import { env } from 'cloudflare:workers'
import { connect } from '@quorate/client'
import { createQuorate, type QuorateEnv } from 'quorate'

export { QuorateMember } from 'quorate'

const quorate = createQuorate(env as QuorateEnv, { path: '/quorate' })
const q = connect(quorate.binding)

export default {
  async fetch(request: Request): Promise<Response> {
    const { pathname } = new URL(request.url)
    // Serves the HTTP API. Remove this line to keep the cluster private to this Worker.
    if (pathname.startsWith('/quorate/')) return quorate.fetch(request)
    const visits = await q.stm(async (tx) => {
      const next = Number((await tx.get(`visits${pathname}`))?.text() ?? 0) + 1
      tx.put(`visits${pathname}`, String(next))
      return next
    })
    return new Response(`Visit ${visits} of ${pathname}\n`)
  },
}
