/** The address of an HTTP client. */
import type { HeaderLookup } from './request-headers.ts'

/** All Workers of other zones call from this network. `cf-worker` names the zone. */
const WORKERS_NETWORK = /^2a06:98c0:3600:/i
const MAX_ADDRESS = 64
const MAX_ZONE = 253
/** Replaces an overlong value, because a substring would keep the whole string in memory. */
const TOO_LONG = 'too long'

/**
 * Returns the client's address as Cloudflare reports it. For a Worker of another zone, a space and
 * the zone's name follow, so that one zone cannot use up the share of all. Returns null on
 * loopback, where a client could claim any address.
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
