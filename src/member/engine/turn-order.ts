/**
 * The steps that end every turn, in order. They run inside the turn's transaction, after the event
 * that started it has been handled.
 */
import { NO_MEMBER } from '../../types.ts'
import type { Applied } from '../apply/applied.ts'
import type { PendingWrite } from '../proposal/pending-writes.ts'
import type { Engine } from './engine.ts'

/** A pending write and the result of applying it. */
export interface CompletedWrite {
  readonly write: PendingWrite
  readonly applied: Applied
}

const NO_WRITES: readonly CompletedWrite[] = []

/**
 * Passes pending work to the Raft core and applies committed entries. Returns the local writes that
 * have completed, in log order.
 */
export function proposeAndApply(engine: Engine): readonly CompletedWrite[] {
  const { writes, reads, transfers, sleeper, leases, applier, store, log } = engine
  if (engine.safeMode.isActive) return followOnly(engine)
  if (writes.unproposed || reads.size > 0 || transfers.busy) sleeper.resetIdle()
  sleeper.wakeIfNeeded()
  leases.followLeader()
  transfers.advance()
  drain(engine)
  if (sleeper.findLeader()) drain(engine)
  if (applier.waiting === 0) return NO_WRITES
  const applied = applier.run()
  if (log.needsFlush) store.flush()
  const completed = completeWrites(engine, applied)
  engine.safeMode.onApplied()
  // A membership change or a completed long entry may have produced another Ready.
  if (engine.safeMode.isActive) enterSafeMode(engine)
  else drain(engine)
  return completed
}

/** Saves the commit index, so that any later incarnation can apply this far without a leader. */
function enterSafeMode(engine: Engine): void {
  const { consensus, sleeper, quota, log, store } = engine
  if (!consensus.isCommitSaved && !quota.isFull) consensus.saveLastLeader(sleeper.lastLeader)
  log.setWritten(store.writtenIndex)
  followOnly(engine)
}

/** Replaces proposing and applying in safe mode: the member only keeps up its part in Raft. */
function followOnly({ safeMode, consensus, leases, sleeper }: Engine): readonly CompletedWrite[] {
  sleeper.findLeader()
  do safeMode.resign()
  while (consensus.step())
  leases.followLeader()
  return NO_WRITES
}

/**
 * Runs the first turn after a restart. It reapplies the committed entries whose effects had not
 * been flushed, before the member responds to any caller.
 */
export function resume(engine: Engine): void {
  const { store } = engine
  engine.quota.releaseIfFull()
  let applied: number = Number.NEGATIVE_INFINITY
  while (store.appliedIndex > applied) {
    applied = store.appliedIndex
    proposeAndApply(engine)
  }
  if (engine.safeMode.isActive) return
  engine.watches.wake()
  // A learner runs no ReadIndex rounds, so it gets the commit index by waking the leader.
  if (engine.isLearner && !engine.isCurrent && !store.restoring)
    engine.sleeper.wake('restartedLearner')
}

/**
 * Finishes a turn after the completed writes have been responded to. It serves reads and watches,
 * and schedules background work.
 */
export function serveAndSchedule(engine: Engine, now: number): void {
  const { reads, applier, store, leases, transfers, jobs, watches, deadlines } = engine
  if (engine.safeMode.isActive) {
    jobs.endTurn()
    if (jobs.ready) engine.runTurnSoon()
    return
  }
  if (!store.restoring) {
    engine.freshness.serve()
    reads.serve(applier.readable, store.revision)
  }
  leases.serve()
  transfers.advance()
  jobs.endTurn()
  const hasWatchWork = watches.endTurn()
  engine.pastCommits.sample(engine.commit)
  engine.autoCompact.endTurn()
  engine.corruption.endTurn()
  engine.clusterDeletion.endTurn()
  engine.quota.endTurn()
  deadlines.armAlarm(now)
  if (!store.restoring) engine.log.setWritten(store.writtenIndex)
  scheduleNextTurn(engine, hasWatchWork)
}

/** Submits pending proposals and reads, and processes Readys until the core has no more. */
function drain({ proposer: proposals, reads, raft, consensus, ticks }: Engine): void {
  for (;;) {
    proposals.propose()
    const context = consensus.forwardTarget === NO_MEMBER ? null : reads.nextRound(ticks)
    if (context !== null && raft.readIndex(context) !== null) reads.restartRounds()
    if (!consensus.step()) break
  }
  proposals.onAppended()
}

/** Reports applied entries to leases and metrics, and returns the local writes among them. */
function completeWrites(
  { leases, writes, applyMeter, writeRate }: Engine,
  applied: readonly Applied[],
): readonly CompletedWrite[] {
  const completed: CompletedWrite[] = []
  for (const result of applied) {
    if (result.kind === 'write')
      leases.onApplied(result.id, result.request, result.outcome, result.index)
    // Leave the write for the retry timer to propose again. If more writes are pending than fit in
    // the deduplication window, retrying immediately would make every attempt arrive too late
    // again.
    if (result.kind === 'tooLate' && writes.get(result.id)?.isTracked) continue
    const write = writes.take(result.id)
    applyMeter.onApplied(result, write?.waits)
    if (write !== undefined) completed.push({ write, applied: result })
    else if (result.kind === 'write')
      writeRate.onRemoteWrite(result.request, result.user, result.index)
  }
  return completed
}

/** Schedules another turn if work remains. It runs after the events that are already queued. */
function scheduleNextTurn(engine: Engine, hasWatchWork: boolean): void {
  const { catchUp, applier, store, jobs, physical, sleeper } = engine
  const catchingUp = catchUp.clearSlice()
  const canApply = applier.waiting > 0 && applier.awaitingFinish === null && store.isWritable
  if (catchingUp || hasWatchWork || canApply || jobs.ready) engine.runTurnSoon()
  physical.endTurn(sleeper.asleep)
}
