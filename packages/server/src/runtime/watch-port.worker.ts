/** The entry point of the watch socket (`WATCH_SOCKET` in config.ts), run inside workerd. */
import { WATCH_HEADER, WATCH_KEY } from './config.ts'

const encoder = new TextEncoder()

/**
 * Creates the handler for the watch socket. Any local process can connect to this socket, so the
 * handler serves only requests that carry the access key. The key's header also identifies which
 * port the client called, either a member's port or the cluster's port.
 */
export function createWatchHandler(
  app: ExportedHandler,
  members: Readonly<Record<string, ExportedHandler>>,
): ExportedHandler<{ readonly [WATCH_KEY]: string }> {
  return {
    fetch(request, env, ctx) {
      const [key = '', name = ''] = request.headers.get(WATCH_HEADER)?.split(' ') ?? []
      const [actual, expected] = [encoder.encode(key), encoder.encode(env[WATCH_KEY])]
      if (actual.length !== expected.length || !crypto.subtle.timingSafeEqual(actual, expected))
        return new Response(null, { status: 403 })
      const handler = members[name] ?? app
      if (!handler.fetch) throw new TypeError('the Worker has no fetch handler')
      return handler.fetch(request, env, ctx)
    },
  }
}
