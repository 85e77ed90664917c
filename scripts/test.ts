/**
 * `npm test -- [suite] [--only a,b] [--seed N]` runs a suite, and ends with "N passed, N failed".
 * `npm test -- <part> [arguments]` runs one program from test-parts.ts, and shows all its output.
 */
import { spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { isPartName, PARTS, type PartName, part, withReport } from './test-parts.ts'
import {
  formatSlowestFiles,
  formatSummary,
  type Part,
  runStages,
  type Stage,
} from './test-runner.ts'

const SUITE_NAMES = ['quick', 'static', 'extended', 'release', 'core', 'long'] as const
type SuiteName = (typeof SUITE_NAMES)[number]

const MAX_SEED = 2 ** 30
const USAGE = `Usage: npm test -- [suite] [--only part,part] [--seed N]
       npm test -- <part> [arguments]

Suites: ${SUITE_NAMES.join(', ')}
Parts: ${Object.keys(PARTS).join(', ')}

For example, "npm test -- unit test/mvcc" runs one folder. See CONTRIBUTING.md.`

const [first = '', ...rest] = process.argv.slice(2)
if (first === '--help') console.log(USAGE)
else process.exitCode = isPartName(first) ? runAlone(part(first, ...rest)) : await runSuite()

/** Returns the stages of each suite. Vitest writes its reports to the folder `reports`. */
function suites(seed: string, reports: string): Record<SuiteName, readonly Stage[]> {
  const jobs = ['--jobs', String(availableParallelism())]
  const vitest = (name: PartName, ...args: string[]) =>
    withReport(part(name, ...args), join(reports, `${name}.json`))
  const seeded = (name: PartName, ...args: string[]) => part(name, '--seed', seed, ...args)
  const sim = (seeds: number, ...args: string[]) =>
    part('sim', '--from', seed, '--seeds', String(seeds), ...args)
  // By default, the quick suite runs seeds 4 and 5, which are among the cheapest.
  const cheapSeed = String(Number(seed) + 3)
  const fastChecks = [part('layers'), part('planted'), part('tidy'), part('lint'), part('types')]
  const slowChecks = [part('types:rest'), part('generated'), part('unused')]

  return {
    quick: [
      [
        [...fastChecks, part('sim', '--from', cheapSeed, '--seeds', '2'), vitest('smoke')],
        [vitest('unit', ...withoutTag('slow'))],
      ],
    ],
    static: [[fastChecks, slowChecks]],
    // What CI runs after the quick suite. Tests that use real processes spend much of their time
    // waiting, so several run at once. Work without a timeout runs alongside at a low priority.
    extended: [
      [[vitest('unit', ...withTag('slow'))], [part('build:etcd'), seeded('sale')]],
      [
        [vitest('integration', '--maxWorkers=150%', ...withoutTag('release'))],
        [
          seeded('upgrade'),
          seeded('chaos:strict', '--faults', '15'),
          seeded('chaos', '--faults', '40'),
          part('conformance'),
        ],
        [...slowChecks, sim(40)].map(lowPriority),
      ],
    ],
    // What CI leaves out, or runs with fewer rounds.
    release: [
      [
        [withRounds(5, vitest('unit', ...randomizedFiles()))],
        [part('site'), part('build:etcd')],
        [seeded('week'), part('year')],
      ],
      [
        [vitest('integration', ...withTag('release'))],
        [
          seeded('etcd'),
          seeded('chaos:strict', '--faults', '20'),
          seeded('chaos', '--faults', '160'),
        ],
        [lowPriority(part('bugs'))],
      ],
    ],
    core: [[[sim(260, ...jobs), part('bugs', ...jobs)]]],
    long: [
      [[part('build:etcd'), vitest('unit'), vitest('smoke'), vitest('integration')]],
      [[sim(10_000, ...jobs), part('bugs', ...jobs)]],
      [[seeded('chaos', '--faults', '1000'), seeded('chaos:strict', '--faults', '200')]],
      [[seeded('week', '--minutes', '60'), seeded('sale', '--minutes', '25'), part('year')]],
      [[seeded('upgrade'), seeded('etcd'), part('conformance')]],
    ],
  }
}

/** Multiplies the number of rounds of each randomized test (test/harness/seed.ts). */
function withRounds(factor: number, part: Part): Part {
  return { ...part, env: { QUORATE_TEST_FACTOR: String(factor) } }
}

function lowPriority(part: Part): Part {
  return { ...part, command: ['nice', '-n', '19', ...part.command] }
}

/** Returns Vitest's arguments to skip the tests with `tag`, and the files that have no others. */
function withoutTag(tag: string): string[] {
  const files = testFiles(new RegExp(`^// @module-tag ${tag}$`, 'm'))
  return [`--tags-filter=!${tag}`, ...files.map((file) => `--exclude=${file}`)]
}

/** Returns Vitest's arguments to run the tests with `tag`, and to load no file that lacks it. */
function withTag(tag: string): string[] {
  return [`--tags-filter=${tag}`, ...testFiles(new RegExp(`@module-tag ${tag}|'${tag}'`))]
}

/** Returns the tests whose number of rounds `withRounds` can change. */
function randomizedFiles(): string[] {
  return ['test/fuzz/', ...testFiles(/harness\/seed\.ts/)]
}

function testFiles(content: RegExp): string[] {
  const files = globSync('{test,packages/*/test}/**/*.test.ts')
  return files.filter((file) => content.test(readFileSync(file, 'utf8')))
}

function runAlone({ command: [program, ...args] }: Part): number {
  // Ctrl-C also reaches the program. Wait for it to clean up.
  process.on('SIGINT', () => {})
  const { status, error } = spawnSync(program, args, { stdio: 'inherit' })
  if (error) throw error
  return status ?? 1
}

async function runSuite(): Promise<number> {
  const { suite, seed, only } = parseOptions()
  const reports = mkdtempSync(join(tmpdir(), 'quorate-test-reports-'))
  process.once('exit', () => rmSync(reports, { recursive: true, force: true }))
  const stages = suites(seed, reports)[suite]
  const names = stages.flat(2).map(({ name }) => name)
  for (const name of only ?? [])
    if (!names.includes(name))
      usage(`the ${suite} suite has no part "${name}". It has: ${names.join(', ')}`)
  const chosen = stages.map((stage) =>
    stage.map((track) => track.filter(({ name }) => (only ?? names).includes(name))),
  )

  if (suite === 'long') console.log(`seed ${seed}`)
  // Overrides the caller's environment, so that a suite runs the same tests in every shell.
  const env = {
    QUORATE_TEST_SEED: seed,
    QUORATE_TEST_FACTOR: '1',
    QUORATE_TEST_LONG: suite === 'long' ? '1' : '',
    NO_COLOR: '1',
  }
  const results = await runStages(chosen, { env, print: console.log })
  console.log(
    ['', ...formatSlowestFiles(results), ...formatSummary(results, process.uptime())].join('\n'),
  )
  if (suite === 'quick') console.log('Slow tests are skipped. "npm run test:extended" runs them.')
  const failing = results.filter(({ failed }) => failed > 0).map(({ name }) => name)
  if (failing.length > 0)
    console.log(`replay: npm test -- ${suite} --seed ${seed} --only ${failing.join(',')}`)
  const total = (of: 'passed' | 'failed') => results.reduce((sum, result) => sum + result[of], 0)
  console.log(`${total('passed')} passed, ${total('failed')} failed`)
  return failing.length > 0 ? 1 : 0
}

function parseOptions(): { suite: SuiteName; seed: string; only: string[] | undefined } {
  try {
    const { values, positionals } = parseArgs({
      options: { only: { type: 'string' }, seed: { type: 'string' } },
      allowPositionals: true,
    })
    const [name = 'quick', extra] = positionals
    const suite = SUITE_NAMES.find((known) => known === name)
    if (suite === undefined) throw new Error(`unknown suite or part "${name}"`)
    if (extra !== undefined) throw new Error(`unexpected argument "${extra}"`)
    const seed = values.seed ?? String(suite === 'long' ? randomInt(1, MAX_SEED) : 1)
    if (!/^\d+$/.test(seed) || Number(seed) > MAX_SEED)
      throw new Error(`--seed must be 0 to ${MAX_SEED}`)
    return { suite, seed, only: values.only?.split(',') }
  } catch (error) {
    return usage((error as Error).message)
  }
}

function usage(message: string): never {
  console.error(`quorate: ${message}\n\n${USAGE}`)
  process.exit(2)
}
