/**
 * The edge's HTTP router. It checks who may call, resolves the cluster and the path, and passes the
 * request to an adapter (gateway/, session/) or to the admin API (owner/).
 */

import { Hono } from 'hono'
import { DEFAULT_CLUSTER } from '../cluster/names.ts'
import type { MemoryEnv } from '../durable/memory.ts'
import { isolateMemory } from '../durable/memory.ts'
import { Code, EtcdError } from '../errors.ts'
import { RPCS } from '../etcd/generated/rpcs.ts'
import {
  ETCD_CLUSTER_VERSION,
  ETCD_STORAGE_VERSION,
  ETCD_VERSION,
  QUORATE_VERSION,
} from '../version.ts'
import type { EdgePorts } from './context/context.ts'
import { DEFAULT_OPTIONS, memoryOwner } from './context/context.ts'
import { Subrequests } from './context/subrequests.ts'
import { Trace } from './context/trace.ts'
import { keepAliveSocket, watchSocket } from './gateway/sockets.ts'
import { postStream } from './gateway/streams.ts'
import { postUnary } from './gateway/unary.ts'
import {
  errorAnswer,
  forPage,
  gatewayError,
  getOnly,
  jsonAnswer,
  pageNotFound,
  preflight,
  redirect,
} from './http/answer.ts'
import { addressOf } from './http/caller.ts'
import { isDoubtful, refusalOf } from './http/gate.ts'
import { isLoopback } from './http/loopback.ts'
import { type Pages, pageAnswer } from './http/pages.ts'
import { detourOf } from './http/rebound.ts'
import type { RequestContext } from './http/request-context.ts'
import { RequestHeaders } from './http/request-headers.ts'
import { cleanPath, resolve, splitURL } from './http/target.ts'
import { closedToStrangers, guessable } from './identity/access-mode.ts'
import type { ClientAddress } from './identity/client-address.ts'
import { assertedAddress, CLIENT_HEADER, clientAddress } from './identity/client-address.ts'
import { toEtcdError } from './logging/log.ts'
import { type BackupsEnv, backupNow, listBackups } from './owner/backups.ts'
import type { ClustersEnv } from './owner/cluster-making.ts'
import { badName, cluster, clusters } from './owner/clusters.ts'
import { events } from './owner/events.ts'
import { CHECKS, checks, health } from './owner/health.ts'
import { metrics } from './owner/metrics.ts'
import { type OwnersCall, ownerOf } from './owner/proof.ts'
import { recover } from './owner/recover.ts'
import { restore } from './owner/restore.ts'
import { snapshotFile } from './owner/snapshot.ts'
import type { SessionEnv } from './session/session.ts'
import { sessionSocket } from './session/upgrade.ts'
import { countRequest } from './transport/edge-counts.ts'

export interface App<E> {
  fetch(request: Request, env: E, ctx?: Pick<ExecutionContext, 'waitUntil'>): Promise<Response>
}

/**
 * Hono's environment. The context stands in the place of bindings, so that handlers have all of it.
 */
interface Inside<E> {
  Bindings: RequestContext<E>
}

/** The configuration of the edge. */
export type EdgeEnv = SessionEnv & MemoryEnv & BackupsEnv & ClustersEnv

/** The path of a cluster itself, which asks nothing of its members. */
const BARE_CLUSTER = /^\/clusters\/[^/]+$/

type Handler<E> = (context: RequestContext<E>) => Response | Promise<Response>

function version(): Response {
  const numbers = {
    etcdserver: ETCD_VERSION,
    etcdcluster: ETCD_CLUSTER_VERSION,
    storage: ETCD_STORAGE_VERSION,
  }
  return jsonAnswer(numbers, { 'quorate-version': QUORATE_VERSION })
}

/**
 * The answer to a path that nobody serves: a redirect if its clean form is another path, else the
 * refusal of etcd's gateway or mux.
 */
