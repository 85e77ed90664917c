/** Log replication on the leader (paper §5.3), with pipelining (thesis §10.2.1). */

import { invariant } from '../base/invariant.ts'
import { higher, logIndex, type MemberId, NO_MEMBER } from '../types.ts'
import { type Core, NO_CONTEXT, send } from './core.ts'
import { dataBytes } from './log.ts'
import { committableBy } from './one-round.ts'
import type { Progress } from './progress.ts'
import { type Entry, EntryType, MessageType } from './types.ts'

/** An entry that has not been assigned a term and index yet. */
export type ProposedEntry = Pick<Entry, 'type' | 'data'>

/**
 * Appends the empty entry that starts a leader's term, unless that has been done. It precedes all
 * other entries of the term.
 */
export function writeFirstEntry(r: Core): void {
  if (!r.firstEntryDeferred) return
  r.firstEntryDeferred = false
  invariant(
    appendEntries(r, [{ type: EntryType.Normal, data: NO_CONTEXT }]),
    'the first entry of a term is never dropped',
  )
}

/**
 * Appends entries to the leader's log. The leader acknowledges them with a message to itself, so
 * they count toward a quorum only once they are durable. Returns false if the uncommitted size
 * limit would be exceeded.
 */
export function appendEntries(r: Core, proposed: readonly ProposedEntry[]): boolean {
  if (!reserveUncommitted(r, dataBytesOf(proposed))) return false
  const { term } = r
  const next = r.log.lastIndex + 1
  r.log.append(
    proposed.map(({ type, data }, i) => ({ term, index: logIndex(next + i), type, data })),
  )
  send(r, MessageType.AppResp, r.id, { index: r.log.lastIndex })
  return true
}

function dataBytesOf(proposed: readonly ProposedEntry[]): number {
  let bytes = 0
  for (const d of proposed) bytes += d.data.length
  return bytes
}

/**
 * Enforces the limit on bytes that have been proposed but not yet applied. A proposal is always
 * accepted if nothing else is pending, because an oversized proposal could otherwise never succeed.
 * Empty entries are also always accepted, such as a new leader's no-op and the change that leaves a
 * joint configuration.
 */
function reserveUncommitted(r: Core, bytes: number): boolean {
  const limit = r.config.maxUncommittedBytes
  if (limit !== 0 && bytes > 0 && r.uncommittedBytes > 0 && r.uncommittedBytes + bytes > limit)
    return false
  r.uncommittedBytes += bytes
  return true
}

/**
 * Subtracts the size of applied entries. The total is clamped at zero, because entries from earlier
 * terms were never counted.
 */
export function releaseUncommitted(r: Core, bytes: number): void {
  r.uncommittedBytes = Math.max(0, r.uncommittedBytes - bytes)
}

/**
 * Advances the commit index to the highest index on a quorum. Returns true if it changed, in which
 * case the caller should broadcast it.
 */
export function maybeCommit(r: Core): boolean {
  return r.log.maybeCommit(r.tracker.committed(), r.term)
}

export function broadcastAppend(r: Core): void {
  for (const id of r.tracker.ids) if (id !== r.id) sendAppend(r, id)
}

/** Sends the new commit index to the peers that cannot infer it. */
export function broadcastCommit(r: Core): void {
  for (const id of r.tracker.ids) {
    if (id === r.id) continue
    const canInfer =
      r.config.oneRound && r.tracker.progress.get(id)?.canBumpCommit(r.log.committed) === false
    maybeSendAppend(r, id, !canInfer)
  }
}

export function sendAppend(r: Core, to: MemberId): void {
  maybeSendAppend(r, to, true)
}

/**
 * Sends `to` its next entries, or a snapshot if they are compacted, unless the peer is paused. An
 * empty append, which carries the commit index or serves as a probe, is sent only if `sendIfEmpty`
 * is set. Returns true if a message was sent.
 */
export function maybeSendAppend(r: Core, to: MemberId, sendIfEmpty: boolean): boolean {
  const pr = r.tracker.progress.get(to)
  if (pr === undefined || pr.isPaused()) return false

  const prev = logIndex(pr.next - 1)
  const prevTerm = r.log.term(prev)
  if (typeof prevTerm === 'string') return maybeSendSnapshot(r, to, pr)

  // If the window is full, send only an empty append. Without it, losing every in-flight append
  // would leave the window full forever.
  let entries: readonly Entry[] | 'compacted' = []
  if (pr.state !== 'replicate' || !pr.inflights.full())
    entries = r.log.entriesFrom(pr.next, r.config.maxAppendBytes)
  if (entries.length === 0 && !sendIfEmpty) return false
  if (entries === 'compacted') return maybeSendSnapshot(r, to, pr)

  const append = { index: prev, logTerm: prevTerm, entries, commit: r.log.committed }
  const committable = committableBy(r, to, logIndex(prev + entries.length))
  send(r, MessageType.App, to, committable === null ? append : { ...append, committable })
  pr.sentEntries(entries.length, dataBytes(entries))
  pr.sentCommit = higher(r.log.committed, committable ?? r.log.committed)
  return true
}

function maybeSendSnapshot(r: Core, to: MemberId, pr: Progress): boolean {
  // Do not send a snapshot to an inactive peer. It would be stale by the time the peer comes back.
  if (!pr.recentActive) return false
  const snapshot = r.log.snapshot()
  // A snapshot that ends before the start of the log would not let the peer catch up.
  if (snapshot === 'unavailable' || snapshot.index + 1 < r.log.firstIndex) return false
  invariant(snapshot.index > 0, 'a snapshot is not empty')
  pr.becomeSnapshot(snapshot.index)
  send(r, MessageType.Snap, to, { snapshot })
  return true
}

export function broadcastHeartbeat(r: Core): void {
  const context = r.readOnly.nonce() ?? NO_CONTEXT
  for (const id of r.tracker.ids) if (id !== r.id) sendHeartbeat(r, id, context)
}

/** Starts a ReadIndex round. Learners are skipped, because their responses do not count. */
export function heartbeatVoters(r: Core): void {
  const context = r.readOnly.nonce() ?? NO_CONTEXT
  for (const id of r.tracker.ids)
    if (id !== r.id && !r.tracker.progress.get(id)?.isLearner) sendHeartbeat(r, id, context)
}

function sendHeartbeat(r: Core, to: MemberId, context: Uint8Array): void {
  const pr = r.tracker.progress.get(to)
  if (pr === undefined) return
  // Cap the commit index at the peer's match index, because its log may differ from the leader's
  // after that.
  const commit = logIndex(Math.min(pr.match, r.log.committed))
  send(r, MessageType.Heartbeat, to, { commit, context })
  pr.sentCommit = commit
}

export function sendTimeoutNow(r: Core, to: MemberId): void {
  send(r, MessageType.TimeoutNow, to, {})
}

export function abortTransfer(r: Core): void {
  r.leadTransferee = NO_MEMBER
}
