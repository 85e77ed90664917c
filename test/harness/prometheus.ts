/** A strict parser for Prometheus text format 0.0.4. Its errors name the invalid line. */

export interface Series {
  readonly name: string
  readonly labels: ReadonlyMap<string, string>
  readonly value: number
}

export interface Family {
  readonly name: string
  readonly help: string
  readonly type: string
  readonly series: Series[]
}

const NAME = /^[a-zA-Z_:][a-zA-Z0-9_:]*/
const LABEL = /^[a-zA-Z_][a-zA-Z0-9_]*/
const TYPES = ['counter', 'gauge', 'histogram']
const VALUE = /^(?:[+-]?(?:\d+(?:\.\d+)?(?:e[+-]?\d+)?|Inf)|NaN)$/

function parseNumber(text: string): number {
  if (!VALUE.test(text)) throw new Error(`not a number: ${text}`)
  return Number(text.replace('Inf', 'Infinity'))
}

/** Parses `{a="b",…}` and returns the labels and the rest of the line. */
function labels(text: string): { readonly labels: Map<string, string>; readonly rest: string } {
  const found = new Map<string, string>()
  let rest = text.slice(1)
  for (;;) {
    const name = LABEL.exec(rest)?.[0] ?? ''
    if (name === '' || name.startsWith('__')) throw new Error('invalid label name')
    if (found.has(name)) throw new Error(`duplicate label ${name}`)
    const value = /^="((?:[^"\\\n]|\\[\\"n])*)"/.exec(rest.slice(name.length))
    if (value === null) throw new Error(`invalid value for label ${name}`)
    found.set(
      name,
      (value[1] ?? '').replace(/\\(.)/g, (_, c: string) => (c === 'n' ? '\n' : c)),
    )
    rest = rest.slice(name.length + value[0].length)
    if (rest.startsWith(',')) rest = rest.slice(1)
    else if (rest.startsWith('}')) return { labels: found, rest: rest.slice(1) }
    else throw new Error('unterminated label set')
  }
}

function series(line: string): Series {
  const name = NAME.exec(line)?.[0]
  if (name === undefined) throw new Error('missing metric name')
  let rest = line.slice(name.length)
  let found: ReadonlyMap<string, string> = new Map()
  if (rest.startsWith('{')) ({ labels: found, rest } = labels(rest))
  if (!rest.startsWith(' ')) throw new Error('missing space before the value')
  return { name, labels: found, value: parseNumber(rest.slice(1)) }
}

const keyOf = (labelSet: ReadonlyMap<string, string>, exclude = ''): string =>
  JSON.stringify(
    [...labelSet].filter(([name]) => name !== exclude).sort(([a], [b]) => (a < b ? -1 : 1)),
  )

/** Checks that the buckets are cumulative and end with +Inf, and that sum and count are present. */
function checkHistogram({ name, series }: Family): void {
  const sets = new Map<
    string,
    { bounds: number[]; counts: number[]; sum: number | null; count: number | null }
  >()
  for (const s of series) {
    const key = keyOf(s.labels, 'le')
    const set = sets.get(key) ?? { bounds: [], counts: [], sum: null, count: null }
    sets.set(key, set)
    if (s.name === `${name}_sum`) set.sum = s.value
    else if (s.name === `${name}_count`) set.count = s.value
    else {
      set.bounds.push(parseNumber(s.labels.get('le') ?? 'none'))
      set.counts.push(s.value)
    }
  }
  for (const [key, { bounds, counts, sum, count }] of sets) {
    const isIncreasing = (list: readonly number[], strictly: boolean): boolean =>
      list.every(
        (n, i) =>
          i === 0 || (strictly ? n > (list[i - 1] as number) : n >= (list[i - 1] as number)),
      )
    if (!isIncreasing(bounds, true) || bounds.at(-1) !== Number.POSITIVE_INFINITY)
      throw new Error(`${name}${key}: bounds must increase and end with +Inf`)
    if (!isIncreasing(counts, false) || counts.at(-1) !== count)
      throw new Error(`${name}${key}: counts must be cumulative`)
    if (sum === null) throw new Error(`${name}${key}: missing sum`)
  }
}

function checkFamily(family: Family): void {
  const seen = new Set<string>()
  for (const s of family.series) {
    const key = s.name + keyOf(s.labels)
    if (seen.has(key)) throw new Error(`duplicate series ${key}`)
    seen.add(key)
    if (family.type !== 'gauge' && !(s.value >= 0)) throw new Error(`${key} is negative`)
    if (family.type !== 'histogram' && s.labels.has('le'))
      throw new Error(`${key} has an le label but is not a histogram`)
  }
  if (family.type === 'histogram') checkHistogram(family)
}

/** Returns the metric families by name. */
export function parsePrometheus(text: string): Map<string, Family> {
  if (!text.endsWith('\n')) throw new Error('missing final newline')
  const families = new Map<string, Family>()
  let help: { readonly name: string; readonly text: string } | null = null
  let family: Family | null = null
  text
    .slice(0, -1)
    .split('\n')
    .forEach((line, i) => {
      try {
        const [, name, helpText = ''] = /^# HELP ([^ ]+) ((?:[^\\]|\\[\\n])*)$/.exec(line) ?? []
        const [, typeName, type = ''] = /^# TYPE ([^ ]+) ([a-z]+)$/.exec(line) ?? []
        if (name !== undefined) {
          if (help !== null) throw new Error('the previous HELP line has no TYPE line')
          if (NAME.exec(name)?.[0] !== name || families.has(name))
            throw new Error('invalid or duplicate metric name')
          help = { name, text: helpText }
        } else if (typeName !== undefined) {
          if (help?.name !== typeName || !TYPES.includes(type))
            throw new Error('unknown type, or TYPE without HELP')
          family = { name: typeName, help: help.text, type, series: [] }
          families.set(typeName, family)
          help = null
        } else {
          if (family === null || help !== null) throw new Error('sample before its TYPE line')
          const found = series(line)
          const names =
            family.type === 'histogram'
              ? [`${family.name}_bucket`, `${family.name}_sum`, `${family.name}_count`]
              : [family.name]
          if (!names.includes(found.name))
            throw new Error(`sample does not belong to ${family.name}`)
          family.series.push(found)
        }
      } catch (e) {
        throw new Error(`line ${i + 1}: ${line}: ${e instanceof Error ? e.message : String(e)}`)
      }
    })
  if (help !== null) throw new Error('the last HELP line has no TYPE line')
  for (const f of families.values()) checkFamily(f)
  return families
}

/** Returns the value of one series, or undefined if it does not exist. */
export function sampleValue(
  families: ReadonlyMap<string, Family>,
  name: string,
  labelSet: Readonly<Record<string, string>> = {},
): number | undefined {
  const family = families.get(name) ?? families.get(name.replace(/_(?:bucket|sum|count)$/, ''))
  const key = keyOf(new Map(Object.entries(labelSet)))
  return family?.series.find((s) => s.name === name && keyOf(s.labels) === key)?.value
}
