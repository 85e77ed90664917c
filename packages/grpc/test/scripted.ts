/** A port in front of a cluster that responds only when a test tells it to. */
import { EventEmitter, once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { connect, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'
import { type WebSocket, WebSocketServer } from 'ws'
import { quorate } from '../src/generated/session.js'
import type { PortOptions } from '../src/index.ts'
import { Client } from './client.ts'
import { portBefore } from './fake.ts'

const { ClientMessage, ServerMessage } = quorate.session

/** A call that has reached the cluster. */
export type Received = quorate.session.Call.$Shape & {
  readonly socket: WebSocket
  readonly identity: quorate.session.Login.$Shape | undefined
  readonly respond: (answer?: Omit<quorate.session.Answer.$Properties, 'call'>) => void
}

export async function scripted(options: PortOptions = {}) {
  const changes = new EventEmitter().setMaxListeners(0)
  const calls: Received[] = []
  const messages: (quorate.session.ClientMessage.$Shape & { readonly bytes: number })[] = []
  const requests: { readonly request: IncomingMessage; readonly response: ServerResponse }[] = []
  const upgrades: IncomingMessage[] = []
  const cluster = createServer((request, response) => {
    requests.push({ request, response })
    changes.emit('change')
  })
  cluster.on('upgrade', (request) => {
    upgrades.push(request)
    changes.emit('change')
  })
  new WebSocketServer({ server: cluster }).on('connection', (socket) => {
    const logins = new Map<unknown, quorate.session.Login.$Shape>()
    socket.on('error', () => {})
    socket.on('message', (data, isBinary) => {
      if (!isBinary) return socket.send('pong')
      const message = ClientMessage.decode(data)
      messages.push(Object.assign(message, { bytes: data.length }))
      for (const login of message.logins) logins.set(login.login, login)
      for (const call of message.calls) {
        const respond: Received['respond'] = (answer) =>
          socket.send(
            ServerMessage.encode({ answers: [{ ...answer, call: call.id ?? 0 }] }).finish(),
          )
        calls.push({ ...call, socket, identity: logins.get(call.login), respond })
      }
      changes.emit('change')
    })
  })
  const port = await portBefore(cluster, options)
  const url = `http://127.0.0.1:${port.port}`

  /** Resolves with the first value of `find` that is not undefined. */
  async function until<T>(find: () => T | undefined): Promise<T> {
    for (;;) {
      const found = find()
      if (found !== undefined) return found
      await once(changes, 'change')
    }
  }

  function client(): Client {
    const made = new Client(url)
    onTestFinished(() => made.close())
    return made
  }

  /** Sends bytes on a new connection. `received` resolves with all it gets, once it is closed. */
  function raw(bytes: string | Buffer): { socket: Socket; received: Promise<string> } {
    const socket = connect(port.port, '127.0.0.1').on('error', () => {})
    onTestFinished(() => void socket.destroy())
    let text = ''
    socket.on('data', (piece) => {
      text += piece
    })
    socket.write(bytes)
    return { socket, received: new Promise((resolve) => socket.once('close', () => resolve(text))) }
  }

  return { ...port, cluster, calls, messages, requests, upgrades, until, client, raw }
}
