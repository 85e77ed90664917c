/**
 * Runs a Raft group on a network that drops, duplicates, delays and reorders messages, with
 * crashes, compaction, snapshots and configuration changes. The seed determines the run. Invariants
 * are checked after every state change.
 */

import {
  ConfChangeType,
  type ConfState,
  decodeConfChange,
  type Entry,
  EntryType,
  type Message,
  MessageType,
  Raft,
  type Ready,
  Role,
  type SnapshotMeta,
  singleChange,
} from '../../src/raft/index.ts'
import { logIndex, type MemberId, term } from '../../src/types.ts'
import { Prng } from '../harness/prng.ts'
import { confOf, id, showEntry } from './encode.ts'
import { MemoryStorage } from './memory-storage.ts'
import { config } from './node.ts'

/**
 * The events to count. The test requires each to occur, because a fault that never fires proves
 * nothing.
 */
export const COUNTED = [
  'lost',
  'duplicated',
  'reordered',
  'partitions',
  'crashesBeforeWrite',
  'crashesAfterWrite',
  'compactions',
  'snapshotsSent',
  'snapshotsApplied',
  'elections',
  'transfers',
  'forced',
  'confChanges',
  'proposals',
  'dropped',
  'readsRequested',
  'readsConfirmed',
  'truncations',
] as const
export type Counts = Record<(typeof COUNTED)[number], number>

export function zeroCounts(): Counts {
  return Object.fromEntries(COUNTED.map((k) => [k, 0])) as Counts
}

interface Node {
  readonly id: MemberId
  readonly storage: MemoryStorage
  raft: Raft
  applied: number
  conf: ConfState
  /** The highest term that was ever persisted, and the vote in that term. */
  term: number
  vote: MemberId
}

const NODES = 7
// The log starts after a snapshot, so new nodes need a snapshot to learn the configuration.
const SNAPSHOT_INDEX = 2

export class Chaos {
  private readonly nodes: Node[] = []
  private inFlight: Message[] = []
  private readonly counts: Counts
  private readonly leaders = new Map<number, MemberId>()
  /** The committed entry at each index, as seen by the first node that applied it. */
  private readonly committed: string[] = []
  /** For each index and term, the entry and the term of the preceding entry. */
  private readonly written = new Map<string, string>()
  /** For each read, the highest commit index on any node when the read was requested. */
  private readonly reads = new Map<string, number>()
  private maxCommit = SNAPSHOT_INDEX
  private boots = 0
  private serial = 0
  private partitioned: ReadonlySet<MemberId> = new Set()
  private healed = false
  private readonly prng: Prng
  private readonly oneRound: boolean

  constructor(seed: number, counts: Counts) {
    this.prng = new Prng(BigInt(seed), 'raft')
    this.counts = counts
    this.oneRound = this.prng.chance(0.5)
    const conf = confOf([1, 2, 3])
    for (let n = 1; n <= NODES; n++) {
      const storage = new MemoryStorage()
      const initialMember = n <= 3
      if (initialMember)
        storage.applySnapshot({ index: logIndex(SNAPSHOT_INDEX), term: term(1), conf })
      const node = {
        id: id(n),
        storage,
        applied: initialMember ? SNAPSHOT_INDEX : 0,
        conf: storage.initialState().conf,
        term: 0,
        vote: id(0),
      }
      this.nodes.push({ ...node, raft: this.boot(node) })
    }
  }

  private boot(node: Omit<Node, 'raft'>): Raft {
    const bootNonce = new Uint8Array(8)
    new DataView(bootNonce.buffer).setUint32(0, ++this.boots)
    return new Raft(
      config({
        id: node.id,
        storage: node.storage,
        electionTicks: 10,
        applied: logIndex(node.applied),
        bootNonce,
        random: (n) => this.prng.int(n),
        maxAppendBytes: 40,
        maxCommittedBytesPerReady: 60,
        maxUncommittedBytes: 400,
        maxInflightAppends: 3,
        maxInflightBytes: 100,
        oneRound: this.oneRound,
      }),
    )
  }

