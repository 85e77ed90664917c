/**
 * `@quorate/grpc`: a proxy that serves a cluster's gRPC and JSON APIs on one port, as etcd does.
 */
import type { Server } from 'node:net'
import { type ConnectionOptions, GrpcServer } from './grpc/server.ts'
import { HttpServer } from './http/server.ts'
import { createPlainListener, createTlsListener, OpenConnections } from './listener.ts'
import { type TlsOptions, TlsTerminator } from './tls/terminator.ts'
import { Assertions } from './upstream/assertions.ts'
import { Cluster } from './upstream/cluster.ts'
import { Link, type Upstream } from './upstream/link.ts'

export { createMixedListener, createTlsListener } from './listener.ts'
export { selfSigned } from './tls/certificates.ts'
export { revokedSerials, serialOf } from './tls/revocation.ts'
export { TlsFileError, type TlsFiles, type TlsOptions, TlsTerminator } from './tls/terminator.ts'
export type { TcpRoute, Upstream } from './upstream/link.ts'

export interface GrpcProxy {
  /** The proxy's server. Call `listen` on it to start accepting connections. */
  readonly server: Server
  /**
   * Stops listening, sends GOAWAY, and lets calls in flight finish. Streams end with Unavailable.
   * Resolves when the proxy has closed, after at most five seconds.
   */
  readonly shutdown: () => Promise<void>
  /** Stops listening and interrupts all calls. */
  readonly close: () => void
}

export interface ProxyOptions extends ConnectionOptions {
  /** If set, the proxy accepts only TLS. Otherwise it accepts only plaintext. */
  readonly tls?: TlsOptions
  /**
   * The cluster's `QUORATE_GRPC_SECRET`. If set, the cluster applies its per-address limits to each
   * client's own address. If `tls.clientCertAuth` is also set, the common name in a client's
   * certificate identifies the user for gRPC calls, as in etcd.
   */
  readonly secret?: string
}

/** How long a shutdown leaves streams, lock waits and idle connections open, in milliseconds. */
const GRACE_MS = 300
/** How long a shutdown waits for other calls, in milliseconds. */
const DRAIN_MS = 5000

/** Creates a gRPC proxy in front of a cluster. Throws if the TLS files cannot be used. */
export function createProxy(upstream: Upstream, options: ProxyOptions = {}): GrpcProxy {
  const { tls, secret, ...connectionOptions } = options
  const clientCertAuth = tls?.clientCertAuth ?? false
  if (clientCertAuth && secret === undefined)
    throw new TypeError("clientCertAuth needs `secret`, the cluster's QUORATE_GRPC_SECRET")
  const assertions = secret === undefined ? null : new Assertions(secret)
  const forwarded = { ...upstream, headers: { 'x-forwarded-for': 'elsewhere' } }
  const clusters = {
    direct: new Cluster(new Link(upstream, assertions)),
    forwarded: new Cluster(new Link(forwarded, assertions)),
  }
  const http = new HttpServer(clusters, clientCertAuth)
  // As in etcd, JSON over HTTP/2 requires TLS.
  const grpc = new GrpcServer(clusters, {
    ...connectionOptions,
    clientCertAuth,
    http: tls ? http : null,
  })
  const server = createListener(grpc, http, tls)
  const connections = new OpenConnections(server)

  const close = (): void => {
    server.close()
    grpc.close()
    connections.destroy()
    clusters.direct.close()
    clusters.forwarded.close()
  }
  const shutdown = async (): Promise<void> => {
    server.close()
    grpc.drain()
    http.drain()
    await connections.closed(GRACE_MS)
    grpc.endStreams()
    http.endStreams()
    connections.destroy((socket) => socket.bytesRead === 0)
    await connections.closed(DRAIN_MS - GRACE_MS)
    close()
  }
  return { server, shutdown, close }
}

function createListener(grpc: GrpcServer, http: HttpServer, tls?: TlsOptions): Server {
  if (tls === undefined)
    return createPlainListener((socket, isHttp2) => (isHttp2 ? grpc : http).accept(socket))
  const secure = new TlsTerminator(tls, (socket) =>
    (socket.alpnProtocol === 'h2' ? grpc : http).accept(socket),
  )
  return createTlsListener((socket) => secure.accept(socket))
}
