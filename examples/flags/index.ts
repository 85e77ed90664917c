/** Serves typed feature flags from memory, and changes them with validation, history and undo. */
import { env } from 'cloudflare:workers'
import { type Binding, ConfigError, connect } from '@quorate/client'
import { z } from 'zod'

const { QUORATE } = env as { readonly QUORATE: Binding }

const flags = connect(QUORATE).config(
  'flags/',
  z.object({
    theme: z.enum(['light', 'dark']).default('light'),
    pageSize: z.int().min(1).max(100).default(20),
  }),
)

export default {
  async fetch(request: Request): Promise<Response> {
    const { pathname, searchParams } = new URL(request.url)
    const route = `${request.method} ${pathname}`
    if (route === 'GET /') return Response.json(await flags.get())

    // Authenticate the caller here before you deploy this Worker.
    const options = { message: searchParams.get('message') ?? undefined }
    try {
      if (route === 'PATCH /') return Response.json(await flags.set(await request.json(), options))
      if (route === 'GET /history') return Response.json(await flags.history())
      if (route === 'POST /rollback') {
        const revision = BigInt(searchParams.get('revision') ?? 0)
        return Response.json(await flags.rollback(revision, options))
      }
    } catch (error) {
      if (error instanceof ConfigError) return Response.json(error.issues, { status: 400 })
      throw error
    }
    return new Response('Not found\n', { status: 404 })
  },
}
