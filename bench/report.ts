/** A table of results for display. */
import type { Spread } from './stats.ts'

export interface Table {
  readonly title: string
  readonly head: readonly string[]
  readonly rows: readonly (readonly string[])[]
  readonly notes?: readonly string[]
  /** True to print the table as Markdown, for a page that publishes it. */
  readonly isMarkdown?: boolean
}

/** A measurement and its performance target. */
export interface Verdict {
  readonly what: string
  readonly value: number
  readonly wanted: number
  readonly atLeast: boolean
}

/** The result of one benchmark, in both human-readable and machine-readable form. */
export interface BenchmarkResult {
  readonly name: string
  readonly tables: readonly Table[]
  readonly verdicts: readonly Verdict[]
  /** The raw measurements, for `--json`. */
  readonly data: unknown
  /** Correctness failures. Any failure makes the run exit with status 1. */
  readonly failures: readonly string[]
}

export function formatTable({ title, head, rows, notes = [], isMarkdown }: Table): string {
  const all = [head, ...rows]
  const widths = head.map((_, column) => Math.max(...all.map((row) => row[column]?.length ?? 0)))
  const line = (row: readonly string[]) => {
    const cells = row.map((cell, i) => cell[i === 0 ? 'padEnd' : 'padStart'](widths[i] ?? 0))
    return isMarkdown ? `| ${cells.join(' | ')} |` : cells.join('  ')
  }
  const rule = line(widths.map((width, i) => (isMarkdown && i > 0 ? ':' : '').padStart(width, '-')))
  return [
    `\n${title}`,
    '',
    line(head),
    rule,
    ...rows.map(line),
    ...notes.map((note) => `  ${note}`),
  ]
    .map((text) => text.trimEnd())
    .join('\n')
}

export function meetsTarget({ value, wanted, atLeast }: Verdict): boolean {
  return atLeast ? value >= wanted : value <= wanted
}

export function formatVerdicts(verdicts: readonly Verdict[]): string {
  return formatTable({
    title: 'Targets',
    head: ['metric', 'target', 'result', ''],
    rows: verdicts.map((verdict) => [
      verdict.what,
      `${verdict.atLeast ? '≥' : '≤'} ${verdict.wanted}`,
      number(verdict.value),
      Number.isNaN(verdict.value) ? 'not run' : meetsTarget(verdict) ? 'met' : 'missed',
    ]),
  })
}

/** Formats a number with about three significant digits. */
export function number(value: number): string {
  if (Number.isNaN(value)) return '–'
  if (Math.abs(value) >= 1000) return Math.round(value).toLocaleString('en')
  return value.toFixed(Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2)
}

export function count(value: number): string {
  return value.toLocaleString('en')
}

/** Formats a median and its range, such as `1.24 (1.10–1.31)`. */
export function spreadText({ median, min, max }: Spread): string {
  return Number.isNaN(median) ? '–' : `${number(median)} (${number(min)}–${number(max)})`
}

/** Returns the verdict for a value that should not exceed `wanted`. */
export function atMost(what: string, value: number, wanted: number): Verdict {
  return { what, value, wanted, atLeast: false }
}
