/**
 * Adds the live index to a store from an older release. SQLite builds an index in one statement,
 * which stalls the member and may fail. Each member therefore builds it on its own, outside apply,
 * and does without it if that does not work.
 */
import type { Membership } from '../../cluster/membership.ts'
import { AlarmType } from '../../etcd/maintenance.ts'
import type { Store } from '../../mvcc/index.ts'
import type { MemberId } from '../../types.ts'
import { LIVE_INDEX_FORMAT } from '../../version.ts'
import type { Flags } from '../apply/flags.ts'
import type { Quota } from '../proposal/quota.ts'
import type { BusyReason } from '../turn/awake-reason.ts'
import type { LogLine } from '../turn/logger.ts'

/** A store within both limits does not wait for the upgrade to be finalized. */
const SMALL_KEYS = 1000
const SMALL_BYTES = 2 ** 20
/** The typical size of a key in the index. A key takes more than this in the tables. */
const KEY_BYTES = 50
const MAX_ATTEMPTS = 2
/**
 * Members take turns, so that a quorum stays available. A member's time slot grows with the data,
 * until it exceeds the platform's CPU limit of 30 seconds.
 */
const SLOT_BYTES_PER_TICK = 2 ** 20
const MAX_SLOT_TICKS = 350
/** The time for the record of an attempt to become durable. It is also the shortest slot. */
const RECORD_TICKS = 5

/** The parts of the engine that the builder needs. */
export interface IndexHost {
  readonly identity: { readonly id: MemberId }
  readonly membership: Membership
  readonly flags: Pick<Flags, 'format' | 'has'>
  readonly quota: Pick<Quota, 'bytes' | 'dataBytes' | 'isFull'>
  readonly store: Pick<Store, 'live' | 'keyCount' | 'isWritable' | 'hasTwoStates'>
  readonly logLine: LogLine
}

/** Returns the estimated cost of the build, or null if the index exists. */
export function indexCost(
  host: IndexHost,
): { maxRowsRead: number; rowsWritten: number; bytes: number } | null {
  const { store, quota } = host
  if (store.live.hasIndex) return null
  // Counting the deleted keys would read as many rows as the build.
  const maxRows = Math.ceil(quota.dataBytes / KEY_BYTES)
  const keys = store.keyCount ?? maxRows
  return { maxRowsRead: maxRows + keys, rowsWritten: keys, bytes: keys * KEY_BYTES }
}

export class IndexBuilder {
  readonly #host: IndexHost
  /** The ticks since the build became due, or since this incarnation recorded its attempt. */
  #ticks = 0
  #isRecorded = false

  constructor(host: IndexHost) {
    this.#host = host
  }

  get #isDue(): boolean {
    const cost = indexCost(this.#host)
    const { store, quota, flags } = this.#host
    if (cost === null || !store.isWritable || store.hasTwoStates) return false
    const isSmall = cost.rowsWritten <= SMALL_KEYS && quota.dataBytes <= SMALL_BYTES
    if (!isSmall && flags.format < LIVE_INDEX_FORMAT) return false
    if (quota.isFull || flags.has(AlarmType.NoSpace) || !this.#fits(cost.bytes)) return false
    return this.#isRecorded || store.live.buildAttempts < MAX_ATTEMPTS
  }

  #fits(bytes: number): boolean {
    const { quota } = this.#host
    return quota.bytes < 0 || quota.dataBytes + bytes < quota.bytes
  }

  busyReason(): BusyReason | null {
    return this.#isDue ? 'indexBuild' : null
  }

  tick(): void {
    if (!this.#isDue) return
    this.#ticks++
    if (this.#isRecorded) {
      if (this.#ticks >= RECORD_TICKS) this.#build()
    } else if (this.#ticks > this.#ticksBeforeSlot) {
      // A build that the platform kills leaves no trace, so count it in an earlier turn.
      this.#host.store.live.recordBuildAttempt()
      this.#isRecorded = true
      this.#ticks = 0
    }
  }

  get #ticksBeforeSlot(): number {
    const { membership, identity, quota, store } = this.#host
    const { members } = membership
    const position = members.findIndex(({ id }) => id === identity.id)
    const slot = Math.min(MAX_SLOT_TICKS, RECORD_TICKS + quota.dataBytes / SLOT_BYTES_PER_TICK)
    return slot * (store.live.buildAttempts * members.length + position)
  }

  #build(): void {
    try {
      this.#host.store.live.buildIndex()
      if (!this.#fits(0)) throw new Error('the index exceeds the storage quota')
    } catch (cause) {
      this.#host.logLine('error', 'index build failed', { error: String(cause) })
      // The abort frees the space again. The original error could raise NOSPACE.
      throw new Error('cannot build the index of live keys', { cause })
    }
  }
}
