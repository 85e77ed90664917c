/**
 * A test rig for watches: a store with watchers, driven turn by turn as in a member, and clients
 * that record what they receive. Two more stores stand in for the cluster. `source` has every
 * committed entry and provides snapshots. `truth` is never compacted and provides the expected
 * events.
 */

import { MemoryBudget } from '../../../src/base/memory-budget.ts'
import { MEMORY_BUDGET_BYTES } from '../../../src/limits.ts'
import { Watches } from '../../../src/member/watch/streams.ts'
import type { Batch } from '../../../src/mvcc/index.ts'
import type { Event, WriteRequest } from '../../../src/mvcc/model/types.ts'
import { clusterId, logIndex, memberId, type Revision, revision, term } from '../../../src/types.ts'
import { b64, latin1Bytes } from '../../harness/encoding.ts'
import { FakeSocket, FakeSockets } from '../../harness/sockets.ts'
import { compaction } from '../../mvcc/requests.ts'
import { NOW, TestDb } from '../../mvcc/test-db.ts'

/** The parameters of a watch. */
export interface WatchParams {
  readonly key: string
  readonly rangeEnd: string
  /** The start revision. 0 means the next one. */
  readonly start: number
  readonly noPut: boolean
  readonly noDelete: boolean
  readonly prevKv: boolean
  readonly fragment: boolean
}

export interface LoggedResponse {
  readonly header: number
  readonly events: readonly {
    readonly revision: number
    readonly json: string
    readonly previous: string | null
  }[]
  readonly fragment: boolean
}

/** All responses to one watch, in order. Progress notifications have no events. */
export interface WatchLog {
  readonly params: WatchParams
  /** The first revision that the watch should receive. */
  readonly from: number
  readonly responses: LoggedResponse[]
  /** Whether the client canceled the watch or disconnected. */
  ended: boolean
  /** The compact revision, if the watch was canceled as compacted. */
  compacted: number | null
  /** The compact revision when the watch was created. */
  readonly compactedBefore: number
  /** The watch that this one resumes. */
  readonly resumes: WatchLog | null
}

export function lastCompleteRevision(log: WatchLog): number {
  let last = log.from - 1
  for (const r of log.responses) {
    if (r.events.length === 0) last = Math.max(last, r.header)
    else if (!r.fragment) last = Math.max(last, r.events.at(-1)?.revision ?? 0)
  }
  return last
}

/** The client side of one stream. */
export class RecordingClient {
  readonly socket = new FakeSocket()
  readonly open = new Map<string, WatchLog>()
  /** Create requests that have no response yet. */
  readonly creating: Pick<WatchLog, 'params' | 'resumes' | 'compactedBefore'>[] = []
  readonly errors: string[] = []
  #read = 0

