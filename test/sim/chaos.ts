/** The simulator's nemesis. Each seed selects a set of fault kinds and their frequency. */

import type { FaultCounts } from '../harness/faults.ts'
import type { Loop } from '../harness/loop.ts'
import { type FaultRates, type Network, NO_FAULTS } from '../harness/network.ts'
import type { SimNode, TerminationCause } from '../harness/node.ts'
import type { Prng } from '../harness/prng.ts'
import type { StepChecker } from './check/steps.ts'
import type { ClientWorld } from './client.ts'

export interface ChaosWorld {
  readonly loop: Loop
  readonly net: Network
  readonly faults: FaultCounts
  readonly nodes: readonly SimNode[]
  readonly clients: Pick<ClientWorld, 'loss'>
  readonly checker: StepChecker
  /** The possible sizes of clock jumps in milliseconds. If empty, there are no clock faults. */
  readonly clockJumps: readonly number[]
}

type InjectFault = () => void

/** Injects faults and heals them. */
export class Chaos {
  private readonly world: ChaosWorld
  private readonly prng: Prng
  private readonly injectors: InjectFault[]
  private readonly meanMs: number
  private readonly faultRates: FaultRates
  /** The virtual time that the selected faults need, in seconds. */
  readonly minSeconds: number = 0
  private active = false
  private mayWipe = false
  private wipesLeft: number

  constructor(world: ChaosWorld, prng: Prng) {
    this.world = world
    this.prng = prng
    this.wipesLeft = prng.chance(0.25) ? (world.nodes.length - 1) >> 1 : 0
    const all: InjectFault[] = [
      () => this.crash(),
      () => this.crash(),
      () => this.crashLeader(),
      () => this.throwInTurn(),
      () => this.throwInTurn(),
      () => this.evict(),
      () => this.partition(),
      () => this.partitionOneWay(),
      () => this.isolate(),
      () => this.congestLink(),
      () => this.delayInbound(),
      () => this.slowMember(),
      () => this.slowDisk(),
      () => this.clockJump(),
      () => this.freezeClock(),
      () => this.cutStreams(),
      () => this.crashAll(),
      () => this.crashMidWork(),
      () => this.crashMidWork(),
      () => this.longOutage(),
      () => this.evictUnsynced(),
      () => this.cutSockets(),
    ]
    // Swarm testing: enabling a different subset of faults in each run finds more bugs than always
    // enabling all of them.
    this.injectors = prng.chance(0.15) ? all : all.filter(() => prng.chance(0.45))
    this.meanMs = prng.pick([300, 1000, 3000])
    let rate = prng.pick([0, 0.002, 0.01, 0.05])
    if (prng.chance(0.1)) {
      // Run this fault alone. A stale response takes several seconds to reach a deposed leader, and
      // other faults would interfere.
      this.injectors = [() => this.delayInbound()]
      this.meanMs = 5000
      this.minSeconds = 16
      rate = 0
    }
    this.faultRates = {
      drop: prng.chance(0.5) ? rate : 0,
      duplicate: prng.chance(0.5) ? rate * 2 : 0,
      delay: prng.chance(0.5) ? rate * 4 : 0,
      cut: prng.chance(0.5) ? rate : 0,
      cutStream: prng.chance(0.5) ? rate / 4 : 0,
      longDelay: prng.chance(0.5) ? rate : 0,
      longStreamDelay: prng.chance(0.5) ? rate / 50 : 0,
      silentBreak: prng.pick([0, 0, 0, 0.3, 1]),
    }
  }

  start(): void {
    this.active = true
    Object.assign(this.world.net.faultRates, this.faultRates)
    this.world.clients.loss = this.prng.pick([0, 0, 0.01, 0.05])
    this.scheduleNext()
  }

  /** Allows storage wipes. Call once the cluster is bootstrapped and its membership is final. */
  allowWipe(): void {
    this.mayWipe = true
  }

  /** Ends all faults. Wiped storage stays wiped. */
  heal(): void {
    this.active = false
    const { net, nodes, clients } = this.world
    Object.assign(net.faultRates, NO_FAULTS)
    net.blocked.clear()
    net.congested.clear()
    clients.loss = 0
    for (const node of nodes) {
      node.downUntil = 0
      node.serviceTimeMs = 0.05
      node.diskMs = 2
      node.clockFrozen = null
      node.disk.throwIn = 0
      node.scheduleAlarm()
    }
  }

