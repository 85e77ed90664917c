/** Whether the machine that shows a certificate is one that it names (etcd's checkCertSAN). */
import { lookup, lookupService } from 'node:dns/promises'
import type { TLSSocket } from 'node:tls'

/**
 * Why a certificate does not count where it is shown; null: it does, as one that names no machine
 * does everywhere. An address has to be in it, or to belong to a name that is.
 */
export async function addressRejection(socket: TLSSocket): Promise<string | null> {
  const certificate = socket.getPeerX509Certificate()
  const names = (certificate?.subjectAltName ?? '').split(', ')
  const hosts = names.flatMap((name) => (name.startsWith('DNS:') ? [name.slice(4)] : []))
  const namesMachines = hosts.length > 0 || names.some((name) => name.startsWith('IP Address:'))
  if (certificate === undefined || !namesMachines) return null
  const address = socket.remoteAddress?.replace(/^::ffff:/, '')
  if (address === undefined) return 'it has left, or calls by a Unix socket, which has no address'
  if (certificate.checkIP(address) !== undefined) return null
  const why = `its certificate is of ${names.join()}, and it calls from ${address}`
  return hosts.length > 0 && (await isOf(address, hosts)) ? null : why
}

/** Known by the first answer that says so: some names may have none, and that can take long. */
function isOf(address: string, hosts: readonly string[]): Promise<boolean> {
  const looks = [
    lookupService(address, 0).then(({ hostname }) =>
      hosts.some((host) =>
        host.startsWith('*.') ? hostname.endsWith(host.slice(1)) : hostname === host,
      ),
    ),
    ...hosts
      .filter((host) => !host.startsWith('*.'))
      .map(async (host) =>
        (await lookup(host, { all: true })).some((one) => one.address === address),
      ),
  ]
  const right = looks.map((look) => look.then((isRight) => isRight || Promise.reject()))
  return Promise.any(right).catch(() => false)
}
