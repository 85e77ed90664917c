/** A handle that lets a test call one member, inject faults into it and inspect its state. */
import { ANONYMOUS_ACCOUNT } from '../../src/base/accounts.ts'
import { CALL_OVERHEAD_BYTES } from '../../src/limits.ts'
import type { Engine } from '../../src/member/engine/engine.ts'
import type { Member, WatchOptions } from '../../src/member/index.ts'
import type { Ports } from '../../src/ports.ts'
import { toNumber, toU64 } from '../../src/proto/int64.ts'
import { Role } from '../../src/raft/index.ts'
import { leaseId } from '../../src/types.ts'
import { etcd } from '../proto/generated/etcd.js'
import { requireOk } from './call-errors.ts'
import type { Disk } from './disk.ts'
import type { Loop } from './loop.ts'
import type { Network } from './network.ts'
import type { SimNode } from './node.ts'
import { type Family, parsePrometheus } from './prometheus.ts'
import * as requests from './requests.ts'
import type { ICall, ICallResponse, Inspection } from './sim-member.ts'
import { FakeSocket, type FakeSockets } from './sockets.ts'

const EMPTY = new Uint8Array(0)
const FOREVER = Number.POSITIVE_INFINITY
/** How long a test waits for a response. */
const CALL_TIMEOUT_MS = 60_000

/** The parts of `Cluster` that a member needs. */
export interface ClusterContext {
  readonly loop: Loop
  readonly net: Network
  readonly members: readonly ClusterMember[]
  nextRequestId(): Uint8Array
}

/**
 * A call in flight. `response` is undefined until the call completes, and null if the connection
 * was cut.
 */
export interface PendingResponse {
  response: ICallResponse | null | undefined
}

export interface LeaseTimeToLive {
  readonly ttl: number
  readonly granted: number
  readonly keys: string[]
  readonly revision: number
}

/** An entry of a MemberList response. */
export interface ListedMember {
  readonly id: bigint
  readonly name: string
  readonly learner: boolean
}

type ArgsOf<F extends (...args: never[]) => ICall> = Parameters<F>

/** Per-object state, shared by all handles on that object. */
export interface MemberObject {
  readonly node: SimNode
  /** The clients' sockets, which survive an eviction. */
  readonly sockets: FakeSockets
  /** The number of times that the member has set its alarm. Each is billed as one row written. */
  alarmsSet: number
  /** The reasons that the member gave when it aborted itself, one per abort. */
  readonly aborts: string[]
  /** The latest incarnation. */
  incarnation: { readonly number: number; readonly member: Member; readonly ports: Ports } | null
}

/** A handle on one member, together with the metadata to attach to each call. */
export class ClusterMember {
  readonly node: SimNode
  readonly #memberObject: MemberObject
  readonly #cluster: ClusterContext
  readonly #metadata: requests.CallMetadata

  constructor(
    memberObject: MemberObject,
    cluster: ClusterContext,
    metadata: requests.CallMetadata = {},
  ) {
    this.node = memberObject.node
    this.#memberObject = memberObject
    this.#cluster = cluster
    this.#metadata = metadata
  }

