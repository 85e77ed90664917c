/** Message handling on the leader. */

import { failInvariant, invariant } from '../base/invariant.ts'
import { logIndex, type MemberId, NO_MEMBER } from '../types.ts'
import { decodeConfChange, leavesJoint } from './confchange.ts'
import { becomeFollower, type Core, NO_CONTEXT } from './core.ts'
import type { Progress } from './progress.ts'
import { handleReadAck, leaderReadIndex, releasePendingReads } from './reads.ts'
import {
  abortTransfer,
  appendEntries,
  broadcastAppend,
  broadcastCommit,
  maybeCommit,
  maybeSendAppend,
  type ProposedEntry,
  sendAppend,
  sendTimeoutNow,
  writeFirstEntry,
} from './replicate.ts'
import { EntryType, type Message, MessageType, type StepError } from './types.ts'

export function stepLeader(r: Core, m: Message): StepError | null {
  switch (m.type) {
    case MessageType.Prop:
      return proposeToLeader(r, m.entries)
    case MessageType.ReadIndex:
      leaderReadIndex(r, m)
      return null
    case MessageType.App:
    case MessageType.Heartbeat:
    case MessageType.Snap:
      // The message is from the current term, or step() would have made this node a follower.
      return failInvariant('one leader per term', r.term, m.from)
  }
  const pr = r.tracker.progress.get(m.from)
  if (pr === undefined) return null
  switch (m.type) {
    case MessageType.AppResp:
      if (m.reject) handleAppendRejection(r, pr, m)
      else handleAppendAck(r, pr, m)
      break
    case MessageType.HeartbeatResp:
      pr.recentActive = true
      pr.paused = false
      // If the window is full, this sends an empty append in case all in-flight appends were lost.
      // A probed peer that is up to date also gets one, so that it can return to the replicate
      // state. A peer that is waiting for a snapshot is paused and gets nothing.
      if (pr.match < r.log.lastIndex || pr.state === 'probe') sendAppend(r, m.from)
      handleReadAck(r, m)
      break
    case MessageType.VoteResp:
      r.tracker.recordVote(m.from, !m.reject)
      break
    case MessageType.SnapStatus:
      handleSnapshotStatus(pr, !m.reject)
      break
    case MessageType.Unreachable:
      // Some of the pipelined appends were probably lost.
      if (pr.state === 'replicate') pr.becomeProbe()
      break
    case MessageType.TransferLeader:
      startTransfer(r, pr, m.from)
      break
  }
  return null
}

/** Appends proposals to the log and replicates them. */
export function proposeToLeader(r: Core, entries: readonly ProposedEntry[]): StepError | null {
  invariant(entries.length > 0, 'a proposal has entries')
  // A leader that has been removed may finish replicating but must not accept new proposals.
  if (!r.tracker.progress.has(r.id)) return 'proposal dropped'
  // New entries would keep the transferee from catching up, so the transfer would never finish.
  if (r.leadTransferee !== NO_MEMBER) return 'proposal dropped'
  writeFirstEntry(r)
  const drafts = entries.some((e) => e.type === EntryType.ConfChange)
    ? checkConfChanges(r, entries)
    : entries
  if (!appendEntries(r, drafts)) return 'proposal dropped'
  broadcastAppend(r)
  return null
}

/**
 * Replaces a configuration change with a no-op if another change is still unapplied, or if the
 * change is invalid for the current joint or non-joint state. The check is approximate, because it
 * uses the applied configuration and the log may contain later changes.
 */
function checkConfChanges(r: Core, entries: readonly ProposedEntry[]): ProposedEntry[] {
  return entries.map((entry, i) => {
    if (entry.type !== EntryType.ConfChange) return entry
    const leave = leavesJoint(decodeConfChange(entry.data))
    const joint = r.tracker.conf.votersOutgoing.length > 0
    const pending = r.pendingConfIndex > r.log.applied
    if ((pending || joint !== leave) && !r.config.disableConfChangeValidation) {
      return { type: EntryType.Normal, data: NO_CONTEXT }
    }
    r.pendingConfIndex = logIndex(r.log.lastIndex + 1 + i)
    return entry
  })
}

