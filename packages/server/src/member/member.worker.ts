/**
 * Wraps the Worker for a self-hosted member, which is the only Durable Object in its process.
 * Requests for other members go to the starter (the parent Node process, see peers.ts), which
 * forwards them to the peer URLs in the membership. The code in src/ does not depend on any of
 * this.
 */

import { parseMachine } from '../../../../src/cluster/machine.ts'
import { DEFAULT_CLUSTER, EDGE_ORIGIN } from '../../../../src/cluster/names.ts'
import { durableSql } from '../../../../src/durable/ports.ts'
import { PEER_ORIGIN } from '../../../../src/durable/transport.ts'
import { Code, Errors, EtcdError } from '../../../../src/errors/index.ts'
import { PROPOSAL_TIMEOUT_MS } from '../../../../src/limits.ts'
import { bounds } from '../../../../src/mvcc/index.ts'
import type { Ports } from '../../../../src/ports.ts'
import { Role } from '../../../../src/raft/index.ts'
import { NO_MEMBER } from '../../../../src/types.ts'
import { Method } from '../../../../src/worker/context/contract.ts'
import { generateRequestId } from '../../../../src/worker/context/ids.ts'
import { isLoopback } from '../../../../src/worker/http/loopback.ts'
import { isAuthRequired } from '../../../../src/worker/identity/access-mode.ts'
import { hashPassword } from '../../../../src/worker/identity/password.ts'
import { log } from '../../../../src/worker/logging/log.ts'
import worker, { type Env, QuorateMember as Member } from '../../../../src/worker/main.ts'
import type { RoutingScope } from '../../../../src/worker/routing/caller.ts'
import { clusterClient } from '../../../../src/worker/routing/cluster-client.ts'
import { createCluster } from '../../../../src/worker/routing/cluster-creation.ts'
import { defaultRecord } from '../../../../src/worker/routing/cluster-locations.ts'
import { memberPort } from '../runtime/member-port.worker.ts'
import { findCorruption, findDataLoss, type Position, positionOf } from './position.ts'
import { PEER_URLS_HEADER, TOKEN_HEADER, type WorkerStatus } from './wire.ts'

interface MemberEnv extends Env {
  /**
   * The object name that this member uses until it is initialized, in the form `<cluster>/<name>`.
   */
  readonly QUORATE_SELF: string
  readonly QUORATE_MACHINE: string
  /** The hash of `--initial-cluster-token`. Empty if this is not an initial member. */
  readonly QUORATE_CLUSTER_TOKEN: string
  /**
   * The `Position` that was on record when workerd started, as JSON. It is `null` if no position
   * was recorded.
   */
  readonly QUORATE_POSITION: string
  /** The starter's relay for requests to peers. */
  readonly PROCESS_peers: Fetcher
}

const HAND_OVER_MS = 2000
/** How long the object's clock may stand still before the member restarts, in milliseconds. */
const MAX_CLOCK_STALL_MS = 500
/** The minimum interval between log lines about a persistent error, in milliseconds. */
const LOG_INTERVAL_MS = 10_000

const CLOCK_SET_BACK = 'the system clock was set back'
const SHUTTING_DOWN = 'quorate: the member is shutting down'

/** The only object in this process. Null until it is first called. */
let instance: QuorateMember | null = null
/** Peer URLs by object name. Removed members are kept, because they still need to be notified. */
const knownUrls = new Map<string, readonly string[]>()

/**
 * The state of the database. It is kept at module level because it must survive a restart of the
 * object, which reopens the same file.
 */
const storage = {
  /** The latest durable position; undefined until it is read from the environment. */
  position: undefined as Position | null | undefined,
  /** Whether the full integrity check has passed and no storage error has occurred since. */
  isChecked: false,
  damage: null as string | null,
  /** The reason for the member's last self-restart. Cleared once the starter has fetched it. */
  failure: null as string | null,
  /** The process is shutting down, and the database must stay closed. */
  isClosed: false,
}

/** Throws unless the member may use its database. */
function checkStorage(ctx: DurableObjectState, env: MemberEnv): void {
  storage.position ??= JSON.parse(env.QUORATE_POSITION) as Position | null
  const sql = durableSql(ctx.storage)
  try {
    if (!storage.isChecked) storage.damage ??= findCorruption(sql)
    storage.isChecked = true
    if (storage.position !== null) storage.damage ??= findDataLoss(sql, storage.position)
  } catch (error) {
    if (!/SQLITE_(CORRUPT|NOTADB)/.test(String(error))) throw error
    storage.damage = `the database is corrupt (${error})`
  }
  if (storage.damage !== null) throw new Error(storage.damage)
}

