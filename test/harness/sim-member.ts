/**
 * The interface between a simulated node and its member. It mirrors src/member/member.ts, so that a
 * stub can replace the real member.
 */

import type { WatchOptions } from '../../src/member/index.ts'
import type { HistoryPage } from '../../src/mvcc/index.ts'
import type { ClientSocket, PeerStream, StreamEvents } from '../../src/ports.ts'
import type { quorate } from '../../src/proto/generated/member.js'

export type ICall = quorate.member.ICall
export type ICallResponse = quorate.member.ICallResponse

export interface Inspection {
  readonly uninitialized: boolean
  /** The cluster ID, or 0 if the member is uninitialized. */
  readonly cluster: bigint
  /**
   * The SHA-256 of the snapshot that the cluster was restored from. Only the first initial member
   * has it.
   */
  readonly restoredFrom: Uint8Array | null
  readonly id: bigint
  readonly term: number
  readonly vote: bigint
  readonly role: number
  readonly leader: bigint
  readonly commit: number
  readonly applied: number
  /** The last index whose effects have been flushed to SQLite. */
  readonly written: number
  readonly firstIndex: number
  readonly lastIndex: number
  readonly revision: number
  readonly compactRevision: number
  /** Returns the database's size without the reserve, or null while it holds two states. */
  dataBytes(): number | null
  /** The format of the first log entries, or 0 if the member is uninitialized. */
  readonly firstFormat: number
  /** Whether a full snapshot is being installed. The state is unusable until that finishes. */
  readonly restoring: boolean
  readonly conf: {
    readonly voters: readonly bigint[]
    readonly learners: readonly bigint[]
  }
  /** The members in ascending order of ID, and the index of the entry that last changed them. */
  readonly membership: {
    readonly version: number
    readonly ids: readonly bigint[]
    readonly text: string
  }
  /** Whether the member has been removed from its cluster. */
  readonly removedMember: boolean
  /** Returns null if the index is outside the log. */
  termOf(index: number): number | null
  entryAt(index: number): { readonly type: number; readonly data: Uint8Array } | null
  /** Returns an entry that this incarnation appended recently, even if it was overwritten since. */
  appended(
    index: number,
  ): { readonly term: number; readonly type: number; readonly data: Uint8Array } | null
  /** Hashes the keys and the auth state. Members at the same applied index have the same hash. */
  hashKV(): number | null
  /** Returns all pages of the changes to a range. */
  history(key: Uint8Array, rangeEnd: Uint8Array): HistoryPage[]
  /** Flushes all applied entries to SQLite, in the caller's transaction. */
  flush(): void
  /** The long-running job in progress: a sliced delete, a compaction or an incoming snapshot. */
  readonly longWork: string | null
  /** Whether a corruption check is running or about to start. */
  readonly checkingCorruption: boolean
  /** Whether the member has scheduled an alarm to stay in memory. */
  readonly isWarm: boolean
  /** The number of leases short enough to expire during a run. */
  readonly shortLeases: number
  /** The active alarms, as `member:type`. */
  readonly alarms: readonly string[]
  /** The index of the entry that the member has stopped at, or null if it is not in safe mode. */
  readonly safeModeIndex: number | null
  /** Whether all watches have caught up with the store. */
  readonly watchesSynced: boolean
  /** Whether the member holds client messages that exist only in memory. */
  readonly holdsMessages: boolean
}

export interface SimMember {
  calls(batch: readonly ICall[], reply: (i: number, response: ICallResponse) => void): void
  peer(body: Uint8Array): Uint8Array
  acceptStream(stream: PeerStream): StreamEvents
  openWatch(socket: ClientSocket, options: WatchOptions): void
  onSocketMessage(socket: ClientSocket, data: string | Uint8Array): void
  onSocketClose(socket: ClientSocket): void
  alarm(): void
  /**
   * Returns how long this incarnation has been awake, in milliseconds, and how many times it has
   * woken up. Stubs omit this method.
   */
  awake?(): { readonly ms: number; readonly times: number }
  /** Returns what the member adds to each batch of responses. Stubs omit this method. */
  batchFields?(): quorate.member.IResponseBatch
  inspect(): Inspection
}
