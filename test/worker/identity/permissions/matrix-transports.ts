/** Makes a call over each transport that can carry it, and reduces the response to an outcome. */
import { vi } from 'vitest'
import { quorate } from '../../../../packages/grpc/src/generated/session.js'
import type { Rpc } from '../../../../src/etcd/generated/rpcs.ts'
import { requestFromJSON, writeJSON } from '../../../../src/proto/json/protojson.ts'
import { callViaBinding } from '../../../../src/worker/binding/binding.ts'
import { fetchViaBinding } from '../../../../src/worker/binding-http.ts'
import { bytes, text } from '../../../harness/encoding.ts'
import { WatchSocket } from '../../watch-socket.ts'
import { BINDINGS, type Caller, PEOPLE, type Person, type World } from './matrix-world.ts'

const { ClientMessage, ServerMessage } = quorate.session

/** `ok`, `denied`, or the reason of any other error. */
export type Outcome = string

/** A call by one caller over one transport. */
export interface Cell {
  readonly caller: Caller
  readonly transport: string
  readonly run: (world: World) => Promise<Outcome>
}

/** One end of a WebSocketPair. */
class PairedSocket extends EventTarget {
  peer: PairedSocket = this
  accept(): void {}
  send(data: string | Uint8Array): void {
    this.peer.dispatchEvent(new MessageEvent('message', { data }))
  }
  close(): void {
    this.peer.dispatchEvent(new Event('close'))
  }
}

/** Adds the parts of the Workers runtime that the edge needs for WebSockets and backups. */
export function stubRuntime(): void {
  vi.stubGlobal('FixedLengthStream', function FixedLengthStream() {
    return new TransformStream()
  })
  vi.stubGlobal('WebSocketPair', function WebSocketPair() {
    const [client, server] = [new PairedSocket(), new PairedSocket()]
    client.peer = server
    server.peer = client
    return [client, server]
  })
  vi.stubGlobal(
    'Response',
    class extends Response {
      constructor(body: BodyInit | null, init: ResponseInit = {}) {
        // Node rejects the status 101.
        super(body, init.webSocket ? { ...init, status: 200 } : init)
        Object.defineProperty(this, 'webSocket', { value: init.webSocket })
      }
    },
  )
}

const DENIALS = [
  'userEmpty',
  'invalidAuthToken',
  'permissionDenied',
  'ownerRequired',
  'forbidden',
  'apiKeyForbidden',
  'readOnlyBinding',
]

const errorOutcome = (reason?: string | null) =>
  DENIALS.includes(reason ?? '') ? 'denied' : reason || 'an error without a reason'

/** Returns the outcome of the first message of a response. A stream reports errors in band. */
function messageOutcome(line: string): Outcome {
  const json = JSON.parse(line)
  if (json.error !== undefined) return errorOutcome(json.error.reason)
  const { cancel_reason } = json.result ?? json
  if (cancel_reason === undefined) return 'ok'
  return /code = (PermissionDenied|Unauthenticated)|user name is empty/.test(cancel_reason)
    ? 'denied'
    : cancel_reason
}

function bind({ deployment: { ports, env } }: World, caller: Caller) {
  const props = BINDINGS[caller as keyof typeof BINDINGS]
  return { ports, env, props, ctx: { waitUntil: () => {} } }
}

let requests = 0

/** Sends a request from a new network, so that the limit on invalid tokens never applies. */
export function send(world: World, caller: Caller, method: string, url: string, body?: object) {
  // A binding must ignore credentials, so it sends the most powerful ones.
  const isBinding = caller in BINDINGS
  const strongest = url.includes('/v3/') ? 'root' : 'owner'
  const authorization = world.credentials[isBinding ? strongest : caller]
  const n = requests++
  const person = caller in PEOPLE ? PEOPLE[caller as Person] : undefined
  const headers = {
    'cf-connecting-ip': `10.${(n >> 16) & 255}.${(n >> 8) & 255}.${n & 255}`,
    ...(authorization && { authorization }),
    ...(person && { origin: 'origin' in person ? String(person.origin) : world.deployment.host }),
    ...(method === 'POST' && body && { 'content-length': String(JSON.stringify(body).length) }),
    ...(method === 'UPGRADE' && { upgrade: 'websocket' }),
    ...(isBinding && {
      'quorate-cluster': world.tenant,
      'grpc-metadata-token': `${authorization}`,
      'sec-websocket-protocol': `Bearer, ${authorization}`,
      cookie: `token=${authorization}`,
    }),
  }
  const path = url.replace('<name>', world.tenant).replace('<backup>', world.backup)
  const init = {
    method: method === 'UPGRADE' ? 'GET' : method,
    headers,
    ...(method === 'POST' && body && { body: JSON.stringify(body) }),
  }
  return isBinding
    ? fetchViaBinding(bind(world, caller), new Request(`http://localhost${path}`, init))
    : world.deployment.fetch(path, init, person?.access)
}

