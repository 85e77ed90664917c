/**
 * Enforces the storage quota. The check runs before a write is proposed, because every member must
 * apply a committed entry the same way.
 */
import { Errors } from '../../errors.ts'
import { AlarmType } from '../../etcd/maintenance.ts'
import { DEFAULT_QUOTA_BYTES, QUOTA_REFRESH_BYTES, QUOTA_REFRESH_MS } from '../../limits.ts'
import type { Store } from '../../mvcc/index.ts'
import type { Ports } from '../../ports.ts'
import type { MemberId, RequestId } from '../../types.ts'
import { estimateCost } from '../apply/cost.ts'
import type { Flags } from '../apply/flags.ts'
import type { EntryRequest } from '../storage/log-entry.ts'
import { errorResponse, type Reply } from '../turn/reply.ts'
import type { PendingWrites } from './pending-writes.ts'
import { raiseAlarm } from './raise-alarm.ts'

/** The parts of the replica that the quota check needs. */
export interface QuotaHost {
  readonly identity: { readonly id: MemberId }
  readonly flags: Pick<Flags, 'alarms'>
  readonly store: Pick<Store, 'hasTwoStates'>
  readonly writes: PendingWrites
}

/** Estimates the database size as the last measured size plus the writes admitted since. */
export class Quota {
  readonly bytes: number
  readonly #host: QuotaHost
  readonly #ports: Pick<Ports, 'sql' | 'clock' | 'random'>
  #size = 0
  #measuredAt = Number.NEGATIVE_INFINITY
  #admitted = 0
  #pendingAlarm: RequestId | null = null

  constructor(host: QuotaHost, ports: Pick<Ports, 'sql' | 'clock' | 'random'>, bytes: number) {
    this.#host = host
    this.#ports = ports
    this.bytes = bytes
  }

  /**
   * Returns true if the request would exceed the quota. In that case it raises the NOSPACE alarm,
   * and passes the error to `reply` once the alarm has been applied or has failed.
   */
  rejectIfFull(request: EntryRequest, reply: Reply): boolean {
    const cost = estimateCost(request)
    if (cost === 0 || this.bytes < 0) return false
    this.#refreshSize()
    if (this.#size + this.#admitted + cost < this.bytes) {
      this.#admitted += cost
      return false
    }
    this.#raiseAlarm(() => reply(errorResponse(Errors.noSpace())))
    return true
  }

  #refreshSize(): void {
    // During a snapshot the database temporarily holds two states, so keep the previous size.
    if (this.#host.store.hasTwoStates) return
    const now = this.#ports.clock.now()
    const age = now - this.#measuredAt
    if (age >= 0 && age < QUOTA_REFRESH_MS && this.#admitted < QUOTA_REFRESH_BYTES) return
    this.#size = this.#ports.sql.size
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
    this.#pendingAlarm = raiseAlarm(writes, this.#ports, identity.id, AlarmType.NoSpace, done)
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