  /** Returns a handle on the same member that adds `metadata`, such as a token, to every call. */
  as(metadata: requests.CallMetadata): ClusterMember {
    return new ClusterMember(this.#memberObject, this.#cluster, metadata)
  }

  // ---- State ----

  get object(): string {
    return this.node.object
  }

  /** The member's name: `m2` for both `default/m2` and `default/m2.<id>` (an added member). */
  get name(): string {
    return (this.object.split('/')[1] ?? '').split('.')[0] ?? ''
  }

  get disk(): Disk {
    return this.node.disk
  }

  /** Whether the member is in memory. */
  get alive(): boolean {
    return this.node.alive
  }

  /** Whether the member is reachable. */
  get up(): boolean {
    return this.node.up
  }

  /** Whether the member has no timers that keep it in memory. */
  get asleep(): boolean {
    return !this.alive || this.node.timers === 0
  }

  /** The current incarnation, or null if the member is not in memory. */
  get incarnation(): { readonly member: Member; readonly ports: Ports } | null {
    const { incarnation } = this.#memberObject
    return this.alive && incarnation?.number === this.node.incarnationCount ? incarnation : null
  }

  /**
   * The underlying `Member`. Reading this property starts the member if it is not in memory. Direct
   * calls to the `Member` bypass the event queue, and their responses do not wait for the disk.
   */
  get instance(): Member {
    if (!this.alive) this.node.event('start', () => {})
    const { incarnation } = this
    if (incarnation === null) throw new Error(`${this.object} is down or busy and cannot start`)
    return incarnation.member
  }

  /** The reasons that the member gave when it aborted itself, one per abort. */
  get aborts(): readonly string[] {
    return this.#memberObject.aborts
  }

  /** The clients' sockets, which survive an eviction. */
  get sockets(): FakeSockets {
    return this.#memberObject.sockets
  }

  /** The store's current revision. */
  get revision(): number {
    return this.liveEngine.store.revision
  }

  /** The engine, or null if the member is not in memory or not in a cluster. */
  get engine(): Engine | null {
    return this.incarnation?.member.engine ?? null
  }

  /** Like `engine`, but throws instead of returning null. */
  get liveEngine(): Engine {
    const { engine } = this
    if (engine === null) throw new Error(`${this.object} has no running engine`)
    return engine
  }

  /** The member's internal state, or null if the member is not in memory. */
  get inspection(): Inspection | null {
    return this.node.incarnation?.member?.inspect() ?? null
  }

  /** The member ID, or 0 if it is unknown. */
  get id(): bigint {
    return this.inspection?.id ?? 0n
  }

  /** Whether the member believes that it is the leader. */
  get isLeader(): boolean {
    return this.inspection?.role === Role.Leader
  }

  get term(): number {
    return this.inspection?.term ?? 0
  }

  get alarmsSet(): number {
    return this.#memberObject.alarmsSet
  }

  /** Reports whether the member is running and has the lease. */
  hasLease(id: number): boolean {
    return (this.engine?.store.lease(leaseId(BigInt(id))) ?? null) !== null
  }

  // ---- Generic calls ----

  /** Sends a call without waiting for the response. */
  send(call: ICall): PendingResponse {
    return this.#dispatch({ requestId: this.#cluster.nextRequestId(), ...this.#metadata, ...call })
  }

  #dispatch(call: ICall): PendingResponse {
    const pending: PendingResponse = { response: undefined }
    this.node.call([call], (_, response) => {
      pending.response = response
    })
    return pending
  }

