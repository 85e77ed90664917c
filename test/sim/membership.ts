/**
 * Changes the membership during a run. Voters, learners and read replicas are added, promoted,
 * updated and removed, including the leader, and a member that lost its storage is replaced. As at
 * the edge, a failed request is retried on other members.
 */

import { replicaPeerURL } from '../../src/cluster/replicas.ts'
import { quorate } from '../../src/proto/generated/member.js'
import { fromU64, toU64 } from '../../src/proto/int64.ts'
import { violated } from '../harness/faults.ts'
import type { SimNode } from '../harness/node.ts'
import type { Prng } from '../harness/prng.ts'
import type { ICallResponse } from '../harness/sim-member.ts'
import { etcd } from '../proto/generated/etcd.js'
import type { StepChecker } from './check/steps.ts'
import { type ClientWorld, send } from './client.ts'

const { Method } = quorate.member
const TIMEOUT_MS = 4000
const MAX_ATTEMPTS = 4
/** How long a requested change may still take effect, in virtual milliseconds. */
const CHANGE_EXPIRY_MS = 12_000
/** How long to wait for in-flight changes after the faults end, in milliseconds. */
const DRAIN_MS = 10_000
const SETTLE_TIMEOUT_MS = 90_000
/** How long the clients keep running after the faults end, in milliseconds. */
const LOAD_MS = 2000
/** How many times to poll for a new member, and the interval in virtual milliseconds. */
const MAX_POLLS = 100
const POLL_MS = 20
/** The maximum number of voters. A larger cluster would dominate the cost of the run. */
const MAX_VOTERS = 7
/** Few regions, so that replicas are often added where one exists or was removed. */
const REPLICA_REGIONS = ['oc', 'enam', 'eeur', 'apac-ne']

interface ListedMember {
  readonly id: bigint
  readonly name: string
  readonly learner: boolean
}

function peerURLOf(name: string): string {
  return `http://${name}.weur:2380`
}

/** Requests membership changes and checks that acknowledged ones took effect. */
export class MemberChanges {
  private readonly world: ClientWorld
  private readonly checker: StepChecker
  private readonly prng: Prng
  private readonly meanMs: number
  private readonly replaces: boolean
  /** Whether most new members are read replicas, so that the cluster has several learners. */
  private readonly addsReplicas: boolean
  /** The virtual time that the changes need, in seconds. */
  readonly minSeconds: number
  private stopped = false
  private nameCounter: number
  /** Suspends other changes during a replacement, so that the set of voters is known. */
  private replacing = false
  private replaced = false
  /**
   * The IDs of members that were successfully added, that were successfully removed, and that we
   * tried to remove.
   */
  private readonly added = new Set<bigint>()
  private readonly removed = new Set<bigint>()
  private readonly removalRequested = new Set<bigint>()
  changes = 0

  constructor(world: ClientWorld, checker: StepChecker, prng: Prng, replaces: boolean) {
    this.world = world
    this.checker = checker
    this.prng = prng
    this.nameCounter = world.nodes.length
    this.meanMs = prng.pick([500, 1500, 5000])
    this.replaces = replaces
    this.addsReplicas = prng.chance(0.4)
    this.minSeconds = replaces ? 20 : 0
  }

  start(): void {
    const { loop } = this.world
    if (this.replaces)
      loop.after(this.prng.between(1000, 3000), () => {
        this.replacing = true
        loop.after(CHANGE_EXPIRY_MS, () => this.replace())
        loop.after(2 * CHANGE_EXPIRY_MS, () => {
          this.replacing = false
        })
      })
    this.scheduleNext()
  }

  stop(): void {
    this.stopped = true
  }

  private scheduleNext(): void {
    const { world, prng } = this
    world.loop.after(prng.exponential(this.meanMs), () => {
      if (this.stopped) return
      if (!this.replacing) this.randomChange()
      this.scheduleNext()
    })
  }

