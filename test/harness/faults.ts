/** The names of all faults and other events that a run counts. */
export const FAULTS = [
  'request lost',
  'response lost',
  'request duplicated',
  'message delayed',
  'messages reordered',
  'connection refused',
  'connection cut',
  'stream cut',
  'stream stalled',
  'stream broken silently',
  'request long-delayed',
  'response long-delayed',
  'stream message long-delayed',
  'late message to old leader',
  'two-way partition',
  'one-way partition',
  'client call lost',
  'client response lost',
  'write delayed in transit',
  'crash',
  'crash losing turns',
  'exception during a turn',
  'eviction',
  'storage wiped',
  'slow member',
  'slow disk',
  'clock jump forward',
  'clock jump backward',
  'clock frozen',
  'late alarm',
  'duplicate alarm',
  'crash during sliced work',
  'crash during a snapshot',
  'bootstrap under faults',
  'leader crashed',
  'leader moved by placement',
  'silent corruption',
  'alarm raised',
  'compacted by revision',
  'compacted periodically',
  'quota raised NOSPACE',
  'recovered from the quota',
  'kept warm, then cooled down',
  'slept without messages',
  'database full',
  'safe mode',
  'snapshot sender lost',
  'lost members returned',
  'all members crashed',
  'killed while asleep',
  'eviction with open watches',
  'eviction with unsynced watch',
  'woken by a watch client',
  'watch socket cut',
  'watch client stalled',
  'watch created',
  'watch resumed',
  'watch canceled as compacted',
  'watch gap after a compaction',
  'watch event received',
  'watch response in fragments',
  'watch progress received',
  'watch cut as stalled',
  'watch cut without a leader',
  'watch rejected: restoring',
  'watch rejected: removed',
  'watch rejected: safe mode',
  'session cut',
  'session drained',
  'session client stalled',
  'session call canceled',
  'session response in chunks',
  'write sent on two sessions',
  'watch stream in a session',
  'session isolate evicted',
  'membership changed',
  'wiped member replaced',
  'new member wiped',
  'snapshot taken',
  'snapshot aborted',
  'snapshot survived restart',
  'snapshot chunk repeated',
  'snapshot survived compaction',
  'restored',
  'restore aborted',
  'abandoned restore deleted',
  'restore step lost',
  'restore step duplicated',
  'restore straggler',
  'restore survived restart',
  'crash during restore',
  'isolate evicted',
  'bucket failed',
  'backed up',
  'restored from the bucket',
  'cluster created',
  'cluster deleted',
  'write settled',
  'large delete settled',
  'settled without a member',
  'stale refresh',
  'stale read',
  'writers paused',
  'learner cut off',
  'member removed while cut off',
  'cache lifetime changed',
  'response delayed to a client',
  'timer fired early',
  'read while a voter is stalled',
  'read while a voter is cut off',
  'read while a voter is down',
  'read while a replica is stalled',
  'read with slow cold starts',
  'read soon after an outage',
  'stale read excused',
] as const
export type Fault = (typeof FAULTS)[number]

export class FaultCounts {
  readonly counts = new Map<Fault, number>()

  hit(fault: Fault, times = 1): void {
    if (times > 0) this.counts.set(fault, (this.counts.get(fault) ?? 0) + times)
  }

  add(other: FaultCounts): void {
    for (const [fault, n] of other.counts) this.counts.set(fault, (this.counts.get(fault) ?? 0) + n)
  }

  /** Returns the faults that never occurred. Alarm faults are exempt if no member set an alarm. */
  missing(): Fault[] {
    const alarms = this.counts.has('late alarm') || this.counts.has('duplicate alarm')
    return FAULTS.filter((fault) => !this.counts.has(fault) && (alarms || !fault.includes('alarm')))
  }
}

/** An invariant violation. */
export class Violation extends Error {
  override name = 'Violation'
}

export function violated(message: string): never {
  throw new Violation(message)
}
