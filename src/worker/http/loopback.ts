/** Recognizes loopback hosts. */

/** The kind of a URL's host, or null if the host is missing or invalid. */
type HostKind = 'loopback' | 'remote' | null

const hosts = new Map<string, HostKind>()
const MAX_HOSTS = 256
/**
 * A DNS name has at most 253 characters and a port has five. Longer input is invalid and not
 * cached.
 */
const MAX_AUTHORITY = 260

function isLoopbackName(hostname: string): boolean {
  const name = hostname.toLowerCase().replace(/\.$/, '')
  if (name === 'localhost' || name.endsWith('.localhost') || name === '[::1]') return true
  const parts = /^127\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/.exec(name)
  return parts?.slice(1).every((part) => Number(part) <= 255) ?? false
}

export function classifyHost(authority: string): HostKind {
  if (authority.length > MAX_AUTHORITY) return null
  let host = hosts.get(authority)
  if (host === undefined) {
    const url = URL.canParse(`http://${authority}/`) ? new URL(`http://${authority}/`) : null
    // A slash, question mark, hash or user name would change the meaning of the URL.
    const bare =
      url !== null &&
      url.pathname === '/' &&
      url.username === '' &&
      url.search === '' &&
      url.hash === ''
    host =
      !bare || url.hostname === '' ? null : isLoopbackName(url.hostname) ? 'loopback' : 'remote'
    if (hosts.size >= MAX_HOSTS) hosts.clear()
    hosts.set(authority, host)
  }
  return host
}

/** Reports whether `authority` (a host and port) refers to this machine. */
export function isLoopback(authority: string): boolean {
  return classifyHost(authority) === 'loopback'
}