function unknownPath(context: RequestContext<unknown>, outer: string): Response {
  const { search } = new URL(context.request.url)
  const clean = cleanPath(outer)
  if (clean !== outer) return redirect(clean + search)
  if (context.path === '/v3') return redirect(`${outer}/${search}`)
  return context.path.startsWith('/v3/') ? gatewayError(Code.NotFound) : pageNotFound()
}

function isUpgrade(request: Request): boolean {
  return request.headers.get('upgrade')?.toLowerCase() === 'websocket'
}

/**
 * Names of targets are never escaped; the rest of a path may be. Only etcd's gateway takes an
 * escaped slash for a slash. Throws an EtcdError where it is badly escaped.
 */
function decodePath(path: string): string {
  if (!path.includes('%')) return path
  try {
    return decodeURIComponent(path.startsWith('/v3/') ? path : path.replace(/%2f/gi, '%252f'))
  } catch {
    throw new EtcdError(Code.InvalidArgument, 'quorate: the URL is badly escaped')
  }
}

/** Gives paths their handlers. */
interface Router<E> {
  readonly app: Hono<Inside<E>>
  /** What is called by POST, by path. */
  readonly calls: ReadonlyMap<string, Handler<E>>
  post(path: string, handler: Handler<E>): void
  get(path: string, handler: Handler<E>): void
  /** Serves WebSocket upgrades. The path may also have a handler for POST. */
  socket(path: string, handler: Handler<E>): void
}

/** Adds each path to `served`. */
function routerOf<E extends EdgeEnv>(served: Set<string>): Router<E> {
  const app = new Hono<Inside<E>>({
    getPath: (_, options) => (options as { env: RequestContext<E> }).env.path,
  })
  const calls = new Map<string, Handler<E>>()
  const post = (path: string, handler: Handler<E>): void => {
    served.add(path)
    calls.set(path, handler)
  }
  const get = (path: string, handler: Handler<E>): void => {
    served.add(path)
    // Hono answers HEAD like GET; Go refuses it here.
    app.all(path, (c) => (c.env.request.method === 'GET' ? handler(c.env) : getOnly()))
  }
  const socket = (path: string, handler: Handler<E>): void => {
    served.add(path)
    app.get(path, (c, next) => (isUpgrade(c.env.request) ? handler(c.env) : next()))
  }
  return { app, calls, post, get, socket }
}

/** A handler for the owner alone (worker/owner/proof.ts). */
function ownersOwn<E extends EdgeEnv>(call: OwnersCall, handler: Handler<E>): Handler<E> {
  return async (context) => {
    const owner = await ownerOf(call, context)
    return owner instanceof Response ? owner : handler(context)
  }
}

/** Adds each path to `served`. */
function routes<E extends EdgeEnv>(served: Set<string>): Router<E> {
  const router = routerOf<E>(served)
  const { post, get, socket } = router
  for (const rpc of Object.values(RPCS)) {
    const serve = rpc.responseStream ? postStream : postUnary
    for (const path of rpc.paths) post(path, (context) => serve(rpc, context))
  }
  socket('/v3/watch', watchSocket)
  socket('/v3/lease/keepalive', keepAliveSocket)
  socket('/v3/session', sessionSocket)
  post('/recover', recover)
  post('/restore', restore)
  post('/backup', backupNow)
  get('/backups', ownersOwn('GET /backups', listBackups))
  get('/events', events)
  get('/snapshot', snapshotFile)
  get('/version', version)
  get('/health', ownersOwn('GET /health', health))
  get('/metrics', ownersOwn('GET /metrics', metrics))
  checkRoutes(router)
  return router
}

/** `/livez` and `/readyz`, and each of their checks. */
function checkRoutes<E extends EdgeEnv>({ get }: Router<E>): void {
  for (const kind of ['livez', 'readyz'] as const) {
    // Whether some member lives is no secret, and asking wakes no other. Which clusters and members
    // exist is a secret.
    const may =
      (handler: Handler<E>): Handler<E> =>
      (context) => {
        const { cluster, member } = context.target
        const open = kind === 'livez' && cluster === DEFAULT_CLUSTER && member === null
        return open ? handler(context) : ownersOwn(`GET /${kind}`, handler)(context)
      }
    get(
      `/${kind}`,
      may((context) => checks(context, kind, null)),
    )
    for (const name of CHECKS[kind])
      get(
        `/${kind}/${name}`,
        may((context) => checks(context, kind, name)),
      )
  }
}

