/**
 * Relays HTTP and WebSocket traffic between the Workers of self-hosted members, over connections
 * that are authenticated as configured in security.ts.
 */
import { once } from 'node:events'
import {
  Agent,
  type ClientRequest,
  type ClientRequestArgs,
  createServer,
  type IncomingMessage,
  request,
} from 'node:http'
import {
  connect,
  createServer as createPort,
  isIP,
  type NetConnectOpts,
  type Socket,
} from 'node:net'
import type { Duplex } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { connect as connectTls } from 'node:tls'
import { listen } from './listen.ts'
import type { Log } from './log.ts'
import { peerLookup } from './lookup.ts'
import type { PeerSecurity } from './security.ts'
import { addressOf, isRemote, isSecureURL, type ListenURL } from './urls.ts'
import { PEER_URLS_HEADER } from './wire.ts'

/** How long to try connecting to a peer URL before moving on to the next, in milliseconds. */
const CONNECT_MS = 5000
/**
 * How long a peer may take to respond, in milliseconds. Must be at least as long as the longest
 * timeout that a member uses.
 */
const RESPONSE_MS = 60_000
/** The minimum interval between warnings about failed peer connections, which are retried often. */
const WARN_MS = 10_000
/**
 * A request option that is set if the peer's URL is https or unixs. The agent passes it on to
 * `dial`.
 */
const REQUIRES_TLS = 'wantsTls'

/** Forwards peer connections to the Worker's Unix socket at `path`. Throws if a port is in use. */
export async function acceptPeers(
  urls: readonly ListenURL[],
  path: string,
  security: PeerSecurity,
  log: Log,
): Promise<void> {
  for (const { address, text } of urls) {
    const serve = (socket: Socket): void => join(socket.setNoDelay(), connect(path))
    const onRejected = (reason: string) =>
      log('warn', 'rejected connection on peer endpoint', { reason })
    const server = createPort({ noDelay: true }, security.guard(serve, onRejected))
    await listen(server, address)
    log('info', 'serving peer traffic', { address: text })
  }
}

/** Pipes two connections into each other. If one closes or fails, the other is destroyed. */
function join(a: Duplex, b: Duplex): void {
  const forward = (from: Duplex, to: Duplex): void => {
    from.pipe(to)
    from.on('error', () => to.destroy())
    from.on('close', () => to.destroy())
  }
  forward(a, b)
  forward(b, a)
}

/** Listens on the Unix socket at `path`, and forwards the Worker's requests to its peers. */
export async function relayToPeers(path: string, security: PeerSecurity, log: Log): Promise<void> {
  let warnAt = 0
  const warn = (text: string, fields: object): void => {
    if (Date.now() < warnAt) return
    warnAt = Date.now() + WARN_MS
    log('warn', text, fields)
  }
  const agent = new Agent({ keepAlive: true, lookup: peerLookup() })
  // Give the socket to the agent only after the peer is authenticated. This way, no request can be
  // sent to an unauthenticated peer.
  agent.createConnection = (options, done) => {
    dial(options, security).then(
      (socket) => done?.(null, socket),
      (error: NodeJS.ErrnoException) => {
        // Do not warn about a peer that is down, because the member already reports that.
        if (error.syscall !== 'connect' && error.syscall !== 'getaddrinfo')
          warn('cannot connect to peer', {
            url: formatAddress(options),
            reason: error.message.trim(),
          })
        done?.(error, null as never)
      },
    )
    return undefined
  }
  const server = createServer((from, clientResponse) => {
    const onResponse = (response: IncomingMessage): void => {
      clientResponse.writeHead(response.statusCode ?? 502, response.headers)
      response.on('error', () => clientResponse.destroy())
      response.pipe(clientResponse)
    }
    const onFailure = (reason: string): void => {
      if (clientResponse.headersSent) clientResponse.destroy()
      else clientResponse.writeHead(502).end(reason)
    }
    buffer(from).then(
      (body) =>
        sendToPeer(agent, from, body, urlsOf(from), onFailure, (outgoing) => {
          outgoing.setTimeout(RESPONSE_MS, () => outgoing.destroy())
          outgoing.once('response', onResponse)
          clientResponse.once('close', () => outgoing.destroy())
        }),
      () => clientResponse.destroy(),
    )
  })
  server.on('upgrade', (from: IncomingMessage, socket: Socket) => {
    socket.on('error', () => socket.destroy())
    const onFailure = (): void => {
      socket.end('HTTP/1.1 502 Bad Gateway\r\nConnection: close\r\nContent-Length: 0\r\n\r\n')
    }
    sendToPeer(agent, from, Buffer.alloc(0), urlsOf(from), onFailure, (outgoing) => {
      outgoing.once('response', () =>
        outgoing.destroy(new Error('the peer rejected the WebSocket upgrade')),
      )
      outgoing.once('upgrade', ({ rawHeaders }, peer, first) => {
        const headers = rawHeaders.map((text, i) => (i % 2 === 0 ? `${text}: ` : `${text}\r\n`))
        socket.write(`HTTP/1.1 101 Switching Protocols\r\n${headers.join('')}\r\n`)
        socket.write(first)
        join(socket, peer)
      })
    })
  })
  await once(server.listen(path), 'listening')
}

