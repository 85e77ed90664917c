/** `@quorate/grpc`: a cluster's whole API on one port, gRPC beside JSON, as etcd's is. */
import type { Server, Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { Cluster } from './cluster.ts'
import { type Callers, forward, logIn } from './forward.ts'
import { HEALTH } from './health.ts'
import { serveJson } from './json-calls.ts'
import { METHODS } from './methods.ts'
import { isPassedOn } from './passed-on.ts'
import { createOpenPort, createSecurePort, type Serve } from './port.ts'
import { Relay } from './relay.ts'
import { GrpcServer, type Handler, type Services } from './server.ts'
import { commonName, SecurePort, type TlsOptions } from './tls.ts'
import { isHere, type Upstream } from './upstream.ts'
import { Vouching } from './vouch.ts'

export { selfSigned } from './certificates.ts'
export { createMixedPort } from './port.ts'
export { SecurePort, TlsFileError, type TlsFiles, type TlsOptions } from './tls.ts'
export type { Upstream } from './upstream.ts'

export interface Port {
  /** Not listening yet. */
  readonly server: Server
  /** Cuts all calls and listens no more. */
  readonly close: () => void
}

export interface PortOptions {
  /** Without it the port speaks no TLS; with it, nothing else. */
  readonly tls?: TlsOptions
  /**
   * The cluster's `QUORATE_GRPC_SECRET`. With it and `tls.clientCertAuth` the common name of a
   * client's certificate is the user of its gRPC calls, as in etcd.
   */
  readonly secret?: string
}

const NAME_IGNORED =
  'CommonName of client sending a request against gateway will be ignored and not used as expected'

/** A port for a cluster. Throws where the files of TLS can't be used. */
export function openPort(upstream: Upstream, { tls, secret }: PortOptions = {}): Port {
  if (tls?.clientCertAuth && secret === undefined)
    throw new TypeError("clientCertAuth needs `secret`, the cluster's QUORATE_GRPC_SECRET")
  const vouching = tls?.clientCertAuth && secret !== undefined ? new Vouching(secret) : null
  const here = new Cluster(upstream)
  // The cluster decides whether it takes such calls, as it does by HTTP.
  const elsewhere = new Cluster({ ...upstream, headers: { 'x-forwarded-for': 'elsewhere' } })
  const userOf = (socket: Socket) => (vouching === null ? null : commonName(socket as TLSSocket))
  const services = servicesOf({
    clusterOf: ({ headers }) => (isPassedOn(headers) ? elsewhere : here),
    tokenOf: ({ headers, user }) => {
      // Also an empty or a bad one goes before the certificate, as in etcd.
      const token = headers.token ?? headers.authorization
      if (token !== undefined) return String(token)
      // A browser shows its user's certificate for any page.
      const isOfPage = headers.origin !== undefined || headers['sec-fetch-site'] !== undefined
      return vouching === null || user === null || isOfPage ? '' : vouching.token(user)
    },
  })
  const relay = new Relay(upstream, async (path, socket) => {
    const isNamed = path.startsWith('/v3/') && (userOf(socket) ?? '') !== ''
    return isNamed && (await here.isAuthOn()) ? NAME_IGNORED : null
  })
  const relayed = (socket: Socket) => relay.accept(socket)
  const plain =
    canPassOn(upstream) && vouching === null ? serveJson({ upstream, here, elsewhere }) : relayed
  const grpc = new GrpcServer(
    services,
    userOf,
    tls === undefined ? null : (stream, headers) => relay.onStream(stream, headers),
  )
  const speaksGrpc = (socket: Socket) => grpc.accept(socket)
  const server =
    tls === undefined ? createOpenPort(speaksGrpc, plain) : securePort(tls, speaksGrpc, plain)
  return {
    server,
    close: () => {
      server.close()
      grpc.close()
      relay.close()
      here.close()
      elsewhere.close()
    },
  }
}

function securePort(tls: TlsOptions, grpc: Serve, http: Serve): Server {
  const secure = new SecurePort(tls, (socket) =>
    (socket.alpnProtocol === 'h2' ? grpc : http)(socket),
  )
  return createSecurePort((socket) => secure.accept(socket))
}

/** Whether connections of HTTP/1.1 can end in the cluster as they are. */
function canPassOn(upstream: Upstream): boolean {
  const { url, socketPath } = upstream
  const isPlain = socketPath !== undefined || url.protocol === 'http:'
  return isPlain && isHere(upstream) && url.pathname === '/'
}

function servicesOf(callers: Callers): Services {
  const services: Record<string, Record<string, Handler>> = { 'grpc.health.v1.Health': HEALTH }
  for (const [service, methods] of Object.entries(METHODS)) {
    const handlers = Object.entries(methods).map(([name, way]) => [name, forward(callers, way)])
    services[service] = Object.fromEntries(handlers)
  }
  return {
    ...services,
    'etcdserverpb.Auth': { ...services['etcdserverpb.Auth'], Authenticate: logIn(callers) },
  }
}
