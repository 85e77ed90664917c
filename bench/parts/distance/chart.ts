/** Draws latencies as an SVG bar chart. */
import { COLORS, svg, text, WIDTH } from '../../svg.ts'

export interface Bar {
  readonly series: string
  readonly p50: number
  readonly p99: number
}

export interface BarGroup {
  readonly label: string
  readonly bars: readonly Bar[]
}

const LEFT = 190
const RIGHT = 130
const TOP = 64
const BAR = 16
const GAP = 14
const GRID_MS = 50

export function drawChart(title: string, groups: readonly BarGroup[]): string {
  const slowest = Math.max(...groups.flatMap(({ bars }) => bars.map(({ p99 }) => p99)))
  const step = GRID_MS * Math.ceil(slowest / GRID_MS / 8)
  const steps = Math.ceil(slowest / step)
  const x = (ms: number) => Math.round(LEFT + ((WIDTH - LEFT - RIGHT) * ms) / (steps * step))
  const shapes: string[] = []
  let y = TOP
  for (const { label, bars } of groups) {
    shapes.push(text(LEFT - 10, y + (bars.length * (BAR + 2)) / 2 + 3, label, 'end'))
    for (const [i, { series, p50, p99 }] of bars.entries()) {
      const bar = (ms: number, opacity: number) =>
        `<rect x="${LEFT}" y="${y}" width="${x(ms) - LEFT}" height="${BAR}" fill="${COLORS[i]}" opacity="${opacity}"/>`
      const figures = `${series} ${Math.round(p50)} / ${Math.round(p99)}`
      shapes.push(bar(p99, 0.35), bar(p50, 1), text(x(p99) + 6, y + BAR - 4, figures))
      y += BAR + 2
    }
    y += GAP
  }
  const grid = Array.from({ length: steps + 1 }, (_, i) => [
    `<path d="M${x(i * step)} ${TOP - 6}V${y - 6}" stroke="#e3e6ea"/>`,
    text(x(i * step), y + 10, i === steps ? `${i * step} ms` : String(i * step), 'middle'),
  ])
  return svg(title, y + 24, [
    text(16, 45, 'Solid bars are p50 and light bars are p99, in milliseconds. Lower is better.'),
    ...grid.flat(),
    ...shapes,
  ])
}
