/** The address of an HTTP client. */
import type { HeaderLookup } from './request-headers.ts'

/**
 * Requests from Workers in other zones all come from this network. The `cf-worker` header
 * identifies the zone.
 */
const WORKERS_NETWORK = /^2a06:98c0:3600:/i
const MAX_ADDRESS = 64
const MAX_ZONE = 253
/**
 * The placeholder for a value that is too long. Truncating the value would not free any memory,
 * because a substring retains the original string.
 */
const TOO_LONG = 'too long'

/**
 * Returns the client's address as Cloudflare reports it. If the client is a Worker in another zone,
 * a space and the zone name are appended. Otherwise one zone could use up the limits for all zones.
 * Returns null on loopback, where a client could claim any address.
 */
export function remoteAddress(headers: HeaderLookup, isLoopback: boolean): string | null {
  const address = isLoopback ? null : bounded(headers.get('cf-connecting-ip'), MAX_ADDRESS)
  if (address === null) return null
  const zone = WORKERS_NETWORK.test(address) ? bounded(headers.get('cf-worker'), MAX_ZONE) : null
  return zone === null ? address : `${address} ${zone}`
}

function bounded(text: string | null, chars: number): string | null {
  return text !== null && text.length > chars ? TOO_LONG : text
}
