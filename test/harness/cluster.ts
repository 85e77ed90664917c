/** An in-process cluster on virtual time, for scripted test scenarios and cost measurements. */
import { replicaName, replicaPeerURL } from '../../src/cluster/replicas.ts'
import { Errors } from '../../src/errors/index.ts'
import { EVICTION_GUARD_MS } from '../../src/limits.ts'
import type { EngineOptions } from '../../src/member/engine/options.ts'
import { Member } from '../../src/member/index.ts'
import { noCrashes, type Ports } from '../../src/ports.ts'
import { quorate } from '../../src/proto/generated/member.js'
import { toU64 } from '../../src/proto/int64.ts'
import { etcd } from '../proto/generated/etcd.js'
import { requireOk } from './call-errors.ts'
import { FaultCounts } from './faults.ts'
import { Loop } from './loop.ts'
import { ClusterMember, type MemberObject } from './member.ts'
import { Network } from './network.ts'
import { SimNode } from './node.ts'
import { Prng } from './prng.ts'
import { toSimMember } from './real-member.ts'
import * as requests from './requests.ts'
import type { ICall, ICallResponse, SimMember } from './sim-member.ts'
import { FakeSockets } from './sockets.ts'
import { Trace } from './trace.ts'

const { Method } = quorate.member
/**
 * The timeout of each attempt in `callWithFailover`, and how many times it cycles through the
 * members.
 */
const TIMEOUT_MS = 7000
const ROUNDS = 24

/** Overrides for a member's default options. */
export type Config = Partial<EngineOptions>

export interface ClusterOptions {
  /** The number of initial members, named m1, m2 and so on. Defaults to 3. */
  readonly size?: number
  /** The seed for all randomness. Defaults to 1. */
  readonly seed?: number | bigint
  /**
   * The one-way latency between members. Defaults to 10. If set to 'random', it averages 5 ms, and
   * disk latency is random too.
   */
  readonly latencyMs?: number | 'random'
  /**
   * Removes all jitter. Timers and alarms fire on time, and events and disk writes take no time. As
   * a result, an event is handled synchronously, inside the call that sends it.
   */
  readonly exact?: boolean
  /** Prevents idle members from sleeping. */
  readonly alwaysAwake?: boolean
  /**
   * The options for all members, or a function that returns the options for a member name. The
   * function is called every time a member starts.
   */
  readonly config?: Config | ((name: string) => Config)
  /** If false, the members stay uninitialized until the test calls `create`. */
  readonly created?: boolean
}

/** A set of simulated members, together with their virtual clock and network. */
export class Cluster {
  readonly loop = new Loop()
  readonly net: Network
  /** All members in order of creation, including members of other clusters. */
  readonly members: ClusterMember[] = []
  /** The number of requests and stream messages sent between members. */
  messages = 0
  /** The number of streams that members tried to open to each other. Each costs one request. */
  streamsOpened = 0
  /** The number of location lookups by members that have a data center set. */
  locationLookups = 0
  /** The log lines of all members. */
  readonly log: string[] = []
  /** Called after every event that a member handles. */
  afterEvent: (member: ClusterMember) => void = () => {}
  #ids = 0
  #disposed = false

  constructor(options: ClusterOptions = {}) {
    const { size = 3, created = true } = options
    const faults = new FaultCounts()
    const trace = new Trace(null)
    this.net = new Network(this.loop, new Prng(BigInt(options.seed ?? 1), 'network'), faults, trace)
    this.net.tap = { onSend: () => this.messages++ }
    const { latencyMs = 10 } = options
    if (latencyMs !== 'random') this.net.latency = () => latencyMs
    const spawn = (object: string): SimNode => this.#spawn(object, options, faults, trace).node
    for (let i = 1; i <= size; i++) spawn(`default/m${i}`)
    this.net.spawn = spawn
    if (!created) return
    requireOk(this.create())
    this.until(() => this.leaderOrNull !== null, 5000)
  }

  /** Creates three members that never sleep, with random network and disk latency. */
  static alwaysAwake(seed: number, config: Config | ((name: string) => Config) = {}): Cluster {
    return new Cluster({ seed, latencyMs: 'random', alwaysAwake: true, config })
  }

  /** Creates a cluster of one member, `m1`, with exact timing. */
  static single(config: Config = {}): Cluster {
    return new Cluster({ size: 1, exact: true, config })
  }

