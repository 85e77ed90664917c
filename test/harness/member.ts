/**
 * One member of a cluster, as a test holds it: what a client asks of it, what befalls it, and what
 * can be seen of it.
 */
import { CALL_OVERHEAD_BYTES } from '../../src/limits.ts'
import type { Member, WatchOptions } from '../../src/member/index.ts'
import type { Replica } from '../../src/member/replica/replica.ts'
import type { Ports } from '../../src/ports.ts'
import { toNumber, toU64 } from '../../src/proto/int64.ts'
import { Role } from '../../src/raft/index.ts'
import { leaseId } from '../../src/types.ts'
import { etcd } from '../proto/generated/etcd.js'
import type { Disk } from './disk.ts'
import type { ICall, ICallResponse, Inspection } from './door.ts'
import type { Loop } from './loop.ts'
import type { Network } from './network.ts'
import type { SimNode } from './node.ts'
import { type Family, parsePrometheus } from './prometheus.ts'
import { accepted } from './refused.ts'
import * as requests from './requests.ts'
import { FakeSocket, type FakeSockets } from './sockets.ts'

const NOTHING = new Uint8Array(0)
const FOR_EVER = Number.POSITIVE_INFINITY
/** Whoever asks gives up. */
const GIVE_UP_MS = 60_000

/** What of its cluster a member takes part in. */
export interface MemberWorld {
  readonly loop: Loop
  readonly net: Network
  readonly members: readonly ClusterMember[]
  mintId(): Uint8Array
}

/**
 * A call that is not waited for. `answer`: undefined until it is answered, null if the connection
 * was cut.
 */
export interface Pending {
  response: ICallResponse | null | undefined
}

export interface Lifetime {
  readonly ttl: number
  readonly granted: number
  readonly keys: string[]
  readonly revision: number
}

/** A member, as a list of members shows it. */
export interface Shown {
  readonly id: bigint
  readonly name: string
  readonly learner: boolean
}

type Rest<F extends (...args: never[]) => ICall> = Parameters<F>

/** What a member has of its own beside its node: one of each object. */
export interface MemberObject {
  readonly node: SimNode
  /** Clients' sockets: they outlive the member's memory. */
  readonly sockets: FakeSockets
  /** How often it has set its alarm: a row each. */
  alarmsSet: number
  /** The reason for each time that it aborted itself. */
  readonly aborts: string[]
  /** The newest life. */
  incarnation: { readonly number: number; readonly member: Member; readonly ports: Ports } | null
}

/** A handle on one object of a cluster, and on who asks it. */
export class ClusterMember {
  readonly node: SimNode
  readonly #memberObject: MemberObject
  readonly #world: MemberWorld
  readonly #about: requests.About

  constructor(memberObject: MemberObject, world: MemberWorld, about: requests.About = {}) {
    this.node = memberObject.node
    this.#memberObject = memberObject
    this.#world = world
    this.#about = about
  }

  /** The same member, asked by somebody who says this of himself with every call. */
  as(about: requests.About): ClusterMember {
    return new ClusterMember(this.#memberObject, this.#world, about)
  }

  // ---- what can be seen of it ----

  get object(): string {
    return this.node.object
  }

  /** `m2` of `default/m2`, and of `default/m2.<id>`, which was added. */
  get name(): string {
    return (this.object.split('/')[1] ?? '').split('.')[0] ?? ''
  }

  get disk(): Disk {
    return this.node.disk
  }

  /** It has memory. */
  get alive(): boolean {
    return this.node.alive
  }

  /** It can be reached. */
  get up(): boolean {
    return this.node.up
  }

  /** Nothing keeps it in memory. */
  get asleep(): boolean {
    return !this.alive || this.node.timers === 0
  }

  /** Its present life; null: it has no memory. */
  get incarnation(): { readonly member: Member; readonly ports: Ports } | null {
    const { incarnation } = this.#memberObject
    return this.alive && incarnation?.number === this.node.lives ? incarnation : null
  }

  /**
   * The `Member` itself, which is started if it is not in memory. Calls to it bypass the event
   * queue, and its responses do not wait for the disk.
   */
  get instance(): Member {
    if (!this.alive) this.node.event('start', () => {})
    const { incarnation } = this
    if (incarnation === null) throw new Error(`${this.object} is down or busy and cannot start`)
    return incarnation.member
  }

  /** The reason for each time that it aborted itself. */
  get aborts(): readonly string[] {
    return this.#memberObject.aborts
  }

  /** The clients' sockets, which survive an eviction. */
  get sockets(): FakeSockets {
    return this.#memberObject.sockets
  }

  /** The revision of its store. */
  get revision(): number {
    return this.liveReplica.store.revision
  }

  /** Null: it has no memory, or is in no cluster. */
  get replica(): Replica | null {
    return this.incarnation?.member.replica ?? null
  }

  /** Its replica, which it must have. */
  get liveReplica(): Replica {
    const { replica } = this
    if (replica === null) throw new Error(`${this.object} does not live`)
    return replica
  }

  /** Null: it has no memory. */
  get inspection(): Inspection | null {
    return this.node.incarnation?.member?.inspect() ?? null
  }

  /** 0: nobody can say. */
  get id(): bigint {
    return this.inspection?.id ?? 0n
  }

  /** It takes itself for the leader. */
  get leads(): boolean {
    return this.inspection?.role === Role.Leader
  }

  get term(): number {
    return this.inspection?.term ?? 0
  }

  get alarmsSet(): number {
    return this.#memberObject.alarmsSet
  }

  /** Whether it knows the lease, in memory. */
  hasLease(id: number): boolean {
    return (this.replica?.store.lease(leaseId(BigInt(id))) ?? null) !== null
  }

  // ---- calls, whatever they ask for ----

  /** Sends a call and does not wait. */
  begin(call: ICall): Pending {
    return this.#send({ requestId: this.#world.mintId(), ...this.#about, ...call })
  }

  #send(call: ICall): Pending {
    const pending: Pending = { response: undefined }
    this.node.call([call], (_, response) => {
      pending.response = response
    })
    return pending
  }

