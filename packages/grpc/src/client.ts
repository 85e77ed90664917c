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
  /**
   * The common name in the client's certificate, which may be empty. Null if `clientCertAuth` is
   * off.
   */
  readonly user: string | null
}

/** The client that made a call, along with the call's token and abort signal. */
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
    // A Unix socket has no remote address. Neither does a TCP connection that was reset
    // immediately, and that must not be mistaken for a local client.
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
