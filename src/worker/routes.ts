/** The edge's HTTP routes. */

import { Hono } from 'hono'
import { DEFAULT_CLUSTER } from '../cluster/names.ts'
import type { MemoryEnv } from '../durable/memory.ts'
import { Code } from '../errors/index.ts'
import type { Rpc } from '../etcd/generated/rpcs.ts'
import { RPCS } from '../etcd/generated/rpcs.ts'
import {
  ETCD_CLUSTER_VERSION,
  ETCD_STORAGE_VERSION,
  ETCD_VERSION,
  QUORATE_VERSION,
} from '../version.ts'
import type { AdminCall } from './admin/authorize.ts'
import { authorizeAdmin } from './admin/authorize.ts'
import type { BackupsEnv } from './admin/backups.ts'
import { backupNow, listBackups } from './admin/backups.ts'
import { backedUpClusters } from './admin/cluster-list-backup.ts'
import type { ClustersEnv } from './admin/cluster-provisioning.ts'
import { cluster, listClusters } from './admin/clusters.ts'
import { events } from './admin/events.ts'
import { CHECKS, checks, health } from './admin/health.ts'
import { metrics } from './admin/metrics.ts'
import { recover } from './admin/recover.ts'
import { resetRoot } from './admin/reset-root.ts'
import { restart } from './admin/restart.ts'
import { restore } from './admin/restore.ts'
import { recordRotation, untilRotation } from './admin/rotation.ts'
import { snapshotFile } from './admin/snapshot.ts'
import { finalizeUpgrade, upgradeStatus } from './admin/upgrade.ts'
import { keepAliveSocket, watchSocket } from './gateway/sockets.ts'
import { postStream } from './gateway/streams.ts'
import { postUnary } from './gateway/unary.ts'
import type { Pages } from './http/pages.ts'
import { pageResponse } from './http/pages.ts'
import { type RequestContext, signedInUser } from './http/request-context.ts'
import {
  gatewayError,
  httpErrorResponse,
  jsonResponse,
  methodNotAllowed,
  pageNotFound,
  redirect,
} from './http/response.ts'
import { cleanPath, splitURL } from './http/target.ts'
import { toEtcdError } from './logging/log.ts'
import type { SessionEnv } from './session/session.ts'
import { sessionSocket } from './session/upgrade.ts'

/** The configuration of the edge. */
export type EdgeEnv = SessionEnv & MemoryEnv & BackupsEnv & ClustersEnv & EnvironmentEnv

interface EnvironmentEnv {
  /** The name that the dashboard shows, such as `production`. Anyone can read it. */
  readonly QUORATE_ENVIRONMENT?: string
  /** Set until `quorate deploy` has finished its setup. `quorate doctor` reports it. */
  readonly QUORATE_PENDING_SETUP?: string
}

/** A longer environment name is truncated. */
const ENVIRONMENT_CHARS = 64

type Context = RequestContext<EdgeEnv>
type Handler = (context: Context) => Response | Promise<Response>

const RPCS_BY_PATH = new Map<string, Rpc>(
  Object.values(RPCS).flatMap((rpc) => rpc.paths.map((path) => [path, rpc] as const)),
)

const SOCKET_ROUTES: Readonly<Record<string, Handler>> = {
  '/v3/watch': watchSocket,
  '/v3/lease/keepalive': keepAliveSocket,
  '/v3/session': sessionSocket,
}

const POST_ROUTES: Readonly<Record<string, Handler>> = {
  '/recover': recover,
  '/restart': restart,
  '/restore': restore,
  '/rotation': adminOnly('POST /rotation', recordRotation),
  '/reset-root': adminOnly('POST /reset-root', resetRoot),
  '/backup': backupNow,
  '/upgrade/finalize': finalizeUpgrade,
}

const GET_ROUTES: Readonly<Record<string, Handler>> = {
  '/backups': adminOnly('GET /backups', listBackups),
  '/backups/clusters': adminOnly('GET /backups/clusters', backedUpClusters),
  '/clusters': adminOnly('GET /clusters', listClusters),
  '/events': events,
  '/snapshot': snapshotFile,
  '/upgrade': adminOnly('GET /upgrade', upgradeStatus),
  '/version': version,
  '/health': adminOnly('GET /health', health),
  '/metrics': adminOnly('GET /metrics', metrics),
  ...checkRoutes('livez'),
  ...checkRoutes('readyz'),
}

/** Every path that has a route. */
export const PATHS: ReadonlySet<string> = new Set([
  ...RPCS_BY_PATH.keys(),
  ...Object.keys({ ...SOCKET_ROUTES, ...POST_ROUTES, ...GET_ROUTES }),
])