  private randomChange(): void {
    const { prng } = this
    const voters = this.voters
    const roll = prng.int(10)
    if (roll < 4 && this.addsReplicas && prng.chance(0.8))
      this.add(replicaPeerURL(prng.pick(REPLICA_REGIONS)), true)
    else if (roll < 3 && voters.length < MAX_VOTERS)
      this.add(peerURLOf(`m${++this.nameCounter}`), prng.chance(0.4))
    else if (roll < 5)
      this.request(
        Method.MEMBER_PROMOTE,
        etcd.MemberPromoteRequest.encode({ ID: fromU64(this.randomId()) }).finish(),
      )
    else if (roll < 6) {
      const ID = this.randomId()
      const peerURLs = [`http://moved-${++this.nameCounter}.weur:2380`]
      this.request(
        Method.MEMBER_UPDATE,
        etcd.MemberUpdateRequest.encode({ ID: fromU64(ID), peerURLs }).finish(),
      )
    } else if (roll < 9 && this.replaces && !this.replaced)
      this.request(Method.MEMBER_LIST, new Uint8Array(0))
    else if (roll < 7) this.remove(this.leader ?? this.randomId())
    else if (roll < 9) this.remove(this.randomId())
    else
      this.request(
        Method.MEMBER_LIST,
        etcd.MemberListRequest.encode({ linearizable: true }).finish(),
      )
  }

  private add(peerURL: string, learner: boolean): void {
    const body = etcd.MemberAddRequest.encode({
      peerURLs: [peerURL],
      isLearner: learner,
    }).finish()
    this.request(Method.MEMBER_ADD, body, (response) => {
      const id = toU64(etcd.MemberAddResponse.decode(response.body ?? new Uint8Array(0)).member?.ID)
      this.added.add(id)
      // The ID is random, so it can replace a PRNG draw.
      if (id % 4n === 0n) this.wipeNewcomer(id, MAX_POLLS)
    })
  }

  /**
   * Wipes a new member before it has received the state. This is safe because the member has not
   * voted yet, so the cluster can initialize its object again under the same ID.
   */
  private wipeNewcomer(id: bigint, pollsLeft: number): void {
    const { world, checker } = this
    const node = checker.nodeOf(id)
    if (node === undefined && pollsLeft > 0)
      world.loop.after(POLL_MS, () => this.wipeNewcomer(id, pollsLeft - 1))
    // If members keep their state while they receive a snapshot, only a new member can be without a
    // state.
    if (
      node?.incarnation?.member?.inspect().restoring !== true ||
      !checker.keepsStateDuringSnapshot
    )
      return
    world.faults.hit('new member wiped')
    node.terminate('wipe')
    node.wiped = false
    checker.forget(node)
  }

  private remove(id: bigint): void {
    this.removalRequested.add(id)
    this.request(
      Method.MEMBER_REMOVE,
      etcd.MemberRemoveRequest.encode({ ID: fromU64(id) }).finish(),
      () => this.removed.add(id),
    )
  }

