/**
 * Shares apply time among accounts. Entries are applied in order, and a committed entry cannot be
 * withdrawn. So the leader limits the work that each account has in the log, before it appends.
 *
 * Each user has two accounts, so that its small writes do not wait for its scans. An entry waits in
 * its account's queue until the account is below its limit on unapplied work. The leader then
 * appends a small write at once, and measures any other entry first.
 *
 * Dropping a waiting entry is always safe. The member that has its caller proposes it again, as it
 * does after a lost message.
 */
import { ANONYMOUS_ACCOUNT, MEMBERS_ACCOUNT, userAccount } from '../../base/accounts.ts'
import {
  GROUP_COMMIT_BYTES,
  MAX_SCAN_ROWS,
  PROPOSAL_TIMEOUT_MS,
  REPROPOSE_TICKS,
  SMALL_WRITE_OPS,
  UNAPPLIED_ROWS,
  UNAPPLIED_SMALL_WRITES,
} from '../../limits.ts'
import {
  type ApplyCost,
  type KeyBounds,
  type Store,
  scannedKeysOf,
  shapeOf,
  type WriteShape,
} from '../../mvcc/index.ts'
import type { Account, Ports, Reservation } from '../../ports.ts'
import type { LogIndex, RequestId } from '../../types.ts'
import { decodeEntry, isStateRequest } from '../storage/log-entry.ts'
import type { Jobs } from '../turn/jobs.ts'
import type { ProposedEntry } from './pending-writes.ts'

/** The memory that a waiting entry uses in addition to its data. */
const WAITING_BYTES = 512
/** If an entry is not proposed again within this many ticks, its caller has stopped waiting. */
const ABANDONED_TICKS = 2 * REPROPOSE_TICKS
/** Expiries have their own account, and do not wait for anonymous callers. */
const EXPIRY_ACCOUNT: Account = { ...MEMBERS_ACCOUNT, name: 'expiry' }

export interface ApplyShareHost {
  readonly identity: { readonly clusterName: string }
  readonly store: Pick<Store, 'appliedIndex' | 'applyCost' | 'recent'>
  readonly jobs: Pick<Jobs, 'start'>
  readonly ticks: number
}

interface Write {
  readonly id: RequestId
  readonly account: Account
  readonly shape: WriteShape
}

interface Share {
  /** In order of arrival. `tick` is the time of the latest proposal. */
  readonly waiting: Map<RequestId, { readonly data: Uint8Array; readonly tick: number }>
  readonly memory: Reservation
  measurement: Measurement | null
  /** The work in the log, and its limit. Small writes count as one each, and others in rows. */
  unapplied: number
  readonly limit: number
}

/** A running measurement. It does not see the entries that are applied after it has started. */
interface Measurement {
  readonly scannedKeys: KeyBounds | null
  /** The rows that those entries may add to the scanned ranges. */
  unseenRows: number
}

/** An entry that may be appended. `share` is null if applying it does not change the store. */
interface Admitted {
  readonly data: Uint8Array
  readonly share: Share | null
}

/** Entries that were appended together. */
interface Appended {
  readonly lastIndex: LogIndex
  readonly charges: readonly Charge[]
}

/** An admitted write. */
interface Charge extends Pick<WriteShape, 'addedRows' | 'addedKeys'> {
  readonly share: Share
  readonly work: number
}

/** The state of one term of leadership. */
export class ApplyShare {
  readonly #host: ApplyShareHost
  readonly #ports: Pick<Ports, 'clock' | 'memory'>
  /** The accounts that have waiting or unapplied work. */
  readonly #accounts = new Map<string, Share>()
  /** The admitted entries that `hold` has charged to their accounts, and their size. */
  #held: Admitted[] = []
  #heldBytes = 0
  /** The entries that were admitted after those. */
  #admitted: Admitted[] = []
  /** The charges since the last call to `onAppended`. */
  #charges: Charge[] = []
  readonly #unapplied: Appended[] = []

