/**
 * The Worker as it is, for one member on a machine of its own. Its object is the only one here. The
 * other members are reached by their peer URLs, which the membership has; the starter (peers.ts)
 * carries what is said there and back. Nothing in src/ knows of the way.
 */

import { parseMachine } from '../../../../src/cluster/machine.ts'
import { DEFAULT_CLUSTER, EDGE_ORIGIN } from '../../../../src/cluster/names.ts'
import { durableSql } from '../../../../src/durable/ports.ts'
import { PEER_ORIGIN } from '../../../../src/durable/transport.ts'
import { Code, EtcdError } from '../../../../src/errors.ts'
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
import type { Caller } from '../../../../src/worker/routing/caller.ts'
import { clusterClient } from '../../../../src/worker/routing/cluster-client.ts'
import { createCluster } from '../../../../src/worker/routing/cluster-creation.ts'
import { defaultRecord } from '../../../../src/worker/routing/cluster-locations.ts'
import { memberPort } from '../runtime/member-port.worker.ts'
import { corruptionOf, lossOf, type Position, positionOf } from './position.ts'
import { PEER_URLS_HEADER, type Status, TOKEN_HEADER } from './wire.ts'

interface OwnEnv extends Env {
  /** By which this member is found until it is one, as `<cluster>/<name>`. */
  readonly QUORATE_SELF: string
  readonly QUORATE_MACHINE: string
  /** The digest of `--initial-cluster-token`; empty: this member is no founder. */
  readonly QUORATE_CLUSTER_TOKEN: string
  /** The recorded `Position` when workerd started, as JSON; `null` if there is none. */
  readonly QUORATE_POSITION: string
  /** The starter, for what is to reach the others. */
  readonly PROCESS_peers: Fetcher
}

const HAND_OVER_MS = 2000
/** For so long time may stand still. */
const STANDSTILL_MS = 500
/** How often the log repeats what goes wrong all the time. */
const REMIND_MS = 10_000

const CLOCK_PUT_BACK = 'the clock was put back'
const SHUTTING_DOWN = 'quorate: the member is shutting down'

/** The one object of this process, since it was first called. */
let here: QuorateMember | null = null
/** Where members are, or were: one that was removed is still to hear of it. */
const known = new Map<string, readonly string[]>()

/** What is known of the database. It outlives the object, which reopens the file on a restart. */
const storage = {
  /** The latest durable position; undefined until it is read from the environment. */
  position: undefined as Position | null | undefined,
  /** The full check has passed, and no error has cast doubt on it since. */
  isChecked: false,
  damage: null as string | null,
  /** Why the member last restarted itself, until the starter has fetched it. */
  failure: null as string | null,
  /** The process is shutting down, and the database must stay closed. */
  isClosed: false,
}

/** Throws unless the member may use its database. */
function checkStorage(ctx: DurableObjectState, env: OwnEnv): void {
  storage.position ??= JSON.parse(env.QUORATE_POSITION) as Position | null
  const sql = durableSql(ctx.storage, { read: 0, written: 0 })
  try {
    if (!storage.isChecked) storage.damage ??= corruptionOf(sql)
    storage.isChecked = true
    if (storage.position !== null) storage.damage ??= lossOf(sql, storage.position)
  } catch (error) {
    if (!/SQLITE_(CORRUPT|NOTADB)/.test(String(error))) throw error
    storage.damage = `the database is corrupt (${error})`
  }
  if (storage.damage !== null) throw new Error(storage.damage)
}

/** An error's text may quote a caller, so it only causes a check when the object restarts. */
function suspect(reason: string): void {
  if (/SQLITE_(CORRUPT|NOTADB|IOERR)/.test(reason)) storage.isChecked = false
}

function urlsOf(object: string, { QUORATE_MACHINE }: OwnEnv): readonly string[] {
  for (const { object, peerURLs } of here?.members ?? []) known.set(object, peerURLs)
  const initialMember = object.slice(object.indexOf('/') + 1)
  return known.get(object) ?? parseMachine(QUORATE_MACHINE)?.peerURLs[initialMember] ?? []
}

