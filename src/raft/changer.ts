/**
 * Computes the next configuration from the current one (thesis §4.1 for single-server changes, §4.3
 * for joint consensus). The functions are pure. Each returns a new configuration with new Progress
 * objects, so a rejected change has no side effects.
 */
import { type LogIndex, logIndex, type MemberId } from '../types.ts'
import {
  type ConfChange,
  type ConfChangeSingle,
  ConfChangeType,
  entersJoint,
  leavesJoint,
} from './confchange.ts'
import type { Progress } from './progress.ts'
import { NO_CONF, type ProgressMap, sortedIds, type Tracker } from './tracker.ts'
import type { ConfState } from './types.ts'

export interface TrackedConfig {
  readonly conf: ConfState
  readonly progress: ProgressMap
}

/**
 * The configuration that a change starts from. The tracker is only used to create Progress objects.
 */
export interface ChangeBase extends TrackedConfig {
  readonly tracker: Tracker
  readonly lastIndex: LogIndex
}

/**
 * Applies `cc` as a simple change or as entering or leaving a joint configuration. Throws if it is
 * invalid for the current configuration.
 */
export function applyChange(base: ChangeBase, cc: ConfChange): TrackedConfig {
  if (leavesJoint(cc)) return leaveJoint(base)
  const joint = entersJoint(cc)
  return joint === null ? simple(base, cc.changes) : enterJoint(base, joint.autoLeave, cc.changes)
}

/**
 * Enters a joint configuration: (1 2 3) becomes (new)&&(1 2 3). A demoted voter remains a voter in
 * the outgoing configuration and is staged in learnersNext. If it were both a voter and a learner,
 * some nodes would count it toward a quorum and others would not.
 */
export function enterJoint(
  base: ChangeBase,
  autoLeave: boolean,
  changes: readonly ConfChangeSingle[],
): TrackedConfig {
  if (base.conf.votersOutgoing.length > 0) fail('config is already joint')
  if (base.conf.voters.length === 0) fail("can't make a zero-voter config joint")
  const draft = copy(base)
  draft.outgoing = new Set(draft.incoming)
  apply(base, draft, changes)
  draft.autoLeave = autoLeave
  return finish(draft)
}

export function leaveJoint(base: ChangeBase): TrackedConfig {
  if (base.conf.votersOutgoing.length === 0) fail("can't leave a non-joint config")
  const draft = copy(base)
  for (const id of draft.learnersNext) {
    draft.learners.add(id)
    const pr = draft.progress.get(id)
    if (pr !== undefined) pr.isLearner = true
  }
  draft.learnersNext.clear()
  for (const id of draft.outgoing) {
    if (!draft.incoming.has(id) && !draft.learners.has(id)) draft.progress.delete(id)
  }
  draft.outgoing.clear()
  draft.autoLeave = false
  return finish(draft)
}

/**
 * Applies changes without joint consensus. At most one voter may be added or removed, because the
 * majorities of two sets that differ by two voters need not overlap.
 */
export function simple(base: ChangeBase, changes: readonly ConfChangeSingle[]): TrackedConfig {
  if (base.conf.votersOutgoing.length > 0) fail("can't apply simple config change in joint config")
  const draft = copy(base)
  apply(base, draft, changes)
  const before = new Set(base.conf.voters)
  const kept = base.conf.voters.filter((id) => draft.incoming.has(id)).length
  if (before.size + draft.incoming.size - 2 * kept > 1)
    fail('more than one voter changed without entering joint config')
  return finish(draft)
}

/**
 * Rebuilds the configuration described by a ConfState. Starting from an empty one, it adds the
 * outgoing voters and then enters the joint state.
 */
export function restoreConfig(
  tracker: Tracker,
  lastIndex: LogIndex,
  target: ConfState,
): TrackedConfig {
  let current: ChangeBase = { conf: NO_CONF, progress: new Map(), tracker, lastIndex }
  const step = (m: TrackedConfig) => {
    current = { ...m, tracker, lastIndex }
  }
  const add = (ids: readonly MemberId[]) => ids.map((id) => ({ type: ConfChangeType.AddNode, id }))
  const addLearners = (ids: readonly MemberId[]) =>
    ids.map((id) => ({ type: ConfChangeType.AddLearner, id }))
  const remove = target.votersOutgoing.map((id) => ({ type: ConfChangeType.RemoveNode, id }))
  const incoming = [
    ...remove,
    ...add(target.voters),
    ...addLearners(target.learners),
    ...addLearners(target.learnersNext),
  ]
  if (target.votersOutgoing.length === 0) {
    for (const c of incoming) step(simple(current, [c]))
  } else {
    for (const c of add(target.votersOutgoing)) step(simple(current, [c]))
    step(enterJoint(current, target.autoLeave, incoming))
  }
  if (!sameConf(current.conf, target)) fail('the restored config does not match the ConfState')
  return current
}

