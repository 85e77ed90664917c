/** Identifies the client of a connection and the caller of a call. */
import type { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import ipaddr from 'ipaddr.js'

/** A client connection. The object's identity is the key for per-connection limits. */
export interface Client {
  /** The IP address, or `unix` for a Unix socket. */
  readonly address: string
  /** The key for per-address limits: the address, or its /64 for IPv6. */
  readonly network: string
  /** The common name of its certificate, which may be empty. Null without `clientCertAuth`. */
  readonly user: string | null
}

/** The client on whose behalf a call is made. */
export interface Caller {
  readonly client: Client
  /**
   * The call's token, which may be empty. If null, the client's certificate identifies the user.
   */
  readonly token: string | null
  /** Aborted when the client cancels the call or disconnects. */
  readonly signal: AbortSignal
}

/** Describes a new connection. Call it once per connection, before the socket closes. */
export function clientOf(socket: Socket, clientCertAuth: boolean): Client {
  const user = clientCertAuth ? commonName(socket as TLSSocket) : null
  if (socket.remoteAddress === undefined) {
    // A TCP connection that was reset immediately has no remote address, but it is not local.
    const address = socket.destroyed || socket.localAddress ? 'unknown' : 'unix'
    return { address, network: address, user }
  }
  const ip = ipaddr.process(socket.remoteAddress.replace(/%.*/, ''))
  const address = ip.toString()
  const network = ip instanceof ipaddr.IPv6 ? ip.parts.slice(0, 4).join(':') : address
  return { address, network, user }
}

/** If a certificate has several common names, the last one is used, as in Go. */
function commonName(socket: TLSSocket): string {
  const { CN = '' } = (socket.getPeerCertificate()?.subject ?? {}) as { CN?: string | string[] }
  return [CN].flat().at(-1) ?? ''
}