  run(steps: number): void {
    for (let i = 0; i < steps; i++) this.step()
    this.heal()
  }

  private step(): void {
    const node = this.prng.pick(this.nodes)
    const roll = this.prng.int(100)
    if (roll < 45) this.deliver()
    else if (roll < 72) node.raft.tick()
    else if (roll < 84) this.propose(node)
    else if (roll < 90) this.read(node)
    else if (roll < 92) this.partition()
    else if (roll < 93) this.compact(node)
    else if (roll < 95) this.proposeConfChange(node)
    else if (roll < 96) this.transfer(node)
    else if (roll < 97) this.campaign(node)
    else if (roll < 98) node.raft.forgetLeader()
    else if (roll < 99) this.report(node)
    else this.crash(node, 'crashesAfterWrite')
    this.pump(node)
  }

  private report(node: Node): void {
    const peer = this.prng.pick(this.nodes).id
    if (this.prng.chance(0.5)) node.raft.reportUnreachable(peer)
    else node.raft.reportSnapshot(peer, this.prng.chance(0.5))
  }

  private deliver(): void {
    for (let i = this.prng.int(6); i >= 0 && this.inFlight.length > 0; i--) {
      // Deliver in order most of the time.
      const at = this.prng.chance(0.8) ? 0 : this.prng.int(this.inFlight.length)
      if (at > 0) this.counts.reordered++
      const m = this.prng.chance(0.04) ? this.inFlight[at] : this.inFlight.splice(at, 1)[0]
      if (m !== undefined) this.receive(m)
    }
  }

  private receive(m: Message): void {
    const to = this.nodes.find((n) => n.id === m.to)
    if (to === undefined) return
    to.raft.step(m)
    this.pump(to)
  }

  private send(m: Message): void {
    if (m.type === MessageType.Snap) this.counts.snapshotsSent++
    if (!this.healed) {
      if (this.partitioned.has(m.from) !== this.partitioned.has(m.to) || this.prng.chance(0.06)) {
        this.counts.lost++
        return
      }
      if (this.prng.chance(0.04)) {
        this.counts.duplicated++
        this.inFlight.push(m)
      }
    }
    this.inFlight.push(m)
    // Drop the oldest message when the queue overflows.
    if (this.inFlight.length > 400) this.inFlight.shift()
  }

  /** Handles each of a node's Readys as one turn of its host, and checks the invariants. */
  private pump(node: Node): void {
    while (node.raft.hasReady()) {
      const before = node.storage.lastIndex()
      const rd = node.raft.ready()
      if (!this.healed && this.prng.chance(0.004)) {
        this.crash(node, 'crashesBeforeWrite')
        continue
      }
      this.write(node, rd)
      if ((rd.entries[0]?.index ?? before + 1) <= before) this.counts.truncations++
      for (const e of rd.committedEntries) this.apply(node, e)
      for (const r of rd.readStates)
        this.readConfirmed(new TextDecoder().decode(r.context), r.index)
      if (!this.healed && this.prng.chance(0.004)) {
        this.crash(node, 'crashesAfterWrite')
        continue
      }
      for (const m of rd.messages) this.send(m)
      node.raft.advance()
      this.saveSnapshot(node)
    }
    this.checkRole(node)
  }

