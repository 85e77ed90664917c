/**
 * `npm run chaos`: runs each member in its own process and randomly kills, pauses and partitions
 * them under load, then checks the recorded history. The last line of output is "N passed, N
 * failed".
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { checkHistory } from './checker.ts'
import { Cluster, type ClusterUnderTest, type Program } from './cluster.ts'
import { FAULT_KINDS, type FaultKind } from './faults.ts'
import { PLANTED } from './planted.ts'
import { buildChecker, buildQuorate, cliIn, findEtcd } from './programs.ts'
import { type Result, run } from './run.ts'
import { STRICT_FAULT_KINDS, startStrictCluster } from './strict.ts'
import { formatTable } from './table.ts'

const MEMBERS = 3
const HELP = `npm run chaos -- [options]
  --faults N     number of faults to inject (default 200, or unlimited with --minutes)
  --minutes N    time limit; an interrupted run prints the results of its completed rounds
  --seed N       seed for the faults and the load (default 1)
  --only KIND    inject only these kinds of faults, for example --only 'kill all,disk full'
  --strict       run under Cloudflare's limits, with its faults: resets, overload and late alarms
  --etcd DIR     repeat the run against the etcd and etcdutl binaries in this directory`

const { values } = parseArgs({
  options: {
    faults: { type: 'string' },
    minutes: { type: 'string' },
    seed: { type: 'string', default: '1' },
    only: { type: 'string' },
    strict: { type: 'boolean' },
    etcd: { type: 'string' },
    help: { type: 'boolean', short: 'h' },
  },
})
if (values.help) {
  process.stdout.write(HELP)
  process.exit(0)
}

if (values.strict && values.etcd !== undefined) {
  console.log('--strict cannot be combined with --etcd')
  process.exit(1)
}

const dir = mkdtempSync(join(tmpdir(), 'quorate-chaos-'))
const results = new Map<string, Result>()
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => {
    if (results.size > 0) process.stdout.write(formatTable([...results]))
    process.exit(1)
  })

const checker = buildChecker(dir)
let passed = 0
let failed = 0
for (const [description, observed, isValid = false] of PLANTED) {
  const found = await checkHistory(checker, observed)
  if ((found.length === 0) === isValid) passed++
  else {
    failed++
    console.log(`checker self-test failed: ${description}: ${found.join() || 'not detected'}`)
  }
}

console.log(`seed ${values.seed}`)
const options = {
  seed: values.seed,
  faults: Number(values.faults ?? (values.minutes === undefined ? 200 : Infinity)),
  minutes: Number(values.minutes ?? Infinity),
  checker,
  dir,
}
if (values.strict) {
  const only = readKinds(STRICT_FAULT_KINDS, values.only)
  const cluster = await startStrictCluster(
    buildQuorate(dir, false),
    cliIn(dir),
    join(dir, 'strict'),
  )
  for await (const result of run(cluster, { ...options, only })) results.set('Quorate', result)
} else {
  const only = readKinds(FAULT_KINDS, values.only)
  const test = async (name: string, program: Program) => {
    const cluster = await Cluster.start(program, join(dir, program.name), MEMBERS)
    for await (const result of run(cluster, { ...options, only })) results.set(name, result)
  }
  await test('Quorate', buildQuorate(dir, true))
  if (values.etcd !== undefined) await test('etcd', findEtcd(values.etcd))
}
process.stdout.write(formatTable([...results]))
for (const [, { faults, violations }] of results) {
  passed += faults.length
  failed += violations.length
}
if (failed > 0) console.log(`histories and member logs are in ${dir}`)
else rmSync(dir, { recursive: true, force: true })
console.log(`${passed} passed, ${failed} failed`)
process.exit(failed === 0 ? 0 : 1)

function readKinds<C extends ClusterUnderTest>(
  kinds: readonly FaultKind<C>[],
  names: string | undefined,
): readonly FaultKind<C>[] {
  if (names === undefined) return kinds.filter(({ isOptIn }) => !isOptIn)
  const requested = names.split(',')
  const unknown = requested.find((name) => !kinds.some((kind) => kind.name === name))
  if (unknown !== undefined) {
    console.log(
      `unknown fault "${unknown}". Valid faults: ${kinds.map(({ name }) => name).join(', ')}`,
    )
    process.exit(1)
  }
  return kinds.filter(({ name }) => requested.includes(name))
}
