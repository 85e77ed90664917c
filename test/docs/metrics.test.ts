/**
 * Checks that docs/alerts.yml, docs/dashboard.json and docs/reference/metrics.md match the metrics
 * that `/metrics` exports.
 */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { AlarmAction, AlarmType } from '../../src/etcd/maintenance.ts'
import { Cluster } from '../harness/cluster.ts'
import type { Family } from '../harness/prometheus.ts'

const NAME = /\b(?:quorate|etcd|grpc|os|process|promhttp|go)_[a-z0-9_]+\b/g
/** The target labels that Prometheus adds to every series. */
const TARGET = ['job', 'instance']

/** Returns the metric families after a workload that populates every label. */
function families(): Map<string, Family> {
  const cluster = Cluster.alwaysAwake(7, { log: { tailRows: 4 } })
  try {
    const [lagging, follower] = cluster.bothFollowers
    lagging.partition()
    for (let i = 0; i < 40; i++) follower.put(`k${i}`)
    lagging.heal()
    cluster.run(3000)
    const { leader } = cluster
    leader.put('', '')
    leader.alarm(AlarmAction.Activate, AlarmType.NoSpace, 1n)
    leader.incarnation?.member.onEdgeCounts([{ path: '/v3/kv/put', status: 200, count: 1 }], 0)
    const all = leader.metrics()
    for (const [name, family] of lagging.metrics()) all.get(name)?.series.push(...family.series)
    return all
  } finally {
    cluster.dispose()
  }
}

const exported = families()
const read = (file: string): string =>
  readFileSync(new URL(`../../docs/${file}`, import.meta.url), 'utf8')

/** Returns the metric names in a PromQL expression, ignoring labels. */
function metricNamesIn(expression: string): string[] {
  return expression.replace(/\{[^}]*\}|\b(?:by|without) \([^)]*\)/g, ' ').match(NAME) ?? []
}

function familyOf(name: string): Family | undefined {
  return exported.get(name) ?? exported.get(name.replace(/_(?:bucket|sum|count)$/, ''))
}

function expressionsOf(file: string): string[] {
  const text = read(file)
  if (file.endsWith('.json')) {
    const found: string[] = []
    JSON.parse(text, (key, value: unknown) => {
      if ((key === 'expr' || key === 'query') && typeof value === 'string') found.push(value)
      return value
    })
    return found
  }
  // An expression is either one line or a folded block that ends at the next key.
  return [...text.matchAll(/^ +expr: (?:>-\n((?: {10}.*\n)+)|(.*))/gm)].map(
    ([, block, line]) => block ?? line ?? '',
  )
}

test.each(['alerts.yml', 'dashboard.json'])(
  '%s uses only metrics and labels that a member exports',
  (file) => {
    const expressions = expressionsOf(file)
    expect(expressions.length).toBeGreaterThan(15)
    const names = expressions.flatMap(metricNamesIn)
    expect(new Set(names).size).toBeGreaterThan(10)
    expect(names.filter((name) => familyOf(name) === undefined)).toEqual([])
    const unknown: string[] = []
    for (const text of expressions) {
      for (const [, name = '', matchers = ''] of text.matchAll(/([a-z_0-9]+)\{([^}]*)\}/g)) {
        const labels = new Set(familyOf(name)?.series.flatMap((s) => [...s.labels.keys()]))
        for (const [, label = ''] of matchers.matchAll(/([a-z_]+)(?:=|!)/g)) {
          if (!labels.has(label) && !(TARGET.includes(label) && (name === 'up' || familyOf(name))))
            unknown.push(`${name}{${label}}`)
        }
      }
      // Every label in an aggregation clause must exist on one of the expression's metrics.
      for (const [, list = ''] of text.matchAll(/\b(?:by|without) \(([^)]*)\)/g)) {
        const available = new Set(
          metricNamesIn(text).flatMap(
            (name) => familyOf(name)?.series.flatMap((s) => [...s.labels.keys()]) ?? [],
          ),
        )
        for (const label of list.split(',').map((l) => l.trim()))
          if (!available.has(label) && !TARGET.includes(label)) unknown.push(label)
      }
    }
    expect(unknown).toEqual([])
  },
)

test('the reference lists exactly the exported metrics, each once', () => {
  const text = read('reference/metrics.md')
  const supported = text.slice(0, text.indexOf('## Unsupported etcd metrics'))
  const described = [...supported.matchAll(/^\| `([a-z0-9_]+)`/gm)].map(([, name]) => name)
  expect(described.toSorted()).toEqual([...exported.keys()].toSorted())
})

test('no metric listed as unsupported is exported', () => {
  const text = read('reference/metrics.md')
  const unsupported = text.slice(text.indexOf('## Unsupported etcd metrics'))
  const names = [...unsupported.matchAll(/^\| (`[^|]*) \|/gm)].flatMap(
    ([, cell = '']) => cell.match(NAME) ?? [],
  )
  expect(names.length).toBeGreaterThan(40)
  expect(names.filter((name) => exported.has(name))).toEqual([])
})

test('the number of series does not grow with keys, calls or leases', () => {
  const cluster = Cluster.alwaysAwake(9)
  try {
    const { m1 } = cluster
    const lines = () => m1.metricsText().split('\n').length
    const addLoad = (n: number): void => {
      for (let i = 0; i < n; i++) {
        m1.put(`${n}/${i}`)
        m1.grant(1000 * n + i + 1, 60)
      }
    }
    addLoad(3)
    cluster.run(5000) // Wait for the storage format upgrade, which adds series.
    const before = lines()
    addLoad(50)
    expect(lines()).toBe(before)
  } finally {
    cluster.dispose()
  }
})
