/**
 * Writes whose callers wait here. A write is found again by its request id when its entry is
 * applied on this member, whichever member proposed it. Until then it may be proposed again, marked
 * as a second try.
 */
import type { Principal } from '../../auth/index.ts'
import { Errors } from '../../errors.ts'
import { REPROPOSE_TICKS } from '../../limits.ts'
import type { Store } from '../../mvcc/index.ts'
import type { Random } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import { type LogIndex, logIndex, type RequestId } from '../../types.ts'
import { type EntryRequest, encodeEntry } from '../storage/log-entry.ts'
import type { Reply } from '../turn/answer.ts'
import type { WakeReason } from '../turn/awake-reason.ts'
import { isOver } from '../turn/caller-deadline.ts'
import { mintRequestId } from '../turn/ids.ts'
import type { Waits } from '../turn/waits.ts'

type Method = quorate.member.Method

export interface PendingWrite {
  readonly id: RequestId
  readonly method: Method
  readonly body: Uint8Array
  /** The user that the entry names. */
  readonly who: Principal | null
  readonly request: EntryRequest
  readonly replies: Reply[]
  /** On the member's clock, milliseconds. */
  deadline: number
  /** The caller says that this is another try, or the write has left this member before. */
  retry: boolean
  /** No earlier try is at this log index or before it; 0: not known. */
  since: LogIndex
  /**
   * No try is among the entries that this member has applied, and it would see one among the next.
   * So `since` follows the applied index, and an entry that comes too late is only proposed again.
   */
  isTracked: boolean
  /** What its first caller waits for. */
  readonly waits?: Waits
  /** Tick of the last proposal; null: not proposed since the leader is known. */
  proposedAt: number | null
}

/** A write that a member makes by itself, under an id of its own. */
export function ownWrite(
  random: Random,
  write: Pick<PendingWrite, 'method' | 'body' | 'request' | 'deadline'> & {
    readonly who?: Principal
    readonly reply?: Reply
  },
): PendingWrite {
  const { method, body, request, deadline, who = null, reply } = write
  const id = mintRequestId(random)
  const replies = reply === undefined ? [] : [reply]
  // The same done twice by the member itself does no harm, and it must not be given up.
  const first = { retry: false, since: logIndex(0), isTracked: false, proposedAt: null }
  return { id, method, body, who, request, replies, deadline, ...first }
}

/** The waiting writes. The reservations of their calls bound them (member/api/admission.ts). */
export class PendingWrites {
  readonly #pending = new Map<RequestId, PendingWrite>()
  /** When the last tick was, in milliseconds. */
  #tickedAt = 0
  /** Some write has not been proposed to the present leader. */
  unproposed = false
  /** Writes that callers asked of this member, in this life. */
  asked = 0
  /** Writes that were answered with a timeout, in this life. */
  timedOut = 0

  get size(): number {
    return this.#pending.size
  }

  wakeReason(): WakeReason | null {
    return this.#pending.size > 0 ? 'write' : null
  }

  /** @throws EtcdError another request waits under this id */
  add(write: PendingWrite): void {
    const known = this.#pending.get(write.id)
    if (known !== undefined) {
      if (!isSameRequest(known, write)) throw Errors.requestIdInUse()
      known.replies.push(...write.replies)
      return
    }
    this.asked++
    this.addOwn(write)
  }

  /**
   * Adds a write of the member itself. It is never refused, since leases end under load too: the
   * caller has to bound the number of such writes.
   */
  addOwn(write: PendingWrite): void {
    this.#pending.set(write.id, write)
    this.unproposed = true
  }

  get(id: RequestId): PendingWrite | undefined {
    return this.#pending.get(id)
  }

  /** The write's outcome is known: it waits no longer. */
  take(id: RequestId): PendingWrite | undefined {
    const write = this.#pending.get(id)
    if (write === undefined) return undefined
    this.#pending.delete(id)
    return write
  }

  /**
   * Entries to propose now, in the cluster's format. An entry that may have been proposed before is
   * marked. `applied`: this member's applied index.
   */
  collect(tick: number, maxBytes: number, format: number, applied: LogIndex): Uint8Array[] {
    const entries: Uint8Array[] = []
    let bytes = 0
    this.unproposed = false
    for (const write of this.#pending.values()) {
      if (write.proposedAt !== null) continue
      if (entries.length > 0 && bytes + write.body.length > maxBytes) {
        this.unproposed = true
        break
      }
      if (write.isTracked && applied > write.since) write.since = applied
      entries.push(encodeEntry(write, write, format))
      bytes += write.body.length
      write.proposedAt = tick
      write.retry = true
    }
    return entries
  }

  /** Another member leads, or none: whatever was proposed may be lost. */
  proposeAgain(): void {
    for (const write of this.#pending.values()) write.proposedAt = null
    this.unproposed = this.#pending.size > 0
  }

  /**
   * A snapshot has taken the place of entries. Where it does not say whether a write was among
   * them, the write times out, as in etcd, but at once: another member may know.
   */
  onSnapshot(store: Pick<Store, 'recent' | 'remembers'>): void {
    for (const write of this.#pending.values()) {
      if (!write.isTracked) continue
      if (store.recent(write.id) !== null) write.isTracked = false
      else if (!store.remembers(write.since)) this.#timeOut(write)
    }
  }

  #timeOut(write: PendingWrite): void {
    this.take(write.id)
    this.timedOut++
    const timeout = Errors.timeout().fields
    for (const reply of write.replies) reply({ ...timeout, unknown: write.retry })
  }

  /**
   * Answers the writes whose time is up. A write that was proposed too long ago is taken for lost,
   * and is proposed again. `working`: a long entry is being applied here. Then no write times out
   * and none is proposed again: all writes wait behind the entry.
   */
  expire(now: number, tick: number, working: boolean): void {
    const sinceLast = this.#tickedAt === 0 ? 0 : now - this.#tickedAt
    this.#tickedAt = now
    if (working) {
      for (const write of this.#pending.values()) {
        write.deadline += sinceLast
        if (write.proposedAt !== null) write.proposedAt++
        for (const reply of write.replies) reply.working?.()
      }
      return
    }
    for (const write of this.#pending.values()) {
      if (isOver(write.deadline, now)) this.#timeOut(write)
      else if (write.proposedAt !== null && tick - write.proposedAt >= REPROPOSE_TICKS) {
        write.proposedAt = null
        this.unproposed = true
      }
    }
  }
}

/**
 * Whether the caller of one write may get the answer to the other. Request ids ensure that
 * (member/api/request-id.ts); what they leave to chance must not open anything.
 */
function isSameRequest(a: PendingWrite, b: PendingWrite): boolean {
  return a.method === b.method && a.who?.user === b.who?.user && loginOf(a) === loginOf(b)
}

/** The user whose token is asked for; null: no token is. */
function loginOf({ request }: PendingWrite): string | null {
  return request.kind === 'auth' && request.op.kind === 'authenticate' ? request.op.name : null
}
