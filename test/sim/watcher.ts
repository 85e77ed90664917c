/**
 * A watch client with a single stream to a member. When the stream ends, the client fails over to
 * another member and resumes after the last revision that it received.
 */

import { type Fault, violated } from '../harness/faults.ts'
import type { SimNode } from '../harness/node.ts'
import type { Prng } from '../harness/prng.ts'
import { asJSON, encodeRequests } from '../harness/watch-messages.ts'
import { DENIED } from './check/auth-model.ts'
import type { ClientWorld } from './client.ts'
import type { Kv } from './model.ts'
import type { SessionWatchStream } from './sessions/watch-stream.ts'
import { SimSocket, type SocketClient } from './sockets.ts'

/** The parameters of a watch. */
export interface WatchSpec {
  readonly key: string
  /** '' selects a single key, and '\0' selects all keys from `key` on. */
  readonly end: string
  readonly noPut: boolean
  readonly noDelete: boolean
  readonly prevKv: boolean
  readonly fragment: boolean
  readonly progress: boolean
}

/** An event as the client received it. */
export interface ReceivedEvent {
  readonly revision: number
  readonly key: string
  /** Null for a delete. */
  readonly kv: Kv | null
  readonly prev: Kv | null
}

/** One watch on one stream, and everything that it received. */
export interface WatchRecord {
  readonly spec: WatchSpec
  /** The requested start revision, or 0 to start after the current one. */
  readonly start: number
  readonly member: string
  readonly client: number
  /** The first revision that the watch must receive, or 0 until it is created. */
  from: number
  /** The watch has received all of its events through this revision. */
  upTo: number
  readonly events: ReceivedEvent[]
  /** The events of a fragmented response whose last fragment has not arrived. */
  partial: ReceivedEvent[]
  /** The compacted revision, if the watch was canceled because of compaction. */
  compacted: number | null
}

interface WatchRequest {
  readonly spec: WatchSpec
  readonly start: number
}

interface WireKv {
  readonly key?: string
  readonly value?: string
  readonly create_revision?: string
  readonly mod_revision?: string
  readonly version?: string
  readonly lease?: string
}

interface WireResult {
  readonly header: { readonly revision?: string }
  readonly watch_id?: string
  readonly created?: boolean
  readonly canceled?: boolean
  readonly compact_revision?: string
  readonly cancel_reason?: string
  readonly fragment?: boolean
  readonly events?: readonly {
    readonly type?: string
    readonly kv: WireKv
    readonly prev_kv?: WireKv
  }[]
}

/**
 * The error messages that a member may use to end a stream. Each is paired with the fault to count
 * for it.
 */
const ERRORS: readonly (readonly [message: string, fault: Fault | null])[] = [
  ['etcdserver: no leader', 'watch cut without a leader'],
  ['the client stopped reading events', 'watch cut as stalled'],
  ['being restored from a snapshot', 'watch rejected: restoring'],
  ['it does not belong to a cluster yet', null],
  ['this member is still catching up with the leader', null],
  ['this member is in safe mode', 'watch rejected: safe mode'],
  ['server stopped', 'watch rejected: removed'],
]
const ALL_WATCHES = '-1'
const base64 = (text: string): string => Buffer.from(text, 'latin1').toString('base64')
const text = (encoded: string | undefined): string =>
  Buffer.from(encoded ?? '', 'base64').toString('latin1')

export class WatchClient implements SocketClient {
  readonly id: number
  reading = true
  /** Once set, the client stays connected but takes no more random actions. */
  private stopped = false
  private readonly world: ClientWorld
  private readonly prng: Prng
  private readonly log: WatchRecord[]
  private readonly draw: () => WatchRequest
  private readonly thinkMs: number
  private socket: SimSocket | SessionWatchStream | null = null
  private readonly open = new Map<string, WatchRecord>()
  private readonly creating: WatchRecord[] = []
  private readonly canceling = new Set<string>()
  /** The watches to create on the next stream. */
  private queued: WatchRequest[] = []
  private bytesRead = 0
  private acknowledging = false

