/** Serves gRPC and JSON on `--listen-client-urls`. */
import type { Server } from 'node:net'
import {
  createMixedListener,
  createProxy,
  type GrpcProxy,
  type ProxyOptions,
  type Upstream,
} from '@quorate/grpc'
import { parseDuration } from '../../../../src/member/background/retention.ts'
import { FlagError, type Flags } from './flags.ts'
import { listen } from './listen.ts'
import type { Log } from './log.ts'
import type { Address, ListenURL } from './urls.ts'

/**
 * Starts a gRPC proxy to `upstream` for each URL, and adds it to `proxies` so that it can be shut
 * down later. `options.tls` applies only to TLS URLs. As in etcd, if an address is listed both with
 * and without TLS, it accepts both kinds of connection. Throws if an address is in use.
 */
export async function serveClients(
  urls: readonly ListenURL[],
  upstream: Omit<Upstream, 'url'>,
  options: ProxyOptions,
  proxies: Pick<GrpcProxy, 'shutdown'>[],
  log: Log,
): Promise<void> {
  const { tls, ...plain } = options
  const serverFor = (address: Address, listedUrls: readonly ListenURL[]): Server => {
    // The connection from the proxy to workerd does not use TLS.
    const url = new URL(`http://localhost${'port' in address ? `:${address.port}` : ''}`)
    const open = (options: ProxyOptions): Server => {
      const proxy = createProxy({ ...upstream, url }, options)
      proxies.push(proxy)
      return proxy.server
    }
    if (listedUrls.every(({ isSecure }) => isSecure)) return open(options)
    if (!listedUrls.some(({ isSecure }) => isSecure)) return open(plain)
    const mixed = createMixedListener(open(options), open(plain))
    proxies.push({ shutdown: async () => void mixed.close() })
    return mixed
  }
  const byAddress = new Map<string, ListenURL[]>()
  for (const url of urls) {
    const key = JSON.stringify(url.address)
    byAddress.set(key, [...(byAddress.get(key) ?? []), url])
  }
  for (const listedUrls of byAddress.values())
    if (listedUrls[0])
      await listen(serverFor(listedUrls[0].address, listedUrls), listedUrls[0].address)
  for (const { text: address, isSecure } of urls) {
    log('info', `serving client traffic ${isSecure ? 'securely' : 'insecurely'}`, { address })
    if (!isSecure && tls?.clientCertAuth)
      log('warn', 'clients that connect without TLS are not asked for a certificate', { address })
  }
}

/** Parses the flags for client connections. Throws a FlagError. */
export function connectionOptions(flags: Flags): ProxyOptions {
  const invalid = (name: keyof Flags): never => {
    throw new FlagError(`invalid value "${flags[name]}" for flag -${name}: parse error`, 2)
  }
  const duration = (name: `grpc-keepalive-${'min-time' | 'interval' | 'timeout'}`): number =>
    parseDuration(flags[name]) ?? invalid(name)
  const streams = flags['max-concurrent-streams']
  if (!/^\d+$/.test(streams) || Number(streams) >= 2 ** 32) invalid('max-concurrent-streams')
  return {
    keepalive: {
      minTimeMs: duration('grpc-keepalive-min-time'),
      intervalMs: duration('grpc-keepalive-interval'),
      timeoutMs: duration('grpc-keepalive-timeout'),
    },
    maxConcurrentStreams: Number(streams),
  }
}