  #wait(pending: Pending): ICallResponse | null {
    const { loop } = this.#world
    const done = () => pending.response !== undefined
    // With exact timing, a call that completes at once must not advance the clock.
    if (!(this.node.exact && done())) loop.run(loop.now + GIVE_UP_MS, done)
    return pending.response ?? null
  }

  /** The answer, a refusal too. Null: the connection was cut, or nothing came for a minute. */
  answerTo(call: ICall): ICallResponse | null {
    return this.#wait(this.begin(call))
  }

  /** The same, of a call that an edge has made: nothing is added to it. */
  relay(call: ICall): ICallResponse | null {
    return this.#wait(this.#send(call))
  }

  /** The answer. Throws Refused, or CutOff. */
  ask(call: ICall): ICallResponse {
    return accepted(this.answerTo(call))
  }

  /** Sends the calls in one batch, so that one turn handles them all. Throws like `ask`. */
  batch(calls: readonly ICall[]): ICallResponse[] {
    const pending = calls.map((): Pending => ({ response: undefined }))
    this.node.call(
      calls.map((call) => ({ requestId: this.#world.mintId(), ...this.#about, ...call })),
      (i, response) => {
        ;(pending[i] as Pending).response = response
      },
    )
    return pending.map((one) => accepted(this.#wait(one)))
  }

  #body(call: ICall): Uint8Array {
    return this.ask(call).body ?? NOTHING
  }

  /** Fills the anonymous user's share of memory with reads that wait a few seconds. */
  crowd(): void {
    const later = { ...requests.get('a', { serializable: true }), minRevision: 1_000_000 }
    const length = this.node.memoryBytes / CALL_OVERHEAD_BYTES
    this.node.call(
      Array.from({ length }, () => ({ ...later })),
      () => {},
    )
  }

  /** Leaves memory only for small reservations. Returns the function that frees it again. */
  fillMemory(): () => void {
    const { memory } = this.instance
    const reservation = memory.open({ cluster: memory.cluster, principal: 'others' })
    reservation.resize(Math.ceil(0.89 * memory.limit))
    return () => reservation.release()
  }

  // ---- calls of a client ----

  /** The revision that it made. */
  put(...request: Rest<typeof requests.put>): number {
    return toNumber(etcd.PutResponse.decode(this.#body(requests.put(...request))).header?.revision)
  }

  /** The value; null: there is no such key. */
  get(...request: Rest<typeof requests.get>): string | null {
    const [found] = etcd.RangeResponse.decode(this.#body(requests.get(...request))).kvs
    return found === undefined ? null : Buffer.from(found.value ?? NOTHING).toString()
  }

  /** Whether it has the key itself, behind or not. */
  has(key: string): boolean {
    return this.get(key, { serializable: true }) !== null
  }

  /** Keys from `key` to `rangeEnd`, as it has them itself. */
  keys(key: string, rangeEnd: string): string[] {
    const body = this.#body(requests.get(key, { rangeEnd, serializable: true }))
    return etcd.RangeResponse.decode(body).kvs.map((kv) =>
      Buffer.from(kv.key ?? NOTHING).toString(),
    )
  }

  /** How many keys it deleted. */
  del(...request: Rest<typeof requests.del>): number {
    return toNumber(etcd.DeleteRangeResponse.decode(this.#body(requests.del(...request))).deleted)
  }

  txn(...request: Rest<typeof requests.txn>): etcd.TxnResponse {
    return etcd.TxnResponse.decode(this.#body(requests.txn(...request)))
  }

  compact(...request: Rest<typeof requests.compact>): void {
    this.ask(requests.compact(...request))
  }

  /** The lease's id. */
  grant(...request: Rest<typeof requests.grant>): bigint {
    return toU64(etcd.LeaseGrantResponse.decode(this.#body(requests.grant(...request))).ID)
  }

  revoke(...request: Rest<typeof requests.revoke>): void {
    this.ask(requests.revoke(...request))
  }

  /** Seconds that it lives from now on; 0: there is no such lease. */
  keepAlive(...request: Rest<typeof requests.keepAlive>): number {
    return ttlOf(this.ask(requests.keepAlive(...request)))
  }

  timeToLive(...request: Rest<typeof requests.timeToLive>): Lifetime {
    return lifetimeOf(this.ask(requests.timeToLive(...request)))
  }

  /** Alarms that the answer names, as `member:type`. */
  alarm(...request: Rest<typeof requests.alarm>): string[] {
    const { alarms } = etcd.AlarmResponse.decode(this.#body(requests.alarm(...request)))
    return alarms.map((a) => `${a.memberID}:${a.alarm}`)
  }

  status(): etcd.StatusResponse {
    return etcd.StatusResponse.decode(this.#body(requests.status))
  }

  /** The members, as it has them once it is level with its leader. */
  list(about: requests.About = {}): Shown[] {
    const { members } = etcd.MemberListResponse.decode(this.#body(requests.memberList(about)))
    return members.map((m) => ({
      id: toU64(m.ID),
      name: m.name ?? '',
      learner: m.isLearner ?? false,
    }))
  }

  /** 0: it knows no member of that name. */
  idOf(name: string): bigint {
    return this.list().find((m) => m.name === name)?.id ?? 0n
  }

  moveLeader(...request: Rest<typeof requests.moveLeader>): void {
    this.ask(requests.moveLeader(...request))
  }

  /** What `/metrics` shows of it. */
  metricsText(): string {
    return new TextDecoder().decode(this.#body(requests.metrics))
  }

  metrics(): Map<string, Family> {
    return parsePrometheus(this.metricsText())
  }

  /** A client's WebSocket, on which it asks for watches. It outlives the member's memory. */
  watch(...asked: readonly object[]): FakeSocket {
    return this.watchAs({}, ...asked)
  }

  /** The same, by somebody who says who he is. */
  watchAs(who: NonNullable<WatchOptions['who']>, ...asked: readonly object[]): FakeSocket {
    return this.watchWith({ who }, ...asked)
  }

  /** Like `watch`, with options for the stream. */
  watchWith(options: Partial<WatchOptions>, ...asked: readonly object[]): FakeSocket {
    const socket = new FakeSocket()
    this.node.event('watch', (member) => {
      this.#memberObject.sockets.all.add(socket)
      member.openWatch(socket, { requireLeader: false, encoding: 'json', acks: false, ...options })
      for (const request of asked) member.onSocketMessage(socket, JSON.stringify(request))
    })
    return socket
  }

  /** The client asks for more on its socket. */
  say(socket: FakeSocket, ...asked: readonly object[]): void {
    this.node.event('watch', (member) => {
      for (const request of asked) member.onSocketMessage(socket, JSON.stringify(request))
    })
  }

  // ---- what befalls it ----

  /**
   * It is killed, and what was not on the disk is lost. Nobody reaches it until it is started, or
   * for so long.
   */
  kill(ms = FOR_EVER): void {
    this.away(ms)
    this.node.die('crash')
  }

  /** Nobody reaches it, until it is started, or for so long. */
  away(ms = FOR_EVER): void {
    this.node.downUntil = this.#world.loop.now + ms
  }

  /** It is killed, and begins anew with the next event. */
  crash(): void {
    this.node.die('crash')
  }

  /** It can be reached again. */
  start(): void {
    this.node.downUntil = 0
  }

  /** Its memory is taken, as of one that is not in use. */
  evict(): void {
    this.node.die('eviction')
  }

  /** Evicts it and starts it again without waiting for the next request. */
  restart(): void {
    this.evict()
    this.node.event('start', () => {})
  }

  /** Its disk is lost. */
  wipe(): void {
    this.node.die('wipe')
  }

  /** Nothing passes between it and the others. */
  cut(others: readonly ClusterMember[] = this.#world.members): void {
    for (const link of this.#links(others)) this.#world.net.blocked.add(link)
  }

  heal(others: readonly ClusterMember[] = this.#world.members): void {
    for (const link of this.#links(others)) this.#world.net.blocked.delete(link)
  }

  #links(others: readonly ClusterMember[]): string[] {
    return others
      .filter((other) => other.node !== this.node)
      .flatMap((other) => [`${other.object}>${this.object}`, `${this.object}>${other.object}`])
  }
}

/** What a keepalive was answered. */
export function ttlOf(response: ICallResponse | null | undefined): number {
  return toNumber(etcd.LeaseKeepAliveResponse.decode(response?.body ?? NOTHING).TTL)
}

/** What a question how long a lease has to live was answered. */
export function lifetimeOf(response: ICallResponse | null | undefined): Lifetime {
  const wire = etcd.LeaseTimeToLiveResponse.decode(response?.body ?? NOTHING)
  return {
    ttl: toNumber(wire.TTL),
    granted: toNumber(wire.grantedTTL),
    keys: wire.keys.map((k) => Buffer.from(k).toString()),
    revision: toNumber(wire.header?.revision),
  }
}
