/**
 * A watch client. It keeps one stream to a member, fails over when the stream ends, and resumes
 * after the last revision that it received.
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
export interface ToldEvent {
  readonly revision: number
  readonly key: string
  /** Null for a delete. */
  readonly kv: Kv | null
  readonly prev: Kv | null
}

/** One watch on one stream, and everything that it received. */
export interface Told {
  readonly spec: WatchSpec
  /** The requested start revision, or 0 to start after the current one. */
  readonly start: number
  readonly member: string
  readonly client: number
  /** The first revision that the watch must receive, or 0 until it is created. */
  from: number
  /** The watch has received all of its events through this revision. */
  upTo: number
  readonly events: ToldEvent[]
  /** The events of a fragmented response whose last fragment has not arrived. */
  partial: ToldEvent[]
  /** The compacted revision, if the watch was canceled because of compaction. */
  compacted: number | null
}

interface Wanted {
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

/** The error messages with which a member may end a stream, and the fault that each counts as. */
const ERRORS: readonly (readonly [message: string, fault: Fault | null])[] = [
  ['etcdserver: no leader', 'watch cut without a leader'],
  ['the client stopped reading events', 'watch cut as stalled'],
  ['being restored from a snapshot', 'watch refused during a restore'],
  ['it does not belong to a cluster yet', null],
  ['this member is still catching up with the leader', null],
  ['server stopped', 'watch refused by a removed member'],
]
const ALL_WATCHES = '-1'
const base64 = (text: string): string => Buffer.from(text, 'latin1').toString('base64')
const text = (encoded: string | undefined): string =>
  Buffer.from(encoded ?? '', 'base64').toString('latin1')

export class WatchClient implements SocketClient {
  readonly id: number
  reading = true
  /** Once set, the client takes no random actions and only stays connected. */
  private calm = false
  private readonly world: ClientWorld
  private readonly prng: Prng
  private readonly log: Told[]
  private readonly draw: () => Wanted
  private readonly thinkMs: number
  private socket: SimSocket | SessionWatchStream | null = null
  private readonly open = new Map<string, Told>()
  private readonly creating: Told[] = []
  private readonly cancelling = new Set<string>()
  /** The watches to create on the next stream. */
  private wanted: Wanted[] = []
  private taken = 0
  private acknowledging = false

  constructor(
    id: number,
    world: ClientWorld,
    prng: Prng,
    options: { readonly log: Told[]; readonly draw: () => Wanted; readonly thinkMs: number },
  ) {
    this.id = id
    this.world = world
    this.prng = prng
    this.log = options.log
    this.draw = options.draw
    this.thinkMs = options.thinkMs
  }

  start(): void {
    this.wanted.push(this.draw())
    this.connect(null)
    this.actLater()
  }

  /** Stops the random actions and resumes reading. */
  stop(): void {
    this.calm = true
    this.read()
  }

  /** The open watches. */
  get watches(): Iterable<Told> {
    return this.open.values()
  }

  /** Whether the client is connected and has no pending create or cancel requests. */
  get settled(): boolean {
    return (
      this.socket !== null && this.creating.length + this.wanted.length + this.cancelling.size === 0
    )
  }

  get isInSession(): boolean {
    return this.socket?.node === null
  }

  /** The other end of the stream, or empty if the client is disconnected. */
  private get peer(): string {
    return this.isInSession ? 'the edge' : (this.socket?.node?.object ?? '')
  }

  get where(): string {
    const { creating, wanted, cancelling, open } = this
    const at = [...open.values()].map((told) => told.upTo)
    const waits = `creating ${creating.length}, queued ${wanted.length}, canceling ${cancelling.size}`
    return `watcher ${this.id} at ${this.peer || 'no member'}: ${waits}, open up to ${at.join(' ')}`
  }

  // ---- actions ----

