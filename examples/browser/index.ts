/** Serves the public part of a configuration to browsers, with CORS and an ETag. */
import { env } from 'cloudflare:workers'
import { type Binding, connect, defineConfig } from '@quorate/client'
import * as z from 'zod'

const { QUORATE, ORIGINS } = env as { readonly QUORATE: Binding; readonly ORIGINS: string }

// This definition is the allowlist. Readers ignore other fields, and `z.object` drops other nested
// properties. `z.looseObject`, `z.record` and `z.any` would publish whatever is stored.
const definition = defineConfig('app/', {
  fields: {
    banner: z.string().default(''),
    checkout: z.boolean(),
    support: z.object({ email: z.string() }).optional(),
  },
  // What an isolate serves if it starts during an outage.
  fallback: { checkout: false },
})
const publicSettings = connect(QUORATE).config(definition)

/** Hashes the content. A revision would also change with private fields, and reveal when. */
async function etagOf(body: string): Promise<string> {
  const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(body))
  return `"${btoa(String.fromCharCode(...new Uint8Array(hash, 0, 18)))}"`
}

export default {
  async fetch(request: Request): Promise<Response> {
    if (new URL(request.url).pathname !== '/settings') return new Response(null, { status: 404 })
    if (request.method !== 'GET' && request.method !== 'HEAD')
      return new Response(null, { status: 405, headers: { allow: 'GET, HEAD' } })

    const headers = new Headers({ vary: 'Origin', 'cache-control': 'no-cache' })
    const origin = request.headers.get('origin')
    if (origin && ORIGINS.split(',').includes(origin))
      headers.set('access-control-allow-origin', origin)

    const snapshot = await publicSettings.snapshot()
    const body = JSON.stringify(snapshot.value)
    const etag = await etagOf(body)
    headers.set('etag', etag)
    if (!snapshot.stale) headers.set('cache-control', 'public, max-age=10')
    // The header can be a list, and a proxy that compresses the response adds W/ to the tag.
    if (request.headers.get('if-none-match')?.includes(etag))
      return new Response(null, { status: 304, headers })
    headers.set('content-type', 'application/json')
    return new Response(body, { headers })
  },
}