/** The members of all machines, as objects. */
function withPeers(env: OwnEnv): OwnEnv {
  const { MEMBERS, QUORATE_SELF, PROCESS_peers: peers } = env
  const get = (id: DurableObjectId): DurableObjectStub => {
    const object = id.name ?? ''
    if (object === QUORATE_SELF || object === here?.self?.object)
      return {
        fetch: async (...call) =>
          own(env)
            .fetch(...call)
            .catch(onFailed),
      } as DurableObjectStub
    const fetch = (url: string, init: RequestInit = {}): Promise<Response> => {
      const headers = new Headers(init.headers)
      headers.set(PEER_URLS_HEADER, urlsOf(object, env).join())
      if (env.QUORATE_CLUSTER_TOKEN !== '') headers.set(TOKEN_HEADER, env.QUORATE_CLUSTER_TOKEN)
      return peers.fetch(url, { ...init, headers })
    }
    return { fetch } as unknown as DurableObjectStub
  }
  const all = { idFromName: (name: string) => MEMBERS.idFromName(name), get }
  return { ...env, MEMBERS: all as unknown as DurableObjectNamespace }
}

function own({ MEMBERS }: OwnEnv): DurableObjectStub<QuorateMember> {
  if (storage.isClosed) throw new Error(SHUTTING_DOWN)
  const stub: DurableObjectStub = MEMBERS.get(MEMBERS.idFromName(DEFAULT_CLUSTER))
  return stub as unknown as DurableObjectStub<QuorateMember>
}

let remindAt = 0

function remind(text: string, fields: Readonly<Record<string, string>>): void {
  if (Date.now() < remindAt) return
  remindAt = Date.now() + REMIND_MS
  log('error', text, fields)
}

/**
 * What the disk did not take, as a full one, ends the member's life before it could say so: those
 * who called it are told, and would take it for lost.
 */
function onFailed(error: unknown): never {
  suspect(String(error))
  if (/SQLITE_/.test(String(error))) remind('the disk fails the member', { reason: String(error) })
  throw error
}

export class QuorateMember extends Member {
  readonly #name: string
  /** The time in here, and since when it is that outside. */
  #time = { here: 0, since: 0 }

  constructor(ctx: DurableObjectState, env: OwnEnv) {
    // Every event passes here first, alarms too: a member with lost storage never votes or serves.
    if (storage.isClosed) throw new Error(SHUTTING_DOWN)
    checkStorage(ctx, env)
    super(ctx, withPeers(env))
    this.#name = env.QUORATE_SELF
    here = this
    bounds.txnOps = parseMachine(env.QUORATE_MACHINE)?.maxTxnOps ?? bounds.txnOps
    bounds.requestBytes = parseMachine(env.QUORATE_MACHINE)?.maxRequestBytes ?? bounds.requestBytes
  }

  protected override ports(object: string): Ports {
    const ports = super.ports(object)
    const abort = (reason: string): void => {
      suspect(reason)
      if (reason !== CLOCK_PUT_BACK) storage.failure = reason
      ports.host.abort(reason)
    }
    return { ...ports, host: { ...ports.host, abort } }
  }

  get self() {
    return this.member?.replica?.self
  }

  get members() {
    return this.member?.replica?.membership.members ?? []
  }