  /**
   * Wipes a voter while no other change is pending, removes it, and adds a member with its name.
   */
  private replace(): void {
    const { world, prng, checker } = this
    if (this.stopped) return
    const { voters } = this
    const nodes = voters
      .map((id) => checker.nodeOf(id))
      .filter((n) => n?.alive && n.usable && n.up) as SimNode[]
    const settled = nodes.every((n) => checker.last(n).applied > 5 && this.isIdle(n, voters))
    if (voters.length < 3 || nodes.length < voters.length || !settled) {
      if (this.replacing) world.loop.after(100, () => this.replace())
      return
    }
    const victim = prng.pick(nodes)
    const id = victim.incarnation?.member?.inspect().id ?? 0n
    world.faults.hit('storage wiped')
    world.faults.hit('wiped member replaced')
    victim.terminate('wipe')
    this.replaced = true
    const retryRemove = (): void => {
      if (this.stopped || this.removed.has(id)) return
      this.remove(id)
      world.loop.after(3000, retryRemove)
    }
    retryRemove()
    this.add(peerURLOf(victim.object.replace(/^default\//, '').replace(/\..*/, '')), false)
  }

  /** Reports whether the node appears to have no unapplied membership change. */
  private isIdle(node: SimNode, voters: readonly bigint[]): boolean {
    const seen = node.incarnation?.member?.inspect()
    if (seen === undefined || seen.restoring || seen.conf.voters.join() !== voters.join())
      return false
    for (let i = seen.applied + 1; i <= seen.lastIndex; i++)
      if (seen.entryAt(i)?.type !== 0) return false
    return true
  }

  private get leader(): bigint | null {
    const node = this.world.nodes.find(
      (n) => n.alive && n.incarnation?.member?.inspect().role === 2,
    )
    return node?.incarnation?.member?.inspect().id ?? null
  }

  private get voters(): readonly bigint[] {
    return this.checker.newest?.conf.voters ?? []
  }

  private randomId(): bigint {
    const { newest } = this.checker
    return this.prng.pick([...(newest?.ids ?? []), ...(newest?.conf.learners ?? []), 77n])
  }

  private request(
    method: quorate.member.Method,
    body: Uint8Array,
    done?: (response: ICallResponse) => void,
  ): void {
    const { world, prng } = this
    const requestId = prng.bytes(16)
    const startedAt = world.loop.now
    const attempt = (n: number): void => {
      const nodes = world.nodes.filter((node) => node.usable)
      if (n === MAX_ATTEMPTS || this.stopped || nodes.length === 0) return
      send(
        world,
        prng.pick(nodes),
        {
          method,
          body,
          requestId,
          retry: n > 0,
          ageMs: world.loop.now - startedAt,
          timeoutMs: TIMEOUT_MS,
        },
        (response) => {
          if (response !== null && !response.code) {
            this.changes++
            if (done !== undefined) done(response)
          } else if (response === null || response.code === 14)
            world.loop.after(prng.exponential(300), () => attempt(n + 1))
        },
      )
    }
    attempt(0)
  }

  // ---- after healing ----

  /**
   * Waits until added members have started, learners have been promoted, and removed members have
   * been notified. Returns the nodes of the final members.
   */
  settle(pauseClients: () => void): SimNode[] {
    const { world, checker } = this
    const { loop } = world
    let members: ListedMember[] = []
    loop.run(loop.now + LOAD_MS)
    pauseClients()
    loop.run(loop.now + DRAIN_MS)
    const until = loop.now + SETTLE_TIMEOUT_MS
    // Only the member that created the cluster initializes the other initial members. If an initial
    // member was unreachable until the creator was removed, it can never start. We remove such a
    // member too, as the troubleshooting guide advises.
    const isStranded = ({ id, name }: ListedMember): boolean =>
      name !== '' &&
      checker.nodeOf(id) === undefined &&
      !members.some((m) => checker.nodeOf(m.id) === world.nodes[0])
    const settled = (): boolean =>
      members.length > 0 && members.every((m) => m.name !== '' && !m.learner && !isStranded(m))
    while (!settled()) {
      if (loop.now > until)
        violated(
          `the membership did not settle: ${members.map((m) => `${m.id.toString(16)} ${m.name} ${m.learner ? 'learner' : ''}`).join(', ')}\n${this.describe()}`,
        )
      // The simulator's logs are so short that a learner may never catch up while the leader is
      // under load.
      pauseClients()
      members = this.list(members)
      for (const { id } of members.filter(isStranded))
        this.requestOnce(
          Method.MEMBER_REMOVE,
          etcd.MemberRemoveRequest.encode({ ID: fromU64(id) }).finish(),
        )
      for (const m of members)
        if (m.learner && m.name !== '')
          this.requestOnce(
            Method.MEMBER_PROMOTE,
            etcd.MemberPromoteRequest.encode({ ID: fromU64(m.id) }).finish(),
          )
      loop.run(loop.now + 500)
    }
    const ids = new Set(members.map((m) => m.id))
    for (const id of this.added)
      if (!ids.has(id) && !this.removalRequested.has(id))
        violated(`member ${id.toString(16)} was added, but is not in the member list`)
    for (const id of this.removed)
      if (ids.has(id))
        violated(`member ${id.toString(16)} was removed, but is still in the member list`)
    const nodes = members.map(({ id }) => checker.nodeOf(id)).filter((n) => n !== undefined)
    if (nodes.length < members.length) violated('a listed member was never seen running')
    for (const node of nodes)
      if (!node.usable && !node.wiped)
        violated(`${node.object} is a member but reports that it was removed`)
    this.checkRemoved(nodes)
    return nodes.filter((n) => !n.wiped)
  }

  /**
   * Checks that members that were removed while down find out about their removal from a current
   * member. A removed member that has no current member among its peers cannot find out, so we shut
   * it down.
   */
  private checkRemoved(members: readonly SimNode[]): void {
    const { world } = this
    const { loop } = world
    const stragglers = (): SimNode[] => world.nodes.filter((n) => n.usable && !members.includes(n))
    const until = loop.now + 30_000
    while (stragglers().length > 0 && loop.now < until) {
      this.list([])
      for (const node of stragglers())
        node.call(
          [{ method: Method.CHECK, body: Buffer.from('linearizable_read'), timeoutMs: 3000 }],
          (_, response) => {
            if (response !== null && !response.code)
              violated(`${node.object} is not a member but confirmed a linearizable read`)
          },
        )
      loop.run(loop.now + 2000)
    }
    const known = new Set(members.map((n) => n.incarnation?.member?.inspect().id))
    for (const node of stragglers()) {
      const seen = node.incarnation?.member?.inspect()
      if (seen !== undefined && !seen.uninitialized && seen.conf.voters.some((id) => known.has(id)))
        violated(`${node.object} can reach current members but did not learn of its removal`)
      node.downUntil = Number.POSITIVE_INFINITY
      node.terminate('crash')
      node.removed = true
    }
  }

  private describe(): string {
    const lines = this.world.nodes.map((n) => {
      const seen = n.incarnation?.member?.inspect()
      if (seen === undefined || seen.uninitialized)
        return `  ${n.object}: ${n.removed ? 'removed' : 'not in memory, or uninitialized'}`
      const { term, role, commit, applied, lastIndex, longWork, conf } = seen
      const hex = (ids: readonly bigint[]) => ids.map((id) => id.toString(16)).join()
      const text = JSON.stringify({ term, role, commit, applied, lastIndex, longWork })
      return `  ${n.object}: ${seen.id.toString(16)} ${text} voters ${hex(conf.voters)} learners ${hex(conf.learners)}`
    })
    return lines.join('\n')
  }

  private requestOnce(
    method: quorate.member.Method,
    body: Uint8Array,
    done: (response: ICallResponse) => void = () => {},
  ): void {
    const { world, prng } = this
    const nodes = world.nodes.filter((node) => node.usable)
    const requestId = prng.bytes(16)
    send(world, prng.pick(nodes), { method, body, requestId, timeoutMs: 3000 }, (response) => {
      if (response !== null && !response.code) done(response)
    })
  }

  private list(before: ListedMember[]): ListedMember[] {
    let members = before
    this.requestOnce(
      Method.MEMBER_LIST,
      etcd.MemberListRequest.encode({ linearizable: true }).finish(),
      (response) => {
        members = etcd.MemberListResponse.decode(response.body ?? new Uint8Array(0)).members.map(
          (m) => ({
            id: toU64(m.ID),
            name: m.name ?? '',
            learner: m.isLearner ?? false,
          }),
        )
      },
    )
    this.world.loop.run(this.world.loop.now + 1000)
    return members
  }
}
