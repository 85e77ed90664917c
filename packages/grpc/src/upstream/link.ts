/** Opens HTTP requests and WebSockets to the cluster. */

import { Agent, type ClientRequest, request as httpRequest, type IncomingMessage } from 'node:http'
import { connect, isIP, type NetConnectOpts, Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { WebSocket } from 'ws'
import type { Caller, Client } from '../client.ts'
import { parseError, StatusError, unreachable } from '../status.ts'
import { type Assertions, CLIENT_HEADER } from './assertions.ts'
import { isLoopback } from './loopback.ts'

/** A TCP port on 127.0.0.1, and the headers that it requires. */
export interface TcpRoute {
  readonly port: number
  readonly headers: Readonly<Record<string, string>>
}

/** The address of the cluster. */
export interface Upstream {
  /** For example `http://127.0.0.1:2379` or `https://worker/clusters/prod`. */
  readonly url: URL
  /** A Unix socket to connect to instead. The URL's host is then only the Host header. */
  readonly socketPath?: string
  /**
   * Returns a TCP route for watch streams. They use it instead of `socketPath`, because a Unix
   * socket has a small buffer.
   */
  readonly watchRoute?: () => TcpRoute | null
  /** The certificate authorities (PEM) to trust for an `https` URL, instead of Node's. */
  readonly ca?: string
  /** Extra headers for the proxy's WebSocket and login requests. */
  readonly headers?: Readonly<Record<string, string>>
}

/**
 * How long to keep retrying a failed connection for an HTTP request, and the delay between
 * attempts, in milliseconds.
 */
const [CONNECT_MS, RETRY_MS] = [5000, 20]
/** How long an idle connection to the cluster is kept. workerd closes it after 15 s. */
const IDLE_MS = 10_000
/** The maximum number of idle connections kept for reuse. */
const MAX_IDLE = 32
const POST_TIMEOUT_MS = 60_000
const HANDSHAKE_TIMEOUT_MS = 10_000
/**
 * How long a WebSocket can be idle before TCP sends keepalive probes, in milliseconds. The probes
 * detect a cluster that has disappeared without closing the connection.
 */
const TCP_KEEPALIVE_MS = 15_000
const MAX_TEXT_CHARS = 64 * 1024

/**
 * Connects to the cluster. It holds the cluster's address, the proxy's credentials and a pool of
 * HTTP connections.
 */
export class Link {
  readonly upstream: Upstream
  /** Whether the cluster is on this machine. */
  readonly isLocal: boolean
  readonly #assertions: Assertions | null
  readonly #agent = new Agent({ keepAlive: true, timeout: IDLE_MS, maxFreeSockets: MAX_IDLE })

  /** `assertions` is null if the proxy does not have the cluster's secret. */
  constructor(upstream: Upstream, assertions: Assertions | null = null) {
    const { socketPath, url } = upstream
    this.upstream = upstream
    this.isLocal = socketPath !== undefined || isLoopback(url.host)
    this.#assertions = assertions
    this.#agent.createConnection = (_, done) => {
      connectWithRetries(upstream).then(
        (socket) => done?.(null, socket),
        (error: Error) => done?.(error, new Socket()),
      )
      return null
    }
  }

  /** Returns the token for a call that starts now, or '' if the caller is anonymous. */
  tokenOf({ token, client: { user } }: Caller): string {
    return token ?? (user === null ? '' : (this.#assertions?.token(user) ?? ''))
  }

  /**
   * Returns a signed assertion of a client's address, or '' if the proxy does not have the
   * cluster's secret.
   */
  assertAddress(address: string): string {
    return this.#assertions?.address(address) ?? ''
  }

  /** Starts a request on behalf of a client. Throws if the request is not valid in HTTP/1.1. */
  request(
    method: string,
    path: string,
    headers: readonly (readonly [name: string, value: string])[],
    { address }: Client,
  ): ClientRequest {
    const assertion = this.assertAddress(address)
    return httpRequest({
      agent: this.#agent,
      method,
      path: `${this.upstream.url.pathname.replace(/\/+$/, '')}${path}`,
      headers: [...headers.flat(), ...(assertion === '' ? [] : [CLIENT_HEADER, assertion])],
    })
  }

  /** POSTs JSON on behalf of a client and returns the parsed response. Throws a StatusError. */
  async post(path: string, body: unknown, client: Client): Promise<unknown> {
    const { url, headers } = this.upstream
    const bytes = Buffer.from(JSON.stringify(body))
    const all = { ...headers, host: url.host, 'content-length': String(bytes.length) }
    const request = this.request('POST', path, Object.entries(all), client)
    const timer = setTimeout(() => request.destroy(new Error('timeout')), POST_TIMEOUT_MS)
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        request.on('response', resolve).on('error', reject)
        // Node emits no error if the cluster switches protocols unexpectedly.
        request.on('close', () => reject('connection closed')).end(bytes)
      })
      if (response.statusCode !== 200) throw await readError(response)
      return JSON.parse(await readText(response))
    } catch (error) {
      throw error instanceof StatusError ? error : unreachable(error)
    } finally {
      clearTimeout(timer)
    }
  }

  /**
   * Opens a WebSocket. It is returned paused, so that no message is missed. Rejects with a
   * StatusError.
   */
  openWebSocket(
    path: string,
    { token, address }: { readonly token: string; readonly address: string },
    headers: Readonly<Record<string, string>> = {},
    route: TcpRoute | null = null,
  ): Promise<WebSocket> {
    const { url, socketPath, ca } = this.upstream
    const assertion = this.assertAddress(address)
    const socket = new WebSocket(`${url.href.replace(/\/+$/, '')}${path}`, {
      ...(socketPath !== undefined && { createConnection: () => connect(socketPath) }),
      ...(route !== null && { createConnection: () => connect(route.port, '127.0.0.1') }),
      ...(ca !== undefined && { ca }),
      headers: {
        ...this.upstream.headers,
        ...route?.headers,
        ...headers,
        ...(token !== '' && { authorization: token }),
        ...(assertion !== '' && { [CLIENT_HEADER]: assertion }),
      },
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
      perMessageDeflate: false,
      // Use a zero mask, which avoids a copy. Masking only exists to protect old HTTP proxies from
      // scripts in browsers.
      generateMask: (mask) => mask.fill(0),
    })
    return new Promise((resolve, reject) => {
      // Errors after the socket has opened can be ignored, because a close event always follows.
      socket.on('error', (error) => reject(unreachable(error)))
      socket.once('unexpected-response', (_, response) => {
        void readError(response).then((error) => {
          reject(error)
          socket.terminate()
        })
      })
      socket.once('upgrade', (response) => response.socket.setKeepAlive(true, TCP_KEEPALIVE_MS))
      socket.once('open', () => {
        socket.pause()
        resolve(socket)
      })
    })
  }

  close(): void {
    this.#agent.destroy()
  }
}

