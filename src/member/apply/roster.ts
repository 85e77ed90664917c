/**
 * Tracks the applied membership and the set of known members. A member is known once it has been
 * seen in an initialized state.
 */

import { invariant } from '../../base/invariant.ts'
import { applyMemberChange, changeErrorCode, checkChange } from '../../cluster/change.ts'
import {
  type MemberInfo,
  type Membership,
  memberAddresses,
  membersVersion,
} from '../../cluster/membership.ts'
import { type RecentEntry, Result } from '../../mvcc/index.ts'
import type { Sql } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import { toNumber, toU64 } from '../../proto/int64.ts'
import type { ConfChange, ConfState, Raft } from '../../raft/index.ts'
import type { ClusterId, LogIndex, MemberId } from '../../types.ts'
import { changeFromEntry, toNoOp } from '../storage/conf-entry.ts'
import {
  type Identity,
  loadKnown,
  loadMembership,
  saveKnown,
  saveMembership,
} from '../storage/member-table.ts'
import type { SqlLog } from '../storage/sql-log.ts'

/**
 * The result of a membership change. `reason` is 0 on success or a numeric rejection reason to
 * store. `removed` is the member that was removed, if any.
 */
export interface AppliedChange {
  readonly reason: number
  readonly removed: MemberInfo | null
}

/** Stores the membership, the matching Raft configuration, and the set of known members. */
export class Roster {
  readonly #sql: Sql
  readonly #identity: Identity
  readonly #known: Set<MemberId>
  #membership: Membership
  #conf: ConfState

  constructor(sql: Sql, identity: Identity) {
    this.#sql = sql
    this.#identity = identity
    const { membership, conf } = loadMembership(sql)
    this.#membership = membership
    this.#conf = conf
    this.#known = loadKnown(sql)
  }

  get membership(): Membership {
    return this.#membership
  }

  get conf(): ConfState {
    return this.#conf
  }

  get(id: MemberId): MemberInfo | undefined {
    return this.#membership.members.find((m) => m.id === id)
  }

  /**
   * Reports whether the member has been seen initialized. If a known member later reports that it
   * is uninitialized, it has lost its data.
   */
  isKnown(id: MemberId): boolean {
    return this.#known.has(id)
  }

  markKnown(id: MemberId): void {
    if (this.#known.has(id) || this.get(id) === undefined) return
    this.#known.add(id)
    saveKnown(this.#sql, this.#known)
  }

  /**
   * The initial members that have not sent this member a message yet. They may still be
   * uninitialized.
   */
  get unseen(): readonly MemberInfo[] {
    return this.#membership.members.filter(
      (m) =>
        m.id !== this.#identity.id && m.incarnation === 0n && !m.joining && !this.#known.has(m.id),
    )
  }

  /** Reports whether `addresses` is newer than the local membership and excludes this member. */
  isExcludedBy(addresses: quorate.member.IMemberAddresses): boolean {
    const isListed = (addresses.members ?? []).some((m) => toU64(m.id) === this.#identity.id)
    return !isListed && toNumber(addresses.version) > membersVersion(this.#membership)
  }

  set(membership: Membership, conf: ConfState): void {
    this.#membership = membership
    this.#conf = conf
    saveMembership(this.#sql, membership, conf)
  }

  /** Applies a membership change. `before` is the earlier result if the entry is a retry. */
  apply(raft: Raft, entry: ConfChange, index: LogIndex, before: RecentEntry | null): AppliedChange {
    const { change } = changeFromEntry(entry)
    const error = before === null ? checkChange(this.#membership, change, index) : null
    if (before !== null || error !== null) {
      raft.applyConfChange(toNoOp(entry))
      return {
        reason:
          before === null
            ? changeErrorCode(error)
            : Math.max(0, before.result - Result.CallerDefined),
        removed: null,
      }
    }
    const removed = change.kind === 'remove' ? (this.get(change.id) ?? null) : null
    this.set(applyMemberChange(this.#membership, change, index), raft.applyConfChange(entry))
    return { reason: 0, removed }
  }

  /**
   * Returns the proof of removal to send to a removed member, which passes it on to its peers. The
   * proof includes a log position only if `cluster` is the current cluster.
   *
   * `commit` is this member's commit index, not the index of the removal entry. If a long delete
   * precedes the removal, the remaining members cannot apply the removal until the delete's finish
   * marker is committed. That marker can come later in the log, and the removed member may be the
   * only member that has seen it commit.
   */
  removal(cluster: ClusterId, log: SqlLog, commit: LogIndex): quorate.member.IRemoval {
    const addresses = memberAddresses(this.#membership)
    return cluster === this.#identity.cluster
      ? { ...logPosition(log, commit), addresses }
      : { addresses }
  }
}

/** Returns the index and term that identify an entry in any member's log. */
function logPosition(log: SqlLog, index: LogIndex): quorate.member.IRemoval {
  const term = log.term(index)
  invariant(typeof term === 'number', 'the last committed entry must have a term')
  return { index, term }
}
