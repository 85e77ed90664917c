/** `--listen-metrics-urls`: ports that say how the member is, and nothing else. */
import { createServer, type RequestListener, request } from 'node:http'
import { createServer as createPort, type Socket } from 'node:net'
import { SecurePort, type TlsOptions } from '../../packages/grpc/src/index.ts'
import { listen } from './listen.ts'
import type { Log } from './log.ts'
import type { ListenURL } from './urls.ts'

const PATHS = /^\/(metrics|health|(livez|readyz)(\/[\w-]+)?)(\?.*)?$/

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
    request({ socketPath, path, headers: own }, (response) => {
      answer.writeHead(response.statusCode ?? 502, response.headers)
      response.pipe(answer)
    })
      .on('error', () => answer.writeHead(503).end())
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
