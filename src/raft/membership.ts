/** Applies committed configuration changes (thesis chapter 4). */
import { NO_MEMBER } from '../types.ts'
import { applyChange, restoreConfig, type TrackedConfig } from './changer.ts'
import type { ConfChange } from './confchange.ts'
import { becomeFollower, type Core } from './core.ts'
import { releasePendingReads, respondToConfirmedReads } from './reads.ts'
import { abortTransfer, broadcastAppend, maybeCommit, maybeSendAppend } from './replicate.ts'
import { type ConfState, Role } from './types.ts'

export function applyConfChange(r: Core, cc: ConfChange): ConfState {
  const { conf, progress } = r.tracker
  return switchToConfig(
    r,
    applyChange({ conf, progress, tracker: r.tracker, lastIndex: r.log.lastIndex }, cc),
  )
}

/** Switches to the configuration of a snapshot whose index is within this log. */
export function restoreConf(r: Core, conf: ConfState): void {
  switchToConfig(r, restoreConfig(r.tracker, r.log.lastIndex, conf))
}

function switchToConfig(r: Core, { conf, progress }: TrackedConfig): ConfState {
  r.tracker.use(conf, progress)
  const own = progress.get(r.id)
  r.isLearner = own?.isLearner ?? false

  if ((own === undefined || r.isLearner) && r.role === Role.Leader) {
    // Thesis §4.2.2. Without stepDownOnRemoval, the leader keeps managing a group that it does not
    // belong to until another leader is elected.
    if (r.config.stepDownOnRemoval) becomeFollower(r, r.term, NO_MEMBER)
    return conf
  }
  if (r.role !== Role.Leader || conf.voters.length === 0) return conf

  if (maybeCommit(r)) {
    // With fewer voters, more entries may now have reached a quorum.
    releasePendingReads(r)
    broadcastAppend(r)
  } else {
    // Probe new members now instead of at the next heartbeat.
    for (const id of r.tracker.ids) if (id !== r.id) maybeSendAppend(r, id, false)
  }
  respondToConfirmedReads(r) // a leader that is now the only voter gets no more acknowledgments
  if (r.leadTransferee !== NO_MEMBER && !r.tracker.isVoter(r.leadTransferee)) abortTransfer(r)
  return conf
}
