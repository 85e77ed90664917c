/**
 * Measures a cluster's billable usage in simulated time: requests, rows, and time spent awake. It
 * runs the real member code for three members that are 80 ms apart. Like the platform, it evicts a
 * member after ten idle seconds, and bills a sleeping member while it waits for a peer.
 */

import { GB, MESSAGES_PER_REQUEST, PRICES as PER_MILLION } from '../src/base/billing.ts'
import { REQUEST_WINDOW_ENTRIES } from '../src/limits.ts'
import { requireOk } from '../test/harness/call-errors.ts'
import { Cluster, type Config } from '../test/harness/cluster.ts'
import type { ClusterMember, PendingResponse } from '../test/harness/member.ts'
import type { SimNode } from '../test/harness/node.ts'
import { numberedId } from '../test/harness/requests.ts'
import type { ICall } from '../test/harness/sim-member.ts'
import type { FakeSocket } from '../test/harness/sockets.ts'

const LATENCY_MS = 80
const SEED = 11
/** How long an object can be idle before it is evicted. */
const IDLE_MS = 10_000
/** Enough time for a cluster to go to sleep. */
const SETTLE_MS = 30_000
/** How often to check for idle members. */
const IDLE_CHECK_MS = 500

/** Paid plan prices in dollars per unit, and the amount included each month. */
export const PRICES = {
  request: { each: PER_MILLION.requests / 1e6, included: 1e6 },
  gbSecond: { each: PER_MILLION.gbSeconds / 1e6, included: 400_000 },
  rowRead: { each: PER_MILLION.rowsRead / 1e6, included: 25e9 },
  rowWritten: { each: PER_MILLION.rowsWritten / 1e6, included: 50e6 },
} as const

/** Billable usage over some period. */
export interface Usage {
  readonly request: number
  readonly rowWritten: number
  readonly rowRead: number
  readonly gbSecond: number
  /** The number of times a member woke up. */
  readonly wakes: number
}

/**
 * Returns the cost in dollars of `usage` repeated `times` times. If `allowance` is true, the plan's
 * monthly included usage is subtracted first.
 */
export function dollars(usage: Usage, times: number, allowance: boolean): number {
  let sum = 0
  for (const [metric, { each, included }] of Object.entries(PRICES)) {
    sum +=
      Math.max(0, usage[metric as keyof typeof PRICES] * times - (allowance ? included : 0)) * each
  }
  return sum
}

interface Incarnation {
  readonly number: number
  readonly ms: number
  readonly wakes: number
}

let aged: { readonly images: readonly Uint8Array[]; readonly now: number } | undefined

/**
 * Returns the databases of a cluster whose log and window of request IDs are full, with a row for
 * each entry, and that has thousands of deleted keys. A new cluster reads fewer rows.
 */
function ageCluster(): NonNullable<typeof aged> {
  const cluster = new Cluster({ latencyMs: 1, exact: true })
  const { m1 } = cluster
  // These must differ from the request IDs of the measured calls.
  let id = 2 ** 30
  const unique = () => ({ requestId: numberedId(id++) })
  for (let lease = 1; lease <= REQUEST_WINDOW_ENTRIES / 2; lease++) {
    m1.grant(lease, 60, unique())
    m1.put(`k/${lease}`, '', { lease, ...unique() })
    m1.revoke(lease, unique())
  }
  cluster.sleep(SETTLE_MS)
  return { images: cluster.members.map(({ disk }) => disk.save()), now: cluster.now }
}

/** An aged cluster with a usage meter. It starts out asleep, with all members evicted. */
export class Bill {
  readonly cluster: Cluster
  #calls = 0
  /** The number of client messages sent on sockets that terminate at a member. */
  #messages = 0
  readonly #sockets: FakeSocket[] = []
  /** Calls whose responses have not been checked yet. */
  #pending: PendingResponse[] = []
  readonly #idleSince = new Map<SimNode, number>()
  /** The number of alarms that each member had received at the last check for idle members. */
  readonly #alarms = new Map<SimNode, number>()
  readonly #incarnations = new Map<ClusterMember, Incarnation>()
  #awakeMs = 0
  #wakes = 0
  /** The time that sleeping members have waited for a peer's response. */
  #waitingMs = 0

  constructor(config: Config = {}) {
    this.cluster = new Cluster({ seed: SEED, latencyMs: LATENCY_MS, config, created: false })
    aged ??= ageCluster()
    for (const [i, image] of aged.images.entries()) this.cluster.members[i]?.disk.load(image)
    this.cluster.run(aged.now)
    this.cluster.disableLateAlarms()
    this.#meterPeerRequests()
    this.#evictIdle()
  }