  private scheduleNext(): void {
    this.world.loop.after(this.prng.exponential(this.meanMs), () => {
      if (!this.active) return
      if (this.mayWipe && this.wipesLeft > 0 && this.prng.chance(0.1)) this.wipe()
      else if (this.injectors.length > 0) this.prng.pick(this.injectors)()
      this.scheduleNext()
    })
  }

  private randomNode(): SimNode {
    return this.prng.pick(this.world.nodes.filter((n) => n.usable))
  }

  private kill(node: SimNode, cause: TerminationCause): void {
    const { faults, loop } = this.world
    if (!node.alive) return
    const work = node.incarnation?.member?.inspect().longWork ?? null
    if (work !== null)
      faults.hit(work.includes('snapshot') ? 'crash during a snapshot' : 'crash during sliced work')
    if (node.incarnation?.member?.inspect().role === 2) faults.hit('leader crashed')
    faults.hit(cause === 'eviction' ? 'eviction' : cause === 'wipe' ? 'storage wiped' : 'crash')
    if (node.alive && node.timers === 0) faults.hit('killed while asleep')
    node.terminate(cause)
    if (cause !== 'eviction')
      node.downUntil = loop.now + (this.prng.chance(0.4) ? 0 : this.prng.exponential(1500))
    node.scheduleAlarm()
  }

  private crash(): void {
    this.kill(this.randomNode(), 'crash')
  }

  private crashLeader(): void {
    const leader = this.world.nodes.find(
      (n) => n.alive && n.incarnation?.member?.inspect().role === 2,
    )
    if (leader !== undefined) this.kill(leader, 'crash')
  }

  private crashAll(): void {
    if (!this.prng.chance(0.3)) return
    for (const node of this.world.nodes) this.kill(node, 'crash')
    this.world.faults.hit('all members crashed')
  }

  /** Waits until a member is doing sliced work, then crashes it. */
  private crashMidWork(): void {
    const { loop, nodes } = this.world
    let pollsLeft = 1500
    const poll = () => {
      if (!this.active || pollsLeft-- === 0) return
      const busy = nodes.find(
        (n) => n.alive && !n.wiped && n.incarnation?.member?.inspect().longWork,
      )
      if (busy !== undefined) this.kill(busy, 'crash')
      else loop.after(10, poll)
    }
    poll()
  }

  /** Keeps a member down until its peers have truncated the entries that it needs. */
  private longOutage(): void {
    const node = this.randomNode()
    this.kill(node, 'crash')
    node.downUntil = this.world.loop.now + this.prng.between(3000, 12_000)
    node.scheduleAlarm()
  }

  private throwInTurn(): void {
    this.randomNode().disk.throwIn = this.prng.between(1, 25)
  }

  private evict(): void {
    this.kill(this.randomNode(), 'eviction')
  }

  /** Waits until a member has an unsynced watch, then evicts it. */
  private evictUnsynced(): void {
    const { loop, nodes, faults } = this.world
    let pollsLeft = 400
    const poll = () => {
      if (!this.active || pollsLeft-- === 0) return
      const behind = nodes.find(
        (n) => n.sockets.size > 0 && n.incarnation?.member?.inspect().watchesSynced === false,
      )
      if (behind !== undefined) {
        faults.hit('eviction with unsynced watch')
        this.kill(behind, 'eviction')
      } else loop.after(10, poll)
    }
    poll()
  }

  private wipe(): void {
    const { nodes, checker } = this.world
    const eligible = nodes.filter((n) => !n.wiped && n.alive && checker.last(n).applied > 5)
    if (eligible.length !== nodes.filter((n) => !n.wiped).length) return
    this.wipesLeft--
    this.kill(this.prng.pick(eligible), 'wipe')
  }

  private block(pairs: readonly (readonly [string, string])[], ms: number): void {
    const { net, loop } = this.world
    for (const [a, b] of pairs) net.blocked.add(`${a}>${b}`)
    loop.after(ms, () => {
      for (const [a, b] of pairs) net.blocked.delete(`${a}>${b}`)
    })
  }

