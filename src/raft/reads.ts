/** Linearizable reads that bypass the log (ReadIndex, thesis §6.4). */
import { type LogIndex, NO_MEMBER } from '../types.ts'
import { type Core, send } from './core.ts'
import { isConfirmedBy } from './one-round.ts'
import { heartbeatVoters } from './replicate.ts'
import { type Message, MessageType, ReadOnlyOption } from './types.ts'

/** Handles a ReadIndex request on the leader, from its own host or from a follower. */
export function leaderReadIndex(r: Core, m: Message): void {
  // Until the leader has committed an entry in its own term, its commit index may be behind a write
  // that was already acknowledged. For example, a single node may restart before it persists the
  // commit index of its last write. oneRound is not affected, because it uses the last index
  // instead.
  if (!r.config.oneRound && !committedInTerm(r)) {
    r.pendingReads.push(m)
    return
  }
  serve(r, [m])
}

/** Processes the reads that were waiting for the first commit of the term. */
export function releasePendingReads(r: Core): void {
  if (r.pendingReads.length === 0 || !committedInTerm(r)) return
  const waiting = r.pendingReads
  r.pendingReads = []
  serve(r, waiting)
}

function serve(r: Core, requests: readonly Message[]): void {
  // Skip the heartbeat round only if this node itself is the sole voter. A removed leader may keep
  // leading for a while, and the one remaining voter can depose it.
  if (r.config.readOnly === ReadOnlyOption.LeaseBased || r.tracker.isOnlyVoter(r.id)) {
    for (const m of requests) respond(r, m, readIndexOf(r))
    return
  }
  let needsRound = false
  for (const m of requests) {
    if (isConfirmedBy(r, m.from, m.logTerm)) {
      respond(r, m, readIndexOf(r))
      continue
    }
    r.readOnly.add(m, readIndexOf(r))
    needsRound = true
  }
  if (!needsRound) return
  r.readOnly.ackSelf(r.id)
  heartbeatVoters(r)
}

/** Handles a heartbeat response that carries a nonce. */
export function handleReadAck(r: Core, m: Message): void {
  if (r.config.readOnly !== ReadOnlyOption.Safe || m.context.length === 0) return
  r.readOnly.ack(m.from, m.context)
  respondToConfirmedReads(r)
}

/**
 * Responds to the reads that are now confirmed. Called after an acknowledgment and after a
 * configuration change.
 */
export function respondToConfirmedReads(r: Core): void {
  for (const { request, index } of r.readOnly.advance(r.tracker.conf)) respond(r, request, index)
}

function respond(r: Core, m: Message, index: LogIndex): void {
  if (m.from === NO_MEMBER || m.from === r.id) r.readStates.push({ index, context: m.context })
  else send(r, MessageType.ReadIndexResp, m.from, { index, context: m.context })
}

/** Returns an index at or after every entry that has been acknowledged to a client. */
function readIndexOf(r: Core): LogIndex {
  return r.config.oneRound ? r.log.lastIndex : r.log.committed
}

function committedInTerm(r: Core): boolean {
  return r.firstEntryDeferred || r.log.term(r.log.committed) === r.term
}
