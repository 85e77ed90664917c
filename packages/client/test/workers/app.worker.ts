/** An app that counts each visit exactly once, and has a cached flag. */
import { env } from 'cloudflare:workers'
import { type Binding, connect } from '../../src/index.ts'

const q = connect((env as { readonly QUORATE: Binding }).QUORATE)
const flags = q.cached('flags/')

export default {
  async fetch(request: Request): Promise<Response> {
    if (request.url.endsWith('/dark')) return Response.json(await flags.get('flags/dark').text())
    return new Response(String(await q.increment('visits')))
  },
}