  constructor(
    id: number,
    world: ClientWorld,
    prng: Prng,
    options: {
      readonly log: WatchRecord[]
      readonly draw: () => WatchRequest
      readonly thinkMs: number
    },
  ) {
    this.id = id
    this.world = world
    this.prng = prng
    this.log = options.log
    this.draw = options.draw
    this.thinkMs = options.thinkMs
  }

  start(): void {
    this.queued.push(this.draw())
    this.connect(null)
    this.actLater()
  }

  /** Stops the random actions and resumes reading. */
  stop(): void {
    this.stopped = true
    this.read()
  }

  /** The open watches. */
  get watches(): Iterable<WatchRecord> {
    return this.open.values()
  }

  /** Whether the client is connected and has no pending create or cancel requests. */
  get settled(): boolean {
    return (
      this.socket !== null && this.creating.length + this.queued.length + this.canceling.size === 0
    )
  }

  get isInSession(): boolean {
    return this.socket?.node === null
  }

  /** The other end of the stream, or empty if the client is disconnected. */
  private get peer(): string {
    return this.isInSession ? 'the edge' : (this.socket?.node?.object ?? '')
  }

  get status(): string {
    const { creating, queued, canceling, open } = this
    const at = [...open.values()].map((record) => record.upTo)
    const pending = `creating ${creating.length}, queued ${queued.length}, canceling ${canceling.size}`
    return `watcher ${this.id} at ${this.peer || 'no member'}: ${pending}, open up to ${at.join(' ')}`
  }

  // ---- actions ----

  private actLater(): void {
    this.world.loop.after(this.prng.exponential(this.thinkMs), () => {
      if (this.stopped) return
      this.act()
      this.actLater()
    })
  }

  private act(): void {
    const { prng } = this
    if (this.socket === null) return
    const roll = prng.float()
    if (roll < 0.3 && this.open.size + this.creating.length < 5) this.create([this.draw()])
    // More watches than fit in a small attachment.
    else if (roll < 0.33 && this.open.size < 5)
      this.create(Array.from({ length: prng.between(4, 9) }, () => this.draw()))
    else if (roll < (this.open.size > 5 ? 0.6 : 0.45) && this.open.size > 1)
      this.cancel(prng.pick([...this.open.keys()]))
    else if (roll < 0.7) this.requestProgress()
    else if (roll < 0.8) this.stall()
    else if (roll < 0.85) this.reconnect()
  }

  create(watches: readonly WatchRequest[]): void {
    const { socket } = this
    if (socket === null) {
      this.queued.push(...watches)
      return
    }
    const requests: object[] = []
    for (const { spec, start } of watches) {
      const filters = [...(spec.noPut ? ['NOPUT'] : []), ...(spec.noDelete ? ['NODELETE'] : [])]
      requests.push({
        create_request: {
          key: base64(spec.key),
          range_end: base64(spec.end),
          start_revision: String(start),
          filters,
          prev_kv: spec.prevKv,
          fragment: spec.fragment,
          progress_notify: spec.progress,
        },
      })
      const member = this.peer
      const record: WatchRecord = {
        spec,
        start,
        member,
        client: this.id,
        from: 0,
        upTo: 0,
        events: [],
        partial: [],
        compacted: null,
      }
      this.creating.push(record)
      this.log.push(record)
    }
    // Requests may share a message.
    if (this.prng.chance(0.5)) this.send(...requests)
    else for (const request of requests) this.send(request)
  }

  private send(...requests: object[]): void {
    this.socket?.send(encodeRequests(this.socket.options.encoding, requests))
  }

  cancel(id: string): void {
    this.canceling.add(id)
    this.send({ cancel_request: { watch_id: id } })
  }

  /** Cancels watches that start in the future, since they block the stream's progress responses. */
  cancelFuture(revision: number): void {
    for (const [id, record] of this.open)
      if (record.from > revision + 1 && !this.canceling.has(id)) this.cancel(id)
  }

  requestProgress(): void {
    this.send({ progress_request: {} })
  }

  private stall(): void {
    if (!this.reading) return
    this.hit('watch client stalled')
    this.reading = false
    const ms = this.prng.chance(0.15) ? this.prng.between(3000, 12_000) : this.prng.exponential(600)
    this.world.loop.after(ms, () => this.read())
  }

