/**
 * The headers that reverse proxies use to identify the original client. The Worker checks the same
 * headers (src/worker/http/gate.ts), and a test verifies that the two lists match.
 */
import type { IncomingHttpHeaders } from 'node:http2'
import { isLoopback } from './loopback.ts'

const NAMES = [
  'x-forwarded-for',
  'x-real-ip',
  'cf-connecting-ip',
  'true-client-ip',
  'x-forwarded-host',
  'forwarded',
] as const

/** Reports whether a reverse proxy forwarded the call for a client on another machine. */
export function isForwarded(headers: IncomingHttpHeaders): boolean {
  return NAMES.some((name) => {
    const hops = headers[name]?.toString().split(',') ?? []
    return hops.some((hop) => !isLoopback(hop.trim().replace(/^(?:for=)?("?)(.*)\1$/i, '$2')))
  })
}
