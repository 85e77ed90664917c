/**
 * A complete deployment on virtual time: the real edge in front of members that are created on
 * demand by name.
 */

import { bytesOfBase64 } from '../../src/base/base64.ts'
import { jurisdictionOf } from '../../src/cluster/names.ts'
import { REGIONS } from '../../src/cluster/regions.ts'
import { quorate } from '../../src/proto/generated/member.js'
import { fromU64 } from '../../src/proto/int64.ts'
import { App } from '../../src/worker/app.ts'
import type { EdgePorts, RequestScope } from '../../src/worker/context/context.ts'
import type {
  CallResponse,
  ClientCall,
  MemberClient,
  Target,
} from '../../src/worker/context/contract.ts'
import type { AccessContext } from '../../src/worker/identity/cloudflare-access.ts'
import type { RoutingScope } from '../../src/worker/routing/caller.ts'
import { clusterClient } from '../../src/worker/routing/cluster-client.ts'
import { createCluster, initialMemberClient } from '../../src/worker/routing/cluster-creation.ts'
import { forgetLocation } from '../../src/worker/routing/cluster-locations.ts'
import { openMemberWatch } from '../../src/worker/routing/watch-client.ts'
import { Cluster } from '../harness/cluster.ts'
import { b64 } from '../harness/encoding.ts'
import { Violation } from '../harness/faults.ts'
import type { ClusterMember } from '../harness/member.ts'
import type { ICall, ICallResponse } from '../harness/sim-member.ts'
import type { Env as EdgeEnv } from './fake.ts'
import { testContext } from './scope.ts'
import { WatchSocket } from './watch-socket.ts'

const { ResponseBatch, CallBatch } = quorate.member

export type Json = Record<string, unknown>
export const REMOTE_ORIGIN = 'https://quorate.example.workers.dev'
export const LOCAL_ORIGIN = 'http://localhost:2379'

/** The time for a committed write to reach the watches on every member, in virtual milliseconds. */
const WATCH_DELIVERY_MS = 100

let nameCount = 0

/** Returns a user or cluster name that no other test uses. The edge caches state by name. */
export function uniqueName(): string {
  return `name${++nameCount}`
}

/** Returns the headers that authenticate a request with `token`. */
export function withToken(token: string): Record<string, string> {
  return { authorization: token }
}

/** The audience tag of the tests' Access application. */
export const AUDIENCE = 'audience'

/** Returns the `ctx.access` of a request that Cloudflare Access has authenticated. */
export function signedIn(email: unknown, aud = AUDIENCE): AccessContext {
  return { aud, getIdentity: async () => ({ email }) }
}

/** A batch of calls that the edge is about to send to a Durable Object. */
export interface OutgoingBatch {
  readonly object: string
  readonly methods: readonly number[]
}

/** An edge and its members. Records the calls between them and can inject faults. */
export class Deployment {
  /** The default cluster, which also hosts the members of all other clusters. */
  readonly cluster: Cluster
  readonly sent: OutgoingBatch[] = []
  readonly env: EdgeEnv
  readonly host: string
  /** The names of the Durable Objects that the edge cannot reach. */
  readonly unreachable = new Set<string>()
  /** The objects that never respond. A request to one of them stays open until it is aborted. */
  readonly hanging = new Set<string>()
  /** The number of open requests to hanging objects. */
  hungRequests = 0
  /** The jurisdictions that the runtime supports. Clear it to behave like a local workerd. */
  readonly jurisdictions = new Set(['eu', 'us', 'fedramp'])
  /** Injects a fault: 'before' drops the batch, and 'after' delivers it but drops the response. */
  fault: (batch: OutgoingBatch) => 'before' | 'after' | null = () => null
  /** Replaces the delivery of a batch. By default, each call completes before the next starts. */
  deliver: ((member: ClusterMember, calls: ICall[]) => Promise<(ICallResponse | null)[]>) | null =
    null
  /** The value of `request.cf` on incoming requests. */
  cf: object | undefined
  /** The value of `ctx.access` on incoming requests. */
  access: AccessContext | undefined
  /** The edge's calls before routing, which excludes lookups and retries. */
  readonly calls: ClientCall[] = []
  /** Intercepts each call in `calls`. Calling `route` sends it on to the members. */
  intercept: (call: ClientCall, route: () => Promise<CallResponse>) => Promise<CallResponse> = (
    _,
    route,
  ) => route()
  /** Every watch stream that the edge has opened. */
  readonly sockets: WatchSocket[] = []
  readonly ports: EdgePorts<EdgeEnv>
  #crash: Violation | null = null
  readonly #app
  readonly #callerOf: (scope: RequestScope) => RoutingScope

