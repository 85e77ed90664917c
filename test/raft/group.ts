/**
 * A group of Raft nodes with in-memory storage, driven one call at a time. The scenarios run on it.
 */

import { ConfChangeTransition } from '../../src/raft/confchange.ts'
import {
  type Config,
  type Entry,
  EntryType,
  type Message,
  MessageType,
  Raft,
  ReadOnlyOption,
  type Ready,
  type SnapshotMeta,
} from '../../src/raft/index.ts'
import { NO_CONF } from '../../src/raft/tracker.ts'
import { logIndex, type MemberId, memberId, term } from '../../src/types.ts'
import { confChangeOf, multiChange } from './conf-changes.ts'
import {
  entriesOf,
  parseChanges,
  showEntry,
  showHardState,
  showMessage,
  showProgress,
  showRole,
  showSnapshot,
} from './encode.ts'
import { MemoryStorage } from './memory-storage.ts'

export function id(n: number): MemberId {
  return memberId(BigInt(n))
}

/**
 * Returns a config with an election timeout of three ticks, a heartbeat every tick, and no limits.
 */
export function config(overrides: Partial<Config> & Pick<Config, 'id' | 'storage'>): Config {
  return {
    electionTicks: 3,
    heartbeatTicks: 1,
    applied: logIndex(0),
    bootNonce: new Uint8Array(8),
    random: () => 0,
    preVote: false,
    checkQuorum: false,
    readOnly: ReadOnlyOption.Safe,
    maxAppendBytes: Number.MAX_SAFE_INTEGER,
    maxCommittedBytesPerReady: 0,
    maxUncommittedBytes: 0,
    maxInflightAppends: 2 ** 31 - 1,
    maxInflightBytes: 0,
    disableProposalForwarding: false,
    disableConfChangeValidation: false,
    stepDownOnRemoval: false,
    oneRound: false,
    ...overrides,
  }
}

/** The options of the `add` command in the scenario files. */
export interface AddOptions {
  readonly voters?: readonly number[]
  readonly learners?: readonly number[]
  readonly index?: number
  readonly inflight?: number
  readonly preVote?: boolean
  readonly checkQuorum?: boolean
  readonly maxCommitted?: number
  readonly noValidation?: boolean
  readonly readOnly?: string
  readonly stepDown?: boolean
}

export type Step = { readonly do: readonly unknown[]; readonly see?: readonly unknown[] }

export interface Node {
  raft: Raft
  readonly storage: MemoryStorage
  readonly config: Config
  /** The snapshot as of the last applied entry. It is sent to peers that need one. */
  snapshot: SnapshotMeta
}

/** A node's persisted state at startup. */
export interface InitialState {
  readonly voters?: readonly number[]
  readonly learners?: readonly number[]
  /** The term of each entry, starting at index 1. */
  readonly log?: readonly number[]
  readonly term?: number
  readonly vote?: number
  readonly commit?: number
}

export function storageOf(start: InitialState): MemoryStorage {
  const storage = new MemoryStorage()
  storage.setConf({
    ...NO_CONF,
    voters: (start.voters ?? []).map(id),
    learners: (start.learners ?? []).map(id),
  })
  storage.append(entriesOf(start.log ?? []))
  storage.setHardState({
    term: term(start.term ?? start.log?.at(-1) ?? 0),
    vote: id(start.vote ?? 0),
    commit: logIndex(start.commit ?? 0),
  })
  return storage
}

/** A group of nodes and the messages in flight between them. */
export class Group {
  readonly nodes: Node[] = []
  /** The messages in flight, in the order they were sent. */
  messages: Message[] = []
  /** A message is dropped at send time if this returns true. */
  drop: (m: Message) => boolean = () => false
  /** The confirmed reads, formatted as "member context index". */
  readonly reads: string[] = []
  #restarts = 0

  /**
   * Creates voters 1 to `n`, each with the matching entry of `starts` and an election timeout of
   * ten ticks.
   */
  static of(
    n: number,
    overrides: Partial<Config> = {},
    starts: readonly InitialState[] = [],
  ): Group {
    const group = new Group()
    const voters = Array.from({ length: n }, (_, i) => i + 1)
    for (let i = 0; i < n; i++)
      group.join({ voters, ...starts[i] }, { electionTicks: 10, ...overrides })
    return group
  }

  /** Adds a node with the given persisted state and config overrides. */
  join(start: InitialState, overrides: Partial<Config> = {}): Node {
    const storage = storageOf(start)
    const settings = config({ id: id(this.nodes.length + 1), storage, ...overrides })
    const node = {
      raft: new Raft(settings),
      storage,
      config: settings,
      snapshot: { index: logIndex(0), term: term(0), conf: storage.initialState().conf },
    }
    this.nodes.push(node)
    return node
  }

  raft(n: number): Raft {
    return this.node(n).raft
  }

