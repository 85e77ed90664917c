/** Formats a run's results: faults by kind, and the longest write outage that each kind caused. */
import type { Result } from './run.ts'

const OVERLAPPING = 'overlapping faults'

interface Row {
  count: number
  /** The longest time without an acknowledged write, in milliseconds. */
  outage: number
}

function buildRows({ faults, progress }: Result): ReadonlyMap<string, Row> {
  const rows = new Map<string, Row>()
  const rowOf = (kind: string): Row => {
    const row = rows.get(kind) ?? { count: 0, outage: 0 }
    rows.set(kind, row)
    return row
  }
  for (const { kind } of faults) rowOf(kind).count++
  const gaps = progress.flatMap((acks) =>
    acks.slice(1).map((at, i) => ({ last: acks[i] ?? at, at })),
  )
  for (const { last, at } of gaps) {
    const active = faults.filter(({ begin, end }) => begin < at && end > last)
    const [first, second] = active.toSorted((a, b) => a.begin - b.begin)
    if (first === undefined) continue
    // Attribute the outage to the first fault only until the second fault starts.
    const alone = rowOf(first.kind)
    alone.outage = Math.max(alone.outage, Math.min(at, second?.begin ?? at) - last)
    if (second === undefined) continue
    const together = rowOf(OVERLAPPING)
    together.outage = Math.max(together.outage, at - last)
  }
  return rows
}

export function formatTable(results: readonly (readonly [name: string, result: Result])[]): string {
  const columns = results.map(([name, result]) => ({ name, result, rows: buildRows(result) }))
  const kinds = [...new Set(columns.flatMap(({ rows }) => [...rows.keys()]))].sort()
  const line = (first: string, cells: readonly string[]): string =>
    `${first.padEnd(24)}${cells.map((cell) => cell.padStart(22)).join('')}\n`
  const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`
  const total = (name: string, select: (result: Result) => string | number): string =>
    line(
      name,
      columns.map(({ result }) => String(select(result))),
    )
  return [
    `\n${line(
      'fault',
      columns.map(({ name }) => `${name}: no write for`),
    )}`,
    ...kinds.map((kind) =>
      line(
        kind,
        columns.map(({ rows }) => {
          const row = rows.get(kind)
          if (row === undefined) return '-'
          const { count, outage } = row
          return `${count === 0 ? '' : `${count} x `}${seconds(outage).padStart(7)}`
        }),
      ),
    ),
    total('recovery after healing', ({ recovery }) => seconds(recovery)),
    total('faults', ({ faults }) => faults.length),
    total('calls', ({ calls }) => calls),
    total('unknown outcomes', ({ unknown }) => unknown),
    total('leases', ({ leases }) => leases),
    total('locks held', ({ locks }) => locks),
    total('violations', ({ violations }) => violations.length),
  ].join('')
}