  /** Processes new messages from the socket, and adds the log of each new watch to `logs`. */
  read(logs: WatchLog[]): void {
    for (; this.#read < this.socket.received.length; this.#read++) {
      const frame = JSON.parse(this.socket.received[this.#read] as string)
      if (frame.error !== undefined) {
        this.errors.push(frame.error.message)
        continue
      }
      const { result } = frame
      const id = result.watch_id ?? '0'
      const header = Number(result.header.revision ?? 0)
      if (result.created) {
        const creating = this.creating.shift()
        if (creating === undefined) throw new Error(`watch ${id} was created without a request`)
        if (result.canceled) throw new Error(`watch rejected: ${result.cancel_reason}`)
        const from = creating.params.start > 0 ? creating.params.start : header + 1
        const log: WatchLog = { ...creating, from, responses: [], ended: false, compacted: null }
        this.open.set(id, log)
        logs.push(log)
      } else if (result.canceled) {
        const log = this.open.get(id)
        if (log === undefined) throw new Error(`watch ${id} was canceled but is not open`)
        if (result.compact_revision !== undefined) log.compacted = Number(result.compact_revision)
        else log.ended = true
        this.open.delete(id)
      } else {
        const events = (result.events ?? []).map(
          (e: { prev_kv?: object; kv: { mod_revision: string } }) => {
            const { prev_kv, ...rest } = e
            const previous = prev_kv === undefined ? null : JSON.stringify(prev_kv)
            return { revision: Number(e.kv.mod_revision), json: JSON.stringify(rest), previous }
          },
        )
        const response = { header, events, fragment: result.fragment === true }
        const recipients = id === '-1' ? [...this.open.values()] : [this.open.get(id)]
        for (const log of recipients) {
          if (log === undefined) throw new Error(`watch ${id} received a response but is not open`)
          log.responses.push(response)
        }
      }
    }
  }
}

export class WatchRig {
  readonly sockets = new FakeSockets()
  readonly truth = new TestDb()
  readonly source = new TestDb()
  readonly clients: RecordingClient[] = []
  readonly logs: WatchLog[] = []
  readonly budget = new MemoryBudget(MEMORY_BUDGET_BYTES, {
    now: () => this.now,
    setTimer: () => 0,
  })
  readonly #otherTenant = this.budget.open({ pool: 'other', name: '' })
  main = new TestDb()
  watches: Watches
  now = NOW
  hasLeader = true
  /** Compact revisions that were applied while a watch was behind, and so may have overtaken it. */
  readonly overtakingCompactions = new Set<number>()
  #more = false
  /** The timers without a delay. They fire at the next tick. */
  readonly #immediates: (() => void)[] = []
  #random = 1
  #id = 0

  constructor() {
    this.watches = this.#createWatches()
  }

  #createWatches(): Watches {
    const { store } = this.main
    const hasLeader = (): boolean => this.hasLeader
    return new Watches({
      store,
      memory: this.budget.forMember('default/m1'),
      access: {
        userToCharge: () => '',
        admit: () => {},
        isBehind: () => false,
        recheckStream: () => null,
        requireWatch: () => '',
        recheckWatch: () => null,
      },
      sql: this.main.sql,
      clock: {
        now: () => this.now,
        setTimer: (ms, fn) => {
          if (ms === 0) this.#immediates.push(fn)
          return 0
        },
        clearTimer: () => {},
      },
      random: {
        bytes: (n) => Uint8Array.from({ length: n }, () => this.#byte()),
        int: () => 0,
      },
      sockets: this.sockets,
      header: (at) => ({
        clusterId: clusterId(1n),
        memberId: memberId(2n),
        revision: revision(at),
        raftTerm: term(3),
      }),
      get hasLeader() {
        return hasLeader()
      },
      isCurrent: true,
      progressMs: 1000,
      setDeadline: () => {},
      turn: () => {},
    })
  }

  #byte(): number {
    this.#random = (this.#random * 73 + 41) % 65537
    return this.#random & 0xff
  }

  turn(fn: () => void): void {
    this.#more = this.main.sql.transaction(() => {
      fn()
      return this.watches.endTurn()
    })
    this.watches.flush()
    for (const client of this.clients) client.read(this.logs)
  }

  /**
   * Commits entries. With `applyLocally`, the main store applies them now in batches of `size`.
   * Otherwise it only gets them from a later snapshot.
   */
  commit(
    requests: readonly WriteRequest[],
    applyLocally: boolean,
    size: number,
    rowBudget: number,
  ): void {
    const entries = requests.map((request) => ({ request, id: null }))
    this.source.applyAll(entries, size)
    // The reference store skips compactions.
    this.truth.applyAll(
      requests.map((request) => ({
        request: request.kind === 'compaction' ? null : request,
        id: null,
      })),
      size,
    )
    if (!applyLocally) return
    for (let done = 0; done < requests.length; ) {
      const behind = this.watches.hub.behind || this.watches.holdsMessages
      const before = this.main.store.compactRevision
      this.turn(() => {
        const batch = this.main.store.beginBatch()
        for (let n = 0; n < size && done < requests.length; n++) {
          const request = requests[done] as WriteRequest
          if (!this.#write(batch, request, rowBudget)) break
          done++
        }
        batch.finish()
      })
      const { compactRevision } = this.main.store
      if (compactRevision !== before && behind) this.overtakingCompactions.add(compactRevision)
    }
  }

  /** Applies one log entry. Returns false if the entry needs another turn. */
  #write(batch: Batch, request: WriteRequest, rowBudget: number): boolean {
    const { store, log } = this.main
    log[store.appliedIndex] = { request, id: null }
    return batch.write(logIndex(store.appliedIndex + 1), null, request, rowBudget).done
  }

  compact(share: number, applyLocally: boolean): void {
    const { revision: current, compactRevision } = this.source.store
    const at = Math.floor(
      Math.max(compactRevision, 0) + (current - Math.max(compactRevision, 0)) * share,
    )
    if (at > compactRevision && at > 0) this.commit([compaction(at)], applyLocally, 1, 1000)
  }

  /** Installs a snapshot of the source in the main store, over as many turns as it takes. */
  installSnapshot(full: boolean, evictAt: number, next: readonly WriteRequest[] = []): void {
    const { main, source } = this
    if (main.store.appliedIndex === source.store.appliedIndex && !full) return
    this.#finishRequests()
    const from = full ? null : { revision: main.store.revision, index: main.store.appliedIndex }
    const state = source.store.beginExport(from, NOW + 1_000_000)
    this.turn(() => main.store.beginImport(Uint8Array.of(++this.#id), state.header))
    for (let n = 0; main.store.importing !== null; n++) {
      const { importing } = main.store
      if (importing.clearing) this.turn(() => main.store.importSlice(5))
      else {
        const chunk = state.chunk(importing.cursor, 20, 2000)
        this.turn(() => {
          if (!main.store.importChunk(chunk.data)) return
          // Entries committed after the snapshot are applied in the same turn.
          const entries = next.map((request) => ({ request, id: null }))
          for (const db of [this.source, this.truth]) db.applyAll(entries, entries.length)
          const batch = main.store.beginBatch()
          for (const request of next) this.#write(batch, request, 1000)
          batch.finish()
        })
      }
      if (n === evictAt) this.evict()
    }
    state.close()
    this.overtakingCompactions.add(main.store.compactRevision)
  }

  /**
   * Lets the clients read until all their requests are processed, since a restore would reject
   * them.
   */
  #finishRequests(): void {
    this.releaseMemory()
    while (this.watches.holdsMessages) {
      for (const { socket } of this.clients) socket.read()
      this.turn(() => {})
    }
  }

  /** Another tenant takes all free memory, so watchers cannot reserve any for their events. */
  exhaustMemory(): void {
    this.#finishRequests()
    this.#otherTenant.resize(MEMORY_BUDGET_BYTES)
  }

  releaseMemory(): void {
    this.#otherTenant.release()
  }

  /** Whether the main store has all committed entries. If not, it needs a snapshot. */
  get caughtUp(): boolean {
    return this.main.store.appliedIndex === this.source.store.appliedIndex
  }

  evict(): void {
    // The platform does not evict an object that has a pending timer.
    if (this.watches.holdsMessages) return
    this.releaseMemory()
    this.main.crash()
    this.watches = this.#createWatches()
    this.turn(() => this.watches.wake())
  }

  open(): RecordingClient {
    this.releaseMemory()
    const client = new RecordingClient()
    this.clients.push(client)
    this.sockets.all.add(client.socket)
    this.turn(() =>
      this.watches.open(client.socket, { requireLeader: false, encoding: 'json', acks: false }),
    )
    return client
  }

  sendRequest(client: RecordingClient, request: object): void {
    this.releaseMemory()
    this.turn(() => this.watches.onMessage(client.socket, JSON.stringify(request)))
  }

  create(client: RecordingClient, params: WatchParams, resumes: WatchLog | null = null): void {
    client.creating.push({
      params,
      resumes,
      compactedBefore: this.main.store.compactRevision,
    })
    const filters = [...(params.noPut ? ['NOPUT'] : []), ...(params.noDelete ? ['NODELETE'] : [])]
    const { prevKv: prev_kv, fragment } = params
    const range = {
      key: b64(latin1Bytes(params.key)),
      range_end: b64(latin1Bytes(params.rangeEnd)),
      start_revision: String(params.start),
    }
    this.sendRequest(client, { create_request: { ...range, filters, prev_kv, fragment } })
  }

  cancel(client: RecordingClient, id: string): void {
    this.sendRequest(client, { cancel_request: { watch_id: id } })
  }

  /**
   * Disconnects the client and resumes its watches on a new stream after their last complete
   * revision.
   */
  reconnect(client: RecordingClient): RecordingClient {
    const open = [...client.open.values()]
    this.#close(client)
    const next = this.open()
    for (const log of open)
      this.create(next, { ...log.params, start: lastCompleteRevision(log) + 1 }, log)
    return next
  }

  #close(client: RecordingClient): void {
    client.socket.close(1000, 'gone')
    for (const log of client.open.values()) log.ended = true
    client.open.clear()
    this.turn(() => this.watches.onClose(client.socket))
    this.clients.splice(this.clients.indexOf(client), 1)
  }

  tick(): void {
    this.now += 100
    for (const fire of this.#immediates.splice(0)) fire()
    this.turn(() => this.watches.tick(this.now))
  }

  /** Runs until every client has received all its events. */
  quiesce(): void {
    this.releaseMemory()
    if (!this.caughtUp) this.installSnapshot(false, -1)
    for (const { socket } of this.clients) {
      socket.autoRead = true
      socket.read()
    }
    for (let n = 0; n < 10_000 && (this.#more || this.watches.busyReason() !== null); n++)
      this.tick()
    if (this.#more || this.watches.busyReason() !== null)
      throw new Error('the watches never became idle')
    for (const client of this.clients) client.read(this.logs)
  }

  // ---- Expected events ----

  #events: readonly Event[] | null = null

  /** Returns the events that a watch with these parameters should receive in [from, to]. */
  expected(params: WatchParams, from: number, to: number): ExpectedEvent[] {
    this.#events ??= historyOf(this.truth)
    const inRange = (key: string): boolean => {
      if (params.rangeEnd === '') return key === params.key
      return key >= params.key && (params.rangeEnd === '\0' || key < params.rangeEnd)
    }
    return this.#events
      .filter((e) => e.kv.modRevision >= from && e.kv.modRevision <= to)
      .filter(
        (e) =>
          inRange(Buffer.from(e.kv.key).toString('latin1')) &&
          !(e.deleted ? params.noDelete : params.noPut),
      )
      .map((e) => ({ revision: e.kv.modRevision, json: jsonOf(e), previous: this.#previous(e) }))
  }

  #previous(e: Event): string | null {
    const kv = this.truth.store.before(e.kv.key, e.kv.modRevision as Revision)
    return kv === null ? null : kvJson(kv)
  }
}

export interface ExpectedEvent {
  readonly revision: number
  readonly json: string
  readonly previous: string | null
}

function historyOf(db: TestDb): Event[] {
  const job = db.store.history(1 as Revision)
  const events: Event[] = []
  for (let next = 0; next <= db.store.revision; ) {
    const slice = job.step(1000, 1_000_000)
    events.push(...slice.events)
    next = slice.next
  }
  return events
}

function kvJson(kv: Event['kv']): string {
  const fields: Record<string, string> = {}
  if (kv.key.length > 0) fields.key = Buffer.from(kv.key).toString('base64')
  if (kv.createRevision > 0) fields.create_revision = String(kv.createRevision)
  if (kv.modRevision > 0) fields.mod_revision = String(kv.modRevision)
  if (kv.version > 0) fields.version = String(kv.version)
  if (kv.value.length > 0) fields.value = Buffer.from(kv.value).toString('base64')
  if (kv.lease !== 0n) fields.lease = String(kv.lease)
  return JSON.stringify(fields)
}

function jsonOf(e: Event): string {
  return `{${e.deleted ? '"type":"DELETE",' : ''}"kv":${kvJson(e.kv)}}`
}