  private actLater(): void {
    this.world.loop.after(this.prng.exponential(this.thinkMs), () => {
      if (this.calm) return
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
    else if (roll < 0.7) this.askProgress()
    else if (roll < 0.8) this.stall()
    else if (roll < 0.85) this.reconnect()
  }

  create(wanted: readonly Wanted[]): void {
    const { socket } = this
    if (socket === null) {
      this.wanted.push(...wanted)
      return
    }
    const requests: object[] = []
    for (const { spec, start } of wanted) {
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
      const told: Told = {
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
      this.creating.push(told)
      this.log.push(told)
    }
    // Requests may share a message.
    if (this.prng.chance(0.5)) this.send(...requests)
    else for (const request of requests) this.send(request)
  }

  private send(...requests: object[]): void {
    this.socket?.send(encodeRequests(this.socket.options.encoding, requests))
  }

  cancel(id: string): void {
    this.cancelling.add(id)
    this.send({ cancel_request: { watch_id: id } })
  }

  /** Cancels watches that start in the future, since they block the stream's progress responses. */
  cancelFuture(revision: number): void {
    for (const [id, told] of this.open)
      if (told.from > revision + 1 && !this.cancelling.has(id)) this.cancel(id)
  }

  askProgress(): void {
    this.send({ progress_request: {} })
  }

  private stall(): void {
    if (!this.reading) return
    this.hit('client of watches stalled')
    this.reading = false
    const ms = this.prng.chance(0.15) ? this.prng.between(3000, 12_000) : this.prng.exponential(600)
    this.world.loop.after(ms, () => this.read())
  }

  private read(): void {
    this.reading = true
    this.socket?.pump()
  }

  private reconnect(): void {
    this.socket?.leave()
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
      // Only the edge sends acknowledgments, and its sockets carry protobuf.
      encoding: acks || this.prng.chance(0.5) ? ('protobuf' as const) : ('json' as const),
      acks,
      who: { verified: this.world.root },
    }
    this.taken = 0
    const node = this.prng.pick(nodes)
    const { sessions } = this.world
    this.socket = sessions?.isChosen()
      ? sessions.watch(node, options.requireLeader, this)
      : new SimSocket(node, options, this)
    const { wanted } = this
    this.wanted = []
    if (wanted.length > 0) this.create(wanted)
  }

  over(why: string): void {
    this.trace('watch stream ended', why)
    this.disconnected()
  }

  /** Reconnects to another member, and resumes each watch after its last complete revision. */
  private disconnected(): void {
    const before = this.socket?.node ?? null
    this.socket = null
    for (const [id, told] of this.open) {
      if (this.cancelling.has(id)) continue
      this.hit('watch resumed')
      this.wanted.push({ spec: told.spec, start: told.upTo + 1 })
    }
    for (const { spec, start } of this.creating) this.wanted.push({ spec, start })
    this.open.clear()
    this.creating.length = 0
    this.cancelling.clear()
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
      socket.send(String(this.taken))
    })
  }

  // ---- responses ----

  heard(data: string | Uint8Array): void {
    this.taken += data.length
    this.acknowledgeLater()
    for (const message of asJSON(data)) this.heardResponse(message)
  }

  private heardResponse(message: string): void {
    const { result, error } = JSON.parse(message) as {
      result?: WireResult
      error?: { message: string }
    }
    if (error !== undefined) this.failed(error.message)
    else if (result === undefined) this.wrong(`received an empty message: ${message}`)
    else if (result.created) this.created(result)
    else if (result.canceled) this.canceled(result)
    else if (result.events === undefined) this.progressed(result)
    else this.told(result)
  }

  private failed(message: string): void {
    const known = ERRORS.find(([words]) => message.includes(words))
    if (known === undefined) this.wrong(`the stream ended with an unexpected error: ${message}`)
    if (known[1] !== null) this.hit(known[1])
  }

  private created(result: WireResult): void {
    const told = this.creating.shift()
    const id = result.watch_id ?? '0'
    if (told === undefined) this.wrong(`watch ${id} was created without a request`)
    if (result.canceled) this.wrong(`a watch was rejected: ${result.cancel_reason}`)
    if (this.open.has(id)) this.wrong(`watch ${id} was created while it was already open`)
    this.hit('watch made anew')
    told.from = told.start > 0 ? told.start : Number(result.header.revision ?? 0) + 1
    told.upTo = told.from - 1
    this.open.set(id, told)
    this.trace('watch created', id, told.from)
  }

