/**
 * Enforces the storage quota. The check runs before a write is proposed, because every member must
 * apply a committed entry the same way.
 *
 * The platform's limit may be lower than the quota. The turn that reaches it aborts, and the next
 * incarnation releases the reserve (storage/reserve.ts) and raises the same NOSPACE alarm.
 */
import { Errors, type EtcdError } from '../../errors/index.ts'
import { AlarmType } from '../../etcd/maintenance.ts'
import {
  DEFAULT_QUOTA_BYTES,
  QUOTA_REFRESH_BYTES,
  QUOTA_REFRESH_MS,
  RESERVE_ROW_BYTES,
} from '../../limits.ts'
import { Result, type Store, type WriteRequest } from '../../mvcc/index.ts'
import type { Ports } from '../../ports.ts'
import type { Entry } from '../../raft/index.ts'
import { type MemberId, NO_MEMBER, type RequestId, type Revision } from '../../types.ts'
import { estimateCost } from '../apply/cost.ts'
import type { Flags } from '../apply/flags.ts'
import type { EntryRequest } from '../storage/log-entry.ts'
import { Reserve } from '../storage/reserve.ts'
import { errorResponse, type Reply } from '../turn/reply.ts'
import type { PendingWrites } from './pending-writes.ts'
import { raiseAlarm } from './raise-alarm.ts'

/** The reserve is resized after this fraction of a row's size has been committed. */
const RESIZE_AFTER_ROWS = 1 / 4
/**
 * After more aborts than this, the alarm itself may not fit. The member then stops raising it
 * unasked, so that it can at least start and serve snapshots.
 */
const MAX_ALARM_ABORTS = 2
/**
 * SQLite's size counts whole pages, even nearly empty ones, so the quota tolerates one page more.
 * Otherwise the 13 pages of an empty database would fill the quota of etcd's `TestAlarm`.
 */
const PAGE_BYTES = 4096

type QuotaPorts = Pick<Ports, 'sql' | 'clock' | 'random' | 'host' | 'crashes'>

/** The parts of the engine that the quota check needs. */
export interface QuotaHost {
  readonly identity: { readonly id: MemberId }
  readonly flags: Pick<Flags, 'alarms' | 'has' | 'checkAlarms'>
  readonly store: Pick<Store, 'hasTwoStates' | 'restoring' | 'recent' | 'compactRevision'>
  readonly physical: {
    wait(waiter: { revision: Revision; done: () => void; working: undefined }): void
  }
  readonly leader: MemberId
  runTurnSoon(): void
  readonly writes: PendingWrites
}

/** Estimates the database size as the last measured size plus the writes admitted since. */
export class Quota {
  readonly bytes: number
  readonly #host: QuotaHost
  readonly #ports: QuotaPorts
  readonly #reserve: Reserve
  /** The size of the entries committed since the reserve was last resized. */
  #committed = 0
  /** The first commit of an incarnation resizes it, because the earlier count is lost. */
  #resizeAfter = 1
  /** The state at the end of the last turn. `alarm` takes precedence over `full`. */
  #state: 'ok' | 'full' | 'alarm' = 'ok'
  #awaitsCompaction = false
  #size = 0
  #measuredAt = Number.NEGATIVE_INFINITY
  #admitted = 0
  #pendingAlarm: RequestId | null = null

  constructor(host: QuotaHost, ports: QuotaPorts, bytes: number) {
    this.#host = host
    this.#ports = ports
    this.bytes = bytes
    this.#reserve = new Reserve(ports.sql)
  }

  /** The size of the database without the reserve, in bytes. */
  get dataBytes(): number {
    return this.#reserve.dataBytes
  }

  /** Whether the platform has rejected a write and this member has not raised NOSPACE since. */
  get isFull(): boolean {
    return this.#ports.crashes.full > 0
  }

  /** Releases the reserve if the database is full. Must be the incarnation's first write. */
  releaseIfFull(): void {
    if (!this.isFull) return
    this.#ports.host.log('error', 'database full', { releasedBytes: this.#reserve.release() })
    this.#reportFull()
  }

