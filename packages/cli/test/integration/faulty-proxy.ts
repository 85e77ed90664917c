/** An HTTP proxy that lets a test delay, change or replace a server's responses. */
import { once } from 'node:events'
import { createServer, type IncomingMessage, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { pipeline } from 'node:stream/promises'

export interface ProxiedRequest {
  readonly path: string
  readonly body: string
  /** Sends the request to the server, or another body to another path. */
  readonly forward: (path?: string, body?: string) => Promise<IncomingMessage>
}

/** Returns the body to respond with, or undefined to forward the request unchanged. */
export type Fault = (request: ProxiedRequest) => Promise<string | AsyncIterable<string> | undefined>

/** The proxy rejects WebSockets, so the client falls back to a streaming POST for a watch. */
export async function startProxy(target: string, fault: Fault) {
  const server = createServer(async (incoming, outgoing) => {
    const { method, url: path = '', headers } = incoming
    const send = async (to: string, body: Buffer | string): Promise<IncomingMessage> => {
      const length = { 'content-length': Buffer.byteLength(body) }
      const options = { method, headers: { ...headers, ...length }, agent: false }
      const [response] = await once(request(target + to, options).end(body), 'response')
      return response
    }
    try {
      const bytes = Buffer.concat(await incoming.toArray())
      const forward = (to = path, body?: string) => send(to, body ?? bytes)
      const replaced = await fault({ path, body: bytes.toString(), forward })
      if (replaced !== undefined)
        return await pipeline(typeof replaced === 'string' ? [replaced] : replaced, outgoing)
      const response = await forward()
      await pipeline(response, outgoing.writeHead(response.statusCode ?? 500, response.headers))
    } catch {
      outgoing.destroy()
    }
  })
  server.on('upgrade', (_, socket) => socket.destroy())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: () => server.close().closeAllConnections(),
  }
}