  constructor(env: EdgeEnv = {}, host = LOCAL_ORIGIN, cluster = new Cluster()) {
    this.cluster = cluster
    this.env = env
    this.host = host
    const namespace = (jurisdiction: string): object => ({
      jurisdiction: (name: string) => {
        if (!this.jurisdictions.has(name))
          throw new Error('Jurisdiction restrictions are not implemented in workerd.')
        return namespace(name)
      },
      idFromName: (name: string) => name,
      get: (object: string, options: { readonly locationHint?: string }) => {
        // On Cloudflare, the same name in another jurisdiction is a different, empty object.
        if (jurisdictionOf(object) !== jurisdiction)
          this.#crash ??= new Violation(`${object} was addressed in jurisdiction "${jurisdiction}"`)
        if (
          'locationHint' in options &&
          !(REGIONS as readonly unknown[]).includes(options.locationHint)
        )
          throw new TypeError('invalid locationHint')
        const post = this.#fetcher(object)
        const fetch = async (url: string, init: RequestInit) => {
          if (this.hanging.has(object)) return this.#hang(init)
          return init.body instanceof Uint8Array
            ? post(url, { body: init.body })
            : this.#openWatch(object, new URL(url), new Headers(init.headers))
        }
        return { fetch }
      },
    })
    const MEMBERS = namespace('') as RoutingScope['env']['MEMBERS']
    const members = { QUORATE_TRACE_URL: '', ...env, MEMBERS }
    const callerOf = (scope: RequestScope): RoutingScope => ({
      ...scope,
      env: members,
      cf: this.cf,
      waitUntil: () => {},
    })
    this.#callerOf = callerOf
    this.ports = {
      client: (target, scope) => this.#intercepted(clusterClient(target, callerOf(scope))),
      watch: (target, scope, call) => openMemberWatch(target, callerOf(scope), call),
      create: (record, scope, restored) =>
        createCluster(record, callerOf({ ...scope, autoCreate: false }), restored),
      initialMember: (record, scope) =>
        initialMemberClient(record, callerOf({ ...scope, autoCreate: false })),
      forget: (cluster) => forgetLocation(cluster, null),
    }
    this.#app = new App(this.ports)
  }

  /** Creates a deployment whose clusters have one member, which is several times faster. */
  static single(env: EdgeEnv = {}, host = LOCAL_ORIGIN): Deployment {
    const initialMember = { QUORATE_MEMBERS: 'm1', QUORATE_REGIONS: 'wnam' }
    return new Deployment({ ...initialMember, ...env }, host, Cluster.single())
  }