/**
 * Schedules an integrity check for the next restart if `reason` looks like a storage error. The
 * text alone does not prove damage, because an error message may quote a caller's input.
 */
function recheckIfStorageError(reason: string): void {
  if (/SQLITE_(CORRUPT|NOTADB|IOERR)/.test(reason)) storage.isChecked = false
}

function peerUrlsOf(object: string, { QUORATE_MACHINE }: MemberEnv): readonly string[] {
  for (const { object, peerURLs } of instance?.members ?? []) knownUrls.set(object, peerURLs)
  const initialMember = object.slice(object.indexOf('/') + 1)
  return knownUrls.get(object) ?? parseMachine(QUORATE_MACHINE)?.peerURLs[initialMember] ?? []
}

/** Returns `env` with a MEMBERS namespace that also reaches the members on other machines. */
function withPeers(env: MemberEnv): MemberEnv {
  const { MEMBERS, QUORATE_SELF, PROCESS_peers: peers } = env
  const get = (id: DurableObjectId): DurableObjectStub => {
    const object = id.name ?? ''
    if (object === QUORATE_SELF || object === instance?.self?.object)
      return {
        fetch: async (...call) =>
          localStub(env)
            .fetch(...call)
            .catch(onFailed),
      } as DurableObjectStub
    const fetch = (url: string, init: RequestInit = {}): Promise<Response> => {
      const headers = new Headers(init.headers)
      headers.set(PEER_URLS_HEADER, peerUrlsOf(object, env).join())
      if (env.QUORATE_CLUSTER_TOKEN !== '') headers.set(TOKEN_HEADER, env.QUORATE_CLUSTER_TOKEN)
      return peers.fetch(url, { ...init, headers })
    }
    return { fetch } as unknown as DurableObjectStub
  }
  const namespace = { idFromName: (name: string) => MEMBERS.idFromName(name), get }
  return { ...env, MEMBERS: namespace as unknown as DurableObjectNamespace }
}

function localStub({ MEMBERS }: MemberEnv): DurableObjectStub<QuorateMember> {
  if (storage.isClosed) throw new Error(SHUTTING_DOWN)
  const stub: DurableObjectStub = MEMBERS.get(MEMBERS.idFromName(DEFAULT_CLUSTER))
  return stub as unknown as DurableObjectStub<QuorateMember>
}

let nextLogAt = 0

function logThrottled(text: string, fields: Readonly<Record<string, string>>): void {
  if (Date.now() < nextLogAt) return
  nextLogAt = Date.now() + LOG_INTERVAL_MS
  log('error', text, fields)
}

/**
 * Logs and rethrows the error of a call to the member. A failed disk write, for example on a full
 * disk, resets the object before it can log anything, so only its callers see the cause.
 */
function onFailed(error: unknown): never {
  recheckIfStorageError(String(error))
  if (/SQLITE_/.test(String(error)))
    logThrottled('member storage failed', { reason: String(error) })
  throw error
}

export class QuorateMember extends Member {
  readonly #name: string
  /**
   * Used to detect a stalled clock. `here` is the last reading of the object's clock, and `since`
   * is the time outside the object when that reading was first seen.
   */
  #time = { here: 0, since: 0 }

  constructor(ctx: DurableObjectState, env: MemberEnv) {
    // Every event, including an alarm, has to construct the object first. Checking here ensures
    // that a member with lost storage cannot vote or serve requests.
    if (storage.isClosed) throw new Error(SHUTTING_DOWN)
    checkStorage(ctx, env)
    super(ctx, withPeers(env))
    this.#name = env.QUORATE_SELF
    instance = this
    bounds.txnOps = parseMachine(env.QUORATE_MACHINE)?.maxTxnOps ?? bounds.txnOps
    bounds.requestBytes = parseMachine(env.QUORATE_MACHINE)?.maxRequestBytes ?? bounds.requestBytes
  }

  protected override ports(object: string): Ports {
    const ports = super.ports(object)
    const abort = (reason: string): void => {
      recheckIfStorageError(reason)
      if (reason !== CLOCK_SET_BACK) storage.failure = reason
      ports.host.abort(reason)
    }
    return { ...ports, host: { ...ports.host, abort } }
  }

  get self() {
    return this.member?.engine?.self
  }

  get members() {
    return this.member?.engine?.membership.members ?? []
  }

