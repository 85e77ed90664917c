/** `--listen-metrics-urls`: ports that say how the member is, and nothing else. */
import { Agent, createServer, type RequestListener, request } from 'node:http'
import { createServer as createPort, type Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { SecurePort, type TlsOptions } from '../../packages/grpc/src/index.ts'
import { listen } from './listen.ts'
import type { Log } from './log.ts'
import type { ListenURL } from './urls.ts'

const PATHS = /^\/(metrics|health|(livez|readyz)(\/[\w-]+)?)(\?.*)?$/
/** Bounds the connections to workerd, however many requests clients pipeline. */
const agent = new Agent({ maxSockets: 32 })

/**
 * `socketPath`: where the member's Worker answers. `tls`: of the clients' ports, for https URLs; who
 * has to show a certificate there has to here.
 */
export async function serveMetrics(
  urls: readonly ListenURL[],
  socketPath: string,
  tls: () => TlsOptions,
  log: Log,
): Promise<void> {
  const listener: RequestListener = ({ method, url: path = '', headers }, answer) => {
    if (method !== 'GET' || !PATHS.test(path)) return void answer.writeHead(404).end()
    const { authorization } = headers
    const own = { host: 'localhost', ...(authorization !== undefined && { authorization }) }
    const fail = (): void => void (answer.headersSent || answer.writeHead(503).end())
    request({ agent, socketPath, path, headers: own }, (response) => {
      // Read in full, so that a client that does not read holds no connection of the pool.
      buffer(response)
        .then((body) => answer.writeHead(response.statusCode ?? 502, response.headers).end(body))
        .catch(fail)
    })
      .on('error', fail)
      .end()
  }
  for (const { text, address, isSecure } of urls) {
    const plain = createServer(listener)
    const server = isSecure ? secured(tls(), (socket) => plain.emit('connection', socket)) : plain
    await listen(server, address)
    log('info', 'serving metrics', { address: text })
  }
}

function secured(tls: TlsOptions, serve: (socket: Socket) => void) {
  const secure = new SecurePort(tls, serve, ['http/1.1'])
  return createPort((socket) => secure.accept(socket))
}
