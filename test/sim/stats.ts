/** Statistics over many seeds, merged across processes and printed at the end. */
import { FAULTS, type Fault, FaultCounts } from '../harness/faults.ts'
import type { RunResult } from './result.ts'

const ZERO = {
  passed: 0,
  failed: 0,
  steps: 0,
  virtualMs: 0,
  ops: 0,
  completed: 0,
  unknown: 0,
  committed: 0,
  elections: 0,
  hashesCompared: 0,
  undecided: 0,
  leasesExpired: 0,
  watchEvents: 0,
  settledReads: 0,
}
type Sums = typeof ZERO
const NAMES = Object.keys(ZERO) as (keyof Sums)[]

/** The statistics that a child process sends to its parent. */
export interface StatsReport {
  readonly sums: Sums
  readonly faults: Readonly<Record<string, number>>
  readonly lastTrace: string
}

/** A run needs at least this many seeds before we expect every fault to occur. */
const SEEDS_FOR_ALL_FAULTS = 260
/** The number of seeds that CI runs. */
export const CI_SEEDS = 40
/** What must occur even in so few seeds. */
const REQUIRED_IN_CI: readonly Fault[] = [
  'compacted by revision',
  'compacted periodically',
  'quota raised NOSPACE',
  'recovered from the quota',
  'kept warm, then cooled down',
  'slept without messages',
]

export class RunStats {
  private readonly sums: Sums = { ...ZERO }
  private readonly faults = new FaultCounts()
  private lastTrace = ''

  add(result: RunResult, passed: boolean): void {
    const counts = { ...result, passed: Number(passed), failed: Number(!passed) }
    for (const name of NAMES) this.sums[name] += Number(counts[name])
    this.faults.add(result.faults)
    this.lastTrace = result.hash
  }

  merge({ sums, faults, lastTrace }: StatsReport): void {
    for (const name of NAMES) this.sums[name] += sums[name]
    for (const fault of FAULTS) this.faults.hit(fault, faults[fault] ?? 0)
    this.lastTrace = lastTrace
  }

  get report(): StatsReport {
    const { sums, lastTrace } = this
    return { sums, faults: Object.fromEntries(this.faults.counts), lastTrace }
  }

  /** Records a failure for a child process that exited without sending a report. */
  addCrash(): void {
    this.sums.failed++
  }

  /**
   * Prints the summary and returns whether all seeds passed. If `requireAllFaults` is true, a fault
   * that never occurred also counts as a failure.
   */
  print(seconds: number, requireAllFaults: boolean): boolean {
    const { sums, faults } = this
    const n = sums.passed + sums.failed
    const rate = (count: number, digits: number) => (count / seconds).toFixed(digits)
    console.log(
      `${n} seeds in ${seconds.toFixed(1)} s: ${rate(n, 2)} seeds/s, ${rate(sums.virtualMs / 1000, 0)} virtual s/s, ` +
        `${rate(sums.steps / 1000, 0)}k events/s`,
    )
    console.log(
      `${sums.ops} ops invoked, ${sums.completed} completed, ${sums.unknown} unknown; ${sums.committed} entries committed, ${sums.elections} elections, ` +
        `${sums.leasesExpired} leases expired, ${sums.watchEvents} watch events compared, ${sums.hashesCompared} hashes compared, ${sums.undecided} register searches undecided; last trace ${this.lastTrace}`,
    )
    console.log(`${sums.settledReads} reads checked against a settled write`)
    for (const fault of FAULTS)
      console.log(`  ${fault.padEnd(30)} ${faults.counts.get(fault) ?? 0}`)
    const missing = faults
      .missing()
      .filter((fault) => n >= (REQUIRED_IN_CI.includes(fault) ? CI_SEEDS : SEEDS_FOR_ALL_FAULTS))
    if (requireAllFaults && missing.length > 0) {
      sums.failed++
      console.log(`faults that never occurred: ${missing.join(', ')}`)
    }
    console.log(`${sums.passed} passed, ${sums.failed} failed`)
    return sums.failed === 0
  }
}
