/**
 * The headers in which a proxy names the client that it forwards a call for. The Worker checks the
 * same headers (src/worker/http/gate.ts), and its test compares the two.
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

/** Whether a proxy forwards the call for a client that is not on this machine. */
export function isForwarded(headers: IncomingHttpHeaders): boolean {
  return NAMES.some((name) => {
    const hops = headers[name]?.toString().split(',') ?? []
    return hops.some((hop) => !LOOPBACK.test(hop.trim()))
  })
}
