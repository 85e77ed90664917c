import type { AuthResult } from '../../auth/index.ts'
import type { ApplyOutcome, RecentEntry, WriteRequest } from '../../mvcc/index.ts'
import type { LogIndex, RequestId } from '../../types.ts'
import type { EntryRequest, StateRequest } from '../storage/log-entry.ts'

/**
 * An applied entry and its result. `id` is the request ID, which a local caller may be waiting for.
 */
export type Applied = { readonly index: LogIndex; readonly id: RequestId } & (
  | {
      readonly kind: 'write'
      readonly request: WriteRequest
      /** The user in the log entry. Empty if the caller was anonymous. */
      readonly user: string
      readonly outcome: ApplyOutcome
    }
  /** A change to the flags or the cluster list. */
  | { readonly kind: 'state'; readonly request: StateRequest; readonly result: number }
  /**
   * A retry of an applied request, which has no effect. `recent` is the original result, and
   * `permission` is whether the caller would still be allowed to make the request.
   */
  | {
      readonly kind: 'duplicate'
      readonly request: EntryRequest
      readonly recent: RecentEntry
      readonly permission: AuthResult
    }
  /**
   * A retry that is too old for the deduplication window. It has no effect, and the outcome of the
   * original attempt is unknown.
   */
  | { readonly kind: 'tooLate' }
)
