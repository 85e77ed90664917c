/**
 * The steps that end every turn, in order. They run inside the turn's transaction, after the event
 * that started it has been handled.
 */
import { NO_MEMBER } from '../../types.ts'
import type { Applied } from '../apply/applied.ts'
import type { PendingWrite } from '../proposal/pending-writes.ts'
import type { Replica } from './replica.ts'

/** A pending write and the result of applying it. */
export interface Answered {
  readonly write: PendingWrite
  readonly applied: Applied
}

const NOBODY: readonly Answered[] = []

/**
 * Passes pending work to the Raft core and applies committed entries. Returns the local writes that
 * have completed, in log order.
 */
export function proposeAndApply(replica: Replica): readonly Answered[] {
  const { writes, reads, transfers, sleeper, leases, applier, store, log } = replica
  if (writes.unproposed || reads.size > 0 || transfers.busy) sleeper.resetIdle()
  sleeper.wakeIfNeeded()
  leases.followLeader()
  transfers.settle()
  drain(replica)
  if (sleeper.findLeader()) drain(replica)
  if (applier.waiting === 0) return NOBODY
  const applied = applier.run()
  if (log.holdsMuch) store.flush()
  const answered = noteApplied(replica, applied)
  // A membership change or a completed long entry may have produced another Ready.
  drain(replica)
  return answered
}

/**
 * The first turn after a restart. Reapplies the committed entries whose effects were only in
 * memory, before the member responds to any caller.
 */
export function resume(replica: Replica): void {
  const { store } = replica
  let applied: number = Number.NEGATIVE_INFINITY
  while (store.appliedIndex > applied) {
    applied = store.appliedIndex
    proposeAndApply(replica)
  }
  replica.watches.wake()
}

/**
 * The rest of a turn, after its writes have responses: serves reads and watches, and schedules
 * background work.
 */
export function serveAndSchedule(replica: Replica, now: number): void {
  const { reads, applier, store, leases, transfers, jobs, watches, deadlines } = replica
  if (!store.restoring) reads.serve(applier.readable, store.revision)
  leases.serve()
  transfers.settle()
  jobs.run()
  const watchesGoOn = watches.settle()
  replica.pastCommits.sample(replica.commit)
  replica.autoCompact.settle()
  replica.corruption.settle()
  replica.clusterDeletion.settle()
  deadlines.armAlarm(now)
  if (!store.restoring) replica.log.setWritten(store.writtenIndex)
  scheduleNextTurn(replica, watchesGoOn)
}

/** Submits pending proposals and reads, and processes Readys until the core has no more. */
function drain({ proposals, reads, raft, consensus, ticks }: Replica): void {
  for (;;) {
    proposals.propose()
    const context = consensus.forwardTarget === NO_MEMBER ? null : reads.nextRound(ticks)
    if (context !== null && raft.readIndex(context) !== null) reads.restartRound()
    if (!consensus.step()) return
  }
}

/**
 * Reports applied entries to leases and metrics, and returns the local writes that they complete.
 */
function noteApplied(
  { leases, writes, applyMeter }: Replica,
  applied: readonly Applied[],
): readonly Answered[] {
  const answered: Answered[] = []
  for (const one of applied) {
    if (one.kind === 'write') leases.onApplied(one.id, one.request, one.outcome, one.index)
    // Leave it for the retry timer. If more writes are pending than the request window holds,
    // proposing them again immediately would keep them all too late forever.
    if (one.kind === 'tooLate' && writes.get(one.id)?.isTracked) continue
    const write = writes.take(one.id)
    applyMeter.onApplied(one, write?.waits)
    if (write !== undefined) answered.push({ write, applied: one })
  }
  return answered
}

/** Schedules another turn if work remains. It runs after the events that are already queued. */
function scheduleNextTurn(replica: Replica, watchesGoOn: boolean): void {
  const { catchUp, applier, store, jobs, physical, sleeper } = replica
  const catchingUp = catchUp.clearSlice()
  const applies = applier.waiting > 0 && applier.awaitingFinish === null && store.isWritable
  if (catchingUp || watchesGoOn || applies || jobs.ready) replica.runTurnSoon()
  physical.settle(sleeper.asleep)
}
