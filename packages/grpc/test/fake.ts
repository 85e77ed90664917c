import { once } from 'node:events'
import type { Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { onTestFinished } from 'vitest'
import { WebSocketServer } from 'ws'
import { quorate } from '../src/generated/session.js'
import { openPort, type Port, type PortOptions } from '../src/index.ts'

const { ClientMessage, ServerMessage, Method } = quorate.session

/**
 * A cluster that says of each call whose token it came with, of each request what it was, and gives
 * text on a WebSocket back. Auth is on in it.
 */
export function serveAsCluster(server: Server): void {
  server.on('request', (asked, answer) => {
    let body = ''
    asked.on('data', (piece) => {
      body += piece
    })
    asked.on('end', () => answer.end(`${asked.method} ${asked.url} ${asked.headers.host} ${body}`))
  })
  new WebSocketServer({ server }).on('connection', (socket) => {
    const tokens = new Map<number, string>()
    socket.on('message', (data, isBinary) => {
      if (!isBinary) return socket.send(data)
      const { logins, calls } = ClientMessage.decode(data)
      for (const { login, token } of logins) tokens.set(login ?? 0, token ?? '')
      const answers = calls.map(({ id, login, method }) => {
        const isStatus = method === Method.AUTH_AUTH_STATUS
        const message = isStatus ? Buffer.of(0x10, 1) : Buffer.from(tokens.get(login ?? 0) ?? '')
        return { call: id ?? 0, message }
      })
      if (answers.length > 0) socket.send(ServerMessage.encode({ answers }).finish())
    })
  })
}

/** The port before such a cluster, until the test ends. */
export async function portBefore(
  cluster: Server,
  options: PortOptions = {},
): Promise<Port & { readonly port: number }> {
  await once(cluster.listen(0, '127.0.0.1'), 'listening')
  const url = new URL(`http://127.0.0.1:${(cluster.address() as AddressInfo).port}`)
  const { server, shutdown, close } = openPort({ url }, options)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    close()
    cluster.closeAllConnections()
    cluster.close()
  })
  return { server, shutdown, close, port: (server.address() as AddressInfo).port }
}
