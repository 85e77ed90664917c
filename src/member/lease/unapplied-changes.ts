/**
 * Decides which unapplied log entries a keepalive has to wait for. See "What a keepalive waits for"
 * in docs/internals/leases.md.
 */
import { type LeaseId, type LogIndex, logIndex, NO_LEASE } from '../../types.ts'
import type { LoggedLeaseChange } from '../apply/backlog.ts'
import type { LeaseHost } from './role.ts'

interface ChangedLease {
  /** In log order. */
  readonly changes: LoggedLeaseChange[]
  /** The index of the lease's applied grant, or null if the lease does not exist. */
  granted: LogIndex | null
}

/** The grants and revocations that are committed but not yet applied, by lease. */
export class UnappliedChanges {
  readonly #host: Pick<LeaseHost, 'store' | 'applier'>
  readonly #leases = new Map<LeaseId, ChangedLease>()
  /** The changes of all leases, in log order. */
  readonly #changes: LoggedLeaseChange[] = []
  /** The last entry that was examined. */
  #scanned = logIndex(0)

  constructor(host: Pick<LeaseHost, 'store' | 'applier'>) {
    this.#host = host
  }

  /** Catches up with the applier. Each entry is examined at most once. */
  update(): void {
    const { store, applier } = this.#host
    const applied = this.#changes.findLastIndex(({ index }) => index <= store.appliedIndex) + 1
    for (const { id } of this.#changes.splice(0, applied)) {
      const lease = this.#leases.get(id)
      lease?.changes.shift()
      if (lease?.changes.length) lease.granted = this.#grantOf(id)
      else this.#leases.delete(id)
    }
    for (const change of applier.leaseChanges(this.#scanned)) {
      const { id } = change
      const lease = this.#leases.get(id) ?? { changes: [], granted: this.#grantOf(id) }
      lease.changes.push(change)
      this.#leases.set(id, lease)
      this.#changes.push(change)
    }
    this.#scanned = applier.lastCommitted
  }

  /**
   * Reports whether an unapplied entry may change the outcome of a keepalive whose quorum round
   * returned `readIndex`. Call `update` first.
   */
  mayAffect(id: LeaseId, readIndex: LogIndex): boolean {
    const { lastCommitted, readable } = this.#host.applier
    // With one-round commits, a follower may have acknowledged entries that are not examined yet.
    if (readIndex > lastCommitted) return true
    // An increment may grant any ID that is not in use.
    if (id !== NO_LEASE && this.mayAffect(NO_LEASE, readIndex) && this.#grantOf(id) === null)
      return true
    const lease = this.#leases.get(id)
    if (lease === undefined) return false
    return lease.changes.some((change) => {
      // An expiry counts even if no client can know of it, because it would cut the new TTL short.
      if (change.kind === 'leaseRevoke' && change.granted !== undefined)
        return change.granted === lease.granted
      const mayBeAcknowledged = change.index <= readIndex && readIndex > readable
      const maySucceed = (change.kind === 'leaseGrant') === (lease.granted === null)
      return mayBeAcknowledged && maySucceed
    })
  }

  #grantOf(id: LeaseId): LogIndex | null {
    return this.#host.store.lease(id)?.index ?? null
  }
}
