/**
 * Serves static files beside the API. Only main.ts passes any, so an app that embeds Quorate does
 * not bundle the dashboard.
 */
import { getOnly, redirect } from './answer.ts'

export interface Page {
  readonly type: string
  readonly body: string
}

/** Static files by path. */
export type Pages = Readonly<Record<string, Page>>

/**
 * What a page may do: run our files, call the cluster that has served it, and nothing else. Nobody
 * may frame it, and nothing that is text becomes HTML.
 */
const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "connect-src 'self'",
  'img-src data:',
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
].join('; ')

const HEADERS = {
  'content-security-policy': POLICY,
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
  'x-frame-options': 'DENY',
}
/** A name with a hash of the content in it. */
const LASTING = /-[A-Z0-9]{8}\.\w+$/

/** The answer to a path of a page; null: there is none. `outer` is the path as it was asked for. */
export function pageResponse(
  pages: Pages,
  method: string,
  path: string,
  outer: string,
): Response | null {
  const page = Object.hasOwn(pages, path) ? pages[path] : undefined
  if (page === undefined)
    return path.endsWith('/') && Object.hasOwn(pages, path.slice(0, -1))
      ? redirect(outer.slice(0, -1))
      : null
  if (method !== 'GET' && method !== 'HEAD') return getOnly()
  const cache = LASTING.test(path) ? 'public, max-age=31536000, immutable' : 'no-cache'
  const headers = { ...HEADERS, 'content-type': page.type, 'cache-control': cache }
  return new Response(method === 'HEAD' ? null : page.body, { headers })
}