  private canceled(result: WireResult): void {
    const id = result.watch_id ?? '0'
    const told = this.open.get(id)
    if (result.compact_revision === undefined) {
      // A watch is denied later if a member created it anonymously before applying the auth switch.
      const unnamed =
        this.world.authEnabled && result.cancel_reason === DENIED && told !== undefined
      if (!this.cancelling.delete(id) && !unnamed)
        this.wrong(`watch ${id} was canceled without a request`)
      this.open.delete(id)
      if (unnamed) this.create([{ spec: told.spec, start: told.upTo + 1 }])
      return
    }
    const compacted = Number(result.compact_revision)
    this.trace('watch compacted', id, compacted)
    if (told === undefined) this.wrong(`watch ${id} was canceled as compacted, but is not open`)
    if (told.upTo + 1 >= compacted)
      this.wrong(
        `watch ${id} was canceled as compacted at ${compacted}, but had received all events through ${told.upTo}`,
      )
    told.compacted = compacted
    this.open.delete(id)
    this.hit('watch cancelled as compacted')
    if (this.cancelling.has(id)) return
    // A compacted watch stays on its stream until the client cancels it.
    this.cancel(id)
    this.hit('watch gap after a compaction')
    this.create([{ spec: told.spec, start: compacted }])
  }

  private progressed(result: WireResult): void {
    const id = result.watch_id ?? '0'
    const revision = Number(result.header.revision ?? 0)
    this.hit('watch progress heard')
    this.trace('watch progress', id, revision)
    for (const [name, told] of id === ALL_WATCHES ? [...this.open] : [[id, this.at(id)] as const]) {
      if (id !== ALL_WATCHES && !told.spec.progress)
        this.wrong(`watch ${name} received a progress notification that it did not request`)
      if (revision < told.upTo || told.partial.length > 0)
        this.wrong(
          `watch ${name} received progress at ${revision}, out of order with its events through ${told.upTo}`,
        )
      told.upTo = revision
    }
  }

  private told(result: WireResult): void {
    const id = result.watch_id ?? '0'
    const told = this.at(id)
    const events = (result.events ?? []).map(eventOf)
    let last = told.partial.at(-1)?.revision ?? 0
    this.trace('watch events', id, events.length)
    for (const { revision } of events) {
      if (revision <= told.upTo)
        this.wrong(
          `watch ${id} received revision ${revision} after it was complete through ${told.upTo}`,
        )
      if (revision < last) this.wrong(`watch ${id} received revision ${revision} after ${last}`)
      last = revision
    }
    if (events.length === 0 || last > Number(result.header.revision))
      this.wrong(`watch ${id} received an invalid response: ${JSON.stringify(result)}`)
    told.partial.push(...events)
    if (result.fragment) {
      if (!told.spec.fragment) this.wrong(`watch ${id} received a fragment that it did not request`)
      this.hit('watch response in fragments')
      return
    }
    for (const event of told.partial) {
      told.events.push(event)
      this.hit('watch event heard')
    }
    told.partial = []
    told.upTo = last
  }

  private at(id: string): Told {
    return this.open.get(id) ?? this.wrong(`watch ${id} received a response, but is not open`)
  }

  private wrong(what: string): never {
    violated(`watcher ${this.id} at ${this.peer}: ${what}`)
  }

  private hit(fault: Fault): void {
    this.world.faults.hit(fault)
  }

  private trace(what: string, ...parts: (string | number)[]): void {
    const { trace, loop } = this.world
    trace.event(loop.now, what, `watcher ${this.id}`, this.peer, ...parts)
  }
}

function eventOf(event: NonNullable<WireResult['events']>[number]): ToldEvent {
  const { kv } = event
  const told = kvOf(kv)
  const { key, mod } = told
  if (event.type !== 'DELETE')
    return { revision: mod, key, kv: told, prev: event.prev_kv ? kvOf(event.prev_kv) : null }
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
