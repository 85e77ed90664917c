import { printable } from './terminal.ts'

/** A longer cell overflows its column, so that one huge value does not widen every row. */
const MAX_WIDTH = 1000

/** Renders a table in etcdctl's style: `renderTable(['id', 'name'], [['1', 'ann']])`. */
export function renderTable(head: readonly string[], raw: readonly (readonly string[])[]): string {
  // Cells such as member and user names are untrusted.
  const rows = raw.map((row) => row.map((cell) => printable(cell)))
  const names = head.map((name) => name.replaceAll('_', ' ').toUpperCase())
  const widths = names.map((name, i) =>
    rows.reduce((width, row) => Math.max(width, widthOf(row[i] ?? '')), widthOf(name)),
  )
  const rule = (left: string, middle: string, right: string) =>
    `${left}${widths.map((width) => '─'.repeat(width + 2)).join(middle)}${right}\n`
  const line = (cells: readonly string[], pad: (free: number) => number) =>
    `│${widths
      .map((width, i) => {
        const cell = cells[i] ?? ''
        const free = width - widthOf(cell)
        return ` ${' '.repeat(pad(free))}${cell}${' '.repeat(free - pad(free))} │`
      })
      .join('')}\n`
  return [
    rule('┌', '┬', '┐'),
    line(names, (free) => Math.floor(free / 2)),
    rule('├', '┼', '┤'),
    ...rows.map((row) => line(row, (free) => free)),
    rule('└', '┴', '┘'),
  ].join('')
}

/** Returns the approximate width in terminal columns. Combining accents are composed first. */
function widthOf(text: string): number {
  return [...text.slice(0, MAX_WIDTH).normalize('NFC')].length
}
