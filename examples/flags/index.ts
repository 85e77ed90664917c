/** Reads feature flags from an in-memory cache on every request. */
import { env } from 'cloudflare:workers'
import { type Binding, connect } from '@quorate/client'

const { QUORATE } = env as { readonly QUORATE: Binding }
const q = connect(QUORATE)
const flags = q.cached('flags/', { maxStale: 2000 })

export default {
  async fetch(request: Request): Promise<Response> {
    const key = `flags${new URL(request.url).pathname}`
    if (request.method === 'PUT') {
      // Authenticate the caller here before you deploy this Worker.
      await q.put(key, await request.text())
      return new Response(null, { status: 204 })
    }
    const value = await flags.get(key).text()
    return new Response(`${value ?? 'off'}\n`)
  },
}
