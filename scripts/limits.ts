/**
 * Generates the tables in docs/reference/limits.md from the doc comments in src/limits/. Run
 * `npm run generate` after changing a limit. test/limits/limits.test.ts fails if the page is
 * out of date.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import * as values from '../src/limits.ts'
import { markdownTable } from './markdown.ts'

export interface Limit {
  readonly name: string
  readonly description: string
  /** What happens if the limit is exceeded. Empty if the doc comment has no "If exceeded:" part. */
  readonly ifExceeded: string
  /** The test that covers the boundary. Empty for an internal limit. */
  readonly test: string
}

/**
 * The tables of client-facing limits, in page order. Each entry lists the table's source files in
 * src/limits/.
 */
const SECTIONS: readonly (readonly string[])[] = [
  ['requests', 'responses', 'maintenance', 'calls', 'sleep', 'schemas', 'memory'],
  ['watches', 'sessions'],
  ['clusters', 'snapshots'],
  ['auth'],
]

const COMMENT = /^([A-Z].+?\.)(?: If exceeded: (.+?\.))?(?: Test: (.+))?$/

/** Parses limits in source order. Throws if a doc comment is missing or malformed. */
export function parseLimits(source: string): Limit[] {
  return [...source.matchAll(/(?:\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\n)?export const (\w+)/g)].map(
    ([, comment = '', name = '']) => {
      const text = comment
        .replace(/^\s*\* ?/gm, ' ')
        .replace(/\s+/g, ' ')
        .trim()
      const [, description, ifExceeded = '', test = ''] = COMMENT.exec(text) ?? []
      if (description === undefined)
        throw new Error(`${name} needs a doc comment that starts with a full sentence: ${text}`)
      return { name, description, ifExceeded, test }
    },
  )
}

/**
 * The units for each name suffix, largest first. A value is shown in the first unit that divides it
 * evenly.
 */
const UNITS: Readonly<Record<string, readonly (readonly [size: number, unit: string])[]>> = {
  BYTES: [
    [2 ** 30, 'GiB'],
    [2 ** 20, 'MiB'],
    [2 ** 10, 'KiB'],
    [1, 'bytes'],
  ],
  MS: [
    [3_600_000, 'h'],
    [60_000, 'min'],
    [1000, 's'],
    [1, 'ms'],
  ],
  TTL: [[1, 's']],
  CHARS: [[1, 'characters']],
}

function formatValue(name: string): string {
  const value = (values as Readonly<Record<string, number>>)[name] ?? Number.NaN
  const units = UNITS[name.slice(name.lastIndexOf('_') + 1)] ?? []
  // Large units also allow halves, as in "1.5 MiB".
  const [size, unit] = units.find(
    ([size]) => value >= size && value % (size >= 2 ** 20 ? size / 2 : size) === 0,
  ) ?? [1, '']
  return `${(value / size).toLocaleString('en-US')} ${unit}`.trim()
}

/** Wraps the names of constants and flags in backticks. */
function markCode(text: string): string {
  return text.replace(/`[^`]*`|--[a-z-]+|\b[A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+\b/g, (match) =>
    match.startsWith('`') ? match : `\`${match}\``,
  )
}

function renderTable(limits: readonly Limit[]): string {
  const head = ['Name', 'Value', 'Description', 'If exceeded']
  const rows = limits.map(({ name, description, ifExceeded }) => [
    `\`${name}\``,
    formatValue(name),
    markCode(description),
    markCode(ifExceeded).replace(/^[a-z]/, (letter) => letter.toUpperCase()),
  ])
  return markdownTable(head, rows)
}

/** Regenerates the tables in `page`, one per section. */
export function renderPage(page: string): string {
  const groups = SECTIONS.map((files) =>
    files
      .flatMap((file) => parseLimits(readFileSync(`src/limits/${file}.ts`, 'utf8')))
      .filter(({ test }) => test !== ''),
  )
  return page.replace(/^\| Name +\| Value +\|.*\n(?:\|.*\n)*/gm, () => {
    const limits = groups.shift()
    if (limits === undefined)
      throw new Error('the page has more "Name | Value" tables than expected')
    return `${renderTable(limits)}\n`
  })
}

if (import.meta.main) {
  const page = readFileSync('docs/reference/limits.md', 'utf8')
  writeFileSync('docs/reference/limits.md', renderPage(page))
}