  private write(node: Node, rd: Ready): void {
    const { storage } = node
    const h = rd.hardState
    if (h !== null) {
      this.check(h.term >= node.term, 'the term never decreases')
      this.check(
        h.term > node.term || node.vote === id(0) || node.vote === h.vote,
        'one vote per term',
      )
      node.term = h.term
      node.vote = h.vote
      storage.setHardState(h)
      if (h.commit > this.maxCommit) this.maxCommit = h.commit
    }
    if (rd.snapshot !== null) {
      this.counts.snapshotsApplied++
      this.check(rd.snapshot.index > node.applied, 'a snapshot is ahead of the applied index')
      storage.applySnapshot(rd.snapshot)
      node.applied = rd.snapshot.index
      node.conf = rd.snapshot.conf
    }
    for (const e of rd.entries) {
      // Log matching (paper §5.3): entries with the same index and term are identical and have the
      // same predecessor.
      const before = storage.term(logIndex(e.index - 1))
      const key = `${e.index}.${e.term}`
      const text = `${showEntry(e)} after term ${before}`
      const known = this.written.get(key)
      this.check(
        known === undefined || known === text,
        `log matching: ${key} is ${text} and ${known}`,
      )
      this.written.set(key, text)
      const committed = this.committed[e.index]
      this.check(
        e.index > node.applied || committed === undefined || committed === showEntry(e),
        'applied entries are never overwritten',
      )
      storage.append([e])
    }
  }

  private apply(node: Node, e: Entry): void {
    this.check(
      e.index === node.applied + 1,
      `applied once and in order: ${e.index} after ${node.applied}`,
    )
    node.applied = e.index
    const text = showEntry(e)
    const known = this.committed[e.index]
    this.check(
      known === undefined || known === text,
      `state machine safety: ${e.index} is ${known} and ${text}`,
    )
    this.committed[e.index] = text
    if (e.type === EntryType.ConfChange) {
      this.counts.confChanges++
      node.conf = node.raft.applyConfChange(decodeConfChange(e.data))
    }
    this.saveSnapshot(node)
  }

  /** Stores the configuration and the latest snapshot, as a host does with its state. */
  private saveSnapshot(node: Node): void {
    node.storage.setConf(node.conf)
    const t = node.storage.term(logIndex(node.applied))
    const snapshot: SnapshotMeta | 'unavailable' =
      typeof t === 'string' || node.applied === 0
        ? 'unavailable'
        : { index: logIndex(node.applied), term: t, conf: node.conf }
    node.storage.setSnapshot(snapshot)
  }

  private crash(node: Node, kind: 'crashesBeforeWrite' | 'crashesAfterWrite'): void {
    this.counts[kind]++
    node.raft = this.boot(node)
  }

  private checkRole(node: Node): void {
    const s = node.raft.status()
    this.check(s.commit >= s.applied, 'applied ≤ commit')
    if (s.role !== Role.Leader) return
    const known = this.leaders.get(s.term)
    this.check(
      known === undefined || known === s.id,
      `election safety: ${known} and ${s.id} in term ${s.term}`,
    )
    if (known === undefined) {
      this.counts.elections++
      this.leaders.set(s.term, s.id)
      // Leader completeness (paper §5.4): a new leader's log contains every committed entry.
      for (let i = node.storage.firstIndex() as number; i < this.committed.length; i++) {
        const text = this.committed[i]
        const t = node.storage.term(logIndex(i))
        this.check(
          text === undefined || text.startsWith(`${i}.${t}`),
          `leader completeness: ${text}, leader of term ${s.term} has ${t}`,
        )
      }
    }
    for (const [peer, p] of s.progress) {
      // Each peer must have persisted the log up to its match index.
      const holder = this.nodes.find((n) => n.id === peer)
      // A peer that has moved to a newer term may have truncated entries it acknowledged in this
      // one.
      if (holder === undefined || holder.term > s.term || p.match < holder.storage.firstIndex())
        continue
      const expected = node.storage.term(p.match)
      const matches = typeof expected === 'string' || holder.storage.term(p.match) === expected
      this.check(
        peer === s.id || matches,
        `match: node ${peer} does not have entry ${p.match} of leader ${s.id}`,
      )
    }
  }

  private propose(node: Node): void {
    const data = Array.from({ length: 1 + this.prng.int(3) }, () =>
      new TextEncoder().encode(`p${++this.serial}`),
    )
    if (node.raft.propose(data) === null) this.counts.proposals++
    else this.counts.dropped++
  }