  #reportFull(): void {
    const { store, writes } = this.#host
    if (this.#ports.crashes.full > MAX_ALARM_ABORTS || store.restoring) return
    if (this.#pendingAlarm !== null && writes.get(this.#pendingAlarm) !== undefined) return
    // Propose it even if it is active, because the log may hold a disarm that is not applied yet.
    this.#proposeAlarm(() => {})
    this.#host.runTurnSoon()
  }

  onCommitted(entries: readonly Entry[]): void {
    for (const { data } of entries) this.#committed += data.length
  }

  /**
   * Runs at the end of a turn, and keeps the reserve in step with the data. After NOSPACE has been
   * disarmed, it rebuilds the reserve. If that does not fit, the alarm is raised again.
   */
  endTurn(): void {
    const { flags, leader } = this.#host
    const { crashes } = this.#ports
    const previous = this.#state
    const hasAlarm = flags.has(AlarmType.NoSpace)
    // A member that has stopped raising the alarm has no other way to leave the full state.
    if (previous === 'alarm' && !hasAlarm && crashes.full > MAX_ALARM_ABORTS) crashes.full = 0
    if (this.isFull && leader !== NO_MEMBER) this.#reportFull()
    this.#state = hasAlarm ? 'alarm' : this.isFull ? 'full' : 'ok'
    if (this.#state !== 'ok') return
    if (previous !== 'ok' && this.#reserve.exists) this.#rebuildAfterCompaction()
    else if (this.#committed >= this.#resizeAfter && !this.#awaitsCompaction) this.#resize()
  }

  /**
   * The space for the reserve may still be held by compacted rows. The rebuild also needs a turn of
   * its own, so that the disarm is not rolled back if the reserve does not fit.
   */
  #rebuildAfterCompaction(): void {
    const { physical, store } = this.#host
    const done = (): void => {
      this.#awaitsCompaction = false
      this.#resizeAfter = 0
      this.#host.runTurnSoon()
    }
    this.#awaitsCompaction = true
    physical.wait({ revision: store.compactRevision, done, working: undefined })
  }

  #resize(): void {
    // During a snapshot the database temporarily holds two states.
    if (this.#host.store.hasTwoStates) return
    const isGrowing = this.#reserve.resize()
    this.#committed = 0
    this.#resizeAfter = isGrowing ? 0 : RESIZE_AFTER_ROWS * RESERVE_ROW_BYTES
    if (isGrowing) this.#host.runTurnSoon()
  }

  /**
   * Returns the error for a new write that NOSPACE would reject at apply time, or null. Such writes
   * must stay out of the log, where they would use up the space that a full member has released.
   */
  alarmError(id: RequestId, request: WriteRequest): EtcdError | null {
    const { flags, store } = this.#host
    if (flags.checkAlarms(request) !== Result.NoSpace || !this.#reserve.exists) return null
    return store.recent(id) === null ? Errors.noSpace() : null
  }

  /**
   * Returns true if the request would exceed the quota. In that case it raises the NOSPACE alarm,
   * and passes the error to `reply` once the alarm has been applied or has failed.
   */
  rejectIfFull(request: EntryRequest, reply: Reply): boolean {
    const cost = estimateCost(request)
    if (cost === 0 || (!this.isFull && this.#admit(cost))) return false
    this.#raiseAlarm(() => reply(errorResponse(Errors.noSpace())))
    return true
  }

  #admit(cost: number): boolean {
    if (this.bytes < 0) return true
    this.#refreshSize()
    if (this.#size + this.#admitted + cost >= this.bytes) return false
    this.#admitted += cost
    return true
  }

  #refreshSize(): void {
    // During a snapshot the database temporarily holds two states, so keep the previous size.
    if (this.#host.store.hasTwoStates) return
    const now = this.#ports.clock.now()
    const age = now - this.#measuredAt
    if (age >= 0 && age < QUOTA_REFRESH_MS && this.#admitted < QUOTA_REFRESH_BYTES) return
    this.#size = this.dataBytes - PAGE_BYTES
    this.#measuredAt = now
    this.#admitted = 0
  }

  #raiseAlarm(done: () => void): void {
    const { identity, flags, writes } = this.#host
    if (flags.alarms.some((a) => a.member === identity.id && a.type === AlarmType.NoSpace)) {
      done()
      return
    }
    const raising = this.#pendingAlarm === null ? undefined : writes.get(this.#pendingAlarm)
    if (raising !== undefined) {
      raising.replies.push(done)
      return
    }
    this.#proposeAlarm(done)
  }

  #proposeAlarm(done: () => void): void {
    const { identity, writes } = this.#host
    const reply: Reply = ({ code, unknown }) => {
      if (!code && !unknown) this.#ports.crashes.full = 0
      done()
    }
    this.#pendingAlarm = raiseAlarm(writes, this.#ports, identity.id, AlarmType.NoSpace, reply)
  }
}

/**
 * Parses etcd's --quota-backend-bytes. Zero or empty selects the default, and a negative value
 * disables the quota. Returns null if the text is not an integer.
 */
export function parseQuota(text: string | undefined): number | null {
  const bytes = /^\s*[+-]?\d+\s*$/.test(text ?? '0')
    ? Number(text ?? '0')
    : text === ''
      ? 0
      : Number.NaN
  if (!Number.isSafeInteger(bytes)) return null
  return bytes === 0 ? DEFAULT_QUOTA_BYTES : bytes
}
