/** Streams configuration to browsers as server-sent events. */
import { env } from 'cloudflare:workers'
import { type Binding, connect } from '@quorate/client'

const { QUORATE } = env as { readonly QUORATE: Binding }
const q = connect(QUORATE)
const encoder = new TextEncoder()

/** Yields an event for each current setting, then one for each change. */
async function* settingEvents(signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const encodeEvent = (key: string, value: string | null) =>
    encoder.encode(`data: ${JSON.stringify([key, value])}\n\n`)
  const settings = await q.getAll({ prefix: 'config/' })
  for (const entry of settings) yield encodeEvent(entry.key, entry.text())
  const startRevision = settings.revision + 1n
  for await (const { key, entry } of await q.watch(
    { prefix: 'config/' },
    { startRevision, signal },
  ))
    yield encodeEvent(key, entry?.text() ?? null)
}

/** Returns the events as a response body. The watch ends when the client disconnects. */
function eventStream(): ReadableStream<Uint8Array> {
  const closed = new AbortController()
  const events = settingEvents(closed.signal)
  return new ReadableStream<Uint8Array>({
    async pull(controller) {
      const { done, value } = await events.next()
      if (done) controller.close()
      else controller.enqueue(value)
    },
    cancel: () => closed.abort(),
  })
}

export default {
  async fetch(request: Request): Promise<Response> {
    const { pathname } = new URL(request.url)
    if (pathname === '/settings')
      return new Response(eventStream(), { headers: { 'content-type': 'text/event-stream' } })
    if (request.method !== 'PUT') return new Response(null, { status: 404 })
    // Authenticate the caller here before you deploy this Worker.
    await q.put(`config${pathname}`, await request.text())
    return new Response(null, { status: 204 })
  },
}