  /**
   * Returns the member's status, starting the member if necessary. `now` is the time outside the
   * object. An object's clock never runs backward: if the system clock is set back an hour, the
   * object's clock stops for an hour and no timer fires. Restarting the object fixes that.
   */
  async status(now: number): Promise<WorkerStatus> {
    const objectTime = Date.now()
    if (objectTime !== this.#time.here || now < this.#time.since)
      this.#time = { here: objectTime, since: now }
    else if (now - this.#time.since > MAX_CLOCK_STALL_MS) this.member?.end(CLOCK_SET_BACK)
    await this.#open()
    const engine = this.member?.engine ?? null
    if (engine === null) return { state: this.member?.membersVersion ? 'removed' : 'uninitialized' }
    await this.#publishPosition()
    const { identity, membership, selfHosted, leader, store } = engine
    return {
      state: leader !== NO_MEMBER && selfHosted.isPublished ? 'ready' : 'starting',
      member: identity.id.toString(16),
      cluster: identity.cluster.toString(16),
      name: engine.self?.name ?? '',
      members: membership.members.length,
      needsAuth: isAuthRequired(this.env as MemberEnv) && !store.auth.enabled,
    }
  }

  /** Starts the member if no request has done so yet. */
  async #open(): Promise<void> {
    if (this.member === null) await this.fetch(new Request(`http://starter/${this.#name}`))
  }

  /**
   * Waits until all pending writes are on disk, and then publishes the member's position for the
   * starter to record.
   */
  async #publishPosition(): Promise<void> {
    const engine = this.member?.engine
    if (!engine) return
    const position = positionOf(engine, storage.position ?? null)
    await this.ctx.storage.sync()
    storage.position = position
  }

  /**
   * Closes the database, which makes SQLite checkpoint it. Always rejects, because it aborts the
   * object.
   */
  async closeStorage(): Promise<void> {
    await this.#open()
    storage.isClosed = true
    await this.#publishPosition()
    this.ctx.abort(SHUTTING_DOWN)
  }

  /**
   * Transfers leadership before a shutdown, as etcd does, so that clients need not wait for an
   * election.
   */
  async handOver(): Promise<void> {
    const engine = this.member?.engine
    if (engine?.role !== Role.Leader) return
    const { raft, conf, identity, liveness, transfers } = engine
    const { progress } = raft.status()
    const [to] = conf.voters
      .filter((id) => id !== identity.id && liveness.isAlive(id))
      .sort((a, b) => (progress.get(b)?.match ?? 0) - (progress.get(a)?.match ?? 0))
    if (to === undefined) return
    const deadline = Date.now() + HAND_OVER_MS
    await new Promise<void>((done) =>
      engine.turn(() => transfers.add({ to, done, fail: () => done(), deadline })),
    )
  }
}

const TOKEN_MISMATCH = 'a peer has a different --initial-cluster-token'

/**
 * Reports whether a peer has a different cluster token. As in etcd, initial members with different
 * tokens cannot form a cluster. The check applies only during bootstrap: members added later have
 * no token, and an existing cluster uses its cluster ID to reject other clusters.
 */
function hasTokenMismatch(
  { headers }: Request,
  { QUORATE_CLUSTER_TOKEN: token }: MemberEnv,
): boolean {
  return (
    instance?.self === undefined && token !== '' && (headers.get(TOKEN_HEADER) ?? token) !== token
  )
}

/** Handles requests from peers. */
export const inside: ExportedHandler<MemberEnv> = {
  async fetch(request, env) {
    const { origin, pathname } = new URL(request.url)
    const isInternal = origin === PEER_ORIGIN || origin === EDGE_ORIGIN
    if (!isInternal || !pathname.startsWith(`/${DEFAULT_CLUSTER}/`))
      return new Response('the requested member is not on this machine', { status: 404 })
    if (hasTokenMismatch(request, env)) {
      logThrottled(TOKEN_MISMATCH, {})
      return new Response(TOKEN_MISMATCH, { status: 412 })
    }
    return localStub(env).fetch(request).catch(onFailed)
  },
}

/** Returns the member's status and the state of its storage. Throws if the member fails. */
async function fetchStatus(env: MemberEnv): Promise<WorkerStatus> {
  try {
    const status = await localStub(env).status(Date.now()).catch(onFailed)
    const { position, failure } = storage
    storage.failure = null
    return { ...status, ...(position && { position }), ...(failure !== null && { failure }) }
  } catch (error) {
    if (storage.damage === null) throw error
    return { state: 'damaged', failure: storage.damage }
  }
}

