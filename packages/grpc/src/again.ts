/**
 * What is needed to go on with a client's stream in another session, so that the client hears
 * nothing of the change: which requests are to be made again.
 */
import { Writer } from 'protobufjs/minimal.js'
import { type CreateRequest, decodeWatchRequest, encodeWatchRequest } from './watch-request.ts'
import { Fields } from './wire.ts'

/** The requests for the next session. */
export interface Next {
  readonly requests: readonly Uint8Array[]
  /** Beside the first: where to go on (session.proto, Call.told). */
  readonly told?: Uint8Array
}

export interface Again {
  /** Takes a client's request, and returns what to send. Throws if it is malformed. */
  readonly onRequest: (message: Uint8Array) => Uint8Array
  /** An answer has come: what the client is to be told; null: it has had that before. */
  readonly onAnswer: (message: Uint8Array) => Uint8Array | null
  /** The session is gone; null: the client has to begin anew. */
  readonly next: () => Next | null
  /** The session ends soon: what to ask in it, to know where to go on. */
  readonly onDrain?: () => Uint8Array
  /** That was answered: the stream may go on elsewhere at once. */
  readonly isReady?: boolean
}

/** LeaseKeepAliveRequest.ID, LeaseKeepAliveResponse.ID. */
const REQUEST_LEASE = 1
const RESPONSE_LEASE = 2

/** Guards which leases' keepalives have no answer yet. */
export class KeepAlivesAgain implements Again {
  readonly #open = new Map<bigint, Uint8Array>()

  onRequest(message: Uint8Array): Uint8Array {
    const lease = new Fields(message).number(REQUEST_LEASE)
    // Never empty, also for lease 0: the cluster ignores an empty request.
    const request = Writer.create()
      .uint32(REQUEST_LEASE << 3)
      .int64(String(lease))
      .finish()
    this.#open.set(lease, request)
    return request
  }

  onAnswer(message: Uint8Array): Uint8Array {
    this.#open.delete(new Fields(message).number(RESPONSE_LEASE))
    return message
  }

  next(): Next {
    return { requests: [...this.#open.values()] }
  }
}

/** Fields of LeaderResponse. */
const LEADER_KV = 2

/** Guards what the observer of an election has heard last. */
export class ObserveAgain implements Again {
  #request: Uint8Array = new Uint8Array(0)
  #told: Uint8Array | null = null

  onRequest(message: Uint8Array): Uint8Array {
    this.#request = message
    return message
  }

  onAnswer(message: Uint8Array): Uint8Array {
    const kv = new Fields(message).bytes(LEADER_KV)
    if (kv !== undefined) this.#told = kv
    return message
  }

  next(): Next {
    return { requests: [this.#request], ...(this.#told !== null && { told: this.#told }) }
  }
}

/** Fields of WatchResponse, Event and KeyValue. */
const HEADER = 1
const HEADER_REVISION = 3
const WATCH_ID = 2
const CREATED = 3
const CANCELED = 4
const FRAGMENT = 7
const EVENTS = 11
const EVENT_KV = 2
const MOD_REVISION = 3
/** Stands for all watches of the stream. */
const ALL = -1n

interface Watch {
  readonly id: bigint
  readonly create: CreateRequest
  /** The revision from which on its client has heard nothing. */
  next: bigint
}

/** A WatchRequest that has not been answered; `known`: its client has had the answer before. */
interface Creating {
  readonly create: CreateRequest
  readonly known: Watch | null
}

/** Guards how far the client of each watch has heard. */
export class WatchesAgain implements Again {
  readonly #watches = new Map<bigint, Watch>()
  /** In the order in which they are answered. */
  #creating: Creating[] = []
  readonly #canceling = new Set<bigint>()
  /** A part of a revision has come, and what follows would be told twice. */
  #isAmid = false
  #isAsking = false
  isReady = false

  onRequest(message: Uint8Array): Uint8Array {
    const request = decodeWatchRequest(message)
    if (request.kind === 'create') this.#creating.push({ create: request, known: null })
    // Of one that is gone already nothing more is said, and its id may be another's one day.
    if (request.kind === 'cancel' && this.#isOpen(request.id)) this.#canceling.add(request.id)
    return encodeWatchRequest(request)
  }

  #isOpen(id: bigint): boolean {
    return this.#watches.has(id) || this.#creating.some(({ create }) => create.id === id)
  }

  /**
   * A watch that has heard nothing for long would begin again at a revision that may be compacted
   * by now, though its client has missed nothing.
   */
  onDrain(): Uint8Array {
    this.#isAsking = true
    return encodeWatchRequest({ kind: 'progress' })
  }

  onAnswer(message: Uint8Array): Uint8Array | null {
    const answer = new Fields(message)
    const id = answer.number(WATCH_ID)
    const revision = answer.message(HEADER).number(HEADER_REVISION)
    const isCanceled = answer.number(CANCELED) !== 0n
    this.#isAmid = answer.number(FRAGMENT) !== 0n
    if (answer.number(CREATED) !== 0n) {
      const creating = this.#creating.shift()
      const known = creating?.known ?? null
      if (isCanceled) return known === null ? message : canceled(message, known.id)
      if (creating !== undefined)
        this.#watches.set(id, known ?? begun(id, creating.create, revision))
      return known === null ? message : null
    }
    const event = answer.bytes(EVENTS)
    if (id === ALL && this.#isAsking) {
      this.#heard(ALL, revision)
      this.#isAsking = false
      this.isReady = true
      return null
    }
    if (isCanceled) {
      this.#watches.delete(id)
      this.#canceling.delete(id)
    } else if (event === undefined) this.#heard(id, revision)
    else this.#heard(id, new Fields(event).message(EVENT_KV).number(MOD_REVISION))
    return message
  }

  #heard(id: bigint, revision: bigint): void {
    const watches = id === ALL ? this.#watches.values() : [this.#watches.get(id)]
    for (const watch of watches)
      if (watch !== undefined && watch.next <= revision) watch.next = revision + 1n
  }

  next(): Next | null {
    if (this.#isAmid) return null
    this.#isAsking = false
    this.isReady = false
    for (const { known } of this.#creating) if (known !== null) this.#watches.set(known.id, known)
    // Id 0 can't be asked for, only given to the first that asks for none.
    const watches = [...this.#watches.values()].sort(
      (a, b) => Number(b.id === 0n) - Number(a.id === 0n),
    )
    this.#watches.clear()
    this.#creating = [
      ...watches.map((known) => ({ create: rest(known), known })),
      ...this.#creating.filter(({ known }) => known === null),
    ]
    const creates = this.#creating.map(({ create }) => encodeWatchRequest(create))
    const cancels = [...this.#canceling].map((id) => encodeWatchRequest({ kind: 'cancel', id }))
    return { requests: [...creates, ...cancels] }
  }
}

/** A watch that was created at this revision. */
function begun(id: bigint, create: CreateRequest, revision: bigint): Watch {
  const { startRevision } = create
  return { id, create, next: startRevision > 0n ? startRevision : revision + 1n }
}

/** The same watch from where its client has heard all. */
function rest({ id, create, next }: Watch): CreateRequest {
  return { ...create, id, startRevision: next }
}

/** A watch can't be created again: for its client it was canceled. */
function canceled(message: Uint8Array, id: bigint): Uint8Array {
  // The last value of a field counts.
  const writer = Writer.create().raw(message)
  return writer
    .uint32(WATCH_ID << 3)
    .int64(String(id))
    .uint32(CREATED << 3)
    .bool(false)
    .finish()
}
