/** Lists and undoes past changes. Only Quorate supports these calls. */

import { BOOLEAN, CALL, COMMIT, integer, REVISION, settings } from '../base/check.ts'
import { type Bytes, type KeySpace, type Range, toText } from '../base/keys.ts'
import { withJSON } from '../base/stringify.ts'
import type { RevisionChanges } from '../generated/messages.ts'
import { History, Rollback } from '../generated/rpcs.ts'
import type { Caller, CallOptions } from '../transport/caller.ts'
import type { WriteResult } from './operations.ts'
import { revisionOf } from './operations.ts'
import type { CommitOptions } from './transaction.ts'
import { type Change, toChange } from './watch.ts'

/** Options for `q.history`. */
export interface HistoryOptions extends CallOptions {
  /** The newest revision to return. To continue, pass a page's `next`. Default: the latest. */
  readonly maxRevision?: bigint | undefined
  /** The maximum number of revisions to return. Default: 100. */
  readonly limit?: number | undefined
  /** Returns entries with empty values, and no previous entries. */
  readonly keysOnly?: boolean | undefined
}

/** The changes that one revision made to the requested keys, and who made them. */
export interface HistoryRevision {
  readonly revision: bigint
  /** Milliseconds since the epoch. Null if the revision is older than the cluster's records. */
  readonly time: number | null
  /** The user who made the change. Null if auth was disabled, or if a lease expired. */
  readonly user: string | null
  /** The `message` option of the write, or null. */
  readonly message: string | null
  /** `'request'` is a put, a delete or a transaction. */
  readonly cause: 'request' | 'leaseRevoked' | 'leaseExpired' | 'rollback'
  /** The revision that a rollback restored, or null. */
  readonly restoredRevision: bigint | null
  readonly changes: readonly Change[]
  /** Whether some changes were omitted because they do not fit in a page. */
  readonly truncated: boolean
}

/** The result of `q.history`. */
export interface HistoryPage {
  /** Newest first. A page can have fewer than `limit` even if more follow. */
  readonly revisions: readonly HistoryRevision[]
  /** The `maxRevision` of the next page, or null after the last page. */
  readonly next: bigint | null
  /**
   * The revision of the last compaction, or 0n. The history is complete only after it. Up to it,
   * only the puts that were still current at that revision are listed, without previous entries.
   */
  readonly compactRevision: bigint
  /** The cluster's revision at the time of the read. */
  readonly revision: bigint
}

/** Options for `q.rollback`. */
export interface RollbackOptions extends CommitOptions {
  /** Returns the changes in the result's `changes` field without making them. */
  readonly dryRun?: boolean | undefined
  /**
   * Rejects with reason `rollbackConflict` instead of undoing a change that was made after this
   * revision. Pass the `revision` of a dry run to make only the changes that it listed.
   */
  readonly ifUnchangedSince?: bigint | undefined
}

/** The result of `q.rollback`. */
export interface RollbackResult extends WriteResult {
  /** Whether any key was written or deleted. If not, no revision was created. */
  readonly changed: boolean
  /** The changes that a dry run would make, with a `revision` of 0n. Empty otherwise. */
  readonly changes: readonly Change[]
  /**
   * The keys that differ from the requested revision, but are left unchanged because they have a
   * lease or had one then. Empty if that revision is compacted before the response is built.
   */
  readonly skipped: readonly string[]
}

export const HISTORY_OPTIONS = settings({
  maxRevision: REVISION,
  limit: integer(1),
  keysOnly: BOOLEAN,
  ...CALL,
})
export const ROLLBACK_OPTIONS = settings({ dryRun: BOOLEAN, ifUnchangedSince: REVISION, ...COMMIT })

const CAUSES = {
  REQUEST: 'request',
  LEASE_REVOKED: 'leaseRevoked',
  LEASE_EXPIRED: 'leaseExpired',
  ROLLBACK: 'rollback',
} as const

export async function history(
  caller: Caller,
  space: KeySpace,
  keys: Bytes | Range,
  options: HistoryOptions,
): Promise<HistoryPage> {
  const { maxRevision = 0n, limit = 0, keysOnly = false } = options
  const request = { ...space.range(keys), limit: BigInt(limit), keys_only: keysOnly }
  let response = await caller.call(History, { ...request, max_revision: maxRevision }, options)
  // A member limits its work per call, so a page may end before the first matching revision.
  while (response.revisions.length === 0 && response.next_revision > 0n)
    response = await caller.call(
      History,
      { ...request, max_revision: response.next_revision },
      options,
    )
  return withJSON({
    revisions: response.revisions.map((revision) => toRevision(space, revision)),
    next: response.next_revision || null,
    compactRevision: response.compact_revision,
    revision: revisionOf(response),
  })
}

function toRevision(space: KeySpace, changes: RevisionChanges): HistoryRevision {
  return withJSON({
    revision: changes.revision,
    time: Number(changes.time) || null,
    user: changes.user || null,
    message: changes.message || null,
    cause: CAUSES[changes.cause],
    restoredRevision: changes.restored_revision || null,
    changes: changes.events.map((event) => toChange(space, event)),
    truncated: changes.truncated,
  })
}

export async function rollback(
  caller: Caller,
  space: KeySpace,
  keys: Bytes | Range,
  revision: bigint,
  options: RollbackOptions,
): Promise<RollbackResult> {
  const { message = '', dryRun = false, ifUnchangedSince = 0n } = options
  // A dry run must not invalidate caches, or report an unknown outcome if it times out.
  const { writes: _, ...readOnly } = Rollback
  const response = await caller.call(
    dryRun ? readOnly : Rollback,
    {
      ...space.range(keys),
      revision,
      message,
      dry_run: dryRun,
      if_unchanged_since: ifUnchangedSince,
    },
    options,
  )
  return withJSON({
    revision: revisionOf(response),
    changed: response.changed,
    changes: response.events.map((event) => toChange(space, event)),
    skipped: response.skipped.map((key) => toText(space.strip(key))),
  })
}