/**
 * Handles a rejected append. The follower's hint is its best guess at where the logs match. The
 * leader backs up further, to the last index at or below the hint whose term is not greater than
 * the hint's term, since the follower cannot have a greater term there. Together, the two steps
 * need at most one probe per term:
 *
 * ```
 * index     1 2 3 4 5 6 7 8 9
 * leader    1 3 3 3 5 5 5 5 5
 * follower  1 1 1 1 2 2
 * ```
 *
 * The hint is index 6, term 2, so the next probe is at index 1 and skips 5, 4, 3 and 2.
 */
function handleAppendRejection(r: Core, pr: Progress, m: Message): void {
  pr.recentActive = true
  const hint =
    m.logTerm > 0 ? r.log.findConflictByTerm(m.rejectHint, m.logTerm).index : m.rejectHint
  if (!pr.maybeDecrease(m.index, hint)) return
  if (pr.state === 'replicate') pr.becomeProbe()
  sendAppend(r, m.from)
}

function handleAppendAck(r: Core, pr: Progress, m: Message): void {
  pr.recentActive = true
  // An acknowledgment that does not advance match still confirms the log position of a probed peer.
  if (!pr.maybeUpdate(m.index) && !(pr.match === m.index && pr.state === 'probe')) return
  invariant(
    pr.match <= r.log.lastIndex,
    "a peer's match index is within the leader's log",
    pr.match,
    r.log.lastIndex,
  )

  if (pr.state === 'probe') {
    pr.becomeReplicate()
  } else if (pr.state === 'snapshot') {
    // Replication can resume as soon as there is no gap between the peer's log and the leader's. It
    // does not matter which snapshot closed the gap.
    if (pr.match + 1 >= r.log.firstIndex) {
      pr.becomeProbe()
      pr.becomeReplicate()
    }
  } else {
    pr.inflights.freeTo(m.index)
  }

  if (maybeCommit(r)) {
    releasePendingReads(r)
    broadcastCommit(r)
  } else if (m.from !== r.id && pr.canBumpCommit(r.log.committed)) {
    sendAppend(r, m.from)
  }
  if (m.from === r.id) return
  // The window may have space for several appends now.
  while (maybeSendAppend(r, m.from, false));
  if (m.from === r.leadTransferee && pr.match === r.log.lastIndex) sendTimeoutNow(r, m.from)
}

function handleSnapshotStatus(pr: Progress, ok: boolean): void {
  if (pr.state !== 'snapshot') return
  // Clear this first, or becomeProbe would probe from a snapshot that never arrived.
  if (!ok) pr.pendingSnapshot = logIndex(0)
  pr.becomeProbe()
  // Wait for the peer to acknowledge the snapshot or respond to a heartbeat.
  pr.paused = true
}

/**
 * Starts a leadership transfer (thesis §3.10): brings the transferee up to date, then tells it to
 * campaign. The transfer is aborted after an election timeout.
 */
function startTransfer(r: Core, pr: Progress, to: MemberId): void {
  if (pr.isLearner || r.leadTransferee === to) return
  abortTransfer(r)
  if (to === r.id) return
  r.electionElapsed = 0
  r.leadTransferee = to
  if (pr.match === r.log.lastIndex) sendTimeoutNow(r, to)
  else sendAppend(r, to)
}

/**
 * Steps down if no quorum was active during the last election timeout, so that clients can fail
 * over (thesis §6.2).
 */
export function checkQuorum(r: Core): void {
  if (!r.tracker.quorumActive()) becomeFollower(r, r.term, NO_MEMBER)
  for (const [id, pr] of r.tracker.progress) if (id !== r.id) pr.recentActive = false
}
