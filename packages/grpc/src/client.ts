/** Identifies the client at the other end of a connection. */
import type { Socket } from 'node:net'

/** One connection of a client. The object itself is the key for limits per connection. */
export interface Client {
  /** The IP address, or `unix` for a Unix socket. */
  readonly address: string
  /** The key for limits per address: the address, or its /64 for IPv6. */
  readonly network: string
}

const clients = new WeakMap<Socket, Client>()

/** Returns the same object for the same socket. Call it before the socket closes. */
export function clientOf(socket: Socket): Client {
  let client = clients.get(socket)
  if (client === undefined) {
    // A TCP connection that was reset at once has no remote address, and must not pass as local.
    const fallback = socket.destroyed || socket.localAddress ? 'unknown' : 'unix'
    const address = (socket.remoteAddress ?? fallback).replace(/^::ffff:(?=\d+\.)|%.*$/g, '')
    client = { address, network: networkOf(address) }
    clients.set(socket, client)
  }
  return client
}

function networkOf(address: string): string {
  if (!address.includes(':')) return address
  const [left = [], right = []] = address.split('::').map((half) => half.split(':').filter(Boolean))
  const zeros = new Array<string>(8 - left.length - right.length).fill('0')
  return [...left, ...zeros, ...right].slice(0, 4).join(':')
}
