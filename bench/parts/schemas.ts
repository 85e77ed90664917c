/** Measures what published schemas add to the CPU time of a put, in alternating rounds. */
import { SCHEMA_KEY_PREFIX } from '../../src/schema/index.ts'
import { cpuSeconds } from '../../test/harness/process-stats.ts'
import { call, post } from '../http.ts'
import { expect, runLoad } from '../load.ts'
import type { Options } from '../options.ts'
import { type BenchmarkResult, number, spreadText } from '../report.ts'
import { ratios, spread } from '../stats.ts'
import { awaitLeader, startCluster } from '../targets/cluster.ts'

const SCHEMAS = 100
/** With 5,000, a fast machine exceeded `SCHEMA_STEPS_PER_SECOND`, and some puts were rejected. */
const PUTS = 2500
const properties = { plan: { enum: ['free', 'pro'] }, seats: { type: 'integer', minimum: 1 } }
const SCHEMA = JSON.stringify({ additionalProperties: { type: 'object', properties } })
const VALUE = JSON.stringify({ plan: 'pro', seats: 25 })

export async function schemas({ rounds }: Options): Promise<BenchmarkResult> {
  const cluster = await startCluster({ name: 'quorate', members: 3 })
  const { port } = cluster
  const cases = [
    { title: 'no schemas', prefix: 'other/', hasSchemas: false },
    { title: `another prefix, ${SCHEMAS} schemas`, prefix: 'other/', hasSchemas: true },
    { title: 'under a schema', prefix: 'app50/', hasSchemas: true },
  ].map((row) => ({ ...row, cpu: [] as number[] }))
  const failures: string[] = []
  const measure = async ({ prefix, hasSchemas, cpu }: (typeof cases)[number]) => {
    const ops = Array.from({ length: SCHEMAS }, (_, i) => {
      const key = btoa(`${SCHEMA_KEY_PREFIX}app${i}/`)
      return hasSchemas
        ? { request_put: { key, value: btoa(SCHEMA) } }
        : { request_delete_range: { key } }
    })
    await call(port, '/v3/kv/txn', { success: ops })
    const requests = Array.from({ length: 1000 }, (_, i) =>
      post(port, '/v3/kv/put', JSON.stringify({ key: btoa(prefix + i), value: btoa(VALUE) })),
    )
    const work = () => ({ requests, check: expect('"revision":"') })
    const before = cpuSeconds(cluster.pids())
    const load = await runLoad({ ports: [port], connections: 64, work, count: PUTS })
    cpu.push(((cpuSeconds(cluster.pids()) - before) * 1e6) / load.completed)
    failures.push(...load.errorMessages)
  }
  try {
    await awaitLeader(cluster)
    for (let round = 0; round <= rounds; round++)
      for (const row of round % 2 === 0 ? cases : cases.toReversed()) await measure(row)
  } finally {
    await cluster.stop()
  }
  // The first round is a warm-up.
  for (const { cpu } of cases) cpu.shift()
  const rows = cases.map(({ title, cpu }) => [
    title,
    number(spread(cpu).median),
    spreadText(ratios(cpu, cases[0]?.cpu ?? [])),
  ])
  const table = { title: 'CPU time per put', head: ['put', 'µs', '÷ no schemas'], rows }
  return { name: 'schemas', tables: [table], verdicts: [], data: cases, failures }
}
