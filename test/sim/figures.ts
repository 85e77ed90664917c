/** What many seeds came to: summed up, passed on between processes, and told in the end. */
import { FAULTS, FaultCounts } from '../harness/faults.ts'
import type { RunResult } from './result.ts'

const ZERO = {
  passed: 0,
  failed: 0,
  steps: 0,
  virtualMs: 0,
  ops: 0,
  answered: 0,
  unknown: 0,
  committed: 0,
  elections: 0,
  hashesCompared: 0,
  undecided: 0,
  leasesEnded: 0,
  watched: 0,
  oneRound: 0,
}
type Sums = typeof ZERO
const NAMES = Object.keys(ZERO) as (keyof Sums)[]

/** As a process tells it to another. */
export interface Told {
  readonly sums: Sums
  readonly faults: Readonly<Record<string, number>>
  readonly lastTrace: string
}

/** With fewer seeds than this, chance alone leaves faults out. */
const SEEDS_FOR_ALL_FAULTS = 120

/** Guards the sums. */
export class Figures {
  private readonly sums: Sums = { ...ZERO }
  private readonly faults = new FaultCounts()
  private lastTrace = ''

  add(result: RunResult, passed: boolean): void {
    const one = { ...result, passed: Number(passed), failed: Number(!passed) }
    for (const name of NAMES) this.sums[name] += Number(one[name])
    this.faults.add(result.faults)
    this.lastTrace = result.hash
  }

  join({ sums, faults, lastTrace }: Told): void {
    for (const name of NAMES) this.sums[name] += sums[name]
    for (const fault of FAULTS) this.faults.hit(fault, faults[fault] ?? 0)
    this.lastTrace = lastTrace
  }

  get told(): Told {
    const { sums, lastTrace } = this
    return { sums, faults: Object.fromEntries(this.faults.counts), lastTrace }
  }

  /** A process that was to add to them ended without a word. */
  lost(): void {
    this.sums.failed++
  }

  /** `wantAllFaults`: one that never happened is a failure. Answers whether all is well. */
  print(seconds: number, wantAllFaults: boolean): boolean {
    const { sums, faults } = this
    const n = sums.passed + sums.failed
    const rate = (count: number, digits: number) => (count / seconds).toFixed(digits)
    console.log(
      `${n} seeds in ${seconds.toFixed(1)} s: ${rate(n, 2)} seeds/s, ${rate(sums.virtualMs / 1000, 0)} virtual seconds a second, ` +
        `${rate(sums.steps / 1000, 0)}k events/s; ${sums.oneRound} let followers find out what is committed`,
    )
    console.log(
      `${sums.ops} ops asked, ${sums.answered} answered, ${sums.unknown} unknown; ${sums.committed} entries committed, ${sums.elections} elections, ` +
        `${sums.leasesEnded} leases ended, ${sums.watched} events of watches compared, ${sums.hashesCompared} hashes compared, ${sums.undecided} register searches given up; last trace ${this.lastTrace}`,
    )
    for (const fault of FAULTS)
      console.log(`  ${fault.padEnd(28)} ${faults.counts.get(fault) ?? 0}`)
    const never = faults.missing()
    if (wantAllFaults && n >= SEEDS_FOR_ALL_FAULTS && never.length > 0) {
      sums.failed++
      console.log(`never happened: ${never.join(', ')}`)
    }
    console.log(`${sums.passed} passed, ${sums.failed} failed`)
    return sums.failed === 0
  }
}
