/** The edge's HTTP routes. */

import type { Handler } from 'hono'
import { HonoBase } from 'hono/hono-base'
import { TrieRouter } from 'hono/router/trie-router'
import { DEFAULT_CLUSTER } from '../cluster/names.ts'
import type { MemoryEnv } from '../durable/memory.ts'
import { Code } from '../errors/index.ts'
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

/** A request's context. It takes the place of Hono's bindings, so handlers read it as `c.env`. */
export interface RouteContext extends RequestContext<EdgeEnv> {
  /** The static files to serve, such as the dashboard. */
  readonly pages: Pages
}

type HonoEnv = { Bindings: RouteContext }
type Context = RequestContext<EdgeEnv>
type Serve = (context: Context) => Response | Promise<Response>

export const routes = new HonoBase<HonoEnv>({
  // Every new isolate builds the router, and Hono's default one takes several times as long.
  router: new TrieRouter(),
  // The context's path lacks the prefixes that select a cluster and a member.
  getPath: (_, options) => options?.env?.path || '/',
})

for (const rpc of Object.values(RPCS)) {
  const serve = rpc.responseStream ? postStream : postUnary
  for (const path of rpc.paths) routes.post(path, (c) => serve(rpc, c.env))
}

routes.get('/v3/watch', webSocket(watchSocket))
routes.get('/v3/lease/keepalive', webSocket(keepAliveSocket))
routes.get('/v3/session', webSocket(sessionSocket))

routes.post('/recover', operation(recover))
routes.post('/restart', operation(restart))
routes.post('/restore', operation(restore))
routes.post('/rotation', operation(adminOnly('POST /rotation', recordRotation)))
routes.post('/reset-root', operation(adminOnly('POST /reset-root', resetRoot)))
routes.post('/backup', operation(backupNow))
routes.post('/upgrade/finalize', operation(finalizeUpgrade))

routes.all('/backups', getOnly(adminOnly('GET /backups', listBackups)))
routes.all('/backups/clusters', getOnly(adminOnly('GET /backups/clusters', backedUpClusters)))
routes.all('/clusters', getOnly(adminOnly('GET /clusters', listClusters)))
routes.all('/events', getOnly(events))
routes.all('/snapshot', getOnly(snapshotFile))
routes.all('/upgrade', getOnly(adminOnly('GET /upgrade', upgradeStatus)))
routes.all('/version', getOnly(version))
routes.all('/health', getOnly(adminOnly('GET /health', health)))
routes.all('/metrics', getOnly(adminOnly('GET /metrics', metrics)))
for (const kind of ['livez', 'readyz'] as const) {
  routes.all(`/${kind}`, getOnly(check(kind, null)))
  for (const name of CHECKS[kind]) routes.all(`/${kind}/${name}`, getOnly(check(kind, name)))
}

// `/clusters/<name>` consists only of a prefix, so its path is empty.
routes.all('/', ({ env }, next) =>
  env.path === '' && env.target.member === null ? cluster(untilRotation(env)) : next(),
)

routes.notFound((c) => noRoute(c.env))
routes.onError((e, c) => httpErrorResponse(toEtcdError(e, c.env.trace)))

/** Every path within a cluster that has a route. */
export const PATHS: ReadonlySet<string> = new Set(
  routes.routes.map(({ path }) => path).filter((path) => path !== '/'),
)

/** Returns a handler for WebSocket upgrades, which passes on other requests. */
function webSocket(serve: Serve): Handler<HonoEnv> {
  return ({ env }, next) =>
    env.headers.get('upgrade')?.toLowerCase() === 'websocket' ? serve(env) : next()
}

/** Returns a handler for a call outside etcd's API. A rotation of the root password ends it. */
function operation(serve: Serve): Handler<HonoEnv> {
  return (c) => serve(untilRotation(c.env))
}

/** Like `operation`, for GET alone. Hono's `get` also serves HEAD, which etcd rejects. */
function getOnly(serve: Serve): Handler<HonoEnv> {
  return (c) => (c.req.method === 'GET' ? serve(untilRotation(c.env)) : methodNotAllowed())
}

/**
 * Serves a static file, or redirects a browser from `/` to the dashboard. Otherwise responds as
 * etcd's gateway and Go's mux do to an unknown route.
 */
function noRoute({ request, headers, path, pages }: RouteContext): Response {
  if (PATHS.has(path)) return gatewayError(Code.Unimplemented)
  const fullPath = splitURL(request.url).path
  const page = pageResponse(pages, request.method, path, fullPath)
  if (page !== null) return page
  const isBrowser = request.method === 'GET' && headers.get('accept')?.includes('text/html')
  // Use a relative location. It preserves a cluster prefix in the client's URL, and does not expose
  // the member prefix that a member's gRPC proxy adds to the path.
  if (path === '/' && isBrowser && Object.hasOwn(pages, '/ui')) return redirect('./ui')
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
function adminOnly(call: AdminCall, serve: Serve): Serve {
  return async (context) => {
    const admin = await authorizeAdmin(call, context)
    return admin instanceof Response ? admin : serve(context)
  }
}

/** Serves one check of `/livez` or `/readyz`, or all of them if `name` is null. */
function check(kind: keyof typeof CHECKS, name: string | null): Serve {
  const serve: Serve = (context) => checks(context, kind, name)
  return (context) => {
    // Anyone may check that the deployment is alive. Other checks are restricted, because they
    // reveal which clusters and members exist.
    const { cluster, member } = context.target
    const isPublic = kind === 'livez' && cluster === DEFAULT_CLUSTER && member === null
    return isPublic ? serve(context) : adminOnly(`GET /${kind}`, serve)(context)
  }
}