  /** Restarts node n with its commit index reset to `commit`. */
  restart(n: number, commit: number): void {
    const node = this.node(n)
    const { hardState } = node.storage.initialState()
    node.storage.setHardState({ ...hardState, commit: logIndex(commit) })
    const bootNonce = new Uint8Array(8).fill(++this.#restarts)
    node.raft = new Raft({ ...node.config, applied: logIndex(commit), bootNonce })
  }

  /** Makes node n campaign, and runs the group until it is idle. */
  elect(n: number): void {
    this.raft(n).campaign()
    this.settle([])
  }

  propose(n: number, ...data: string[]): string | null {
    const error = this.raft(n).propose(data.map((d) => new TextEncoder().encode(d)))
    this.settle([])
    return error
  }

  /** Drops all messages to and from node n until heal() is called. */
  isolate(n: number): void {
    const before = this.drop
    this.drop = (m) => before(m) || m.from === id(n) || m.to === id(n)
  }

  cut(a: number, b: number): void {
    const before = this.drop
    this.drop = (m) =>
      before(m) || (m.from === id(a) && m.to === id(b)) || (m.from === id(b) && m.to === id(a))
  }

  heal(): void {
    this.drop = () => false
  }

  tick(n: number, times: number): void {
    for (let i = 0; i < times; i++) this.raft(n).tick()
  }

  /** Returns each node's role, term and last index, such as "leader t1 @1". */
  states(): string[] {
    return this.nodes.map(
      ({ raft }) =>
        `${showRole(raft.status().role)} t${raft.status().term} @${raft.core.log.lastIndex}`,
    )
  }

  roles(): string[] {
    return this.nodes.map(({ raft }) => showRole(raft.status().role))
  }

  log(n: number): string[] {
    const { log } = this.raft(n).core
    const entries = log.entriesFrom(log.firstIndex, Number.MAX_SAFE_INTEGER)
    return entries === 'compacted' ? [entries] : entries.map(showEntry)
  }

  add(count: number, o: AddOptions): void {
    for (let i = 0; i < count; i++) {
      const storage = new MemoryStorage()
      const conf = {
        ...NO_CONF,
        voters: (o.voters ?? []).map(id),
        learners: (o.learners ?? []).map(id),
      }
      const snapshot = {
        index: logIndex(o.index ?? 0),
        term: term(o.index === undefined ? 0 : 1),
        conf,
      }
      if (o.index !== undefined) storage.applySnapshot(snapshot)
      const settings = config({
        id: id(this.nodes.length + 1),
        storage,
        applied: snapshot.index,
        preVote: o.preVote ?? false,
        checkQuorum: o.checkQuorum ?? false,
        readOnly: o.readOnly === 'lease-based' ? ReadOnlyOption.LeaseBased : ReadOnlyOption.Safe,
        maxInflightAppends: o.inflight ?? 2 ** 31 - 1,
        maxCommittedBytesPerReady: o.maxCommitted ?? 0,
        disableConfChangeValidation: o.noValidation ?? false,
        stepDownOnRemoval: o.stepDown ?? false,
      })
      this.nodes.push({ raft: new Raft(settings), storage, config: settings, snapshot })
    }
  }

  node(n: number): Node {
    const node = this.nodes[n - 1]
    if (node === undefined) throw new Error(`unknown node ${n}`)
    return node
  }

  /** Runs one scenario command and returns its output. */
  run(command: readonly unknown[]): unknown[] {
    const [verb, ...args] = command
    const [a, b, c] = args as [number, number & string & AddOptions, string]
    const { raft, storage } =
      verb === 'add' || verb === 'settle' || verb === 'deliver' ? NO_NODE : this.node(a || 1)
    switch (verb) {
      case 'add':
        this.add(a, b ?? {})
        return []
      case 'campaign':
        raft.campaign()
        return []
      case 'forget':
        raft.forgetLeader()
        return []
      case 'propose':
        return showError(raft.propose([new TextEncoder().encode(b)]))
      case 'change': {
        const transition = { auto: 'Auto', implicit: 'JointImplicit', explicit: 'JointExplicit' }[
          c
        ] as 'Auto'
        return showError(
          raft.proposeConfChange(multiChange(parseChanges(b), ConfChangeTransition[transition])),
        )
      }
      case 'ready':
        return (args as number[]).map((n) => this.ready(n))
      case 'settle':
        return this.settle(args as number[])
      case 'deliver': {
        const { lose = [], type } = (b ?? {}) as {
          lose?: number[]
          type?: keyof typeof MessageType
        }
        const only = type === undefined ? null : MessageType[type]
        return [
          ...(args[0] as number[]).flatMap((n) => this.deliver(n, only)),
          ...lose.flatMap((n) => this.takeMessages(n, only).map((m) => `lost ${showMessage(m)}`)),
        ]
      }
      case 'roles':
        return this.nodes.map(({ raft }) => {
          const s = raft.status()
          const voter = s.conf.voters.includes(s.id) || s.conf.votersOutgoing.includes(s.id)
          return `${s.id} ${showRole(s.role)} of ${s.leader} t${s.term}${voter ? '' : ' no voter'}`
        })
      case 'progress':
        return [...raft.status().progress].map(([peer, p]) =>
          showProgress(peer, p, raft.core.tracker.progress.get(peer)?.inflights.full() ?? false),
        )
      case 'log':
        return showLog(storage)
      case 'compact':
        storage.compact(logIndex(b))
        return showLog(storage)
      case 'snapshot': {
        const m = {
          ...SNAP,
          from: id(a),
          to: id(b),
          term: raft.status().term,
          snapshot: this.node(a).snapshot,
        }
        this.messages.push(m)
        return [showMessage(m)]
      }
      case 'tick':
        for (let i = 0; i < b; i++) raft.tick()
        return []
      case 'timeout':
        raft.core.electionTimeout = b
        return []
      case 'transfer':
        raft.transferLeadership(id(b))
        return []
      case 'unreachable':
        raft.reportUnreachable(id(b))
        return []
    }
    throw new Error(`unknown command: ${verb}`)
  }

  /** Handles one Ready of node n, as a host would. */
  ready(n: number): object {
    const node = this.node(n)
    const rd = node.raft.ready()
    const { storage } = node
    if (rd.hardState !== null) storage.setHardState(rd.hardState)
    if (rd.snapshot !== null) {
      storage.applySnapshot(rd.snapshot)
      if (rd.snapshot.index > node.snapshot.index) node.snapshot = rd.snapshot
    }
    storage.append(rd.entries)
    for (const e of rd.committedEntries) this.apply(node, e)
    storage.setSnapshot(node.snapshot)
    this.messages.push(...rd.messages.filter((m) => !this.drop(m)))
    for (const r of rd.readStates)
      this.reads.push(`${n} ${new TextDecoder().decode(r.context)} ${r.index}`)
    node.raft.advance()
    storage.setSnapshot(node.snapshot)
    return showReady(n, rd)
  }

  private apply(node: Node, e: Entry): void {
    const conf =
      e.type === EntryType.ConfChange
        ? node.raft.applyConfChange(confChangeOf(e))
        : node.snapshot.conf
    node.snapshot = { index: e.index, term: e.term, conf }
    node.storage.setSnapshot(node.snapshot)
  }

  /** Removes and returns the in-flight messages addressed to node n. */
  private takeMessages(n: number, only: MessageType | null): Message[] {
    const matches = (m: Message) => m.to === id(n) && (only === null || m.type === only)
    const taken = this.messages.filter(matches)
    this.messages = this.messages.filter((m) => !matches(m))
    return taken
  }

  private deliver(n: number, only: MessageType | null): string[] {
    return this.takeMessages(n, only).map((m) => {
      const error = this.node(n).raft.step(m)
      return showMessage(m) + (error === null ? '' : ` !${error}`)
    })
  }

  /**
   * Handles Readys and delivers messages until the given nodes are idle. An empty list means all
   * nodes.
   */
  settle(ns: readonly number[]): object[] {
    const active = ns.length > 0 ? ns : this.nodes.map((_, i) => i + 1)
    const seen: object[] = []
    for (let busy = true; busy; ) {
      busy = false
      for (const n of active) {
        if (!this.node(n).raft.hasReady()) continue
        seen.push(this.ready(n))
        busy = true
      }
      for (const n of active) {
        const msgs = this.deliver(n, null)
        if (msgs.length === 0) continue
        seen.push({ recv: n, msgs })
        busy = true
      }
    }
    return seen
  }
}

const NO_NODE = {} as Node
const SNAP: Omit<Message, 'from' | 'to' | 'term' | 'snapshot'> = {
  type: MessageType.Snap,
  logTerm: term(0),
  index: logIndex(0),
  entries: [],
  commit: logIndex(0),
  reject: false,
  rejectHint: logIndex(0),
  context: new Uint8Array(0),
}

function showError(error: string | null): string[] {
  return error === null ? [] : [`!${error}`]
}

function showLog(storage: MemoryStorage): string[] {
  const [first, last] = [storage.firstIndex(), storage.lastIndex()]
  if (last < first) return [`empty from ${first}`]
  const entries = storage.entries(first, logIndex(last + 1), Number.MAX_SAFE_INTEGER)
  return typeof entries === 'string' ? [entries] : entries.map(showEntry)
}

export function showReady(n: number, rd: Ready): object {
  return {
    ready: n,
    ...(rd.mustSync ? { sync: true } : {}),
    ...(rd.softState ? { soft: `${showRole(rd.softState.role)} of ${rd.softState.leader}` } : {}),
    ...(rd.hardState ? { hard: showHardState(rd.hardState) } : {}),
    ...(rd.entries.length > 0 ? { save: rd.entries.map(showEntry) } : {}),
    ...(rd.snapshot ? { snapshot: showSnapshot(rd.snapshot) } : {}),
    ...(rd.committedEntries.length > 0 ? { apply: rd.committedEntries.map(showEntry) } : {}),
    ...(rd.messages.length > 0 ? { send: rd.messages.map(showMessage) } : {}),
  }
}
