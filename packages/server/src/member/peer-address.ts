/** Checks that a peer connects from an address named in its certificate (etcd's checkCertSAN). */
import { lookup, lookupService } from 'node:dns/promises'
import type { TLSSocket } from 'node:tls'

/**
 * Returns the reason for rejecting the peer, or null to accept it. The peer's address must either
 * be listed in its certificate or belong to a host name that is listed. A certificate with no
 * addresses or host names is accepted from any address.
 */
export async function checkPeerAddress(socket: TLSSocket): Promise<string | null> {
  const certificate = socket.getPeerX509Certificate()
  const names = (certificate?.subjectAltName ?? '').split(', ')
  const hosts = names.flatMap((name) => (name.startsWith('DNS:') ? [name.slice(4)] : []))
  const hasHosts = hosts.length > 0 || names.some((name) => name.startsWith('IP Address:'))
  if (certificate === undefined || !hasHosts) return null
  const address = socket.remoteAddress?.replace(/^::ffff:/, '')
  if (address === undefined) return 'the peer has no address: it disconnected or uses a Unix socket'
  if (certificate.checkIP(address) !== undefined) return null
  const reason = `the certificate is for ${names.join()}, but the peer connected from ${address}`
  return hosts.length > 0 && (await belongsToHost(address, hosts)) ? null : reason
}

/**
 * Reports whether `address` belongs to one of `hosts`. Resolves on the first match, because a
 * failing lookup can take a long time.
 */
function belongsToHost(address: string, hosts: readonly string[]): Promise<boolean> {
  const lookups = [
    lookupService(address, 0).then(({ hostname }) =>
      hosts.some((host) =>
        host.startsWith('*.') ? hostname.endsWith(host.slice(1)) : hostname === host,
      ),
    ),
    ...hosts
      .filter((host) => !host.startsWith('*.'))
      .map(async (host) =>
        (await lookup(host, { all: true })).some((entry) => entry.address === address),
      ),
  ]
  const matches = lookups.map((result) => result.then((isMatch) => isMatch || Promise.reject()))
  return Promise.any(matches).catch(() => false)
}
