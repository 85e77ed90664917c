/**
 * The Durable Object that hosts one cluster member. It provides the member with the platform's
 * storage, clock and network, and serves two origins with reserved host names: one for the edge and
 * one for peers. Neither is reachable from the internet, because the Worker constructs every
 * request to an object itself.
 */

import { DurableObject } from 'cloudflare:workers'
import { parseClientURLs } from '../cluster/address.ts'
import { parseMachine } from '../cluster/machine.ts'
import { EDGE_ORIGIN } from '../cluster/names.ts'
import { parseWarmClusters } from '../cluster/warm-clusters.ts'
import { Errors } from '../errors/index.ts'
import { MAX_QUOTA_BYTES } from '../limits.ts'
import {
  Member,
  type MemberConfig,
  parseLeaderPreference,
  parseRetention,
  type Retention,
  RetentionError,
  SETTINGS,
  type SettingName,
  type WatchOptions,
} from '../member/index.ts'
import type { Host, Ports } from '../ports.ts'
import { CallServer } from './call-server.ts'
import { ConnectionLimiter } from './connection-limiter.ts'
import { durableLocator, traceUrl } from './locator.ts'
import { isolateMemory, type MemoryEnv } from './memory.ts'
import {
  DurableAlarm,
  durableClock,
  durableHost,
  durableRandom,
  durableSql,
  keepingCrashes,
  loadCrashes,
} from './ports.ts'
import { ClientSockets } from './sockets.ts'
import { acceptStream, DurableTransport, PEER_ORIGIN } from './transport.ts'

export interface MemberEnv extends MemoryEnv, Readonly<Partial<Record<SettingName, string>>> {
  readonly MEMBERS: DurableObjectNamespace
  /** etcd's --auto-compaction-mode and --auto-compaction-retention. */
  readonly QUORATE_AUTO_COMPACTION_MODE?: string
  readonly QUORATE_AUTO_COMPACTION_RETENTION?: string
  /**
   * The preferred leaders: member names or regions, in order of preference. `off` disables leader
   * placement. If empty, leadership moves to the member that receives the most writes.
   */
  readonly QUORATE_LEADERS?: string
  /** The clusters that stay warm for an app, or `off`. See cluster/warm-clusters.ts. */
  readonly QUORATE_KEEP_WARM?: string
  /** The URL that a member fetches to discover its data center. Empty disables the lookup. */
  readonly QUORATE_TRACE_URL?: string
  /** The client URL of each member, as `name=url,name=url`. */
  readonly QUORATE_CLIENT_URLS?: string
  /** The JSON configuration of a member that runs on its own machine. See cluster/machine.ts. */
  readonly QUORATE_MACHINE?: string
}

/**
 * Parses a member's settings. An invalid one is logged and replaced by its default, instead of
 * taking the member down. A quota above `maxQuota` is lowered to it.
 */
export function parseSettings(
  env: Partial<MemberEnv>,
  maxQuota: number,
  host: Pick<Host, 'log'>,
): Partial<MemberConfig> {
  const invalid = <T>(name: keyof MemberEnv, using: T, reason?: string): T => {
    host.log('error', 'invalid setting', { name, text: env[name], using, reason })
    return using
  }
  let retention: Retention | null
  try {
    retention = parseRetention(
      env.QUORATE_AUTO_COMPACTION_MODE,
      env.QUORATE_AUTO_COMPACTION_RETENTION,
    )
  } catch (e) {
    if (!(e instanceof RetentionError)) throw e
    retention = invalid('QUORATE_AUTO_COMPACTION_RETENTION', null, e.message)
  }
  const read = (name: SettingName): number =>
    SETTINGS[name].parse(env[name]) ?? invalid(name, SETTINGS[name].parse('') ?? 0)
  const quota = read('QUORATE_QUOTA_BACKEND_BYTES')
  return {
    retention,
    quotaBytes: quota <= maxQuota ? quota : invalid('QUORATE_QUOTA_BACKEND_BYTES', maxQuota),
    maxWritesPerSecond: read('QUORATE_MAX_WRITES_PER_SECOND'),
    corruptCheckMs: read('QUORATE_CORRUPT_CHECK_TIME'),
    watchProgressMs: read('QUORATE_WATCH_PROGRESS_NOTIFY_INTERVAL'),
    // A misspelled `off` must not use up the free plan's requests.
    warmClusters:
      parseWarmClusters(String(env.QUORATE_KEEP_WARM ?? '')) ??
      invalid('QUORATE_KEEP_WARM', new Map(), 'no member stays warm'),
    leaders: parseLeaderPreference(env.QUORATE_LEADERS),
  }
}

/** Routes the platform's events to a `Member`, which is created on first use. */
export class QuorateMember extends DurableObject<MemberEnv> {
  readonly #sockets = new ClientSockets(this.ctx)
  readonly #alarm = new DurableAlarm(this.ctx.storage)
  #incarnation: { readonly member: Member; readonly server: CallServer } | null = null

