/** How the cluster behind this server is reached. */
import { Agent, type ClientRequest, request as httpRequest, type IncomingMessage } from 'node:http'
import { connect, isIP, type NetConnectOpts, Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import type { Client } from './client.ts'
import { Code, type Status } from './status.ts'
import { CLIENT_HEADER, type Vouching } from './vouch.ts'

export interface Upstream {
  /** Of the cluster, as `http://127.0.0.1:2379` or `https://worker/clusters/prod`. */
  readonly url: URL
  /** A Unix socket on which it listens; the URL's host is then what it is called by. */
  readonly socketPath?: string
  /** Authorities (PEM) that sign for an `https` URL, where they are not the usual ones. */
  readonly ca?: string
  /** What the cluster is told of those who call. */
  readonly headers?: Readonly<Record<string, string>>
}

/** How long a connection is tried, and how often. */
const REACH_MS = 5000
const RETRY_MS = 20
/** How long an idle connection to the cluster is kept. workerd closes it after 15 s. */
const IDLE_MS = 10_000
/** Idle connections that are kept for reuse. */
const MAX_IDLE = 32
/** Timeout of `post`, in milliseconds. */
const POST_MS = 60_000
const MAX_TEXT_CHARS = 64 * 1024

/** The URL of a path of the cluster. */
export function urlOf({ url }: Upstream, path: string): URL {
  return new URL(`${url.href.replace(/\/+$/, '')}${path}`)
}

/** Whether it is on this machine. */
export function isHere({ url, socketPath }: Upstream): boolean {
  return socketPath !== undefined || /^(localhost|127\..*|\[::1\])$/.test(url.hostname)
}

/** What a caller hears where it can't be reached. */
export function unreachable(error: unknown): Status {
  return {
    code: Code.Unavailable,
    text: `quorate: the cluster can't be reached: ${error instanceof Error ? error.message : error}`,
  }
}

/** What an HTTP client connects by, where not by the URL. */
export function connectionOf({ socketPath, ca }: Upstream) {
  return {
    ...(socketPath !== undefined && { createConnection: () => connect(socketPath) }),
    ...(ca !== undefined && { ca }),
  }
}

/**
 * A connection for HTTP/1.1. A cluster that is just starting again is waited for: nothing has been
 * sent, so nothing is lost. Throws what keeps it from being reached.
 */
async function reach(upstream: Upstream): Promise<Socket> {
  const giveUpAt = Date.now() + REACH_MS
  for (;;) {
    try {
      return await opened(upstream)
    } catch (error) {
      // Its certificate will not change so soon.
      const isOfNetwork = error instanceof Error && 'syscall' in error
      if (!isOfNetwork || Date.now() > giveUpAt) throw error
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS))
    }
  }
}

function opened({ url, socketPath, ca }: Upstream): Promise<Socket> {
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
 * Where the server has refused a request and reads no more, to write fails. What it has said is
 * still to be read, and so is its end: a write that fails must not destroy the socket.
 */
class PlainSocket extends Socket {
  override _write(chunk: unknown, encoding: BufferEncoding, done: () => void): void {
    super._write(chunk, encoding, () => done())
  }

  override _writev(chunks: { chunk: unknown; encoding: BufferEncoding }[], done: () => void): void {
    super._writev?.(chunks, () => done())
  }
}

/** The cluster's address, the port's credentials, and pooled HTTP connections. */
export class Link {
  readonly upstream: Upstream
  readonly #vouching: Vouching | null
  readonly #agent = new Agent({ keepAlive: true, timeout: IDLE_MS, maxFreeSockets: MAX_IDLE })

  /** `vouching` is null if the port does not know the cluster's secret. */
  constructor(upstream: Upstream, vouching: Vouching | null = null) {
    this.upstream = upstream
    this.#vouching = vouching
    this.#agent.createConnection = (_, done) => {
      reach(upstream).then(
        (socket) => done?.(null, socket),
        (error: Error) => done?.(error, new Socket()),
      )
      return null
    }
  }

  /** The signed form of a client's address. Empty without the cluster's secret. */
  assertion(address: string): string {
    return this.#vouching?.address(address) ?? ''
  }

  /** Starts a request on behalf of a client. Throws if HTTP/1.1 cannot express it. */
  request(
    method: string,
    path: string,
    headers: readonly (readonly [name: string, value: string])[],
    { address }: Client,
  ): ClientRequest {
    const assertion = this.assertion(address)
    return httpRequest({
      agent: this.#agent,
      method,
      path: `${this.upstream.url.pathname.replace(/\/+$/, '')}${path}`,
      headers: [...headers.flat(), ...(assertion === '' ? [] : [CLIENT_HEADER, assertion])],
    })
  }

  /** POSTs JSON on behalf of a client. Rejects if the cluster cannot be reached. */
  post(path: string, body: unknown, client: Client): Promise<{ status: number; body: string }> {
    const { url, headers } = this.upstream
    const bytes = Buffer.from(JSON.stringify(body))
    const all = { ...headers, host: url.host, 'content-length': String(bytes.length) }
    return new Promise((resolve, reject) => {
      const request = this.request('POST', path, Object.entries(all), client)
      const timer = setTimeout(() => request.destroy(new Error('no response in time')), POST_MS)
      request.on('error', reject).once('response', (response) => {
        textOf(response).then((body) => resolve({ status: response.statusCode ?? 0, body }), reject)
      })
      request.once('close', () => {
        clearTimeout(timer)
        // Node emits no error if the cluster switches protocols unasked.
        setImmediate(reject, 'it closed the connection')
      })
      request.end(bytes)
    })
  }

  close(): void {
    this.#agent.destroy()
  }
}

/** Reads a short response body. Rejects if it is cut off or too long. */
export async function textOf(response: IncomingMessage): Promise<string> {
  let text = ''
  for await (const piece of response.setEncoding('utf8')) {
    text += piece
    if (text.length > MAX_TEXT_CHARS)
      throw new Error(`its response is longer than ${MAX_TEXT_CHARS} characters`)
  }
  return text
}