  constructor(host: ApplyShareHost, ports: Pick<Ports, 'clock' | 'memory'>) {
    this.#host = host
    this.#ports = ports
  }

  get hasAdmitted(): boolean {
    return this.#held.length > 0 || this.#admitted.length > 0
  }

  /** Admits or queues proposed entries, and admits the queued ones whose turn has come. */
  admit(entries: readonly ProposedEntry[]): void {
    this.#releaseApplied()
    for (const { data, write: local } of entries) {
      const write = local === undefined ? this.#decode(data) : this.#describe(local)
      if (write === null) this.#admitted.push({ data, share: null })
      else this.#submit(write, data)
    }
    for (const [key, share] of this.#accounts) {
      this.#advance(share)
      if (share.unapplied === 0 && share.measurement === null) this.#accounts.delete(key)
    }
  }

  /**
   * Charges the admitted entries to their accounts, so that they can wait for a later turn. Returns
   * false if one has no account or does not fit. They must then all be appended now.
   */
  hold(): boolean {
    for (let next = this.#admitted[0]; next !== undefined; next = this.#admitted[0]) {
      const { data, share } = next
      const bytes = sizeOf(data)
      if (this.#heldBytes + bytes > GROUP_COMMIT_BYTES) return false
      if (!share?.memory.tryResize(share.memory.bytes + bytes)) return false
      this.#heldBytes += bytes
      // A view would keep the peer's whole batch in memory.
      this.#held.push({ data: new Uint8Array(data), share })
      this.#admitted.shift()
    }
    return true
  }

  /** Removes and returns the admitted entries, in order. */
  take(): Uint8Array[] {
    for (const { data, share } of this.#held)
      share?.memory.resize(share.memory.bytes - sizeOf(data))
    const entries = [...this.#held, ...this.#admitted].map(({ data }) => data)
    this.#held = []
    this.#heldBytes = 0
    this.#admitted = []
    return entries
  }

  /** Reports that all that `take` has returned is in the log, up to `lastIndex`, or lost. */
  onAppended(lastIndex: LogIndex): void {
    if (this.hasAdmitted || this.#charges.length === 0) return
    this.#unapplied.push({ lastIndex, charges: this.#charges })
    this.#charges = []
  }

  /** Drops the waiting and held entries. */
  stop(): void {
    this.take()
    for (const { memory } of this.#accounts.values()) memory.release()
  }

  #releaseApplied(): void {
    for (let first = this.#unapplied[0]; first !== undefined; first = this.#unapplied[0]) {
      if (first.lastIndex > this.#host.store.appliedIndex) return
      for (const { share, work } of first.charges) share.unapplied -= work
      this.#unapplied.shift()
    }
  }

  /** Returns null if the entry does not change the store. */
  #describe({ id, principal, request }: NonNullable<ProposedEntry['write']>): Write | null {
    if (isStateRequest(request)) return null
    const isExpiry = request.kind === 'leaseRevoke' && request.granted !== undefined
    const account = isExpiry ? EXPIRY_ACCOUNT : this.#accountOf(principal?.user ?? '')
    return { id, account, shape: shapeOf(request) }
  }

  #decode(data: Uint8Array): Write | null {
    try {
      // The proposer may have applied a format that this member has not applied yet.
      return this.#describe(decodeEntry(data, Number.POSITIVE_INFINITY))
    } catch {
      // Applying the entry throws too, and only there can safe mode attribute the error to it.
      return null
    }
  }

  #accountOf(user: string): Account {
    return user === '' ? ANONYMOUS_ACCOUNT : userAccount(this.#host.identity.clusterName, user)
  }

  #pass(data: Uint8Array, shape: WriteShape, share: Share, work: number): void {
    this.#admitted.push({ data, share })
    this.#charges.push({ share, work, addedRows: shape.addedRows, addedKeys: shape.addedKeys })
    share.unapplied += work
    for (const { measurement } of this.#accounts.values())
      if (measurement?.scannedKeys?.mayOverlap(shape.addedKeys))
        measurement.unseenRows += shape.addedRows
  }

  /** Returns how many rows the unapplied entries may add within the bounds. */
  #rowsAddedTo(keys: KeyBounds): number {
    let rows = 0
    for (const { charges } of [...this.#unapplied, { charges: this.#charges }])
      for (const { addedKeys, addedRows } of charges)
        if (addedKeys.mayOverlap(keys)) rows += addedRows
    return rows
  }

  #submit({ id, account, shape }: Write, data: Uint8Array): void {
    const isSmallWrite = isSmall(shape)
    const key = `${isSmallWrite ? 'small' : 'other'} ${account.name}`
    const share = this.#accounts.get(key) ?? {
      waiting: new Map(),
      memory: this.#ports.memory.open(account),
      measurement: null,
      unapplied: 0,
      limit: isSmallWrite ? UNAPPLIED_SMALL_WRITES : UNAPPLIED_ROWS,
    }
    this.#accounts.set(key, share)
    if (isSmallWrite && share.waiting.size === 0 && share.unapplied < share.limit)
      this.#pass(data, shape, share, 1)
    else this.#enqueue(share, id, data)
  }

  /** Queues an entry, or drops it if its account has no memory left. A retry keeps its place. */
  #enqueue(share: Share, id: RequestId, data: Uint8Array): void {
    const { waiting, memory } = share
    const bytes = memory.bytes + sizeOf(data) - sizeOf(waiting.get(id)?.data)
    // The first entry always fits, because the account's own pending calls may fill its share.
    if (waiting.size === 0) memory.resize(bytes)
    else if (!memory.tryResize(bytes)) return
    // A view would keep the peer's whole batch in memory.
    waiting.set(id, { data: new Uint8Array(data), tick: this.#host.ticks })
    this.#advance(share)
  }

  /** Starts the account's waiting entries in order, as far as its share allows. */
  #advance(share: Share): void {
    const { store, ticks } = this.#host
    for (const [id, { data, tick }] of share.waiting) {
      if (share.measurement !== null || share.unapplied >= share.limit) return
      share.waiting.delete(id)
      share.memory.resize(share.memory.bytes - sizeOf(data))
      if (ticks - tick > ABANDONED_TICKS) continue
      // Apply skips a duplicate, so it costs nothing.
      const write = store.recent(id) === null ? this.#decode(data) : null
      if (write === null) this.#admitted.push({ data, share: null })
      else if (isSmall(write.shape)) this.#pass(data, write.shape, share, 1)
      else this.#measure(share, write, data)
    }
  }

  /** Most measurements finish within this call. The others continue as the account's jobs. */
  #measure(share: Share, { account, shape }: Write, data: Uint8Array): void {
    const scannedKeys = scannedKeysOf(shape)
    const measurement = {
      scannedKeys,
      unseenRows: scannedKeys ? this.#rowsAddedTo(scannedKeys) : 0,
    }
    const onMeasured = ({ rows, scannedRows, rereads }: ApplyCost): void => {
      share.measurement = null
      const { unseenRows } = measurement
      if (scannedRows + rereads * unseenRows > MAX_SCAN_ROWS) return
      this.#pass(data, shape, share, Math.ceil(rows + (1 + rereads) * unseenRows))
    }
    share.measurement = measurement
    this.#host.jobs.start({
      createJob: () => this.#host.store.applyCost(shape),
      isUrgent: true,
      done: onMeasured,
      fail: () => {
        share.measurement = null
      },
      deadline: this.#ports.clock.now() + PROPOSAL_TIMEOUT_MS,
      account,
    })
  }
}

function isSmall({ operations, limited, exempt }: WriteShape): boolean {
  return operations <= SMALL_WRITE_OPS && limited.length === 0 && exempt === null
}

function sizeOf(data: Uint8Array | undefined): number {
  return data === undefined ? 0 : WAITING_BYTES + data.length
}