export async function overHttp(
  world: World,
  caller: Caller,
  method: string,
  url: string,
  body?: object,
): Promise<Outcome> {
  const response = await send(world, caller, method, url, body)
  if (!response.ok) return errorOutcome(response.headers.get('quorate-reason'))
  if (response.webSocket) return overSocket(response.webSocket, body)
  let received = ''
  for await (const chunk of response.body ?? []) {
    received += text(chunk)
    if (url.startsWith('/v3/') && received.includes('\n')) break
  }
  return url.startsWith('/v3/') ? messageOutcome(received.split('\n')[0] ?? '') : 'ok'
}

async function overSocket(socket: WebSocket, request?: object): Promise<Outcome> {
  try {
    if (request === undefined) return 'ok'
    const response = new Promise<unknown>((resolve) =>
      socket.addEventListener('message', ({ data }) => resolve(data)),
    )
    if (socket instanceof WatchSocket) socket.accept()
    socket.send(JSON.stringify(request))
    return messageOutcome(String(await response))
  } finally {
    socket.close()
  }
}

/** With a `token`, the call uses its own login instead of the identity that opened the session. */
export async function inSession(
  opening: Promise<Response>,
  rpc: Rpc,
  request: Uint8Array,
  token?: string,
): Promise<Outcome> {
  const { webSocket: socket, headers } = await opening
  if (!socket) return errorOutcome(headers.get('quorate-reason'))
  const outcome = new Promise<Outcome>((resolve) =>
    socket.addEventListener('message', ({ data }) => {
      const { responses } = ServerMessage.decode(data as unknown as Uint8Array)
      for (const { code, reason, message } of responses)
        if (code) resolve(errorOutcome(reason))
        else if (rpc.name !== 'Watch') resolve('ok')
        else if (message?.length) resolve(messageOutcome(text(writeJSON(rpc.response, message))))
    }),
  )
  const logins = token === undefined ? [] : [{ login: 1, token }]
  const calls = [{ id: 1, method: rpc.id, request, login: logins.length }]
  socket.send(ClientMessage.encode({ logins, calls }).finish())
  return outcome.finally(() => socket.close())
}

/** Returns a cell for each way in which a caller can make an RPC. */
export function rpcCells(rpc: Rpc, body: object | undefined, caller: Caller): Cell[] {
  const request = requestFromJSON(rpc.request, bytes(JSON.stringify(body)))
  const cell = (transport: string, run: Cell['run']): Cell => ({ caller, transport, run })
  const open = (world: World, opener: Caller) => send(world, opener, 'UPGRADE', '/v3/session')
  const overPaths = rpc.paths.map((path) =>
    cell(path, (world) => overHttp(world, caller, 'POST', path, body)),
  )
  if (!(caller in BINDINGS)) {
    // A session needs valid credentials, even for a login.
    if (rpc.name === 'Authenticate') return overPaths
    const own = cell('a session', (world) => inSession(open(world, caller), rpc, request))
    // A person has no token to log in with.
    if (caller in PEOPLE) return [...overPaths, own]
    return [
      ...overPaths,
      own,
      // The call must not inherit the permissions of the session's opener.
      ...(['root', 'accessAdmin'] as const).map((opener) =>
        cell(`a login in the session of ${opener}`, (world) =>
          inSession(open(world, opener), rpc, request, world.credentials[caller] ?? ''),
        ),
      ),
    ]
  }
  const overFetch = [
    ...overPaths,
    cell('a session', (world) => inSession(open(world, caller), rpc, request)),
    // A binding cannot change its user.
    cell("a session with root's token", (world) =>
      inSession(open(world, caller), rpc, request, world.credentials.root),
    ),
  ]
  if (rpc.member === null && rpc.name !== 'Settle') return overFetch
  const direct = cell('a direct call', async (world) => {
    const response = await callViaBinding(bind(world, caller), rpc.id, request)
    return 'reason' in response ? errorOutcome(response.reason) : 'ok'
  })
  return [direct, ...overFetch]
}