  #spawn(
    object: string,
    options: ClusterOptions,
    faults: FaultCounts,
    trace: Trace,
  ): ClusterMember {
    const node: SimNode = new SimNode(object, {
      loop: this.loop,
      prng: new Prng(BigInt(options.seed ?? 1), `node ${this.members.length + 1}`),
      faults,
      trace,
      createMember: (ports) => this.#createMember(memberObject, member.name, ports, options),
      afterEvent: () => this.afterEvent(member),
      afterBoot: () => {},
      afterTermination: () => {},
      afterDurable: () => {},
      transportOf: (n) => this.net.transportOf(n),
      latency: () => this.net.latency(),
    })
    const memberObject: MemberObject = {
      node,
      sockets: new FakeSockets(),
      alarmsSet: 0,
      aborts: [],
      incarnation: null,
    }
    const member = new ClusterMember(memberObject, this)
    node.crashes = noCrashes()
    if (options.latencyMs !== 'random') node.diskMs = 0.1
    if (options.exact) {
      node.exact = true
      node.serviceTimeMs = 0
      node.disk.losesTurns = false
    }
    this.members.push(member)
    this.net.nodes.set(object, node)
    return member
  }

  #createMember(
    memberObject: MemberObject,
    name: string,
    ports: Ports,
    { config = {}, alwaysAwake = false }: ClusterOptions,
  ): SimMember {
    const instrumented = this.#instrumentPorts(memberObject, ports)
    const member = new Member(instrumented, {
      object: memberObject.node.object,
      ...(alwaysAwake ? { sleepAfterTicks: Number.POSITIVE_INFINITY } : {}),
      ...(typeof config === 'function' ? config(name) : config),
    })
    memberObject.incarnation = {
      number: memberObject.node.incarnationCount,
      member,
      ports: instrumented,
    }
    return toSimMember(member, instrumented)
  }

  /** Wraps the node's ports to use fake sockets, capture logs and count billable operations. */
  #instrumentPorts(memberObject: MemberObject, ports: Ports): Ports {
    const { alarm, transport, locator: place, host } = ports
    return {
      ...ports,
      sockets: memberObject.sockets,
      locator: {
        colo: (done) => {
          if (memberObject.node.colo !== null) this.locationLookups++
          place.colo(done)
        },
      },
      alarm: {
        ...alarm,
        set: (at) => {
          memberObject.alarmsSet++
          alarm.set(at)
        },
      },
      transport: {
        ...transport,
        stream: (to, events, openTimeoutMs) => {
          this.streamsOpened++
          return transport.stream(to, events, openTimeoutMs)
        },
      },
      host: {
        abort: (reason) => {
          memberObject.aborts.push(reason)
          host.abort(reason)
        },
        log: (level, event, fields) => {
          const text = JSON.stringify(fields, (_, v: unknown) =>
            typeof v === 'bigint' ? v.toString(16) : v,
          )
          this.log.push(`${memberObject.node.object} log ${level} ${event} ${text}`)
          host.log(level, event, fields)
        },
      },
    }
  }

  /** Builds the call that bootstraps the cluster at m1, optionally from a staged snapshot. */
  createCall(restored?: quorate.member.IRestored): ICall {
    const initialMembers = this.members.map(({ name, object }) => ({
      name,
      object,
      region: 'wnam',
    }))
    const request = { cluster: 'default', initialMembers, ...(restored ? { restored } : {}) }
    return requests.call(Method.CREATE, quorate.member.CreateRequest, request)
  }

  create(restored?: quorate.member.IRestored): ICallResponse | null {
    return this.m1.tryCall(this.createCall(restored))
  }

  /** Closes the members' in-memory databases. */
  dispose(): void {
    if (this.#disposed) return
    this.#disposed = true
    for (const { disk } of this.members) disk.dispose()
  }

  nextRequestId(): Uint8Array {
    return requests.numberedId(++this.#ids)
  }

  // ---- Members ----

  /** Returns the most recently created member of the default cluster with this name. */
  member(name: string): ClusterMember {
    const found = this.members.findLast((m) => m.name === name && m.object.startsWith('default/'))
    if (found === undefined) throw new Error(`no member named ${name}`)
    return found
  }

  /**
   * Returns the object with this name, in any cluster. Like a Durable Object, it is created on
   * first use.
   */
  object(name: string): ClusterMember {
    const node = this.net.nodes.get(name) ?? this.net.spawn?.(name, '')
    return this.members.find((m) => m.node === node) as ClusterMember
  }

  get m1(): ClusterMember {
    return this.member('m1')
  }

  get m2(): ClusterMember {
    return this.member('m2')
  }

  get m3(): ClusterMember {
    return this.member('m3')
  }

  get m4(): ClusterMember {
    return this.member('m4')
  }

  get m5(): ClusterMember {
    return this.member('m5')
  }

  /**
   * The leader of the default cluster, or null if there is no leader. If several members claim to
   * be leader, the highest term wins.
   */
  get leaderOrNull(): ClusterMember | null {
    const [first] = this.members
      .filter((m) => m.isLeader && m.object.startsWith('default/'))
      .sort((a, b) => b.term - a.term)
    return first ?? null
  }

  get leader(): ClusterMember {
    const { leaderOrNull } = this
    if (leaderOrNull === null) throw new Error('the cluster has no leader')
    return leaderOrNull
  }

  get followers(): ClusterMember[] {
    return this.membersExcept(this.leaderOrNull)
  }

  get follower(): ClusterMember {
    const [first] = this.followers
    if (first === undefined) throw new Error('the cluster has no follower')
    return first
  }

  /** The two followers of a three-member cluster. */
  get bothFollowers(): readonly [ClusterMember, ClusterMember] {
    const [first, second, third] = this.followers
    if (first === undefined || second === undefined || third !== undefined)
      throw new Error('expected exactly two followers')
    return [first, second]
  }

  membersExcept(...excluded: readonly (ClusterMember | null)[]): ClusterMember[] {
    return this.members.filter((m) => !excluded.includes(m))
  }

  /** Returns the member for the n-th request in round-robin order. */
  roundRobin(n: number): ClusterMember {
    return this.members[n % this.members.length] as ClusterMember
  }

  /** Reports whether any of the running members has the lease. */
  hasLease(id: number, members: readonly ClusterMember[] = this.members): boolean {
    return members.some((m) => m.hasLease(id))
  }

  // ---- Time ----

  get now(): number {
    return this.loop.now
  }

  run(ms: number): void {
    this.loop.run(this.loop.now + ms)
  }

  /** Like `run`, but polls awake members, so that they need no alarm to stay in memory. */
  runWithRequests(ms: number): void {
    const end = this.now + ms
    while (this.now < end) {
      for (const { node, asleep } of this.members)
        if (!asleep) node.call([requests.status], () => {})
      this.loop.run(Math.min(this.now + EVICTION_GUARD_MS / 2, end))
    }
  }

  /** Runs until `done` returns true. Returns the elapsed virtual time in milliseconds. */
  until(done: () => boolean, timeoutMs = 60_000): number {
    return this.timed(() => {
      if (!done()) this.loop.run(this.loop.now + timeoutMs, done)
      if (!done()) throw new Error(`condition not met within ${timeoutMs} ms`)
    })
  }

  /** Returns how much virtual time `fn` takes, in milliseconds. */
  timed(fn: () => void): number {
    const start = this.loop.now
    fn()
    return this.loop.now - start
  }

  get asleep(): boolean {
    return this.members.every((m) => m.asleep)
  }

  /** Leaves the cluster idle for `ms`. Throws unless all members are then asleep. */
  sleep(ms = 10_000): void {
    this.run(ms)
    if (!this.asleep) throw new Error(`the cluster did not sleep within ${ms} ms`)
  }

  /** Evicts all members at once, as a deploy does. Their storage survives. */
  evict(): void {
    for (const member of this.members) member.evict()
  }

  /** Makes alarms fire without long delays from now on. */
  disableLateAlarms(): void {
    for (const { node } of this.members) node.punctualAlarms = true
  }

  // ---- Counters ----

  /** The number of events that the loop has run, including network events. */
  get steps(): number {
    return this.loop.steps
  }

  /** The number of times that members have set their alarms. Each is billed as one row written. */
  get alarmsSet(): number {
    return this.members.reduce((sum, m) => sum + m.alarmsSet, 0)
  }

  get rowsWritten(): number {
    return this.members.reduce((sum, m) => sum + m.disk.rows.written, 0)
  }

  /** The number of times that members have woken up, across all incarnations. */
  get wakes(): number {
    return this.log.filter((line) => line.includes(' log info wake')).length
  }

  // ---- Membership changes ----

  /**
   * Sends the call to each member in turn, as the edge does, until a member returns a definite
   * result. The retries share a request ID.
   */
  callWithFailover(call: ICall, at: readonly ClusterMember[] = this.members): ICallResponse | null {
    let requestId = this.nextRequestId()
    let last: ICallResponse | null = null
    for (let round = 0; round < ROUNDS; round++) {
      for (const member of at) {
        if (!member.up) continue
        last = member.tryCall({ timeoutMs: TIMEOUT_MS, ...call, requestId, retry: round > 0 })
        // This rejection is recorded under the request ID, so a retry needs a new ID.
        if (last?.message === Errors.unhealthy().message) requestId = this.nextRequestId()
        if (
          last !== null &&
          last.code !== 14 &&
          last.message !== Errors.learnerNotSupported().message
        )
          return last
      }
      this.run(300)
    }
    return last
  }

  /** Adds a member and returns its ID. */
  add(
    name: string,
    { learner = false, at }: { readonly learner?: boolean; readonly at?: ClusterMember[] } = {},
  ): bigint {
    const { body } = requireOk(
      this.callWithFailover(requests.memberAdd(`http://${name}.weur:2380`, learner), at),
    )
    return toU64(etcd.MemberAddResponse.decode(body ?? new Uint8Array(0)).member?.ID)
  }

  /** Adds a read replica, and returns it once it has started. */
  addReplica(region: string): ClusterMember {
    const { body } = requireOk(
      this.callWithFailover(requests.memberAdd(replicaPeerURL(region), true)),
    )
    const id = toU64(etcd.MemberAddResponse.decode(body ?? new Uint8Array(0)).member?.ID)
    this.until(() => this.members.some((m) => m.id === id && m.engine?.joining.started))
    return this.member(replicaName(region))
  }

  promote(id: bigint, at?: readonly ClusterMember[]): void {
    requireOk(this.callWithFailover(requests.memberPromote(id), at))
  }

  remove(id: bigint, at?: readonly ClusterMember[]): void {
    requireOk(this.callWithFailover(requests.memberRemove(id), at))
  }
}