  private partition(): void {
    const { nodes, faults } = this.world
    if (nodes.length < 2) return
    const shuffled = this.prng.shuffle(nodes)
    const cut = this.prng.between(1, nodes.length - 1)
    const pairs: [string, string][] = []
    for (const a of shuffled.slice(0, cut))
      for (const b of shuffled.slice(cut)) pairs.push([a.object, b.object], [b.object, a.object])
    faults.hit('two-way partition')
    this.block(pairs, this.prng.exponential(4000))
  }

  private partitionOneWay(): void {
    const [a, b] = this.prng.shuffle(this.world.nodes)
    if (a === undefined || b === undefined) return
    this.world.faults.hit('one-way partition')
    this.block([[a.object, b.object]], this.prng.exponential(4000))
  }

  /** Blocks either all inbound or all outbound traffic of one member. */
  private isolate(): void {
    const target = this.randomNode()
    const inbound = this.prng.chance(0.5)
    const others = this.world.nodes.filter((n) => n !== target)
    this.world.faults.hit('one-way partition')
    this.block(
      others.map((n): readonly [string, string] =>
        inbound ? [n.object, target.object] : [target.object, n.object],
      ),
      this.prng.exponential(4000),
    )
  }

  /** Adds growing latency to one direction of a link. */
  private congestLink(): void {
    const [a, b] = this.prng.shuffle(this.world.nodes)
    if (a === undefined || b === undefined) return
    this.world.net.congest(
      [`${a.object}>${b.object}`],
      this.prng.pick([1, 3, 6]),
      this.prng.exponential(4000),
    )
  }

  /**
   * Adds growing latency to the inbound links of one member, usually the leader, then blocks its
   * outbound links. The other members elect a new leader while the old leader is still receiving
   * their delayed messages.
   */
  private delayInbound(): void {
    const { net, loop, nodes } = this.world
    const leader = nodes.find((n) => n.alive && n.incarnation?.member?.inspect().role === 2)
    const target = leader !== undefined && this.prng.chance(0.9) ? leader : this.randomNode()
    const others = nodes.filter((n) => n !== target)
    const ms = this.prng.between(500, 2000)
    net.congest(
      others.map((n) => `${n.object}>${target.object}`),
      this.prng.pick([3, 6]),
      ms * 3,
    )
    loop.after(ms, () => {
      if (!this.active) return
      this.world.faults.hit('one-way partition')
      this.block(
        others.map((n): readonly [string, string] => [target.object, n.object]),
        this.prng.between(3000, 6000),
      )
    })
  }

  private slowMember(): void {
    const node = this.randomNode()
    node.serviceTimeMs = this.prng.pick([2, 10, 60])
    this.world.faults.hit('slow member')
    this.world.loop.after(this.prng.exponential(3000), () => {
      node.serviceTimeMs = 0.05
    })
  }

  private slowDisk(): void {
    const node = this.randomNode()
    node.diskMs = this.prng.pick([20, 100, 600])
    this.world.faults.hit('slow disk')
    this.world.loop.after(this.prng.exponential(3000), () => {
      node.diskMs = 2
    })
  }

  private clockJump(): void {
    const { clockJumps } = this.world
    if (clockJumps.length === 0) return
    const node = this.randomNode()
    const ms = this.prng.pick(clockJumps)
    const forwards = this.prng.chance(0.5)
    node.jump(forwards ? ms : -ms)
    this.world.faults.hit(forwards ? 'clock jump forward' : 'clock jump backward')
  }

  private freezeClock(): void {
    if (this.world.clockJumps.length === 0) return
    const node = this.randomNode()
    node.clockFrozen = node.now()
    this.world.faults.hit('clock frozen')
    this.world.loop.after(this.prng.exponential(3000), () => {
      node.clockFrozen = null
    })
  }

  /** Breaks the connections of watch clients. */
  private cutSockets(): void {
    for (const node of this.world.nodes) {
      for (const socket of [...node.sockets]) {
        if (!this.prng.chance(0.5)) continue
        this.world.faults.hit('watch socket cut')
        socket.breakConnection()
      }
    }
  }

  private cutStreams(): void {
    for (const stream of this.world.net.streams) {
      if (!this.prng.chance(0.5)) continue
      this.world.faults.hit('stream cut')
      stream.cut()
    }
  }
}
