/** Draws the measured days as a grid of small line charts. */
import { COLORS, svg, text } from '../../svg.ts'
import { type Day, MODES } from './measure.ts'

export interface Panel {
  readonly title: string
  readonly of: (day: Day) => number
  readonly freeLimit?: number
}

const COLUMNS = 3
const TOP = 92
const LEFT = 56
const CELL = { width: 234, height: 170 }
const PLOT = { width: 172, height: 110 }
const STROKES = { warm: COLORS[0], 'not warm': COLORS[2] }
const LIMIT_STYLE = `stroke="${COLORS[1]}" stroke-width="1.5" stroke-dasharray="4 3"`

export function drawPanels(title: string, panels: readonly Panel[], days: readonly Day[]): string {
  const legend = [
    ...MODES.map((mode) => [`Members ${mode}`, `stroke="${STROKES[mode]}" stroke-width="2"`]),
    ["The free plan's limit", LIMIT_STYLE],
  ].flatMap(([label = '', style], i) => [
    `<path d="M${16 + 170 * i} 44h20" ${style}/>`,
    text(42 + 170 * i, 48, label),
  ])
  const plots = panels.flatMap((panel, i) => {
    const [x, y] = [LEFT + CELL.width * (i % COLUMNS), TOP + CELL.height * Math.floor(i / COLUMNS)]
    return [`<g transform="translate(${x} ${y})">`, ...drawPanel(panel, days), '</g>']
  })
  const height = TOP + CELL.height * Math.ceil(panels.length / COLUMNS) - 28
  return svg(title, height, [...legend, ...plots])
}

function drawPanel({ title, of, freeLimit }: Panel, days: readonly Day[]): string[] {
  const highest = Math.max(freeLimit ?? 0, ...days.map(of))
  const unit = 10 ** Math.floor(Math.log10(highest / 4))
  const step = unit * ([1, 2, 5].find((n) => 4 * n * unit >= highest) ?? 10)
  const steps = Math.ceil(highest / step)
  const x = (day: number) => Math.round((PLOT.width * day) / 365)
  const y = (value: number) => Math.round(PLOT.height * (1 - value / (steps * step)))
  const rule = (value: number, style: string) => `<path d="M0 ${y(value)}H${PLOT.width}" ${style}/>`
  const grid = Array.from({ length: steps + 1 }, (_, i) => [
    rule(i * step, 'stroke="#e3e6ea"'),
    text(-6, y(i * step) + 4, (i * step).toLocaleString('en', { notation: 'compact' }), 'end'),
  ])
  const lines = MODES.toReversed().flatMap((mode) => {
    const points = days.filter((day) => day.mode === mode).map((day) => [x(day.day), y(of(day))])
    return [
      `<polyline points="${points.join(' ')}" fill="none" stroke="${STROKES[mode]}" stroke-width="2"/>`,
      ...points.map(([cx, cy]) => `<circle cx="${cx}" cy="${cy}" r="3" fill="${STROKES[mode]}"/>`),
    ]
  })
  return [
    `<text y="-12" font-weight="600">${title}</text>`,
    ...grid.flat(),
    ...[1, 180, 365].map((day) =>
      text(x(day), PLOT.height + 17, day === 1 ? 'Day 1' : String(day), 'middle'),
    ),
    ...(freeLimit === undefined ? [] : [rule(freeLimit, LIMIT_STYLE)]),
    ...lines,
  ]
}