/** Creates the user root and enables auth, unless auth is enabled already. */
async function enableAuth(env: MemberEnv, caller: RoutingScope) {
  return clusterClient(
    { cluster: DEFAULT_CLUSTER, member: instance?.self?.name ?? null },
    caller,
  ).call({
    method: Method.AUTH_BOOTSTRAP,
    body: await hashPassword(env.QUORATE_ROOT_PASSWORD ?? '', env),
    requestId: generateRequestId(),
    timeoutMs: PROPOSAL_TIMEOUT_MS,
    minRevision: 0,
  })
}

/** Handles control requests from the starter, such as status, bootstrap and shutdown. */
export const starter: ExportedHandler<MemberEnv> = {
  async fetch(request, env, ctx) {
    const { pathname } = new URL(request.url)
    if (pathname === '/status')
      return fetchStatus(env).then(
        (status) => Response.json(status),
        (error) => new Response(String(error), { status: storage.isClosed ? 503 : 500 }),
      )
    if (pathname === '/close') {
      if (!storage.isClosed)
        await localStub(env)
          .closeStorage()
          .catch(() => {})
      return Response.json(storage.position ?? null)
    }
    if (pathname === '/hand-over') {
      await localStub(env).handOver()
      return new Response()
    }
    if (pathname === '/bootstrap' || pathname === '/enable-auth') {
      // Bypass the HTTP API, whose authorization check needs a quorum that may not exist yet.
      const waitUntil = (promise: Promise<unknown>): void => ctx.waitUntil(promise)
      const caller = { env: withPeers(env), cf: undefined, autoCreate: true, waitUntil }
      const { code, message } = await (pathname === '/bootstrap'
        ? createCluster(defaultRecord(env), caller)
        : enableAuth(env, { ...caller, autoCreate: false }))
      return new Response(message, { status: code ? 503 : 200 })
    }
    if (!pathname.endsWith('/recover')) return worker.fetch(request, withPeers(env), ctx)
    // As in etcd, recovery does not require the root password, because the lost members may have
    // changed it. This is safe because anyone who can reach this socket can already read the
    // member's data.
    const password = crypto.randomUUID()
    const authorized = new Request(request)
    authorized.headers.set('authorization', `Basic ${btoa(`root:${password}`)}`)
    return worker.fetch(authorized, { ...withPeers(env), QUORATE_ROOT_PASSWORD: password }, ctx)
  },
}

const ADDRESS = 'cf-connecting-ip'

const OTHER_CLUSTER = 'quorate: a self-hosted member serves only the default cluster'

const NO_MEMBER_YET = 'quorate: this member has not joined its cluster yet'

function errorResponse(status: number, code: Code, message: string): Response {
  const headers = { 'quorate-reason': new EtcdError(code, message).reason }
  return Response.json({ error: message, code, message }, { status, headers })
}

/**
 * Removes the `cf-connecting-ip` header. On Cloudflare the platform sets it, but here a client
 * could forge it to falsify the audit log. The header is kept if the request's host is a loopback
 * address, because it then only marks the call as forwarded.
 */
function stripClientAddress(request: Request): Request {
  if (!request.headers.has(ADDRESS) || isLoopback(new URL(request.url).host)) return request
  const copy = new Request(request)
  copy.headers.delete(ADDRESS)
  return copy
}

/** Handles client requests. They are rejected until this member has joined its cluster. */
export default {
  fetch(request, env, ctx) {
    const { pathname, searchParams } = new URL(request.url)
    const [, named] = /^\/clusters\/([^/]+)/.exec(pathname) ?? []
    const cluster = named ?? request.headers.get('quorate-cluster') ?? DEFAULT_CLUSTER
    if (cluster !== DEFAULT_CLUSTER) return errorResponse(501, Code.Unimplemented, OTHER_CLUSTER)
    if (pathname.endsWith('/restore') && searchParams.has('replace'))
      return errorResponse(501, Code.Unimplemented, Errors.selfHostedReplace().message)
    // Reject calls until the member has joined, for two reasons. A local call could otherwise
    // bootstrap a new cluster on a member that is meant to join an existing cluster. Also, an
    // operator may stop another member as soon as this member responds, so it must be a voter by
    // then.
    if (instance?.self === undefined || instance.self.joining)
      return errorResponse(503, Code.Unavailable, NO_MEMBER_YET)
    const port = memberPort(worker as ExportedHandler, instance.self.name)
    return (
      port.fetch?.(stripClientAddress(request) as never, withPeers(env), ctx) ??
      new Response(null, { status: 500 })
    )
  },
} satisfies ExportedHandler<MemberEnv>