  constructor(ctx: DurableObjectState, env: MemberEnv) {
    super(ctx, env)
    void ctx.blockConcurrencyWhile(() => this.#alarm.load())
  }

  /** The member, or null if this incarnation has not handled an event yet. */
  protected get member(): Member | null {
    return this.#incarnation?.member ?? null
  }

  /** The region that the member was first placed in, or empty if unknown. */
  protected get region(): string {
    return this.member?.engine?.self?.region ?? ''
  }

  /** Returns the member's platform dependencies. Tests override this to wrap them. */
  protected ports(object: string): Ports {
    const limiter = new ConnectionLimiter()
    const crashes = loadCrashes(this.ctx)
    const host = durableHost(this.ctx, () => object)
    return {
      sql: durableSql(this.ctx.storage),
      clock: durableClock,
      random: durableRandom,
      transport: new DurableTransport(this.env.MEMBERS, limiter),
      alarm: this.#alarm,
      sockets: this.#sockets,
      locator: durableLocator(traceUrl(this.env), limiter),
      host: keepingCrashes(host, this.ctx, crashes),
      crashes,
      memory: isolateMemory(this.env).forMember(object),
    }
  }

  protected config(object: string): MemberConfig {
    const machine = parseMachine(this.env.QUORATE_MACHINE)
    const { env } = this
    const host = durableHost(this.ctx, () => object)
    return {
      object,
      machine,
      ...(machine !== null && { tickMs: machine.tickMs }),
      ...parseSettings(env, machine === null ? MAX_QUOTA_BYTES : Infinity, host),
      clientURLs: parseClientURLs(env.QUORATE_CLIENT_URLS ?? ''),
    }
  }

  #getIncarnation(object: string): { readonly member: Member; readonly server: CallServer } {
    if (this.#incarnation === null) {
      const ports = this.ports(object)
      const member = new Member(ports, this.config(object))
      this.#incarnation = { member, server: new CallServer(member, ports.clock) }
    }
    return this.#incarnation
  }

  override async fetch(request: Request): Promise<Response> {
    const url = new URL(request.url)
    const { member, server } = this.#getIncarnation(decodeURIComponent(url.pathname.slice(1)))
    const upgrade = request.headers.get('upgrade') === 'websocket'
    if (url.origin === EDGE_ORIGIN) {
      if (upgrade) return this.#acceptClient(member, url.searchParams, request.headers)
      return server.handleBatch(new Uint8Array(await request.arrayBuffer()))
    }
    if (url.origin !== PEER_ORIGIN) return new Response('unknown origin', { status: 404 })
    if (upgrade) {
      const { rejection } = member
      if (rejection !== null) return Response.json(rejection.fields, { status: 503 })
      return acceptStream((stream) => member.acceptStream(stream))
    }
    return new Response(member.peer(new Uint8Array(await request.arrayBuffer())))
  }

  /**
   * Accepts a client's watch socket, or responds with a 503 so that the edge tries another member.
   */
  #acceptClient(member: Member, options: URLSearchParams, headers: Headers): Response {
    // These headers are set by the edge and can be trusted. It never forwards a client's headers.
    const readHeader = (name: string): string | null => {
      const text = headers.get(name)
      return text === null ? null : decodeURIComponent(text)
    }
    const network = readHeader('quorate-network')
    const credentials = JSON.parse(readHeader('quorate-identity') ?? '{}') as NonNullable<
      WatchOptions['credentials']
    >
    const user = member.engine?.access.userToCharge(credentials) ?? ''
    const readOnly = headers.has('quorate-read-only')
    const holder = user === '' && network !== null ? { network } : { user, readOnly }
    const lacksLeader = options.has('leader') && member.engine?.mayHaveLeader === false
    const rejection =
      member.watchRejection ??
      (lacksLeader ? Errors.noLeader() : this.#sockets.checkLimit(holder, Date.now()))
    if (rejection !== null) return Response.json(rejection.fields, { status: 503 })
    const { socket, response } = this.#sockets.accept(holder)
    member.openWatch(socket, {
      requireLeader: options.has('leader'),
      encoding: options.has('protobuf') ? 'protobuf' : 'json',
      acks: options.has('acks'),
      credentials,
      network,
      readOnly,
    })
    return response
  }

  override webSocketMessage(socket: WebSocket, data: string | ArrayBuffer): void {
    const { member } = this.#getIncarnation(this.ctx.id.name ?? '')
    if (member.ended) return
    member.onSocketMessage(
      this.#sockets.wrap(socket),
      typeof data === 'string' ? data : new Uint8Array(data),
    )
  }

  override webSocketClose(socket: WebSocket, code: number, reason: string): void {
    this.#onSocketEnd(socket, code, reason)
  }

  override webSocketError(socket: WebSocket): void {
    this.#onSocketEnd(socket, 1011, 'broken')
  }

  #onSocketEnd(socket: WebSocket, code: number, reason: string): void {
    const ended = this.#sockets.end(socket, code, reason)
    const { member } = this.#getIncarnation(this.ctx.id.name ?? '')
    if (ended !== null && !member.ended) member.onSocketClose(ended)
  }

  override async alarm(): Promise<void> {
    this.#alarm.onFired()
    this.#getIncarnation(this.ctx.id.name ?? '').member.alarm()
  }
}
