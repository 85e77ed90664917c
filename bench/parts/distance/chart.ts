/** Draws latencies as an SVG bar chart that is legible on light and dark pages. */

export interface Bar {
  readonly series: string
  readonly p50: number
  readonly p99: number
}

export interface BarGroup {
  readonly label: string
  readonly bars: readonly Bar[]
}

const WIDTH = 720
const LEFT = 190
const RIGHT = 130
const TOP = 64
const BAR = 16
const GAP = 14
const GRID_MS = 50
const COLORS = ['#e8710a', '#7b8794', '#3b82c4']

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
  return `${[
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${y + 24}" role="img" font-family="system-ui, sans-serif" font-size="12" fill="#1f2933">`,
    `<title>${title}</title>`,
    '<rect width="100%" height="100%" rx="6" fill="#fff"/>',
    `<text x="16" y="26" font-size="14" font-weight="600">${title}</text>`,
    text(16, 45, 'Solid bars are p50 and light bars are p99, in milliseconds. Lower is better.'),
    ...grid.flat(),
    ...shapes,
    '</svg>',
  ].join('\n')}\n`
}

function text(x: number, y: number, content: string, anchor = 'start'): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}">${content}</text>`
}