  #intercepted(client: MemberClient): MemberClient {
    return {
      call: (call) => {
        this.calls.push(call)
        return this.intercept(call, () => client.call(call))
      },
    }
  }

  #hang({ signal }: RequestInit): Promise<never> {
    this.hungRequests++
    return new Promise((_, reject) =>
      signal?.addEventListener('abort', () => {
        this.hungRequests--
        reject(signal.reason)
      }),
    )
  }

  #openWatch(object: string, { searchParams }: URL, headers: Headers): object {
    if (this.unreachable.has(object)) throw new Error('injected fault: object unreachable')
    if (!searchParams.has('watch')) throw new Error('only watch streams are supported')
    const rejection = this.cluster.object(object).incarnation?.member.watchRejection
    if (rejection) return { webSocket: null, json: async () => rejection.fields }
    const options = {
      requireLeader: searchParams.has('leader'),
      encoding: searchParams.has('protobuf') ? ('protobuf' as const) : ('json' as const),
      acks: searchParams.has('acks'),
      credentials: JSON.parse(decodeURIComponent(headers.get('quorate-identity') ?? '{}')),
    }
    const socket = new WatchSocket(this.cluster.object(object), options, () => this.deliverEvents())
    this.sockets.push(socket)
    return { webSocket: socket }
  }

  /**
   * Runs the members until open watch streams have caught up. Calls through the edge do this
   * themselves; call it after writing to a member directly.
   */
  deliverEvents(): void {
    const open = this.sockets.filter((socket) => !socket.closed)
    if (open.length === 0) return
    this.cluster.run(WATCH_DELIVERY_MS)
    queueMicrotask(() => {
      for (const socket of open) socket.deliver()
    })
  }

  #fetcher(object: string) {
    const deliver = async (body: Uint8Array): Promise<Response> => {
      const { calls } = CallBatch.decode(body)
      // An empty batch only shortens a cold start, and members start instantly here.
      if (calls.length === 0) return new Response()
      const batch = { object, methods: calls.map((c) => c.method ?? 0) }
      this.sent.push(batch)
      const fault = this.unreachable.has(object) ? 'before' : this.fault(batch)
      if (fault === 'before') throw new Error('injected fault: request dropped')
      const member = this.cluster.object(object)
      const responses: ICallResponse[] = []
      const delivered = this.deliver && (await this.deliver(member, calls))
      for (const [i, call] of calls.entries()) {
        const response = delivered ? (delivered[i] ?? null) : member.relay(call)
        if (response === null) throw new Error('connection closed without a response')
        responses.push(response)
      }
      this.deliverEvents()
      if (fault === 'after') throw new Error('injected fault: response dropped')
      const encoded = ResponseBatch.encode({ responses, boot: fromU64(1n) }).finish()
      return new Response(encoded as Uint8Array<ArrayBuffer>)
    }
    return (_: string, { body }: { body: Uint8Array }) =>
      deliver(body).catch((error: unknown) => {
        if (error instanceof Violation) this.#crash ??= error
        throw error
      })
  }

  /**
   * Sends a request to the edge. Rejects if a member crashed unexpectedly, which the edge would
   * otherwise treat as a lost connection.
   */
  async fetch(path: string, init: RequestInit = {}, access = this.access): Promise<Response> {
    const request = new Request(path.startsWith('http') ? path : `${this.host}${path}`, init)
    if (this.cf !== undefined) Object.defineProperty(request, 'cf', { value: this.cf })
    const response = await this.#app.fetch(request, this.env, { waitUntil: () => {}, access })
    if (this.#crash !== null) throw this.#crash
    return response
  }

  /** Returns a client that is not tied to a request, like the one that scheduled jobs use. */
  client(target: Target): MemberClient {
    return clusterClient(target, this.#callerOf(testContext(this.ports)))
  }

  async json(
    method: string,
    path: string,
    body?: object,
    headers: Record<string, string> = {},
  ): Promise<[number, Json]> {
    const response = await this.fetch(path, {
      method,
      headers,
      ...(body ? { body: JSON.stringify(body) } : {}),
    })
    const text = await response.text()
    return [response.status, text.startsWith('{') ? (JSON.parse(text) as Json) : { text }]
  }

  post(path: string, body: object = {}, headers: Record<string, string> = {}): Promise<Response> {
    return this.fetch(path, { method: 'POST', headers, body: JSON.stringify(body) })
  }

  /** Sends a POST and returns the JSON response body, whatever the status. */
  async call(path: string, body: object = {}, headers: Record<string, string> = {}): Promise<Json> {
    return (await this.json('POST', path, body, headers))[1]
  }

  /** Authenticates in the default cluster and returns the token. */
  async login(
    name: string,
    password: string,
    headers: Record<string, string> = {},
  ): Promise<string> {
    return String((await this.ok('/v3/auth/authenticate', { name, password }, headers)).token)
  }

  /** Returns the JSON response body. Throws unless the status is 200. */
  async ok(
    path: string,
    body: object = {},
    headers: Record<string, string> = {},
    method = 'POST',
  ): Promise<Json> {
    const [status, json] = await this.json(
      method,
      path,
      method === 'GET' ? undefined : body,
      headers,
    )
    if (status !== 200) throw new Error(`${method} ${path}: ${status} ${JSON.stringify(json)}`)
    return json
  }

  /** Sends a POST and returns the error message, or an empty string if the call succeeded. */
  async errorMessage(
    path: string,
    body: object = {},
    headers: Record<string, string> = {},
  ): Promise<string> {
    return String((await this.json('POST', path, body, headers))[1].message ?? '')
  }

  /** Returns the keys that start with `k` in the cluster at the URL path `prefix`. */
  async keys(prefix: string, headers: Record<string, string> = {}): Promise<string[]> {
    const json = await this.ok(
      `${prefix}/v3/kv/range`,
      { key: b64('k'), range_end: b64('l') },
      headers,
    )
    const kvs = (json.kvs ?? []) as { readonly key: string }[]
    return kvs.map(({ key }) => Buffer.from(bytesOfBase64(key)).toString())
  }
}

/** Returns a one-member deployment with auth enabled, and a token for root (password `rootpw`). */
export async function authDeployment(env: EdgeEnv = {}, host = LOCAL_ORIGIN) {
  const d = Deployment.single(env, host)
  await d.ok('/v3/auth/user/add', { name: 'root', password: 'rootpw' })
  await d.ok('/v3/auth/user/grant', { user: 'root', role: 'root' })
  await d.ok('/v3/auth/enable')
  return { d, root: await d.login('root', 'rootpw') }
}
