/** Serves static files alongside the API. main.ts supplies them, and the test Worker has none. */
import { methodNotAllowed, redirect } from './response.ts'

export interface Page {
  readonly type: string
  readonly body: string
}

/** Static files by path. */
export type Pages = Readonly<Record<string, Page>>

/**
 * The Content Security Policy. A page may only load our own files and call the cluster that served
 * it. It cannot be framed, and Trusted Types keep strings from being parsed as HTML.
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
/** Matches file names that contain a content hash, which can be cached forever. */
const HASHED_NAME = /-[A-Z0-9]{8}\.\w+$/

/**
 * Returns the response for a static file, or null if there is none at `path`. `fullPath` is the
 * path as requested, including any cluster or member prefix.
 */
export function pageResponse(
  pages: Pages,
  method: string,
  path: string,
  fullPath: string,
): Response | null {
  const page = Object.hasOwn(pages, path) ? pages[path] : undefined
  if (page === undefined)
    return path.endsWith('/') && Object.hasOwn(pages, path.slice(0, -1))
      ? redirect(fullPath.slice(0, -1))
      : null
  if (method !== 'GET' && method !== 'HEAD') return methodNotAllowed()
  const cache = HASHED_NAME.test(path) ? 'public, max-age=31536000, immutable' : 'no-cache'
  const headers = { ...HEADERS, 'content-type': page.type, 'cache-control': cache }
  return new Response(method === 'HEAD' ? null : page.body, { headers })
}