  private read(): void {
    this.reading = true
    this.socket?.pump()
  }

  private reconnect(): void {
    this.socket?.disconnect()
    this.disconnected()
  }

  // ---- connection ----

  private connect(before: SimNode | null): void {
    const usable = this.world.nodes.filter((n) => n.usable)
    const others = usable.filter((n) => n !== before)
    const nodes = others.length > 0 ? others : usable
    const acks = this.prng.chance(0.5)
    const options = {
      requireLeader: this.prng.chance(0.3),
      // Acknowledgments imply protobuf, because only the edge sends them and the edge's sockets
      // always use protobuf.
      encoding: acks || this.prng.chance(0.5) ? ('protobuf' as const) : ('json' as const),
      acks,
      credentials: { verified: this.world.root },
    }
    this.bytesRead = 0
    const node = this.prng.pick(nodes)
    const { sessions } = this.world
    this.socket = sessions?.isChosen()
      ? sessions.watch(node, options.requireLeader, this)
      : new SimSocket(node, options, this)
    const { queued } = this
    this.queued = []
    if (queued.length > 0) this.create(queued)
  }

  onClose(reason: string): void {
    this.trace('watch stream ended', reason)
    this.disconnected()
  }

  /** Reconnects to another member, and resumes each watch after its last complete revision. */
  private disconnected(): void {
    const before = this.socket?.node ?? null
    this.socket = null
    for (const [id, record] of this.open) {
      if (this.canceling.has(id)) continue
      this.hit('watch resumed')
      this.queued.push({ spec: record.spec, start: record.upTo + 1 })
    }
    for (const { spec, start } of this.creating) this.queued.push({ spec, start })
    this.open.clear()
    this.creating.length = 0
    this.canceling.clear()
    this.world.loop.after(200 + this.prng.exponential(500), () => this.connect(before))
  }

  private acknowledgeLater(): void {
    const { socket } = this
    if (this.acknowledging || socket === null || !socket.options.acks) return
    this.acknowledging = true
    this.world.loop.after(this.prng.exponential(10), () => {
      this.acknowledging = false
      if (this.socket !== socket) {
        this.acknowledgeLater()
        return
      }
      socket.send(String(this.bytesRead))
    })
  }

  // ---- responses ----

  onMessage(data: string | Uint8Array): void {
    this.bytesRead += data.length
    this.acknowledgeLater()
    for (const message of asJSON(data)) this.onResponse(message)
  }

  private onResponse(message: string): void {
    const { result, error } = JSON.parse(message) as {
      result?: WireResult
      error?: { message: string }
    }
    if (error !== undefined) this.onError(error.message)
    else if (result === undefined) this.fail(`received an empty message: ${message}`)
    else if (result.created) this.onCreated(result)
    else if (result.canceled) this.onCanceled(result)
    else if (result.events === undefined) this.onProgress(result)
    else this.onEvents(result)
  }

  private onError(message: string): void {
    const known = ERRORS.find(([expected]) => message.includes(expected))
    if (known === undefined) this.fail(`the stream ended with an unexpected error: ${message}`)
    if (known[1] !== null) this.hit(known[1])
  }

  private onCreated(result: WireResult): void {
    const record = this.creating.shift()
    const id = result.watch_id ?? '0'
    if (record === undefined) this.fail(`watch ${id} was created without a request`)
    if (result.canceled) this.fail(`a watch was rejected: ${result.cancel_reason}`)
    if (this.open.has(id)) this.fail(`watch ${id} was created while it was already open`)
    this.hit('watch created')
    record.from = record.start > 0 ? record.start : Number(result.header.revision ?? 0) + 1
    record.upTo = record.from - 1
    this.open.set(id, record)
    this.trace('watch created', id, record.from)
  }

