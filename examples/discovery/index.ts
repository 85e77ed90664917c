/** A gateway that routes each request to a random registered server. */
import { env } from 'cloudflare:workers'
import { type Binding, connect } from '@quorate/client'

const { QUORATE } = env as { readonly QUORATE: Binding }
const services = connect(QUORATE).cached('services/', { maxStale: 1000 })

export default {
  async fetch(request: Request): Promise<Response> {
    const { pathname } = new URL(request.url)
    const [, name = ''] = pathname.split('/')
    const registry = await services.getAll()
    const servers = registry.filter(({ key }) => key.startsWith(`services/${name}/`))
    const server = servers[Math.floor(Math.random() * servers.length)]
    if (server === undefined) return new Response(`No servers for ${name}\n`, { status: 503 })
    return fetch(new URL(pathname, server.text()), request)
  },
}
