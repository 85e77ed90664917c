/** Serves `--listen-metrics-urls`, which expose only metrics and health checks. */
import { Agent, createServer, type RequestListener, request } from 'node:http'
import { createServer as createPort, type Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { type TlsOptions, TlsTerminator } from '@quorate/grpc'
import { listen } from './listen.ts'
import type { Log } from './log.ts'
import type { ListenURL } from './urls.ts'

const PATHS = /^\/(metrics|health|(livez|readyz)(\/[\w-]+)?)(\?.*)?$/
/** Bounds the connections to workerd. */
const agent = new Agent({ maxSockets: 32 })
/**
 * Close a connection that has more than this many pipelined requests. The limit is needed because
 * Node parses pipelined requests without backpressure.
 */
const MAX_PIPELINED = 1024

/**
 * Starts the metrics listeners, which forward to the Worker at `socketPath`. HTTPS URLs use the TLS
 * settings of the client ports, including any client certificate requirement.
 */
export async function serveMetrics(
  urls: readonly ListenURL[],
  socketPath: string,
  tls: () => TlsOptions,
  log: Log,
): Promise<void> {
  const listener: RequestListener = ({ method, url: path = '', headers }, clientResponse) => {
    if (method !== 'GET' || !PATHS.test(path)) return void clientResponse.writeHead(404).end()
    const { authorization } = headers
    const forwardedHeaders = {
      host: 'localhost',
      ...(authorization !== undefined && { authorization }),
    }
    const fail = (): void =>
      void (clientResponse.headersSent || clientResponse.writeHead(503).end())
    request({ agent, socketPath, path, headers: forwardedHeaders }, (response) => {
      // Buffer the response, so that a stalled client does not hold a pooled connection.
      buffer(response)
        .then((body) =>
          clientResponse.writeHead(response.statusCode ?? 502, response.headers).end(body),
        )
        .catch(fail)
    })
      .on('error', fail)
      .end()
  }
  for (const { text, address, isSecure } of urls) {
    const plain = createServer(serially(listener))
    const server = isSecure
      ? createSecureServer(tls(), (socket) => plain.emit('connection', socket))
      : plain
    await listen(server, address)
    log('info', 'serving metrics', { address: text })
  }
}

/**
 * Serves one request per connection at a time, so that one client cannot fill the agent's queue.
 */
function serially(listener: RequestListener): RequestListener {
  const pending = new WeakMap<Socket, number>()
  return (request, response) => {
    const { socket } = request
    const count = (change: number) => pending.set(socket, (pending.get(socket) ?? 0) + change)
    if (pending.get(socket) === MAX_PIPELINED) return void socket.destroy()
    count(1)
    response.once('close', () => count(-1))
    if (response.socket === null) response.once('socket', () => listener(request, response))
    else listener(request, response)
  }
}

function createSecureServer(tls: TlsOptions, serve: (socket: Socket) => void) {
  const secure = new TlsTerminator(tls, serve, ['http/1.1'])
  return createPort((socket) => secure.accept(socket))
}