  private read(node: Node): void {
    // Occasionally retry a read with its original context.
    const old = this.prng.pick([...this.reads.keys(), ''])
    const context = old !== '' && this.prng.chance(0.3) ? old : `r${++this.serial}`
    if (!this.reads.has(context)) this.reads.set(context, this.maxCommit)
    if (node.raft.readIndex(new TextEncoder().encode(context)) === null)
      this.counts.readsRequested++
  }

  private readConfirmed(context: string, index: number): void {
    this.counts.readsConfirmed++
    const atLeast = this.reads.get(context) ?? 0
    this.check(
      index >= atLeast,
      `stale read: ${context} at index ${index}, but ${atLeast} was already committed`,
    )
  }

  private partition(): void {
    this.counts.partitions++
    this.partitioned = new Set(
      this.prng.chance(0.5) ? [] : this.nodes.filter(() => this.prng.chance(0.4)).map((n) => n.id),
    )
  }

  private compact(node: Node): void {
    if (node.applied > node.storage.firstIndex()) {
      this.counts.compactions++
      node.storage.compact(logIndex(node.applied - this.prng.int(2)))
      this.saveSnapshot(node)
    }
  }

  private transfer(node: Node): void {
    this.counts.transfers++
    node.raft.transferLeadership(this.prng.pick(this.nodes).id)
  }

  private campaign(node: Node): void {
    const force = this.prng.chance(0.5)
    if (force) this.counts.forced++
    node.raft.campaign({ force })
  }

  private proposeConfChange(node: Node): void {
    const { role, conf } = node.raft.status()
    if (role !== Role.Leader) return
    const type = this.prng.pick([
      ConfChangeType.AddNode,
      ConfChangeType.AddNode,
      ConfChangeType.RemoveNode,
      ConfChangeType.AddLearner,
    ])
    const member = this.prng.pick(this.nodes).id
    // Keep at least three voters, so that the changes are always valid.
    const losesVoter = type !== ConfChangeType.AddNode && conf.voters.includes(member)
    if (losesVoter && conf.voters.length <= 3) return
    node.raft.proposeConfChange(singleChange(type, member))
  }

  /**
   * Stops injecting faults, then checks that a leader is elected and replicates its log to all
   * members.
   */
  private heal(): void {
    this.healed = true
    this.partitioned = new Set()
    for (let round = 0; round < 400; round++) {
      for (const node of this.nodes) {
        node.raft.tick()
        this.pump(node)
      }
      if (round % 20 === 19) this.reportSnapshots()
      for (let m = this.inFlight.shift(); m !== undefined; m = this.inFlight.shift())
        this.receive(m)
      if (round > 100 && this.settled()) return
    }
    throw new Error(
      `no progress after healing: ${this.nodes.map((n) => `${n.id} ${n.raft.status().role} t${n.raft.status().term} c${n.raft.status().commit}`)}`,
    )
  }

  /**
   * Reports pending snapshots as failed. The host transfers snapshots, so it must also detect
   * failures.
   */
  private reportSnapshots(): void {
    for (const { raft } of this.nodes) {
      for (const [peer, p] of raft.status().progress)
        if (p.state === 'snapshot') raft.reportSnapshot(peer, false)
    }
  }

  private settled(): boolean {
    const leader = this.nodes
      .filter((n) => n.raft.status().role === Role.Leader)
      .sort((a, b) => b.raft.status().term - a.raft.status().term)[0]
    if (leader === undefined) return false
    const members = this.nodes.filter(
      (n) => leader.conf.voters.includes(n.id) || leader.conf.learners.includes(n.id),
    )
    const { commit, applied } = leader.raft.status()
    return (
      commit === leader.storage.lastIndex() &&
      members.every((n) => n.applied === applied && applied === commit)
    )
  }

  private check(ok: boolean, message: string): void {
    if (!ok) throw new Error(message)
  }
}
