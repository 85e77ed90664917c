/**
 * The headers that reverse proxies use to identify the original client. The Worker checks the same
 * headers (src/worker/http/gate.ts), and a test verifies that the two lists match.
 */
import type { IncomingHttpHeaders } from 'node:http2'

const NAMES = [
  'x-forwarded-for',
  'x-real-ip',
  'cf-connecting-ip',
  'true-client-ip',
  'x-forwarded-host',
  'forwarded',
] as const
const LOOPBACK = /^(for=)?"?\[?(127\.[\d.]+|::1|localhost)\]?(:\d+)?"?$/i

/** Reports whether a reverse proxy forwarded the call for a client on another machine. */
export function isForwarded(headers: IncomingHttpHeaders): boolean {
  return NAMES.some((name) => {
    const hops = headers[name]?.toString().split(',') ?? []
    return hops.some((hop) => !LOOPBACK.test(hop.trim()))
  })
}
