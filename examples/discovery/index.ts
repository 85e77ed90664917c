/** A gateway that routes each request to a random registered server. */
import { env } from 'cloudflare:workers'
import { connect } from '@quorate/client'
import { createQuorate, type QuorateEnv } from 'quorate'

export { QuorateMember } from 'quorate'

const quorate = createQuorate(env as QuorateEnv, { path: '/quorate' })
const services = connect(quorate.binding).cached('services/', { maxStale: 1000 })

export default {
  async fetch(request: Request): Promise<Response> {
    const { pathname } = new URL(request.url)
    // The HTTP API, which servers use to register (see server.js).
    if (pathname.startsWith('/quorate/')) return quorate.fetch(request)
    const [, name = ''] = pathname.split('/')
    const registry = await services.getAll()
    const servers = registry.filter(({ key }) => key.startsWith(`services/${name}/`))
    const server = servers[Math.floor(Math.random() * servers.length)]
    if (server === undefined) return new Response(`No servers for ${name}\n`, { status: 503 })
    return fetch(new URL(pathname, server.text()), request)
  },
}