  /** Schedules a client call to a member, `ms` milliseconds from now. */
  at(ms: number, name: string, call: ICall): void {
    this.cluster.loop.after(ms, () => {
      this.#calls++
      this.#idleSince.delete(this.cluster.member(name).node)
      this.#pending.push(this.cluster.member(name).send(call))
    })
  }

  /** Opens a client WebSocket to a member and watches one key. */
  watch(name: string, key: string, progress_notify = false): void {
    this.#calls++
    this.#messages++
    const create_request = { key: btoa(key), progress_notify }
    this.#sockets.push(this.cluster.member(name).watch({ create_request }))
  }

  /** The number of responses each socket has received. */
  get responseCounts(): readonly number[] {
    return this.#sockets.map((socket) => socket.received.length)
  }

  /** Runs the cluster for `ms` milliseconds and returns the usage in that period. */
  measure(ms: number): Usage {
    for (const { disk } of this.cluster.members) disk.startMeter()
    const before = this.#totalUsage()
    this.cluster.run(ms)
    this.#checkResponses()
    const after = this.#totalUsage()
    const difference = (metric: keyof Usage): number => after[metric] - before[metric]
    return {
      request: difference('request'),
      rowWritten: difference('rowWritten'),
      rowRead: difference('rowRead'),
      gbSecond: difference('gbSecond'),
      wakes: difference('wakes'),
    }
  }

  /** Throws if any completed call was rejected or interrupted. */
  #checkResponses(): void {
    for (const { response } of this.#pending) if (response !== undefined) requireOk(response)
    this.#pending = this.#pending.filter(({ response }) => response === undefined)
  }

  #totalUsage(): Usage {
    const { net, members, alarmsSet, streamsOpened, rowsWritten } = this.cluster
    this.#updateAwakeTime()
    const sum = (select: (member: ClusterMember) => number): number =>
      members.reduce((total, m) => total + select(m), 0)
    return {
      request:
        this.#calls +
        net.requests +
        streamsOpened +
        sum(({ node }) => node.alarms) +
        (net.streamMessages + this.#messages) / MESSAGES_PER_REQUEST,
      rowWritten: rowsWritten + alarmsSet,
      rowRead: sum(({ disk }) => disk.rows.read),
      gbSecond: ((this.#awakeMs + this.#waitingMs) / 1000) * GB,
      wakes: this.#wakes,
    }
  }

  /** Adds each member's awake time and wake count since the last call to the totals. */
  #updateAwakeTime(): void {
    for (const member of this.cluster.members) {
      const { incarnation } = member.node
      if (incarnation === null) continue
      const seen = this.#incarnations.get(member)
      const { ms, times } = incarnation.member?.awake?.() ?? { ms: 0, times: 0 }
      const known = seen?.number === incarnation.number ? seen : { ms: 0, wakes: 0 }
      this.#awakeMs += ms - known.ms
      this.#wakes += times - known.wakes
      this.#incarnations.set(member, { number: incarnation.number, ms, wakes: times })
    }
  }

  /** A request keeps both of its ends in memory. Concurrent requests are billed only once. */
  #meterPeerRequests(): void {
    const { net, loop } = this.cluster
    const request = net.request.bind(net)
    const billedUntil = new Map<SimNode, number>()
    net.request = (from, to, body, timeoutMs, done) => {
      // This clock stops while the member is awake, because that time is billed already.
      const now = () => loop.now - (from.incarnation?.member?.awake?.().ms ?? 0)
      const sentAt = now()
      const target = net.nodes.get(to.object)
      if (target !== undefined) this.#idleSince.delete(target)
      request(from, to, body, timeoutMs, (result) => {
        this.#idleSince.delete(from)
        this.#waitingMs += now() - Math.max(sentAt, billedUntil.get(from) ?? 0)
        billedUntil.set(from, now())
        done(result)
      })
    }
  }

  /** Evicts members that have been idle for IDLE_MS, and schedules the next check. */
  #evictIdle(): void {
    const { loop, members } = this.cluster
    this.#updateAwakeTime()
    for (const member of members) {
      const { node } = member
      const { incarnation, timers, alarms } = node
      const hadAlarm = alarms !== this.#alarms.get(node)
      this.#alarms.set(node, alarms)
      if (incarnation === null) continue
      if (timers > 0 || incarnation.pendingCalls > 0 || hadAlarm) this.#idleSince.delete(node)
      else if (!this.#idleSince.has(node)) this.#idleSince.set(node, loop.now)
      else if (loop.now - (this.#idleSince.get(node) ?? 0) >= IDLE_MS) {
        this.#idleSince.delete(node)
        member.evict()
      }
    }
    loop.after(IDLE_CHECK_MS, () => this.#evictIdle())
  }
}