export class Router {
  /** The context takes the place of Hono's bindings, so that every handler has it. */
  readonly #hono = new Hono<{ Bindings: Context }>({
    getPath: (_, options) => (options as { env: Context }).env.path,
  })

  /** `pages` are static files, such as the dashboard. */
  constructor(pages: Pages) {
    const hono = this.#hono
    for (const [path, serve] of Object.entries(SOCKET_ROUTES))
      hono.get(path, ({ env }, next) => (isUpgrade(env) ? serve(env) : next()))
    for (const [path, serve] of Object.entries(POST_ROUTES))
      hono.post(path, ({ env }) => serve(untilRotation(env)))
    // Hono treats HEAD like GET, but etcd rejects it.
    for (const [path, serve] of Object.entries(GET_ROUTES))
      hono.all(path, ({ env }) =>
        env.request.method === 'GET' ? serve(untilRotation(env)) : methodNotAllowed(),
      )
    hono.notFound(({ env }) => noRoute(env, pages))
    hono.onError((e, { env }) => httpErrorResponse(toEtcdError(e, env.trace)))
  }

  /** Serves a request. Rejects with an EtcdError if an RPC fails. */
  route(context: Context): Response | Promise<Response> {
    const { request, path, target } = context
    // Nearly all requests are RPCs, and a map finds those faster than a router.
    const rpc = request.method === 'POST' ? RPCS_BY_PATH.get(path) : undefined
    if (rpc?.responseStream) return postStream(rpc, context)
    if (rpc !== undefined) return postUnary(rpc, context)
    if (path === '' && target.member === null) return cluster(untilRotation(context))
    return this.#hono.fetch(request, path === '' ? { ...context, path: '/' } : context)
  }
}

function isUpgrade({ headers }: Context): boolean {
  return headers.get('upgrade')?.toLowerCase() === 'websocket'
}

/**
 * Serves a static file, or redirects a browser from `/` to the dashboard. Otherwise responds as
 * etcd's gateway and Go's mux do to an unknown route.
 */
function noRoute({ request, headers, path }: Context, pages: Pages): Response {
  if (PATHS.has(path)) return gatewayError(Code.Unimplemented)
  const fullPath = splitURL(request.url).path
  const page = pageResponse(pages, request.method, path, fullPath)
  if (page !== null) return page
  const isRoot = path === '/' && fullPath.endsWith('/')
  const isBrowser = request.method === 'GET' && headers.get('accept')?.includes('text/html')
  // Use a relative location. It preserves a cluster prefix in the client's URL, and does not expose
  // the member prefix that a member's gRPC proxy adds to the path.
  if (isRoot && isBrowser && Object.hasOwn(pages, '/ui')) return redirect('./ui')
  const { search } = new URL(request.url)
  const clean = cleanPath(fullPath)
  if (clean !== fullPath) return redirect(clean + search)
  if (path === '/v3') return redirect(`${fullPath}/${search}`)
  return path.startsWith('/v3/') ? gatewayError(Code.NotFound) : pageNotFound()
}

async function version(context: Context): Promise<Response> {
  const versions = {
    etcdserver: ETCD_VERSION,
    etcdcluster: ETCD_CLUSTER_VERSION,
    storage: ETCD_STORAGE_VERSION,
  }
  const user = await signedInUser(context)
  const { QUORATE_ROTATION: marker, QUORATE_ENVIRONMENT } = context.env
  // A Wrangler variable can be any JSON value, and a header can hold only ASCII.
  const name = String(QUORATE_ENVIRONMENT ?? '')
    .trim()
    .slice(0, ENVIRONMENT_CHARS)
    .toWellFormed()
  return jsonResponse(versions, {
    'quorate-version': QUORATE_VERSION,
    ...(context.authRequired && { 'quorate-auth-required': 'true' }),
    ...(marker && { 'quorate-rotation': marker }),
    ...(context.env.QUORATE_PENDING_SETUP && { 'quorate-pending-setup': 'true' }),
    ...(name && { 'quorate-environment': encodeURIComponent(name) }),
    // The dashboard reads its user from this header.
    ...(user !== null && { 'quorate-access-user': user }),
  })
}

/** Restricts a handler to the deployment's admin (admin/authorize.ts). */
function adminOnly(call: AdminCall, serve: Handler): Handler {
  return async (context) => {
    const admin = await authorizeAdmin(call, context)
    return admin instanceof Response ? admin : serve(context)
  }
}

/** Returns the routes of `/livez` or `/readyz` and of each of its checks. */
function checkRoutes(kind: keyof typeof CHECKS): Record<string, Handler> {
  const routes: Record<string, Handler> = {}
  for (const name of [null, ...CHECKS[kind]]) {
    const serve: Handler = (context) => checks(context, kind, name)
    routes[name === null ? `/${kind}` : `/${kind}/${name}`] = (context) => {
      // Anyone may check that the deployment is alive. Other checks are restricted, because they
      // reveal which clusters and members exist.
      const { cluster, member } = context.target
      const isPublic = kind === 'livez' && cluster === DEFAULT_CLUSTER && member === null
      return isPublic ? serve(context) : adminOnly(`GET /${kind}`, serve)(context)
    }
  }
  return routes
}
