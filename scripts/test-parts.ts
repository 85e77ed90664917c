/** The programs that test suites are made of. `npm test -- <name>` runs one by itself. */
import { existsSync, readFileSync } from 'node:fs'
import { relative } from 'node:path'
import type { JsonTestResults } from 'vitest/node'
import { NODE_FLAGS } from '../test/sim/jobs.ts'
import type { Count, Part } from './test-runner.ts'

type Program = Omit<Part, 'name'>

const PACKAGES = ['client', 'openfeature', 'grpc', 'cli', 'ui'].map((name) => `packages/${name}`)
const KNIP = 'knip -c scripts/knip.config.ts --no-config-hints'
const STRYKER = ['@stryker-mutator/core@10.1.1', '@stryker-mutator/vitest-runner@10.1.1']
const SIM = [...NODE_FLAGS, 'test/sim/run.ts']

export const PARTS = {
  types: shell(...['.', ...PACKAGES].map(typeCheck)),
  /** The types of the tests, the scripts, the benchmarks and the app template. */
  'types:rest': shell(
    'node scripts/proto/test-codec.ts',
    typeCheck('tsconfig.edge.json'),
    typeCheck('tsconfig.node.json'),
    typeCheck('packages/cli/template'),
  ),
  lint: shell('biome check .'),
  layers: node('scripts/check-layers.ts'),
  tidy: node('scripts/tidy.ts'),
  planted: node('test/sim/check-bugs.ts'),
  unused: shell(KNIP, `${KNIP} --production`),
  generated: shell(
    'node scripts/proto.ts --check',
    'node scripts/readme.ts --check',
    'node --conditions=@quorate/source packages/cli/scripts/docs.ts --check',
  ),
  site: shell('npm ci --prefix site', 'npm run --prefix site build'),

  unit: vitest('unit', 'unit-isolated'),
  smoke: vitest('smoke'),
  integration: vitest('integration'),
  sim: counted(/^\d+ seeds in /, ...SIM),
  bugs: counted(/^(found|MISSED|stale) /, ...SIM, '--bugs'),
  chaos: counted(/round \d+/, 'test/chaos/main.ts'),
  'chaos:strict': counted(/round \d+/, 'test/chaos/main.ts', '--strict'),
  week: counted(/^week \d+: /, '--conditions=@quorate/source', 'test/week/main.ts'),
  sale: counted(/^sale \d+: /, '--conditions=@quorate/source', 'test/week/main.ts', '--sale'),
  year: counted(/^day \d+/, ...NODE_FLAGS, 'bench/parts/year/short.ts'),
  upgrade: counted(/^ok /, 'test/release/upgrade.ts'),
  conformance: counted(/^== /, 'test/conformance/main.ts'),
  etcd: counted(/^== |^building /, 'scripts/test-etcd.ts'),
  /** Builds etcd's programs unless they are cached, so that no test has to wait for Go. */
  'build:etcd': { ...node('test/etcd/build.ts'), progress: /^building / },

  // These download large tools, and are in no suite.
  frameworks: node('test/frameworks/main.ts'),
  kubernetes: node('test/kubernetes/main.ts'),
  publish: node('test/publish/main.ts'),
  mutation: shell(`npx --yes -p ${STRYKER.join(' -p ')} stryker run test/mutation/stryker.json`),
} satisfies Record<string, Program>

export type PartName = keyof typeof PARTS

export function isPartName(name: string): name is PartName {
  return Object.hasOwn(PARTS, name)
}

/** Returns the part with `args` added to its command. */
export function part(name: PartName, ...args: string[]): Part {
  return { ...PARTS[name], name, command: [...PARTS[name].command, ...args] }
}

/** Makes a Vitest part write a report to the file `report`, and counts its tests from there. */
export function withReport(part: Part, report: string): Part {
  return {
    ...part,
    command: [...part.command, '--reporter=default', '--reporter=json', `--outputFile=${report}`],
    count: () =>
      existsSync(report) ? countFromReport(JSON.parse(readFileSync(report, 'utf8'))) : undefined,
  }
}

/** Parallel checkers would repeat each other's work, and other parts use the remaining cores. */
function typeCheck(project: string): string {
  return `tsc --singleThreaded -p ${project}`
}

function node(...args: string[]): Program {
  return { command: ['node', ...args] }
}

/** Runs the commands until one fails. The last one gets the part's arguments. */
function shell(...commands: string[]): Program {
  return { command: ['sh', '-c', `${commands.join(' && ')} "$@"`, 'sh'] }
}

function vitest(...projects: string[]): Program {
  return {
    command: ['vitest', 'run', ...projects.map((name) => `--project=${name}`)],
    progress: /\.test\.ts \(\d+ tests?\b/,
  }
}

/** A Node program that ends with the line "N passed, N failed". */
function counted(progress: RegExp, ...args: string[]): Program {
  return { ...node(...args), progress, count: countFromOutput }
}

function countFromOutput(output: string): Count | undefined {
  const last = [...output.matchAll(/^(\d+) passed, (\d+) failed$/gm)].at(-1)
  if (last === undefined) return undefined
  const failures = output.match(/^(MISSED|MISMATCH|VIOLATION|seed \d+:|never happened:) .*/gm) ?? []
  const failed = Number(last[2])
  return { passed: Number(last[1]), failed, failures: failed > 0 ? failures : [] }
}

function countFromReport(report: JsonTestResults): Count {
  const firstLine = (text = '') => text.split('\n')[0]
  const failures = report.testResults.flatMap(({ name, message, assertionResults }) => {
    const file = relative(process.cwd(), name)
    const lines = assertionResults
      .filter(({ status }) => status === 'failed')
      .map((test) => `${file}: ${test.fullName}: ${firstLine(test.failureMessages?.[0])}`)
    return lines.length === 0 && message ? [`${file}: ${firstLine(message)}`] : lines
  })
  const { numPassedTests: passed, numFailedTests: failed, numPendingTests: skipped } = report
  const files = report.testResults.map(({ name, startTime, endTime }) => ({
    name: relative(process.cwd(), name),
    seconds: (endTime - startTime) / 1000,
  }))
  return { passed, failed, skipped, failures, files }
}
