/** How a follower handles appends, heartbeats and snapshots from the leader. */

import { invariant } from '../base/invariant.ts'
import { type LogIndex, logIndex, lower } from '../types.ts'
import { restoreConfig } from './changer.ts'
import { type Core, send } from './core.ts'
import { recordCommittable } from './one-round.ts'
import { type Message, MessageType, Role, type SnapshotMeta } from './types.ts'

export function handleAppend(r: Core, m: Message): void {
  checkAppend(m)
  if (m.index < r.log.committed) {
    // The append is stale, or the leader is still probing. The logs match up to the commit index.
    send(r, MessageType.AppResp, m.from, { index: r.log.committed })
    return
  }
  const matched = r.log.maybeAppend({ term: m.logTerm, index: m.index }, m.entries, m.commit)
  if (matched !== null) {
    if (m.committable !== undefined) recordCommittable(r, lower(m.committable, matched))
    send(r, MessageType.AppResp, m.from, { index: matched })
    return
  }
  // The hint is the last index in this log where the two logs could match, meaning that its term is
  // no greater than the leader's term at the rejected index. This lets the leader skip a long run
  // of entries from a deposed leader in one round trip instead of one per entry.
  const end = logIndex(Math.min(m.index, r.log.lastIndex))
  const hint = r.log.findConflictByTerm(end, m.logTerm)
  send(r, MessageType.AppResp, m.from, {
    index: m.index,
    reject: true,
    rejectHint: hint.index,
    logTerm: hint.term,
  })
}

/**
 * Asserts that an append has consecutive indexes, and terms that never decrease or exceed the
 * leader's.
 */
function checkAppend(m: Message): void {
  let index: number = m.index
  let term: number = m.logTerm
  for (const e of m.entries) {
    invariant(e.index === index + 1, 'an append is contiguous', e.index, index)
    invariant(e.term >= term, 'terms never decrease along a log', e.term, term)
    index = e.index
    term = e.term
  }
  invariant(term <= m.term, 'no entry is newer than its leader', term, m.term)
}

export function handleHeartbeat(r: Core, m: Message): void {
  r.log.commitTo(m.commit)
  send(r, MessageType.HeartbeatResp, m.from, { context: m.context })
}

export function handleSnapshot(r: Core, m: Message): void {
  const index: LogIndex =
    m.snapshot !== null && restoreSnapshot(r, m.snapshot) ? r.log.lastIndex : r.log.committed
  send(r, MessageType.AppResp, m.from, { index })
}

/** Restarts the log after a snapshot. Returns false if the snapshot was ignored or not needed. */
function restoreSnapshot(r: Core, s: SnapshotMeta): boolean {
  if (s.index <= r.log.committed) return false
  invariant(r.role === Role.Follower, 'only a follower restores a snapshot')
  // Ignore a snapshot whose configuration does not include this node, since the rest of the code
  // assumes that it does. A voter that is being demoted is among the outgoing voters.
  const { voters, learners, votersOutgoing } = s.conf
  if (![voters, learners, votersOutgoing].some((ids) => ids.includes(r.id))) return false
  if (r.log.matches({ term: s.term, index: s.index })) {
    // The log already contains the snapshot's entries, so only the commit index has to advance.
    r.log.commitTo(s.index)
    return false
  }
  r.log.restore(s)
  const membership = restoreConfig(r.tracker, r.log.lastIndex, s.conf)
  r.tracker.use(membership.conf, membership.progress)
  r.isLearner = membership.progress.get(r.id)?.isLearner ?? false
  return true
}