/** Connects to a peer and authenticates it. Sends no application data. */
async function dial(options: ClientRequestArgs, security: PeerSecurity): Promise<Socket> {
  const tls = security.dialOptions()
  if (tls === null && REQUIRES_TLS in options)
    throw new Error(
      "the peer's URL requires TLS, but this member's --listen-peer-urls is not https",
    )
  // Set the server name explicitly. Node would otherwise take it from the Worker's Host header,
  // which does not name the peer.
  const servername = isIP(options.host ?? '') === 0 ? (options.host ?? '') : ''
  const socket =
    tls === null
      ? connect(options as NetConnectOpts)
      : connectTls({ ...(options as object), ...tls, servername })
  const timer = setTimeout(
    () => socket.destroy(new Error(`connection timed out after ${CONNECT_MS / 1000} s`)),
    CONNECT_MS,
  )
  // Ignore errors until the agent has added its own listener.
  socket.on('error', () => {})
  await once(socket, tls === null ? 'connect' : 'secureConnect').finally(() => clearTimeout(timer))
  const { remoteAddress: host = '', remotePort: port = 0 } = socket
  if (security.isLocalOnly && !options.socketPath && isRemote({ address: { host, port } })) {
    socket.destroy()
    throw new Error(
      'the peer is not on loopback and peers are not authenticated: ' +
        'use --peer-secret-file or peer certificates on all members, or --insecure-peers',
    )
  }
  return socket.setNoDelay()
}

function formatAddress({ socketPath, host, port }: ClientRequestArgs): string {
  return socketPath ?? `${host}:${port}`
}

function urlsOf({ headers }: IncomingMessage): readonly string[] {
  return String(headers[PEER_URLS_HEADER] ?? '')
    .split(',')
    .filter((url) => url !== '')
}

/**
 * Sends a request to a peer, trying its URLs in order until one accepts the connection. Calls
 * `onAttempt` for each attempt. Calls `onFailure` if all URLs fail or the connection breaks.
 */
function sendToPeer(
  agent: Agent,
  from: IncomingMessage,
  body: Buffer,
  [url, ...others]: readonly string[],
  onFailure: (reason: string) => void,
  onAttempt: (outgoing: ClientRequest) => void,
): void {
  if (url === undefined) {
    onFailure('this member has no peer URL')
    return
  }
  const address = addressOf(url)
  const target = 'path' in address ? { socketPath: address.path } : address
  const { method, url: path } = from
  const { [PEER_URLS_HEADER]: _, ...headers } = from.headers
  const scheme = isSecureURL(url) && { [REQUIRES_TLS]: true }
  const outgoing = request({ agent, method, path, headers, ...target, ...scheme })
  let isConnected = false
  outgoing.once('socket', () => (isConnected = true))
  outgoing.on('error', ({ message }) => {
    if (isConnected || others.length === 0) onFailure(message.trim())
    else sendToPeer(agent, from, body, others, onFailure, onAttempt)
  })
  onAttempt(outgoing)
  outgoing.end(body)
}