function errorResponse(e: unknown, trace: Trace): Response {
  return errorAnswer(toEtcdError(e, trace))
}

/**
 * The cluster and path of a request, as far as they are known when it is answered: the answer is
 * counted under them.
 */
interface Counted {
  cluster: string
  path: string
  readonly trace: Trace
}

/** The edge, over these ports. */
export function createApp<E extends EdgeEnv>(ports: EdgePorts<E>, pages: Pages = {}): App<E> {
  const served = new Set<string>()
  const { app, calls } = routes<E>(served)
  app.notFound(({ env: context }) => {
    if (served.has(context.path)) return gatewayError(Code.Unimplemented)
    const outer = splitURL(context.request.url).path
    return (
      pageAnswer(pages, context.request.method, context.path, outer) ?? unknownPath(context, outer)
    )
  })
  app.onError((e, c) => errorResponse(e, c.env.trace))

  const enter = (
    request: Request,
    env: E,
    ctx: Pick<ExecutionContext, 'waitUntil'> | undefined,
    headers: RequestHeaders,
    asserted: ClientAddress | null,
    counted: Counted,
  ): Response | Promise<Response> => {
    const { authority, path: raw } = splitURL(request.url)
    const { method } = request
    const entering = { method, headers, request }
    const refusal = refusalOf(entering, authority, env) ?? guessable(env)
    if (refusal !== null) return errorAnswer(refusal)
    const detour = isDoubtful(entering, authority, env) ? detourOf(request.url) : null
    if (detour !== null) return redirect(detour)
    if (method === 'OPTIONS') return preflight()
    const address = resolve(raw, headers.get('quorate-cluster'))
    if (address === null) return BARE_CLUSTER.test(raw) ? errorAnswer(badName()) : pageNotFound()
    const path = decodePath(address.path) || '/'
    counted.cluster = address.target.cluster
    if (served.has(path)) counted.path = path
    const { trace } = counted
    const { target } = address
    const authRequired = closedToStrangers(env)
    const isLocal = isLoopback(authority)
    const client = asserted ?? clientAddress(addressOf(headers, isLocal))
    const context: RequestContext<E> = {
      env,
      ports,
      target,
      authRequired,
      autoCreate: !authRequired && isLocal,
      address: client.address,
      network: client.network,
      isLoopback: isLocal,
      cf: request.cf,
      trace,
      signal: request.signal,
      waitUntil: (promise) => ctx?.waitUntil(promise),
      subrequests: new Subrequests(env),
      timers: undefined,
      memory: isolateMemory(env),
      owner: memoryOwner({ target, network: client.network, authRequired }, DEFAULT_OPTIONS),
      request,
      headers,
      path,
    }
    // Most requests are POSTs, which a map lookup routes. Hono serves the rest.
    const call = method === 'POST' ? calls.get(path) : undefined
    if (call !== undefined) return call(context)
    const failed = (e: unknown): Response => errorResponse(e, trace)
    if (raw === '/clusters') return clusters(context).catch(failed)
    if (address.path === '' && address.target.member === null) return cluster(context).catch(failed)
    return app.fetch(request, context)
  }

  return {
    async fetch(request, env, ctx) {
      const headers = new RequestHeaders(request.headers)
      const trace = new Trace(headers.get('traceparent'))
      const counted: Counted = { cluster: DEFAULT_CLUSTER, path: 'other', trace }
      let response: Response
      try {
        const assertion = headers.get(CLIENT_HEADER)
        const asserted = assertion === null ? null : await assertedAddress(assertion, env)
        response = await enter(request, env, ctx, headers, asserted, counted)
      } catch (e) {
        response = errorResponse(e, trace)
      }
      countRequest(counted.cluster, counted.path, response.status)
      return forPage(trace.stamp(response), headers)
    },
  }
}
