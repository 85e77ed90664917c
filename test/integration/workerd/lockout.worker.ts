/**
 * Quorate's Worker with an attacker in the same isolate, for lockout.test.ts. The attacker reaches
 * the edge through a service binding, so it needs no sockets, and it can see what holds memory.
 */
import { WorkerEntrypoint } from 'cloudflare:workers'
import { quorate } from '../../../packages/grpc/src/generated/session.js'
import { isolateMemory } from '../../../src/durable/memory.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { SESSION_LOGINS } from '../../../src/limits.ts'
import { requestFromJSON } from '../../../src/proto/json/protojson.ts'
import worker from '../../../src/worker/index.ts'
import { PATHS } from '../../../src/worker/routes.ts'
import { Prng } from '../../harness/prng.ts'

export { QuorateBinding, QuorateMember } from '../../../src/worker/index.ts'

type Env = Parameters<typeof worker.fetch>[1] & {
  readonly EDGE: Fetcher
  readonly BINDING: Fetcher
}
type HeaderValues = Record<string, string>

export class Edge extends WorkerEntrypoint<Env> {
  override fetch(request: Request): Promise<Response> {
    // This header stands in for Access's cookie.
    const email = request.headers.get('signed-in')
    const aud = this.env.QUORATE_ACCESS_AUD ?? ''
    return worker.fetch(request, this.env, {
      waitUntil: (promise) => this.ctx.waitUntil(promise),
      access: email === null ? undefined : { aud, getIdentity: async () => ({ email }) },
    })
  }
}

const ORIGIN = 'https://quorate.example'
const [ATTACKER, VICTIM] = ['203.0.113.9', '192.0.2.1']
const FORGED = ['aaaaaaaaaaaaaaaa.1', `qk_1000000_${'a'.repeat(64)}`]
/** The attack ends after this many passes, even if it still gains memory. */
const MAX_PASSES = 5
const FAR_REVISION = 1_000_000
const KEY = btoa('evil/key')
/** Valid for every RPC, because unknown fields are ignored. */
const ANY_REQUEST = JSON.stringify({ key: KEY, name: KEY, ID: 1, create_request: { key: KEY } })

const encoder = new TextEncoder()
const encode = (message: quorate.session.ClientMessage.$Properties): Uint8Array =>
  quorate.session.ClientMessage.encode(message).finish()
const LOGINS = encode({
  logins: Array.from({ length: SESSION_LOGINS - 1 }, (_, i) => ({ login: i + 1 })),
})
const EVERY_RPC = encode({
  calls: Object.values(RPCS).map(({ id, request }) => ({
    id,
    method: id,
    request: requestFromJSON(request, encoder.encode(ANY_REQUEST)),
    minRevision: FAR_REVISION,
  })),
})

/** The ways to hold on to a route. Each is tried on every route. */
const SHAPES: Record<string, (a: Attacker, url: string, headers: HeaderValues) => unknown> = {
  'a large unfinished body': (a, url, headers) => a.unfinished(url, headers, 100_000),
  'a small unfinished body': (a, url, headers) => a.unfinished(url, headers, 5000),
  'a call that waits': (a, url, headers) =>
    a.send(url, {
      method: 'POST',
      headers: { ...headers, 'quorate-min-revision': String(FAR_REVISION) },
      body: ANY_REQUEST,
    }),
  'an unread GET': (a, url, headers) => a.send(url, { headers }),
  'a socket with half a request': (a, url, headers) => a.socket(url, headers, '{"ID":"aaaaaaaa'),
  'a socket with logins': (a, url, headers) => a.socket(url, headers, LOGINS),
  'a socket with every RPC': (a, url, headers) => a.socket(url, headers, EVERY_RPC),
}

/** Opens requests and never ends them. */
class Attacker {
  readonly sockets = new Set<WebSocket>()
  readonly #edge: Fetcher
  /** Keeps the responses from being collected, which would cancel them. */
  readonly #responses: Response[] = []

  constructor(edge: Fetcher) {
    this.#edge = edge
  }

  async send(url: string, init: RequestInit): Promise<Response | null> {
    const response = await this.#edge.fetch(url, init).catch(() => null)
    if (response?.status === 200) this.#responses.push(response)
    return response
  }

  unfinished(url: string, headers: HeaderValues, bytes: number): Promise<unknown> {
    const start = encoder.encode('{"ID":"'.padEnd(bytes, 'a'))
    const body = new ReadableStream({ start: (controller) => controller.enqueue(start) })
    return this.send(url, { method: 'POST', headers, body })
  }

  async socket(url: string, headers: HeaderValues, message: string | Uint8Array): Promise<void> {
    const response = await this.send(url, { headers: { ...headers, upgrade: 'websocket' } })
    const socket = response?.webSocket
    if (!socket) return
    this.sockets.add(socket)
    for (const type of ['close', 'error'] as const)
      socket.addEventListener(type, () => this.sockets.delete(socket))
    socket.accept()
    socket.send(message)
  }
}

/** Makes ordinary calls from another network. Its methods throw if a call fails. */
class Client {
  readonly #edge: Fetcher

  constructor(edge: Fetcher) {
    this.#edge = edge
  }

