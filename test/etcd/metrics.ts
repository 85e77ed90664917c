/**
 * Usage: node test/etcd/metrics.ts ETCD_URL QUORATE_URL
 *
 * Compares Quorate's `/metrics` with etcd's. Families with the same name must have the same type,
 * labels and buckets. Every family that Quorate omits must be listed in
 * docs/reference/metrics.md.
 */
import { readFileSync } from 'node:fs'
import { type Family, parsePrometheus } from '../harness/prometheus.ts'
import { callApi } from './compare.ts'

const [etcd = '', quorate = ''] = process.argv.slice(2)
const key = Buffer.from('k').toString('base64')
let passed = 0
const failures: string[] = []

function check(name: string, ok: boolean, detail: string): void {
  if (ok) passed++
  else failures.push(`${name}: ${detail}`)
}

/** Makes one call of each kind, so that labeled series exist. */
async function generateLoad(base: string): Promise<void> {
  await callApi(base, '/v3/kv/put', { key, value: key })
  await callApi(base, '/v3/kv/range', { key })
  await callApi(base, '/v3/kv/deleterange', { key })
  await callApi(base, '/v3/kv/txn', {
    success: [{ request_put: { key, value: key } }, { request_range: { key } }],
  })
  await callApi(base, '/v3/lease/grant', { TTL: 60 })
  await callApi(base, '/v3/kv/put', { key, value: key, lease: '12345' })
  await callApi(base, '/v3/kv/compaction', { revision: 3 })
}

async function scrape(base: string): Promise<Map<string, Family>> {
  const text = await (await fetch(`${base}/metrics`)).text()
  // Skip summaries, which the parser does not support.
  const lines = text.split('\n')
  const kept: string[] = []
  let skip = false
  for (const [i, line] of lines.entries()) {
    if (line.startsWith('# HELP ')) skip = lines[i + 1]?.endsWith(' summary') ?? false
    if (!skip) kept.push(line)
  }
  return parsePrometheus(kept.join('\n'))
}

const labelsOf = (family: Family): string =>
  [...new Set(family.series.flatMap((s) => [...s.labels.keys()]))].sort().join()
const bucketsOf = (family: Family): string =>
  [...new Set(family.series.map((s) => Number(s.labels.get('le'))))].sort((a, b) => a - b).join()

for (const base of [etcd, quorate]) await generateLoad(base)
const [etcdFamilies, quorateFamilies] = [await scrape(etcd), await scrape(quorate)]
const document = readFileSync(new URL('../../docs/reference/metrics.md', import.meta.url), 'utf8')
for (const [name, expected] of etcdFamilies) {
  const actual = quorateFamilies.get(name)
  if (actual === undefined) {
    const group = name.replace(/^(go|process)_.*/, '$1_')
    check(
      name,
      document.includes(group),
      'is neither exported nor listed in docs/reference/metrics.md',
    )
    continue
  }
  check(name, actual.type === expected.type, `got ${actual.type}, expected ${expected.type}`)
  if (actual.series.length === 0 || expected.series.length === 0) continue
  check(
    name,
    labelsOf(actual) === labelsOf(expected),
    `got labels ${labelsOf(actual)}, expected ${labelsOf(expected)}`,
  )
  if (expected.type === 'histogram')
    check(
      name,
      bucketsOf(actual) === bucketsOf(expected),
      `got buckets ${bucketsOf(actual)}, expected ${bucketsOf(expected)}`,
    )
}
// The same calls must produce the same counts.
for (const name of [
  'etcd_mvcc_put_total',
  'etcd_mvcc_delete_total',
  'etcd_mvcc_txn_total',
  'etcd_debugging_lease_granted_total',
]) {
  const [a, b] = [
    etcdFamilies.get(name)?.series[0]?.value,
    quorateFamilies.get(name)?.series[0]?.value,
  ]
  check(name, a === b, `got ${b}, expected ${a}`)
}
for (const failure of failures) console.log(failure)
console.log(`${passed} passed, ${failures.length} failed`)
