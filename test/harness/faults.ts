/** The names of all faults that a run counts. */
export const FAULTS = [
  'request lost',
  'answer lost',
  'request duplicated',
  'message delayed',
  'messages reordered',
  'connection refused',
  'connection cut',
  'stream cut',
  'stream stalled',
  'stream dead and nobody told',
  'request held up',
  'answer held up',
  'stream message held up',
  'held up to a deposed leader',
  'two-way partition',
  'one-way partition',
  'client call lost',
  'client answer lost',
  'write delayed before its member',
  'crash',
  'crash losing turns',
  'throw in mid-turn',
  'eviction',
  'storage wiped',
  'slow member',
  'slow disk',
  'clock jump forwards',
  'clock jump backwards',
  'clock stand-still',
  'late alarm',
  'alarm twice',
  'long work cut by a crash',
  'snapshot cut by a crash',
  'creation under faults',
  'leader crashed',
  'leader moved to its place',
  'silent corruption',
  'alarm raised',
  'sender lost for ever',
  'lost members came back',
  'everyone crashed',
  'killed asleep',
  'eviction with open watches',
  'eviction with a watch behind',
  'woken by a client of watches',
  'socket of watches cut',
  'client of watches stalled',
  'watch made anew',
  'watch resumed',
  'watch cancelled as compacted',
  'watch gap after a compaction',
  'watch event heard',
  'watch response in fragments',
  'watch progress heard',
  'watch cut as stalled',
  'watch cut without a leader',
  'watch refused during a restore',
  'watch refused by a removed member',
  'session cut',
  'session drained',
  'session not read',
  'session call cancelled',
  'session response in chunks',
  'write sent on two sessions',
  'watch stream in a session',
  'isolate with sessions gone',
  'members changed',
  'wiped member replaced',
  'newcomer wiped',
  'snapshot taken',
  'snapshot cut',
  'snapshot outlived memory',
  'snapshot piece asked twice',
  'snapshot past a compaction',
  'restored',
  'restore cut',
  'restore removed',
  'restore step lost',
  'restore step twice',
  'restore straggler',
  'restore outlived memory',
  'died while the state came',
  'isolate gone',
  'bucket failed',
  'backed up',
  'restored from the bucket',
  'cluster made',
  'cluster deleted',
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
    const alarms = this.counts.has('late alarm') || this.counts.has('alarm twice')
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