/** Reports whether two configurations are equal, ignoring the order of IDs. */
export function sameConf(a: ConfState, b: ConfState): boolean {
  const same = (x: readonly MemberId[], y: readonly MemberId[]) => {
    const [p, q] = [sortedIds(x), sortedIds(y)]
    return p.length === q.length && p.every((id, i) => id === q[i])
  }
  return (
    same(a.voters, b.voters) &&
    same(a.votersOutgoing, b.votersOutgoing) &&
    same(a.learners, b.learners) &&
    same(a.learnersNext, b.learnersNext) &&
    a.autoLeave === b.autoLeave
  )
}

interface ConfigDraft {
  incoming: Set<MemberId>
  outgoing: Set<MemberId>
  learners: Set<MemberId>
  learnersNext: Set<MemberId>
  autoLeave: boolean
  progress: Map<MemberId, Progress>
}

function copy(base: TrackedConfig): ConfigDraft {
  checkInvariants(base)
  const progress = new Map<MemberId, Progress>()
  for (const [id, pr] of base.progress) progress.set(id, pr.copy())
  return {
    incoming: new Set(base.conf.voters),
    outgoing: new Set(base.conf.votersOutgoing),
    learners: new Set(base.conf.learners),
    learnersNext: new Set(base.conf.learnersNext),
    autoLeave: base.conf.autoLeave,
    progress,
  }
}

function finish(draft: ConfigDraft): TrackedConfig {
  const membership = {
    conf: {
      voters: sortedIds(draft.incoming),
      votersOutgoing: sortedIds(draft.outgoing),
      learners: sortedIds(draft.learners),
      learnersNext: sortedIds(draft.learnersNext),
      autoLeave: draft.autoLeave,
    },
    progress: draft.progress,
  }
  checkInvariants(membership)
  return membership
}

function apply(base: ChangeBase, draft: ConfigDraft, changes: readonly ConfChangeSingle[]): void {
  for (const { type, id } of changes) {
    if (id === 0n) continue
    if (type === ConfChangeType.AddNode) makeVoter(base, draft, id)
    else if (type === ConfChangeType.AddLearner) makeLearner(base, draft, id)
    else if (type === ConfChangeType.RemoveNode) remove(draft, id)
  }
  if (draft.incoming.size === 0) fail('removed all voters')
}

function makeVoter(base: ChangeBase, draft: ConfigDraft, id: MemberId): void {
  const pr = draft.progress.get(id)
  draft.incoming.add(id)
  if (pr === undefined) {
    init(base, draft, id, false)
    return
  }
  pr.isLearner = false
  draft.learners.delete(id)
  draft.learnersNext.delete(id)
}

function makeLearner(base: ChangeBase, draft: ConfigDraft, id: MemberId): void {
  const pr = draft.progress.get(id)
  if (pr === undefined) {
    draft.learners.add(id)
    init(base, draft, id, true)
    return
  }
  if (pr.isLearner) return
  remove(draft, id)
  draft.progress.set(id, pr) // preserve its replication progress
  if (draft.outgoing.has(id)) {
    draft.learnersNext.add(id)
  } else {
    pr.isLearner = true
    draft.learners.add(id)
  }
}

function remove(draft: ConfigDraft, id: MemberId): void {
  if (!draft.progress.has(id)) return
  draft.incoming.delete(id)
  draft.learners.delete(id)
  draft.learnersNext.delete(id)
  if (!draft.outgoing.has(id)) draft.progress.delete(id)
}

function init(base: ChangeBase, draft: ConfigDraft, id: MemberId, isLearner: boolean): void {
  // Start probing at the last index. A new member's log is probably empty, which its first
  // rejection will reveal.
  const pr = base.tracker.newProgress(logIndex(Math.max(base.lastIndex, 1)), isLearner)
  // Otherwise a CheckQuorum that runs before the new member's first message could make the leader
  // step down.
  pr.recentActive = true
  draft.progress.set(id, pr)
}

/** Checks the invariants of a configuration. A violation means a bug or a corrupt ConfState. */
function checkInvariants({ conf, progress }: TrackedConfig): void {
  const incoming = new Set(conf.voters)
  const outgoing = new Set(conf.votersOutgoing)
  for (const ids of [conf.voters, conf.votersOutgoing, conf.learners, conf.learnersNext]) {
    for (const id of ids) if (!progress.has(id)) fail(`no progress for ${id}`)
  }
  for (const id of conf.learnersNext) {
    if (!outgoing.has(id)) fail(`${id} is in learnersNext but not an outgoing voter`)
    if (progress.get(id)?.isLearner)
      fail(`${id} is in learnersNext but already marked as a learner`)
  }
  for (const id of conf.learners) {
    if (outgoing.has(id) || incoming.has(id)) fail(`${id} is both a learner and a voter`)
    if (!progress.get(id)?.isLearner) fail(`${id} is a learner but not marked as one`)
  }
  if (outgoing.size === 0) {
    if (conf.learnersNext.length > 0) fail('learnersNext must be empty when not joint')
    if (conf.autoLeave) fail('autoLeave must be false when not joint')
  }
}

function fail(reason: string): never {
  throw new Error(`configuration change rejected: ${reason}`)
}
