/**
 * Measures the cost of a call from a Worker over each of the client's three transports, compared
 * with a plain JSON request to the same cluster. The caller, the edge and the members share one
 * workerd, so only the transport differs.
 */
import type { Options } from '../options.ts'
import { cpuSeconds } from '../processes.ts'
import { type BenchmarkResult, number } from '../report.ts'
import { ratios, spread } from '../stats.ts'
import { startApp } from '../targets/app.ts'

const TRANSPORTS = {
  json: 'JSON over fetch',
  url: 'client, URL',
  binding: 'client, binding',
  embedded: 'client, embedded',
}
type Transport = keyof typeof TRANSPORTS
/** The number of calls per measurement, keyed by the number of calls in flight. */
const COUNTS = { 1: 300, 64: 3000 } as const

interface Cell {
  /** `event` is a put followed by its watch event. */
  readonly operation: 'get' | 'put' | 'event'
  readonly outstanding: keyof typeof COUNTS
  readonly way: Transport
  /** Elapsed time and CPU time per call, in microseconds. */
  readonly time: number[]
  readonly cpu: number[]
}

/**
 * Returns the transports to measure. Events are measured one at a time, and not over plain JSON,
 * which has no watch.
 */
function transportsFor(
  operation: Cell['operation'],
  outstanding: Cell['outstanding'],
): Transport[] {
  const transports = Object.keys(TRANSPORTS) as Transport[]
  if (operation !== 'event') return transports
  return outstanding === 1 ? transports.filter((transport) => transport !== 'json') : []
}

export async function client(
  options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const app = await startApp()
  const cells: Cell[] = (['get', 'put', 'event'] as const).flatMap((operation) =>
    ([1, 64] as const).flatMap((outstanding) =>
      transportsFor(operation, outstanding).map((transport) => ({
        operation,
        outstanding,
        way: transport,
        time: [],
        cpu: [],
      })),
    ),
  )
  const measure = async ({
    operation,
    outstanding,
    way: transport,
    time,
    cpu,
  }: Cell): Promise<void> => {
    const count = COUNTS[outstanding]
    const [startedAt, before] = [performance.now(), cpuSeconds(app.pids)]
    await app.fetch({ way: transport, operation, outstanding, count })
    time.push(((performance.now() - startedAt) * 1000) / count)
    cpu.push(((cpuSeconds(app.pids) - before) * 1e6) / count)
  }
  try {
    for (const cell of cells) await measure({ ...cell, time: [], cpu: [] })
    for (let round = 0; round < options.rounds; round++) {
      log(`client: round ${round + 1} of ${options.rounds}`)
      for (const cell of round % 2 === 0 ? cells : cells.toReversed()) await measure(cell)
    }
  } finally {
    await app.stop()
  }
  const baseline = ({ operation, outstanding }: Cell): Cell | undefined =>
    cells.find(
      (c) => c.way === 'json' && c.operation === operation && c.outstanding === outstanding,
    )
  const cpuRatio = (cell: Cell): number => ratios(cell.cpu, baseline(cell)?.cpu ?? []).median
  return {
    name: 'client',
    tables: [
      {
        title: `Calls from a Worker, with the caller and three members on one thread (${options.rounds} rounds)`,
        head: ['', 'in flight', 'transport', 'µs', 'CPU µs', '÷ JSON'],
        rows: cells.map((cell) => [
          cell.operation,
          String(cell.outstanding),
          TRANSPORTS[cell.way],
          number(spread(cell.time).median),
          number(spread(cell.cpu).median),
          baseline(cell) === undefined ? '' : number(cpuRatio(cell)),
        ]),
      },
    ],
    verdicts: cells
      .filter((cell) => cell.way === 'binding' && cell.outstanding === 64)
      .map((cell) => ({
        what: `${cell.operation} over a binding: CPU time ÷ JSON`,
        value: cpuRatio(cell),
        wanted: 0.5,
        atLeast: false,
      })),
    data: { cells },
    failures: [],
  }
}