/**
 * Connects to the cluster, retrying in case it is restarting. Retrying is safe because nothing has
 * been sent yet.
 */
async function connectWithRetries(upstream: Upstream): Promise<Socket> {
  const deadline = Date.now() + CONNECT_MS
  for (;;) {
    try {
      return await connectOnce(upstream)
    } catch (error) {
      // A retry would not fix a rejected certificate.
      const isNetworkError = error instanceof Error && 'syscall' in error
      if (!isNetworkError || Date.now() > deadline) throw error
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS))
    }
  }
}

function connectOnce({ url, socketPath, ca }: Upstream): Promise<Socket> {
  const host = url.hostname.replace(/^\[|\]$/g, '')
  const isSecure = socketPath === undefined && url.protocol === 'https:'
  const port = Number(url.port || (isSecure ? 443 : 80))
  const socket = isSecure
    ? connectTls({
        host,
        port,
        ALPNProtocols: ['http/1.1'],
        ...(isIP(host) === 0 && { servername: host }),
        ...(ca !== undefined && { ca }),
      })
    : new PlainSocket().connect({
        ...(socketPath === undefined ? { host, port } : { path: socketPath }),
        noDelay: true,
      } as NetConnectOpts)
  return new Promise((resolve, reject) => {
    socket.once('error', reject)
    socket.once(isSecure ? 'secureConnect' : 'connect', () => {
      socket.off('error', reject)
      resolve(socket)
    })
  })
}

/**
 * A socket that ignores write errors. Writes fail once the server has rejected a request and
 * closed its end, and destroying the socket then would discard the server's response.
 */
class PlainSocket extends Socket {
  override _write(chunk: unknown, encoding: BufferEncoding, done: () => void): void {
    super._write(chunk, encoding, () => done())
  }

  override _writev(chunks: { chunk: unknown; encoding: BufferEncoding }[], done: () => void): void {
    super._writev?.(chunks, () => done())
  }
}

/** Reads the error in a failed response. Never rejects. */
async function readError(response: IncomingMessage): Promise<StatusError> {
  const body = await readText(response).catch(() => '')
  const error = parseError(body, response.headers['quorate-reason'])
  return error ?? unreachable(`unexpected HTTP status ${response.statusCode}`)
}

/** Reads a short response body. Rejects if it is cut off or too long. */
async function readText(response: IncomingMessage): Promise<string> {
  let text = ''
  for await (const chunk of response.setEncoding('utf8')) {
    text += chunk
    if (text.length > MAX_TEXT_CHARS)
      throw new Error(`the response is longer than ${MAX_TEXT_CHARS} characters`)
  }
  return text
}
