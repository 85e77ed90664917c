/**
 * Writes whose callers are waiting on this member. When an entry is applied here, it is matched to
 * its write by request ID, regardless of which member proposed it. Until then, the write may be
 * proposed again, marked as a retry.
 */

import type { Principal } from '../../auth/index.ts'
import { Errors } from '../../errors/index.ts'
import { REPROPOSE_TICKS } from '../../limits.ts'
import type { Store } from '../../mvcc/index.ts'
import type { Account, Random } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import { type LogIndex, logIndex, type RequestId } from '../../types.ts'
import { type EntryRequest, encodeEntry } from '../storage/log-entry.ts'
import type { WakeReason } from '../turn/awake-reason.ts'
import { isPastDeadline } from '../turn/caller-deadline.ts'
import { mintRequestId } from '../turn/ids.ts'
import type { Reply } from '../turn/reply.ts'
import type { Waits } from '../turn/waits.ts'

type Method = quorate.member.Method

export interface PendingWrite {
  readonly id: RequestId
  readonly method: Method
  readonly body: Uint8Array
  /** The user to record in the log entry. */
  readonly principal: Principal | null
  /** The account that is charged for the response. Absent for the member's own writes. */
  readonly account?: Account
  readonly request: EntryRequest
  /** The time to record in the log entry. Set for every write that can create a revision. */
  readonly time?: number
  readonly replies: Reply[]
  /** In milliseconds, on the member's clock. */
  deadline: number
  /** Whether the caller marked this as a retry, or this member has already proposed it. */
  retry: boolean
  /** All earlier attempts are after this log index. 0 means unknown. */
  since: LogIndex
  /**
   * True if no attempt of this write has been applied yet, and this member is certain to see any
   * attempt that is applied later. In that case `since` advances with the applied index. If the
   * entry is committed too late to be deduplicated, the write is proposed again instead of failing.
   */
  isTracked: boolean
  /** The timings of the first caller. */
  readonly waits?: Waits
  /**
   * The tick of the last proposal, or null if the write has to be proposed to the current leader.
   */
  proposedAt: number | null
}

/** An encoded entry. A local one comes with its write, so that it need not be decoded. */
export interface ProposedEntry {
  readonly data: Uint8Array
  readonly write?: Pick<PendingWrite, 'id' | 'principal' | 'request'>
}

/** Creates a write that the member issues itself, with a fresh request ID. */
export function internalWrite(
  random: Random,
  write: Pick<PendingWrite, 'method' | 'body' | 'request' | 'deadline'> & {
    readonly principal?: Principal
    readonly reply?: Reply
  },
): PendingWrite {
  const { method, body, request, deadline, principal = null, reply } = write
  const id = mintRequestId(random)
  const replies = reply === undefined ? [] : [reply]
  // Internal writes are idempotent and must never be dropped as too old, so they skip tracking.
  const first = { retry: false, since: logIndex(0), isTracked: false, proposedAt: null }
  return { id, method, body, principal, request, replies, deadline, ...first }
}

/** The pending writes. Memory reservations bound their number (see api/admission.ts). */
export class PendingWrites {
  readonly #pending = new Map<RequestId, PendingWrite>()
  /** The time of the last tick, in milliseconds. */
  #tickedAt = 0
  /** Whether any write has yet to be proposed to the current leader. */
  unproposed = false
  /** The number of client writes that this incarnation has received. */
  received = 0
  /** The number of writes that have timed out in this incarnation. */
  timedOut = 0

  get size(): number {
    return this.#pending.size
  }

  wakeReason(): WakeReason | null {
    return this.#pending.size > 0 ? 'write' : null
  }

  /**
   * Adds a client's write. Throws an EtcdError if a different request is pending with the same ID.
   */
  add(write: PendingWrite): void {
    const existing = this.#pending.get(write.id)
    if (existing !== undefined) {
      if (!isSameRequest(existing, write)) throw Errors.requestIdInUse()
      existing.replies.push(...write.replies)
      return
    }
    this.received++
    this.addInternal(write)
  }

  /**
   * Adds an internal write. These are never rejected, because leases must expire even under load,
   * so the caller has to bound their number.
   */
  addInternal(write: PendingWrite): void {
    this.#pending.set(write.id, write)
    this.unproposed = true
  }

  get(id: RequestId): PendingWrite | undefined {
    return this.#pending.get(id)
  }

  /** Removes and returns a write whose outcome is known. */
  take(id: RequestId): PendingWrite | undefined {
    const write = this.#pending.get(id)
    if (write === undefined) return undefined
    this.#pending.delete(id)
    return write
  }

  /**
   * Returns the entries to propose now, encoded in the cluster's format. Any that may have been
   * proposed before are marked as retries. `applied` is this member's applied index.
   */
  collect(tick: number, maxBytes: number, format: number, applied: LogIndex): ProposedEntry[] {
    const entries: ProposedEntry[] = []
    let bytes = 0
    this.unproposed = false
    for (const write of this.#pending.values()) {
      if (write.proposedAt !== null) continue
      if (entries.length > 0 && bytes + write.body.length > maxBytes) {
        this.unproposed = true
        break
      }
      if (write.isTracked && applied > write.since) write.since = applied
      entries.push({ data: encodeEntry(write, write, format), write })
      bytes += write.body.length
      write.proposedAt = tick
      write.retry = true
    }
    return entries
  }

  /** Marks all writes for proposal again, since a leader change may have lost them. */
  proposeAgain(): void {
    for (const write of this.#pending.values()) write.proposedAt = null
    this.unproposed = this.#pending.size > 0
  }

  /**
   * Handles a snapshot that has replaced log entries. If the snapshot does not show whether a write
   * was among those entries, the write fails with a timeout, as in etcd. Unlike etcd, we fail it
   * immediately, because another member may have the result.
   */
  onSnapshot(store: Pick<Store, 'recent' | 'canDeduplicate'>): void {
    for (const write of this.#pending.values()) {
      if (!write.isTracked) continue
      if (store.recent(write.id) !== null) write.isTracked = false
      else if (!store.canDeduplicate(write.since)) this.#timeOut(write)
    }
  }

  #timeOut(write: PendingWrite): void {
    this.take(write.id)
    this.timedOut++
    const timeout = Errors.timeout().fields
    for (const reply of write.replies) reply({ ...timeout, unknown: write.retry })
  }

  /**
   * Fails writes that are past their deadline, and marks overdue proposals for a retry. If
   * `working` is true, a long entry is being applied and is blocking all writes. Both the deadlines
   * and the retry timers are paused during that time.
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
      if (isPastDeadline(write.deadline, now)) this.#timeOut(write)
      else if (write.proposedAt !== null && tick - write.proposedAt >= REPROPOSE_TICKS) {
        write.proposedAt = null
        this.unproposed = true
      }
    }
  }
}

/**
 * Reports whether two writes may share a response. Request IDs should already guarantee this (see
 * api/request-id.ts), but a collision must not leak another user's response.
 */
function isSameRequest(a: PendingWrite, b: PendingWrite): boolean {
  return (
    a.method === b.method &&
    a.principal?.user === b.principal?.user &&
    loginUser(a) === loginUser(b)
  )
}

/** Returns the user name if the write is a login, and null otherwise. */
function loginUser({ request }: PendingWrite): string | null {
  return request.kind === 'auth' && request.op.kind === 'authenticate' ? request.op.name : null
}
