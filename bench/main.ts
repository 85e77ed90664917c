/** `npm run bench`: compares Quorate with its alternatives on this machine, in a single run. */
import { availableParallelism, cpus, tmpdir } from 'node:os'
import { cleanUpOnSignals, isShuttingDown, runCleanups } from '../test/harness/cleanup.ts'
import { HELP, OptionError, type Options, parseOptions } from './options.ts'
import { attacks } from './parts/attacks.ts'
import { config, configModel } from './parts/config/index.ts'
import { freePlan } from './parts/config/small-apps.ts'
import { cost } from './parts/cost.ts'
import { deletion } from './parts/deletion.ts'
import { distance } from './parts/distance/index.ts'
import { growth } from './parts/growth.ts'
import { neighbors } from './parts/neighbors.ts'
import { routes } from './parts/routes.ts'
import { scale } from './parts/scale.ts'
import { schemas } from './parts/schemas.ts'
import { size } from './parts/size.ts'
import { startup } from './parts/startup/index.ts'
import { watch } from './parts/watch.ts'
import { year } from './parts/year/index.ts'
import { type BenchmarkResult, formatTable, formatVerdicts, meetsTarget } from './report.ts'

type Benchmark = (options: Options, log: (text: string) => void) => Promise<BenchmarkResult>

function selectBenchmarks({ parts }: Options): Benchmark[] {
  return [
    ...(parts.has('routes') ? [routes] : []),
    ...(parts.has('memory') || parts.has('size') ? [size] : []),
    ...(parts.has('watch') ? [watch] : []),
    ...(parts.has('growth') ? [growth] : []),
    ...(parts.has('deletion') ? [deletion] : []),
    ...(parts.has('neighbors') ? [neighbors] : []),
    ...(parts.has('attacks') ? [attacks] : []),
    ...(parts.has('startup') ? [startup] : []),
    ...(parts.has('distance') ? [distance] : []),
    ...(parts.has('config') || parts.has('config-model') ? [configModel] : []),
    ...(parts.has('config') ? [config] : []),
    ...(parts.has('schemas') ? [schemas] : []),
    ...(parts.has('cost') ? [cost] : []),
    ...(parts.has('free-plan') ? [freePlan] : []),
    ...(parts.has('year') ? [year] : []),
    ...(parts.has('scale') ? [scale] : []),
  ]
}

async function bench(options: Options): Promise<boolean> {
  const startedAt = Date.now()
  const log = (text: string) =>
    process.stderr.write(
      `[${((Date.now() - startedAt) / 1000).toFixed(0).padStart(4)} s] ${text}\n`,
    )
  const print = (text: string) =>
    (options.json ? process.stderr : process.stdout).write(`${text}\n`)
  const results: BenchmarkResult[] = []
  const failures: string[] = []
  for (const part of selectBenchmarks(options)) {
    if (isShuttingDown()) return false
    const start = Date.now()
    try {
      const result = await part(options, log)
      results.push(result)
      failures.push(...result.failures)
      log(`${result.name}: done in ${Math.round((Date.now() - start) / 1000)} s`)
      for (const table of result.tables) print(formatTable(table))
    } catch (error) {
      if (isShuttingDown()) return false
      // Keep running the remaining benchmarks.
      failures.push(
        `${part.name}: ${error instanceof Error ? (error.stack ?? error.message) : error}`,
      )
      log(`${part.name} failed`)
    }
  }
  const verdicts = results.flatMap((result) => result.verdicts)
  if (verdicts.length > 0) print(formatVerdicts(verdicts))
  if (failures.length > 0) print(`\nFailures:\n  ${failures.slice(0, 20).join('\n  ')}`)
  if (options.json) {
    const machine = {
      cpus: availableParallelism(),
      model: cpus()[0]?.model ?? '',
      node: process.version,
      data: tmpdir(),
    }
    const targets = verdicts.map((verdict) => ({ ...verdict, reached: meetsTarget(verdict) }))
    const parts = Object.fromEntries(results.map(({ name, data }) => [name, data]))
    process.stdout.write(
      `${JSON.stringify({ machine, seconds: (Date.now() - startedAt) / 1000, targets, failures, parts }, null, 2)}\n`,
    )
  }
  return failures.length === 0
}

cleanUpOnSignals()
try {
  const options = parseOptions(process.argv.slice(2))
  if (options === 'help') process.stdout.write(HELP)
  else if (!(await bench(options))) process.exitCode = 1
} catch (error) {
  process.stderr.write(
    `bench: ${error instanceof OptionError ? error.message : error instanceof Error ? error.stack : error}\n`,
  )
  process.exitCode = 1
} finally {
  await runCleanups()
}