  private onCanceled(result: WireResult): void {
    const id = result.watch_id ?? '0'
    const record = this.open.get(id)
    if (result.compact_revision === undefined) {
      // A lagging member may create a watch anonymously because it has not enabled auth yet. It
      // cancels that watch with a permission error after it enables auth.
      const wasAnonymous =
        this.world.authEnabled && result.cancel_reason === DENIED && record !== undefined
      if (!this.canceling.delete(id) && !wasAnonymous)
        this.fail(`watch ${id} was canceled without a request`)
      this.open.delete(id)
      if (wasAnonymous) this.create([{ spec: record.spec, start: record.upTo + 1 }])
      return
    }
    const compacted = Number(result.compact_revision)
    this.trace('watch compacted', id, compacted)
    if (record === undefined) this.fail(`watch ${id} was canceled as compacted, but is not open`)
    if (record.upTo + 1 >= compacted)
      this.fail(
        `watch ${id} was canceled as compacted at ${compacted}, but had received all events through ${record.upTo}`,
      )
    record.compacted = compacted
    this.open.delete(id)
    this.hit('watch canceled as compacted')
    if (this.canceling.has(id)) return
    // A compacted watch stays on its stream until the client cancels it.
    this.cancel(id)
    this.hit('watch gap after a compaction')
    this.create([{ spec: record.spec, start: compacted }])
  }

  private onProgress(result: WireResult): void {
    const id = result.watch_id ?? '0'
    const revision = Number(result.header.revision ?? 0)
    this.hit('watch progress received')
    this.trace('watch progress', id, revision)
    for (const [name, record] of id === ALL_WATCHES
      ? [...this.open]
      : [[id, this.recordOf(id)] as const]) {
      if (id !== ALL_WATCHES && !record.spec.progress)
        this.fail(`watch ${name} received a progress notification that it did not request`)
      if (revision < record.upTo || record.partial.length > 0)
        this.fail(
          `watch ${name} received progress at ${revision}, out of order with its events through ${record.upTo}`,
        )
      record.upTo = revision
    }
  }

  private onEvents(result: WireResult): void {
    const id = result.watch_id ?? '0'
    const record = this.recordOf(id)
    const events = (result.events ?? []).map(eventOf)
    let last = record.partial.at(-1)?.revision ?? 0
    this.trace('watch events', id, events.length)
    for (const { revision } of events) {
      if (revision <= record.upTo)
        this.fail(
          `watch ${id} received revision ${revision} after it was complete through ${record.upTo}`,
        )
      if (revision < last) this.fail(`watch ${id} received revision ${revision} after ${last}`)
      last = revision
    }
    if (events.length === 0 || last > Number(result.header.revision))
      this.fail(`watch ${id} received an invalid response: ${JSON.stringify(result)}`)
    record.partial.push(...events)
    if (result.fragment) {
      if (!record.spec.fragment)
        this.fail(`watch ${id} received a fragment that it did not request`)
      this.hit('watch response in fragments')
      return
    }
    for (const event of record.partial) {
      record.events.push(event)
      this.hit('watch event received')
    }
    record.partial = []
    record.upTo = last
  }

  private recordOf(id: string): WatchRecord {
    return this.open.get(id) ?? this.fail(`watch ${id} received a response, but is not open`)
  }

  private fail(problem: string): never {
    violated(`watcher ${this.id} at ${this.peer}: ${problem}`)
  }

  private hit(fault: Fault): void {
    this.world.faults.hit(fault)
  }

  private trace(label: string, ...parts: (string | number)[]): void {
    const { trace, loop } = this.world
    trace.event(loop.now, label, `watcher ${this.id}`, this.peer, ...parts)
  }
}

function eventOf(event: NonNullable<WireResult['events']>[number]): ReceivedEvent {
  const { kv } = event
  const decoded = kvOf(kv)
  const { key, mod } = decoded
  if (event.type !== 'DELETE')
    return { revision: mod, key, kv: decoded, prev: event.prev_kv ? kvOf(event.prev_kv) : null }
  if (Object.keys(kv).length !== 2)
    violated(`a delete event has more than a key and revision: ${JSON.stringify(event)}`)
  return { revision: mod, key, kv: null, prev: event.prev_kv ? kvOf(event.prev_kv) : null }
}

function kvOf(kv: WireKv): Kv {
  return {
    key: text(kv.key),
    value: text(kv.value),
    create: Number(kv.create_revision ?? 0),
    mod: Number(kv.mod_revision ?? 0),
    version: Number(kv.version ?? 0),
    lease: kv.lease ?? '0',
  }
}
