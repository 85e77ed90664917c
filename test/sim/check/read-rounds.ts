/**
 * Checks that every linearizable read waits for a ReadIndex round that started after it arrived, and
 * gets an index that covers every entry that was committed by then. A read that does not is rarely
 * stale, so the linearizability check alone would need many seeds.
 */
import { PendingReads } from '../../../src/member/proposal/pending-reads.ts'
import { Reads } from '../../../src/raft/reads.ts'
import { violated } from '../../harness/faults.ts'

interface Rounds {
  /** Numbers the contexts from 1, in the order of their first use. */
  readonly started: Map<string, number>
  newestConfirmed: number
}

const rounds = new WeakMap<PendingReads, Rounds>()

function roundsOf(reads: PendingReads): Rounds {
  const known = rounds.get(reads) ?? { started: new Map(), newestConfirmed: 0 }
  rounds.set(reads, known)
  return known
}

/** The reads that have arrived in the current event. */
const arrivals: { committed: number }[] = []

/** Call this after every event, with the last index that its cluster had committed before it. */
export function recordCommittedBefore(committed: number): void {
  for (const arrival of arrivals.splice(0)) arrival.committed = committed
}

/** A leader's round needs a new nonce, or a late response to an earlier round would confirm it. */
function checkLeaderNonces(): void {
  const used = new WeakMap<Reads, Set<string>>()
  const { start } = Reads.prototype
  Reads.prototype.start = function (this: Reads, request) {
    if (!start.call(this, request)) return false
    const nonces = used.get(this) ?? new Set()
    const nonce = this.nonce().join()
    if (nonces.has(nonce)) violated('a leader started a read with the nonce of an earlier one')
    used.set(this, nonces.add(nonce))
    return true
  }
}

/** Adds the check to all members in this process. */
export function checkReadRounds(): void {
  checkLeaderNonces()
  const { prototype } = PendingReads
  const { add, nextRound, onConfirmed } = prototype
  prototype.add = function (this: PendingReads, read) {
    const startedBefore = roundsOf(this).started.size
    const arrival = { committed: 0 }
    arrivals.push(arrival)
    const serve: typeof read.serve = (index) => {
      if (roundsOf(this).newestConfirmed <= startedBefore)
        violated('a read was served without a confirmed round that started after it arrived')
      if (index < arrival.committed)
        violated(`a read got index ${index}, but ${arrival.committed} was committed before it`)
      read.serve(index)
    }
    add.call(this, { ...read, serve })
  }
  prototype.nextRound = function (this: PendingReads, tick) {
    const context = nextRound.call(this, tick)
    const { started } = roundsOf(this)
    if (context !== null && !started.has(context.join()))
      started.set(context.join(), started.size + 1)
    return context
  }
  prototype.onConfirmed = function (this: PendingReads, state) {
    const known = roundsOf(this)
    const number = known.started.get(state.context.join()) ?? 0
    known.newestConfirmed = Math.max(known.newestConfirmed, number)
    onConfirmed.call(this, state)
  }
}
