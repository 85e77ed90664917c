/**
 * Detects DNS rebinding under `wrangler dev`: a page whose own host name resolves to this machine.
 *
 * `wrangler dev` takes the URL and `Host` from a request header (`MF-Original-URL`), which a page
 * can set on same-origin requests. The host name therefore proves nothing. That leaves the headers
 * that a page can neither change nor omit. A browser sends `Sec-Fetch-Site` to hosts that it
 * considers local, `Origin` with every method except GET and HEAD, and `Accept-Encoding` always.
 *
 * Some other clients send the same headers as a browser. To tell them apart, the edge redirects the
 * client to the host that it claims to have called. A real local client ends up where it started.
 * For a page, the redirect is cross-origin: the browser sends a preflight request first, and does
 * not reveal the URL to the page.
 */
import { hexOf } from '../../base/hex.ts'
import type { HeaderLookup } from './request-headers.ts'

/** The parts of a request that indicate where it comes from. */
export interface IncomingRequest {
  readonly method: string
  readonly headers: HeaderLookup
  /**
   * `request.cf`, not validated. Under `wrangler dev` it holds the original `Accept-Encoding`,
   * unless the client supplied all of `cf` in `MF-CF-Blob`.
   */
  readonly request: { readonly cf?: unknown }
}

/** Whether a request to a loopback host comes from a web page that uses DNS rebinding. */
export type SenderKind = 'page' | 'maybePage' | 'notPage'

/** A header that `wrangler dev` adds to every request. */
const WRANGLER_HEADER = 'cf-connecting-ip'
/**
 * Headers that a page cannot set. gate.ts checks the first two. `upgrade` indicates a WebSocket
 * request, and a page cannot add headers to those.
 */
const FORBIDDEN_HEADERS = ['origin', 'sec-fetch-site', 'upgrade'] as const
/**
 * Every browser sends `gzip, deflate` to a host that is not local. So do Python's requests and
 * Node's fetch, but not curl, Go or wget.
 */
const ENCODINGS = /^gzip\b.*\bdeflate\b/i
/** The query parameter that identifies a client that has followed the redirect. */
const CHALLENGE_PARAM = 'quorate-challenge'

/**
 * The random value of the challenge parameter in this isolate. A client can only obtain it by
 * following the redirect.
 */
let nonce = ''

export function classifySender({ method, headers, request }: IncomingRequest): SenderKind {
  if ((method !== 'GET' && method !== 'HEAD') || !headers.has(WRANGLER_HEADER)) return 'notPage'
  if (FORBIDDEN_HEADERS.some((name) => headers.has(name))) return 'notPage'
  // Only a client that is trying to disguise itself sends this header.
  if (headers.has('mf-cf-blob')) return 'page'
  // A page can forge `Sec-Fetch-Mode` with `MF-Sec-Fetch-Mode`, so its presence proves nothing.
  if (headers.has('accept-language') && !headers.has('sec-fetch-mode')) return 'page'
  const encodings = acceptedEncodings(request.cf)
  if (encodings === null) return 'notPage'
  if (headers.get('user-agent')?.startsWith('Mozilla/')) return 'page'
  // Browsers do not offer compression in range requests.
  return ENCODINGS.test(encodings) || headers.has('range') ? 'maybePage' : 'notPage'
}

/**
 * Returns the client's `Accept-Encoding`, or null if the request did not pass through `wrangler
 * dev`.
 */
function acceptedEncodings(cf: unknown): string | null {
  const { clientAcceptEncoding } = (cf ?? {}) as { readonly clientAcceptEncoding?: unknown }
  return typeof clientAcceptEncoding === 'string' ? clientAcceptEncoding : null
}

/**
 * Returns the redirect URL for the challenge, or null if the client has already followed the
 * redirect.
 */
export function challengeRedirect(claimed: string): string | null {
  nonce ||= hexOf(crypto.getRandomValues(new Uint8Array(16)))
  const url = new URL(claimed)
  if (url.searchParams.get(CHALLENGE_PARAM) === nonce) return null
  url.searchParams.set(CHALLENGE_PARAM, nonce)
  return url.href
}
