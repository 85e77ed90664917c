import { memberPath } from './member-path.ts'

/**
 * Returns the handler for a member's own port, which runs inside workerd. It treats every request
 * as if its path were under `/members/<name>`. The method, headers, body and upgrade are unchanged.
 */
export function memberPort(app: ExportedHandler, member: string): ExportedHandler {
  return {
    fetch(request, env, ctx) {
      if (!app.fetch) throw new TypeError('the Worker has no fetch handler')
      // Let the Worker report an invalid Host header.
      if (!URL.canParse(request.url)) return app.fetch(request, env, ctx)
      const url = new URL(request.url)
      url.pathname = memberPath(member, url.pathname)
      return app.fetch(new Request(url, request) as typeof request, env, ctx)
    },
  }
}
