/** Reports the load of a large fleet of readers, from the simulation in test/sim/fleet.ts. */
import { MAX_REFRESHES_PER_SECOND } from '../../../src/limits.ts'
import { simulateFleet, unevenSizes } from '../../../test/sim/fleet.ts'
import { type BenchmarkResult, count, number } from '../../report.ts'

const ISOLATES = 100_000
const DATA_CENTERS = 300
/** Data centers of similar size form a group, of which one with the mean size is simulated. */
const GROUP = 30
const PHASE_MS = 40_000
const PHASE_NAMES = { coldStart: 'empty caches', noQuorum: 'no quorum' } as Record<string, string>

export async function largeFleet(): Promise<BenchmarkResult> {
  const all = unevenSizes(ISOLATES, DATA_CENTERS, 1)
  const sizes = Array.from({ length: DATA_CENTERS / GROUP }, (_, i) =>
    Math.round(all.slice(i * GROUP, (i + 1) * GROUP).reduce((sum, size) => sum + size) / GROUP),
  )
  const fleet = { sizes, scale: GROUP, readsPerSecond: 1, phaseMs: PHASE_MS }
  const simulate = (isShared: boolean) =>
    simulateFleet({ ...fleet, isShared, capacity: MAX_REFRESHES_PER_SECOND })
  const results = { shared: await simulate(true), unshared: await simulate(false) }
  const { steady, coldStart } = results.shared
  return {
    name: 'large fleet',
    tables: [
      {
        title: `${count(ISOLATES)} isolates in ${DATA_CENTERS} data centers, one read per second each (simulated)`,
        head: [
          '',
          'calls/s per member',
          'stale or failed %',
          'until (s)',
          'oldest unmarked (s)',
          'last failed write (s)',
        ],
        rows: Object.entries(results).flatMap(([name, phases]) =>
          Object.entries(phases).map(([phase, result]) => [
            `${name}, ${PHASE_NAMES[phase] ?? phase}`,
            count(result.callsPerSecond),
            number((100 * result.degradedReads) / result.reads),
            ...[result.recoveryMs, result.maxAgeMs, result.lastFailedWriteMs].map((ms) =>
              number(ms / 1000),
            ),
          ]),
        ),
        notes: [`Each phase takes ${PHASE_MS / 1000} s.`],
      },
    ],
    verdicts: [
      {
        what: 'shared fleet: calls per second per member',
        value: steady.callsPerSecond,
        wanted: 500,
        atLeast: false,
      },
      {
        what: 'shared fleet: seconds to recover from empty caches',
        value: coldStart.recoveryMs / 1000,
        wanted: 30,
        atLeast: false,
      },
    ],
    data: results,
    failures: [],
  }
}
