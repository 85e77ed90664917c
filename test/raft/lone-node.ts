import { type Config, type Message, Raft, Role } from '../../src/raft/index.ts'
import { parseMessage, showEntry, showMessage, showRole } from './encode.ts'
import { config, type InitialState, id, storageOf } from './group.ts'
import type { MemoryStorage } from './memory-storage.ts'

/**
 * A single node whose peers are simulated by the test, using the notation of encode.ts. The voters
 * default to 1, 2 and 3.
 */
export class LoneNode {
  readonly storage: MemoryStorage
  readonly raft: Raft
  readonly applied: string[] = []
  readonly saved: string[] = []
  /** The confirmed reads, formatted as "context index". */
  readonly reads: string[] = []
  readonly sent: Message[] = []

  constructor(start: InitialState = {}, overrides: Partial<Config> = {}) {
    this.storage = storageOf({ voters: [1, 2, 3], ...start })
    this.raft = new Raft(
      config({ id: id(1), storage: this.storage, electionTicks: 10, ...overrides }),
    )
  }

  /** Handles every Ready and returns the messages sent. */
  flush(): string[] {
    return this.drain().map(showMessage)
  }

  drain(): Message[] {
    const messages: Message[] = []
    while (this.raft.hasReady()) {
      const rd = this.raft.ready()
      if (rd.hardState !== null) this.storage.setHardState(rd.hardState)
      if (rd.snapshot !== null) this.storage.applySnapshot(rd.snapshot)
      this.storage.append(rd.entries)
      this.saved.push(...rd.entries.map(showEntry))
      this.applied.push(...rd.committedEntries.map(showEntry))
      for (const r of rd.readStates)
        this.reads.push(`${new TextDecoder().decode(r.context)} ${r.index}`)
      messages.push(...rd.messages)
      this.raft.advance()
    }
    this.sent.push(...messages)
    return messages
  }

  /** Delivers the messages and returns the messages sent in response. */
  receive(...texts: string[]): string[] {
    for (const text of texts) this.raft.step(parseMessage(text))
    return this.flush()
  }

  tick(times: number): string[] {
    for (let i = 0; i < times; i++) this.raft.tick()
    return this.flush()
  }

  propose(...data: string[]): string[] {
    const error = this.raft.propose(data.map((d) => new TextEncoder().encode(d)))
    return error === null ? this.flush() : [`!${error}`]
  }

  /**
   * Elects this node with the votes of all peers and returns the messages it sends. Its no-op entry
   * is not yet acknowledged.
   */
  becomeLeader(): string[] {
    this.raft.campaign({ force: true })
    this.drain()
    for (const peer of this.raft.status().conf.voters) {
      if (peer !== id(1))
        this.raft.step(parseMessage(`${peer}>1 VoteResp t${this.raft.status().term}`))
    }
    const out = this.flush()
    if (this.raft.status().role !== Role.Leader) throw new Error('the node was not elected')
    return out
  }

  /** Elects this node and has every peer acknowledge its whole log. */
  becomeSyncedLeader(): void {
    this.becomeLeader()
    const { term } = this.raft.status()
    const last = this.raft.core.log.lastIndex
    for (const peer of this.raft.core.tracker.ids)
      if (peer !== id(1)) this.receive(`${peer}>1 AppResp t${term} at ${last}.0`)
  }

  get state(): string {
    const s = this.raft.status()
    return `${showRole(s.role)} of ${s.leader} t${s.term}`
  }

  get commit(): number {
    return this.raft.status().commit
  }

  log(): string[] {
    const { log } = this.raft.core
    const entries = log.entriesFrom(log.firstIndex, Number.MAX_SAFE_INTEGER)
    return entries === 'compacted' ? [entries] : entries.map(showEntry)
  }

  progress(n: number) {
    const pr = this.raft.core.tracker.progress.get(id(n))
    if (pr === undefined) throw new Error(`no progress for node ${n}`)
    return pr
  }
}