  /**
   * How the member is; begins its life where nobody has called it yet. `now`: the time outside. In
   * an object time never goes back: when the machine's clock is put back by an hour, time stands
   * still in here for an hour, and no timer goes off. Another life has the right time.
   */
  async status(now: number): Promise<Status> {
    const here = Date.now()
    if (here !== this.#time.here || now < this.#time.since) this.#time = { here, since: now }
    else if (now - this.#time.since > STANDSTILL_MS) this.member?.end(CLOCK_PUT_BACK)
    await this.#open()
    const replica = this.member?.replica ?? null
    if (replica === null)
      return { state: this.member?.membersVersion ? 'removed' : 'uninitialized' }
    await this.#notePosition()
    const { identity, membership, ownMachine, leader, store } = replica
    return {
      state: leader !== NO_MEMBER && ownMachine.isPublished ? 'ready' : 'starting',
      member: identity.id.toString(16),
      cluster: identity.cluster.toString(16),
      name: replica.self?.name ?? '',
      members: membership.members.length,
      needsAuth: isAuthRequired(this.env as OwnEnv) && !store.auth.enabled,
    }
  }

  /** Starts the member if no request has done so yet. */
  async #open(): Promise<void> {
    if (this.member === null) await this.fetch(new Request(`http://starter/${this.#name}`))
  }

  /** Publishes the position only after the writes that led to it are on disk. */
  async #notePosition(): Promise<void> {
    const replica = this.member?.replica
    if (!replica) return
    const position = positionOf(replica, storage.position ?? null)
    await this.ctx.storage.sync()
    storage.position = position
  }

  /** Closes the database, which makes SQLite checkpoint it. Always rejects, as `abort` does. */
  async closeStorage(): Promise<void> {
    await this.#open()
    storage.isClosed = true
    await this.#notePosition()
    this.ctx.abort(SHUTTING_DOWN)
  }

  /** Has another member lead, as an etcd does that stops: nobody has to wait for an election. */
  async handOver(): Promise<void> {
    const replica = this.member?.replica
    if (replica?.role !== Role.Leader) return
    const { raft, conf, identity, liveness, transfers } = replica
    const { progress } = raft.status()
    const [to] = conf.voters
      .filter((id) => id !== identity.id && liveness.isAlive(id))
      .sort((a, b) => (progress.get(b)?.match ?? 0) - (progress.get(a)?.match ?? 0))
    if (to === undefined) return
    const deadline = Date.now() + HAND_OVER_MS
    await new Promise<void>((done) =>
      replica.turn(() => transfers.add({ to, done, fail: () => done(), deadline })),
    )
  }
}

const OTHER_TOKEN = 'a peer has another --initial-cluster-token'

/**
 * As in etcd, founders with different tokens make no cluster together. A member that was added has
 * none; and once there is a cluster, its id keeps others out.
 */
function hasOtherToken({ headers }: Request, { QUORATE_CLUSTER_TOKEN: own }: OwnEnv): boolean {
  return here?.self === undefined && own !== '' && (headers.get(TOKEN_HEADER) ?? own) !== own
}

/** What comes from the other machines. */
export const inside: ExportedHandler<OwnEnv> = {
  async fetch(request, env) {
    const { origin, pathname } = new URL(request.url)
    const isOfMember = origin === PEER_ORIGIN || origin === EDGE_ORIGIN
    if (!isOfMember || !pathname.startsWith(`/${DEFAULT_CLUSTER}/`))
      return new Response('no member of this cluster is here', { status: 404 })
    if (hasOtherToken(request, env)) {
      remind(OTHER_TOKEN, {})
      return new Response(OTHER_TOKEN, { status: 412 })
    }
    return own(env).fetch(request).catch(onFailed)
  },
}

/** The member's status, with what is known of its storage. Throws if the member fails. */
async function statusOf(env: OwnEnv): Promise<Status> {
  try {
    const status = await own(env).status(Date.now()).catch(onFailed)
    const { position, failure } = storage
    storage.failure = null
    return { ...status, ...(position && { position }), ...(failure !== null && { failure }) }
  } catch (error) {
    if (storage.damage === null) throw error
    return { state: 'damaged', failure: storage.damage }
  }
}

