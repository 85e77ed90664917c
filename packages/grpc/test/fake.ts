/** A fake cluster that records what it receives, and a proxy in front of it. */

import { EventEmitter, once } from 'node:events'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'
import { type WebSocket, WebSocketServer } from 'ws'
import type { Caller } from '../src/client.ts'
import { RPCS } from '../src/generated/rpcs.ts'
import { quorate } from '../src/generated/session.js'
import { createProxy, type ProxyOptions } from '../src/index.ts'
import { Client } from './client.ts'

const { ClientMessage, ServerMessage } = quorate.session

export type CallResponse = Omit<quorate.session.CallResponse.$Properties, 'call'>

/** A call that has reached the cluster. */
export type ReceivedCall = quorate.session.Call.$Shape & {
  readonly socket: WebSocket
  readonly identity: quorate.session.Login.$Shape | undefined
  readonly respond: (response?: CallResponse) => void
}

/** A watch socket that has reached the cluster. */
export interface Watch {
  readonly socket: WebSocket
  readonly headers: IncomingMessage['headers']
  /** The binary messages received on the socket. */
  readonly received: Buffer[]
}

/** How the cluster reacts. By default it accepts upgrades and leaves responding to the test. */
export interface Script {
  readonly onCall?: (call: ReceivedCall) => void
  readonly onRequest?: (request: IncomingMessage, response: ServerResponse) => void
  readonly onUpgrade?: (request: IncomingMessage, socket: Socket, accept: () => void) => void
}

/**
 * A script that echoes the token of each call and describes each HTTP request. It reports auth as
 * enabled.
 */
export const ECHO = {
  onCall({ method, identity, respond }) {
    const isStatus = method === RPCS.AuthStatus.id
    respond({ message: isStatus ? Buffer.of(0x10, 1) : Buffer.from(identity?.token ?? '') })
  },
  onRequest(request, response) {
    let body = ''
    request.on('data', (chunk) => {
      body += chunk
    })
    const { method, url, headers } = request
    request.on('end', () => response.end(`${method} ${url} ${headers.host} ${body}`))
  },
} satisfies Script

/** Returns a Script that rejects every upgrade with this error. */
export function rejecting(error: { code: number; message: string; reason: string }): Script {
  const body = JSON.stringify({ code: error.code, message: error.message })
  const headers = `quorate-reason: ${error.reason}\r\nContent-Length: ${body.length}`
  return { onUpgrade: (_, socket) => socket.end(`HTTP/1.1 400 X\r\n${headers}\r\n\r\n${body}`) }
}

const CLIENT = { address: '192.0.2.1', network: '192.0.2.1', user: null }

/** Returns a caller that never cancels. All of them share one connection. */
export function fakeCaller(token = ''): Caller {
  return { client: CLIENT, token, signal: new AbortController().signal }
}

/** Announces that this call's session will end soon. */
export function drain({ socket }: ReceivedCall): void {
  socket.send(ServerMessage.encode({ drain: { ms: 30_000 } }).finish())
}

/** Runs a fake cluster on `cluster` until the test ends. Text on a WebSocket is echoed. */
export async function fakeCluster(script: Script = {}, cluster: Server = createServer()) {
  const { onUpgrade = (_, __, accept) => accept() } = script
  const changes = new EventEmitter().setMaxListeners(0)
  const calls: ReceivedCall[] = []
  const messages: (quorate.session.ClientMessage.$Shape & { readonly bytes: number })[] = []
  const requests: { readonly request: IncomingMessage; readonly response: ServerResponse }[] = []
  const upgrades: IncomingMessage[] = []
  const sessions = new Set<WebSocket>()
  const watches: Watch[] = []
  // Never listens: it gets the upgrades that the script accepts.
  const accepted = createServer()
  cluster.on('request', (request, response) => {
    requests.push({ request, response })
    script.onRequest?.(request, response)
    changes.emit('change')
  })
  cluster.on('upgrade', (request, socket: Socket, head) => {
    upgrades.push(request)
    socket.on('error', () => {})
    onUpgrade(request, socket, () => accepted.emit('upgrade', request, socket, head))
    changes.emit('change')
  })
  new WebSocketServer({ server: accepted }).on('connection', (socket, { url, headers }) => {
    socket.on('error', () => {})
    if (url?.endsWith('/v3/watch?encoding=protobuf')) {
      const received: Buffer[] = []
      watches.push({ socket, headers, received })
      socket.on('message', (data: Buffer, isBinary) =>
        isBinary ? received.push(data) : socket.send('pong'),
      )
      for (const event of ['message', 'close']) socket.on(event, () => changes.emit('change'))
      return
    }
    const logins = new Map<unknown, quorate.session.Login.$Shape>()
    sessions.add(socket)
    socket.on('close', () => {
      sessions.delete(socket)
      changes.emit('change')
    })
    socket.on('message', (data: Buffer, isBinary) => {
      if (!isBinary) return socket.send(String(data) === 'ping' ? 'pong' : data)
      const message = ClientMessage.decode(data)
      messages.push(Object.assign(message, { bytes: data.length }))
      for (const login of message.logins) logins.set(login.login, login)
      for (const call of message.calls) {
        const respond: ReceivedCall['respond'] = (response) =>
          socket.send(
            ServerMessage.encode({ responses: [{ ...response, call: call.id ?? 0 }] }).finish(),
          )
        const received = { ...call, socket, identity: logins.get(call.login), respond }
        calls.push(received)
        script.onCall?.(received)
      }
      changes.emit('change')
    })
  })
  await once(cluster.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void cluster.close().closeAllConnections())
  const url = new URL(`http://127.0.0.1:${(cluster.address() as AddressInfo).port}`)

  /** Resolves with the first value of `find` that is neither undefined nor false. */
  async function until<T>(find: () => T | undefined | false): Promise<T> {
    for (;;) {
      const found = find()
      if (found !== undefined && found !== false) return found
      await once(changes, 'change')
    }
  }

  return { cluster, url, calls, messages, requests, upgrades, sessions, watches, until }
}

/** Runs a proxy in front of a fake cluster until the test ends. */
export async function fakeProxy(script: Script = {}, options: ProxyOptions = {}) {
  const fake = await fakeCluster(script)
  const { server, shutdown, close } = createProxy({ url: fake.url }, options)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => close())
  const { port } = server.address() as AddressInfo

  function client(): Client {
    const created = new Client(`http://127.0.0.1:${port}`)
    onTestFinished(() => created.close())
    return created
  }

  /**
   * Sends bytes on a new connection. `received` resolves with the whole reply once the connection
   * closes.
   */
  function raw(bytes: string | Buffer): { socket: Socket; received: Promise<string> } {
    const socket = connect(port, '127.0.0.1').on('error', () => {})
    onTestFinished(() => void socket.destroy())
    let text = ''
    socket.on('data', (chunk) => {
      text += chunk
    })
    socket.write(bytes)
    return { socket, received: new Promise((resolve) => socket.once('close', () => resolve(text))) }
  }

  return { ...fake, server, shutdown, port, client, raw }
}
