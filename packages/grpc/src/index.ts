/** `@quorate/grpc`: a cluster's whole API on one port, gRPC beside JSON, as etcd's is. */
import type { Server, Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { Cluster } from './cluster.ts'
import { type Backend, type Callers, forward, logIn } from './forward.ts'
import { HEALTH } from './health.ts'
import { JsonServer } from './json-calls.ts'
import { LeaderMonitors } from './leader-monitor.ts'
import { METHODS } from './methods.ts'
import { isPassedOn } from './passed-on.ts'
import { createOpenPort, createSecurePort, OpenConnections, type Serve } from './port.ts'
import { Relay } from './relay.ts'
import { type ConnectionOptions, GrpcServer, type Handler, type Services } from './server.ts'
import { commonName, SecurePort, type TlsOptions } from './tls.ts'
import { isHere, Link, type Upstream } from './upstream.ts'
import { Vouching } from './vouch.ts'

export { selfSigned } from './certificates.ts'
export { createMixedPort, createSecurePort } from './port.ts'
export { revokedSerials, serialOf } from './revoked.ts'
export { SecurePort, TlsFileError, type TlsFiles, type TlsOptions } from './tls.ts'
export type { Upstream } from './upstream.ts'

export interface Port {
  /** Not listening yet. */
  readonly server: Server
  /**
   * Stops listening, sends GOAWAY, and lets calls in flight finish. Streams end with Unavailable.
   * Resolves when the port is closed, after at most five seconds.
   */
  readonly shutdown: () => Promise<void>
  /** Cuts all calls and listens no more. */
  readonly close: () => void
}

export interface PortOptions extends ConnectionOptions {
  /** Without it the port speaks no TLS; with it, nothing else. */
  readonly tls?: TlsOptions
  /**
   * The cluster's `QUORATE_GRPC_SECRET`. With it the cluster's per-address limits see each client's
   * address. With `tls.clientCertAuth` too, the common name of a client's certificate is the user
   * of its gRPC calls, as in etcd.
   */
  readonly secret?: string
}

/** How long a shutdown leaves streams, lock waits and idle connections open, in milliseconds. */
const GRACE_MS = 300
/** How long a shutdown waits for other calls, in milliseconds. */
const DRAIN_MS = 5000

const NAME_IGNORED =
  'CommonName of client sending a request against gateway will be ignored and not used as expected'

/** A port for a cluster. Throws where the files of TLS can't be used. */
export function openPort(upstream: Upstream, options: PortOptions = {}): Port {
  const { tls, secret, ...rules } = options
  if (tls?.clientCertAuth && secret === undefined)
    throw new TypeError("clientCertAuth needs `secret`, the cluster's QUORATE_GRPC_SECRET")
  const vouching = secret === undefined ? null : new Vouching(secret)
  const here = backendOf(new Link(upstream, vouching))
  // The cluster decides whether it takes such calls, as it does by HTTP.
  const proxied = { ...upstream, headers: { 'x-forwarded-for': 'elsewhere' } }
  const elsewhere = backendOf(new Link(proxied, vouching))
  const userOf = (socket: Socket) => (tls?.clientCertAuth ? commonName(socket as TLSSocket) : null)
  const services = servicesOf({
    backendOf: ({ headers }) => (isPassedOn(headers) ? elsewhere : here),
    tokenOf: ({ headers, user }) => {
      // Also an empty or a bad one goes before the certificate, as in etcd.
      const token = headers.token ?? headers.authorization
      if (token !== undefined) return String(token)
      // A browser shows its user's certificate for any page.
      const isOfPage = headers.origin !== undefined || headers['sec-fetch-site'] !== undefined
      return vouching === null || user === null || isOfPage ? '' : vouching.token(user)
    },
  })
  const relay = new Relay(here.cluster.link, userOf, async (path, { client, user }) => {
    const isNamed = path.startsWith('/v3/') && (user ?? '') !== ''
    return isNamed && (await here.cluster.isAuthOn(client)) ? NAME_IGNORED : null
  })
  const json = new JsonServer({
    relay: (socket, read) => relay.accept(socket, read),
    here: here.cluster,
    elsewhere: elsewhere.cluster,
  })
  const http = hasPlainCalls(upstream) && !tls?.clientCertAuth ? json : relay
  const plain = (socket: Socket) => http.accept(socket)
  const grpc = new GrpcServer(services, {
    ...rules,
    userOf,
    ...(tls !== undefined && { other: (...request) => relay.onStream(...request) }),
  })
  const speaksGrpc = (socket: Socket) => grpc.accept(socket)
  const server =
    tls === undefined ? createOpenPort(speaksGrpc, plain) : securePort(tls, speaksGrpc, plain)
  const sockets = new OpenConnections(server)
  const close = (): void => {
    server.close()
    grpc.close()
    sockets.destroy()
    for (const { cluster } of [here, elsewhere]) cluster.close()
  }
  const shutdown = async (): Promise<void> => {
    server.close()
    for (const protocol of [grpc, json, relay]) protocol.drain()
    await sockets.closed(GRACE_MS)
    grpc.endStreams()
    relay.endStreams()
    json.closeIdle()
    sockets.destroy((socket) => socket.bytesRead === 0)
    await sockets.closed(DRAIN_MS - GRACE_MS)
    close()
  }
  return { server, shutdown, close }
}

function backendOf(link: Link): Backend {
  const cluster = new Cluster(link)
  return { cluster, monitors: new LeaderMonitors(cluster) }
}

function securePort(tls: TlsOptions, grpc: Serve, http: Serve): Server {
  const secure = new SecurePort(tls, (socket) =>
    (socket.alpnProtocol === 'h2' ? grpc : http)(socket),
  )
  return createSecurePort((socket) => secure.accept(socket))
}

/** Whether plain JSON calls travel by sessions: only to a cluster on this machine. */
function hasPlainCalls(upstream: Upstream): boolean {
  const { url, socketPath } = upstream
  const isPlain = socketPath !== undefined || url.protocol === 'http:'
  return isPlain && isHere(upstream) && url.pathname === '/'
}

function servicesOf(callers: Callers): Services {
  const services: Record<string, Record<string, Handler>> = { 'grpc.health.v1.Health': HEALTH }
  for (const [path, way] of METHODS) {
    const [, service = '', name = ''] = path.split('/')
    const handler = name === 'Authenticate' ? logIn(callers) : forward(callers, way)
    services[service] = { ...services[service], [name]: handler }
  }
  return services
}