  async post(path: string, body: object, authorization?: string, address = VICTIM) {
    const headers = { 'cf-connecting-ip': address, ...(authorization && { authorization }) }
    const init = { method: 'POST', headers, body: JSON.stringify(body) }
    const response = await this.#edge.fetch(ORIGIN + path, init)
    const text = await response.text()
    if (!response.ok || text.includes('"error"')) throw new Error(`${path}: ${text}`)
    return JSON.parse(text) as Record<string, string>
  }

  async logIn(name: string, password = name, address = VICTIM): Promise<string | undefined> {
    return (await this.post('/v3/auth/authenticate', { name, password }, undefined, address)).token
  }

  /** Logs in for each change, because every auth change invalidates all JWTs. */
  async asRoot(path: string, body: object, password: string) {
    return this.post(`/v3/auth/${path}`, body, await this.logIn('root', password))
  }

  async createApiKey(user: string, rootPassword: string): Promise<string | undefined> {
    return (await this.asRoot('apikey/create', { name: user, user }, rootPassword)).api_key
  }

  /** Adds a user who may read and write the folder of its name, without a mail domain. */
  async addUser(name: string, rootPassword: string): Promise<void> {
    const [folder] = name.split('@')
    const perm = { permType: 'READWRITE', key: btoa(`${folder}/`), range_end: btoa(`${folder}0`) }
    await this.asRoot('user/add', { name, password: name }, rootPassword)
    await this.asRoot('role/add', { name }, rootPassword)
    await this.asRoot('role/grant', { name, perm }, rootPassword)
    await this.asRoot('user/grant', { user: name, role: name }, rootPassword)
  }
}

/**
 * Attacks with `?seed=`, as a user if `?user` is set, and through Access if that is configured.
 * With `?keys`, the attacker and its victim use API keys. With `?binding`, the attacker uses a
 * binding with a prefix. Throws if another caller's call fails.
 */
async function attack(query: URLSearchParams, env: Env) {
  const { QUORATE_ROOT_PASSWORD: password = '' } = env
  const client = new Client(env.EDGE)
  const attacker = new Attacker(query.has('binding') ? env.BINDING : env.EDGE)
  const memory = isolateMemory(env)
  await client.post('/clusters/default', {}, `Basic ${btoa(`root:${password}`)}`)
  const hasAccess = env.QUORATE_ACCESS_AUD !== undefined
  const evil = hasAccess ? 'evil@example.com' : 'evil'
  if (password !== '') for (const name of ['good', evil]) await client.addUser(name, password)
  const keyOf = (user: string) =>
    query.has('keys') ? client.createApiKey(user, password) : undefined
  const [goodKey, evilKey] = [await keyOf('good'), await keyOf(evil)]
  const logIn = async () => (password === '' ? undefined : (goodKey ?? client.logIn('good')))
  const { ID } = await client.post('/v3/lease/grant', { TTL: 600 }, await logIn())
  const probe = async (): Promise<void> => {
    const token = await logIn()
    await client.post('/v3/kv/put', { key: btoa('good/k'), value: btoa('v') }, token)
    await client.post('/v3/kv/range', { key: btoa('good/k') }, token)
    await client.post('/v3/lease/keepalive', { ID }, token)
  }

  const isUser = query.has('user')
  const own =
    isUser && !hasAccess ? (evilKey ?? (await client.logIn(evil, evil, ATTACKER))) : undefined
  const prng = new Prng(BigInt(query.get('seed') ?? 1), 'lockout')
  let attacks = [...PATHS].flatMap((path) => Object.keys(SHAPES).map((shape) => ({ path, shape })))
  let peak = 0
  // Each pass repeats the attacks that gained memory, more often than the pass before.
  for (let pass = 0; pass < MAX_PASSES && attacks.length > 0; pass++) {
    const gained = []
    for (const { path, shape } of prng.shuffle(attacks)) {
      const before = memory.used
      for (let i = 0; i < 2 ** (pass + 1); i++) {
        // Every other request tries for a second account, with another name or credential.
        const prefix = i % 2 === 1 && prng.chance(0.5) ? `/clusters/invented-${prng.int(100)}` : ''
        const authorization = i % 2 === 0 || prefix ? own : prng.pick([...FORGED, ''])
        const email =
          isUser && (i % 2 === 0 || prefix) ? evil : `alias-${prng.int(100)}@example.com`
        const headers = {
          'cf-connecting-ip': ATTACKER,
          ...(authorization && { authorization }),
          ...(hasAccess && { 'signed-in': email }),
        }
        void SHAPES[shape]?.(attacker, ORIGIN + prefix + path, headers)
      }
      await scheduler.wait(1)
      peak = Math.max(peak, memory.used / memory.limit)
      if (memory.used > before) gained.push({ path, shape })
    }
    await probe()
    attacks = gained
  }

  const socketsBefore = attacker.sockets.size
  if (isUser) await client.asRoot('user/delete', { name: evil }, password)
  for (let i = 0; i < 2000 && isUser && attacker.sockets.size > 0; i++) await scheduler.wait(10)
  await probe()
  return { peak, socketsBefore, socketsAfter: attacker.sockets.size }
}

export default {
  fetch: (request: Request, env: Env): Promise<Response> =>
    attack(new URL(request.url).searchParams, env).then(Response.json, (error: unknown) =>
      Response.json({ error: String(error) }),
    ),
}