  #wait(pending: PendingResponse): ICallResponse | null {
    const { loop } = this.#cluster
    const done = () => pending.response !== undefined
    // If timing is exact, a call that completes immediately must not advance the clock.
    if (!(this.node.exact && done())) loop.run(loop.now + CALL_TIMEOUT_MS, done)
    return pending.response ?? null
  }

  /**
   * Sends a call and returns the response, even if it is an error. Returns null if the connection
   * was cut or no response arrived within a minute.
   */
  tryCall(call: ICall): ICallResponse | null {
    return this.#wait(this.send(call))
  }

  /** Like `tryCall`, but for a call built by an edge: adds no request ID or metadata. */
  relay(call: ICall): ICallResponse | null {
    return this.#wait(this.#dispatch(call))
  }

  /** Sends a call and returns the response. Throws `CallRejectedError` or `CallCutError`. */
  call(call: ICall): ICallResponse {
    return requireOk(this.tryCall(call))
  }

  /** Sends the calls in one batch, so that one turn handles them all. Throws like `call`. */
  batch(calls: readonly ICall[]): ICallResponse[] {
    const pending = calls.map((): PendingResponse => ({ response: undefined }))
    this.node.call(
      calls.map((call) => ({
        requestId: this.#cluster.nextRequestId(),
        ...this.#metadata,
        ...call,
      })),
      (i, response) => {
        ;(pending[i] as PendingResponse).response = response
      },
    )
    return pending.map((entry) => requireOk(this.#wait(entry)))
  }

  #body(call: ICall): Uint8Array {
    return this.call(call).body ?? EMPTY
  }

  /** Fills the anonymous user's share of memory with reads that wait a few seconds. */
  exhaustAnonymousShare(): void {
    const futureRead = { ...requests.get('a', { serializable: true }), minRevision: 1_000_000 }
    const length = this.node.memoryBytes / CALL_OVERHEAD_BYTES
    this.node.call(
      Array.from({ length }, () => ({ ...futureRead })),
      () => {},
    )
  }

  /**
   * Fills the memory budget so that only small reservations succeed. Returns a function that frees
   * the memory again.
   */
  fillMemory(): () => void {
    const { memory } = this.instance
    const reservation = memory.open({ ...ANONYMOUS_ACCOUNT, name: 'others' })
    // The anonymous pool has 7/8 of the budget. This leaves 1% of the budget in it.
    reservation.resize((7 / 8 - 1 / 100) * memory.limit)
    return () => reservation.release()
  }

  // ---- The etcd API ----

  /** Returns the new revision. */
  put(...request: ArgsOf<typeof requests.put>): number {
    return toNumber(etcd.PutResponse.decode(this.#body(requests.put(...request))).header?.revision)
  }

  /** Returns the value, or null if the key does not exist. */
  get(...request: ArgsOf<typeof requests.get>): string | null {
    const [found] = etcd.RangeResponse.decode(this.#body(requests.get(...request))).kvs
    return found === undefined ? null : Buffer.from(found.value ?? EMPTY).toString()
  }

  /** Reports whether the key exists in the member's local, possibly stale, store. */
  has(key: string): boolean {
    return this.get(key, { serializable: true }) !== null
  }

  /** Returns the keys in [key, rangeEnd) from the member's local store. */
  keys(key: string, rangeEnd: string): string[] {
    const body = this.#body(requests.get(key, { rangeEnd, serializable: true }))
    return etcd.RangeResponse.decode(body).kvs.map((kv) => Buffer.from(kv.key ?? EMPTY).toString())
  }

  /** Returns the number of deleted keys. */
  del(...request: ArgsOf<typeof requests.del>): number {
    return toNumber(etcd.DeleteRangeResponse.decode(this.#body(requests.del(...request))).deleted)
  }

  txn(...request: ArgsOf<typeof requests.txn>): etcd.TxnResponse {
    return etcd.TxnResponse.decode(this.#body(requests.txn(...request)))
  }

  compact(...request: ArgsOf<typeof requests.compact>): void {
    this.call(requests.compact(...request))
  }

  /** Returns the lease ID. */
  grant(...request: ArgsOf<typeof requests.grant>): bigint {
    return toU64(etcd.LeaseGrantResponse.decode(this.#body(requests.grant(...request))).ID)
  }

  revoke(...request: ArgsOf<typeof requests.revoke>): void {
    this.call(requests.revoke(...request))
  }

  /** Returns the renewed TTL in seconds, or 0 if the lease does not exist. */
  keepAlive(...request: ArgsOf<typeof requests.keepAlive>): number {
    return decodeKeepAliveTtl(this.call(requests.keepAlive(...request)))
  }

  timeToLive(...request: ArgsOf<typeof requests.timeToLive>): LeaseTimeToLive {
    return decodeTimeToLive(this.call(requests.timeToLive(...request)))
  }

  /** Returns the alarms in the response, as `member:type`. */
  alarm(...request: ArgsOf<typeof requests.alarm>): string[] {
    const { alarms } = etcd.AlarmResponse.decode(this.#body(requests.alarm(...request)))
    return alarms.map((a) => `${a.memberID}:${a.alarm}`)
  }

  status(): etcd.StatusResponse {
    return etcd.StatusResponse.decode(this.#body(requests.status))
  }

  /** Lists the members with a linearizable read. */
  listMembers(metadata: requests.CallMetadata = {}): ListedMember[] {
    const { members } = etcd.MemberListResponse.decode(this.#body(requests.memberList(metadata)))
    return members.map((m) => ({
      id: toU64(m.ID),
      name: m.name ?? '',
      learner: m.isLearner ?? false,
    }))
  }

  /** Returns the ID of the member with this name, or 0 if there is none. */
  idOf(name: string): bigint {
    return this.listMembers().find((m) => m.name === name)?.id ?? 0n
  }

  moveLeader(...request: ArgsOf<typeof requests.moveLeader>): void {
    this.call(requests.moveLeader(...request))
  }

  /** Returns the member's part of `/metrics`. */
  metricsText(): string {
    return new TextDecoder().decode(this.#body(requests.metrics))
  }

  metrics(): Map<string, Family> {
    return parsePrometheus(this.metricsText())
  }

  /** Opens a watch socket and sends the requests on it. The socket survives an eviction. */
  watch(...watchRequests: readonly object[]): FakeSocket {
    return this.watchAs({}, ...watchRequests)
  }

  /** Like `watch`, with credentials. */
  watchAs(
    who: NonNullable<WatchOptions['credentials']>,
    ...watchRequests: readonly object[]
  ): FakeSocket {
    return this.watchWith({ credentials: who }, ...watchRequests)
  }

  /** Like `watch`, with options for the stream. */
  watchWith(options: Partial<WatchOptions>, ...watchRequests: readonly object[]): FakeSocket {
    const socket = new FakeSocket()
    this.node.event('watch', (member) => {
      this.#memberObject.sockets.all.add(socket)
      member.openWatch(socket, { requireLeader: false, encoding: 'json', acks: false, ...options })
      for (const request of watchRequests) member.onSocketMessage(socket, JSON.stringify(request))
    })
    return socket
  }

  /** Sends more requests on an open watch socket. */
  sendOnWatch(socket: FakeSocket, ...watchRequests: readonly object[]): void {
    this.node.event('watch', (member) => {
      for (const request of watchRequests) member.onSocketMessage(socket, JSON.stringify(request))
    })
  }

  // ---- Faults ----

  /**
   * Crashes the member and keeps it offline for `ms` or until `start`. Writes that are not yet
   * durable may be lost.
   */
  kill(ms = FOREVER): void {
    this.takeOffline(ms)
    this.node.terminate('crash')
  }

  /** Makes the member unreachable for `ms` or until `start`. */
  takeOffline(ms = FOREVER): void {
    this.node.downUntil = this.#cluster.loop.now + ms
  }

  /** Crashes the member. The next event restarts it. */
  crash(): void {
    this.node.terminate('crash')
  }

  /** Makes the member reachable again. */
  start(): void {
    this.node.downUntil = 0
  }

  /** Evicts the member, as the platform does with an idle object. */
  evict(): void {
    this.node.terminate('eviction')
  }

  /** Evicts the member and starts it again without waiting for the next request. */
  restart(): void {
    this.evict()
    this.node.event('start', () => {})
  }

  /** Crashes the member and erases its storage. */
  wipe(): void {
    this.node.terminate('wipe')
  }

  /** Blocks all traffic between the member and `others`, in both directions. */
  partition(others: readonly ClusterMember[] = this.#cluster.members): void {
    for (const link of this.#links(others)) this.#cluster.net.blocked.add(link)
  }

  heal(others: readonly ClusterMember[] = this.#cluster.members): void {
    for (const link of this.#links(others)) this.#cluster.net.blocked.delete(link)
  }

  #links(others: readonly ClusterMember[]): string[] {
    return others
      .filter((other) => other.node !== this.node)
      .flatMap((other) => [`${other.object}>${this.object}`, `${this.object}>${other.object}`])
  }
}

/** Decodes the TTL from a LeaseKeepAlive response. */
export function decodeKeepAliveTtl(response: ICallResponse | null | undefined): number {
  return toNumber(etcd.LeaseKeepAliveResponse.decode(response?.body ?? EMPTY).TTL)
}

/** Decodes a LeaseTimeToLive response. */
export function decodeTimeToLive(response: ICallResponse | null | undefined): LeaseTimeToLive {
  const wire = etcd.LeaseTimeToLiveResponse.decode(response?.body ?? EMPTY)
  return {
    ttl: toNumber(wire.TTL),
    granted: toNumber(wire.grantedTTL),
    keys: wire.keys.map((k) => Buffer.from(k).toString()),
    revision: toNumber(wire.header?.revision),
  }
}