/** Creates the user root and enables auth, unless auth is enabled already. */
async function enableAuth(env: OwnEnv, caller: Caller) {
  return clusterClient({ cluster: DEFAULT_CLUSTER, member: here?.self?.name ?? null }, caller).call(
    {
      method: Method.AUTH_BOOTSTRAP,
      body: await hashPassword(env.QUORATE_ROOT_PASSWORD ?? '', env),
      requestId: generateRequestId(),
      timeoutMs: PROPOSAL_TIMEOUT_MS,
      minRevision: 0,
    },
  )
}

/** What comes from the starter: it has the cluster made. */
export const starter: ExportedHandler<OwnEnv> = {
  async fetch(request, env, ctx) {
    const { pathname } = new URL(request.url)
    if (pathname === '/status')
      return statusOf(env).then(
        (status) => Response.json(status),
        (error) => new Response(String(error), { status: storage.isClosed ? 503 : 500 }),
      )
    if (pathname === '/close') {
      if (!storage.isClosed)
        await own(env)
          .closeStorage()
          .catch(() => {})
      return Response.json(storage.position ?? null)
    }
    if (pathname === '/hand-over') {
      await own(env).handOver()
      return new Response()
    }
    if (pathname === '/make' || pathname === '/enable-auth') {
      // By HTTP somebody would first be asked who may do so, and of a majority not all can answer.
      const waitUntil = (promise: Promise<unknown>): void => ctx.waitUntil(promise)
      const caller = { env: withPeers(env), cf: undefined, autoCreate: true, waitUntil }
      const { code, message } = await (pathname === '/make'
        ? createCluster(defaultRecord(env), caller)
        : enableAuth(env, { ...caller, autoCreate: false }))
      return new Response(message, { status: code ? 503 : 200 })
    }
    if (!pathname.endsWith('/recover')) return worker.fetch(request, withPeers(env), ctx)
    // Whoever reaches this socket has the member's data. As with etcd, it need not be said who root
    // is, of whom the others may have known more.
    const password = crypto.randomUUID()
    const asked = new Request(request)
    asked.headers.set('authorization', `Basic ${btoa(`root:${password}`)}`)
    return worker.fetch(asked, { ...withPeers(env), QUORATE_ROOT_PASSWORD: password }, ctx)
  },
}

const ADDRESS = 'cf-connecting-ip'

const OTHER_CLUSTER = 'quorate: a machine has a member of one cluster, and no others'

const NO_MEMBER_YET = 'quorate: this member waits for its cluster'

function rejection(status: number, code: Code, message: string): Response {
  const headers = { 'quorate-reason': new EtcdError(code, message).reason }
  return Response.json({ error: message, code, message }, { status, headers })
}

/**
 * Cloudflare says from where somebody calls; here he could say so himself, and the audit log would
 * have it. On a loopback name it only tells that a proxy passes the call on.
 */
function ofNobody(request: Request): Request {
  if (!request.headers.has(ADDRESS) || isLoopback(new URL(request.url).host)) return request
  const same = new Request(request)
  same.headers.delete(ADDRESS)
  return same
}

/** The port of clients: this member answers, as soon as it is one. */
export default {
  fetch(request, env, ctx) {
    const [, named] = /^\/clusters\/([^/]+)/.exec(new URL(request.url).pathname) ?? []
    const cluster = named ?? request.headers.get('quorate-cluster') ?? DEFAULT_CLUSTER
    if (cluster !== DEFAULT_CLUSTER) return rejection(501, Code.Unimplemented, OTHER_CLUSTER)
    // Else a call on this machine could make a cluster of its own of a member that is to be added.
    // And one that answers has its vote: whoever sees that may take another machine away.
    if (here?.self === undefined || here.self.joining)
      return rejection(503, Code.Unavailable, NO_MEMBER_YET)
    const port = memberPort(worker as ExportedHandler, here.self.name)
    return (
      port.fetch?.(ofNobody(request) as never, withPeers(env), ctx) ??
      new Response(null, { status: 500 })
    )
  },
} satisfies ExportedHandler<OwnEnv>
