/** `--listen-client-urls`: ports with gRPC and JSON. */
import type { Server } from 'node:net'
import { createMixedPort, openPort, type PortOptions } from '../../packages/grpc/src/index.ts'
import { listen } from './listen.ts'
import type { Log } from './log.ts'
import type { Address, ListenURL } from './urls.ts'

/**
 * `socketPath`: where the member's Worker answers. `secure`: for URLs with TLS. An address that is
 * named with TLS and without speaks both, as in etcd. Throws if one is taken.
 */
export async function serveClients(
  urls: readonly ListenURL[],
  socketPath: string,
  secure: PortOptions,
  log: Log,
): Promise<void> {
  const serverFor = (address: Address, same: readonly ListenURL[]): Server => {
    // Behind the port there is no TLS.
    const url = new URL(`http://localhost${'port' in address ? `:${address.port}` : ''}`)
    const open = (options: PortOptions) => openPort({ url, socketPath }, options).server
    if (same.every(({ isSecure }) => isSecure)) return open(secure)
    return same.some(({ isSecure }) => isSecure)
      ? createMixedPort(open(secure), open({}))
      : open({})
  }
  const byAddress = new Map<string, ListenURL[]>()
  for (const url of urls) {
    const key = JSON.stringify(url.address)
    byAddress.set(key, [...(byAddress.get(key) ?? []), url])
  }
  for (const same of byAddress.values())
    if (same[0]) await listen(serverFor(same[0].address, same), same[0].address)
  for (const { text: address, isSecure } of urls) {
    log('info', `serving client traffic ${isSecure ? 'securely' : 'insecurely'}`, { address })
    if (!isSecure && secure.tls?.clientCertAuth)
      log('warn', 'whoever calls without TLS is asked for no certificate', { address })
  }
}
