/**
 * Usage: node test/sim/run.ts [--seeds N] [--from S] [--every N] [--jobs N] [--keep-going] [--nodes
 * 3|5] [--seconds V] [--trace] [--twice] [--settle] [--bug NAME] [--bugs [--within N] [--record]]
 *
 * Each seed is one run. If a run fails, its seed and the command to replay it are printed.
 * `--list 7,3` runs the given seeds in that order.
 * `--settle` skips all seeds but those that simulate cached reads and settled writes.
 * `--jobs` distributes the seeds or bugs across processes. `--within` selects the bugs that take at
 * most N seeds to find, which bounds the search if a recorded seed is stale. The last line of output
 * is "N passed, N failed".
 */
import { enableCompileCache } from 'node:module'
import { parseArgs } from 'node:util'
import '../../scripts/proto/test-codec.ts'
import { BUGS, findBug } from './bugs.ts'
import { runJobs } from './jobs.ts'
import { SETTLE_KINDS } from './kinds.ts'
import { mutateSource } from './mutate.ts'
import type { RunStats } from './stats.ts'

// Each planted bug runs in a new process, which would otherwise compile all of src/ again.
enableCompileCache()

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '20' },
    from: { type: 'string', default: '1' },
    every: { type: 'string', default: '1' },
    jobs: { type: 'string', default: '1' },
    nodes: { type: 'string', default: '0' },
    seconds: { type: 'string', default: '0' },
    trace: { type: 'boolean', default: false },
    settle: { type: 'boolean', default: false },
    twice: { type: 'boolean', default: false },
    'keep-going': { type: 'boolean', default: false },
    bug: { type: 'string' },
    bugs: { type: 'boolean', default: false },
    within: { type: 'string', default: 'Infinity' },
    record: { type: 'boolean', default: false },
    list: { type: 'string' },
    /** Set in a child process, which reports its statistics to the parent. */
    part: { type: 'boolean', default: false },
  },
})
const jobs = Number(values.jobs)
const seeds = Number(values.seeds)
const from = BigInt(values.from)
const every = Number(values.every)

async function runHere(): Promise<RunStats> {
  const bug = values.bug === undefined ? null : findBug(values.bug)
  const mutated = mutateSource(bug?.mutations ?? [])
  const { runSeeds } = await import('./suite.ts')
  const missing = mutated.missing()
  if (missing.length > 0) throw new Error(missing.join('\n'))
  return runSeeds({
    seeds:
      values.list?.split(',').map(BigInt) ??
      Array.from({ length: seeds }, (_, i) => from + BigInt(i * every)),
    only: values.settle ? SETTLE_KINDS : bug?.only && [bug.only],
    nodes: Number(values.nodes),
    seconds: Number(values.seconds),
    trace: values.trace,
    twice: values.twice,
    keepGoing: values['keep-going'],
    replay: bug === null ? '' : ` --bug '${bug.name}'`,
  })
}

async function rankWithoutBugs(): Promise<number[]> {
  mutateSource([])
  const { rankSeeds } = await import('./suite.ts')
  return rankSeeds()
}

if (values.bugs) {
  const { huntBugs } = await import('./hunt.ts')
  const selected = BUGS.filter(({ within }) => within <= Number(values.within))
  const bugs = values.bug === undefined ? selected : [findBug(values.bug)]
  const cheapest = values.record ? await rankWithoutBugs() : null
  const found = await huntBugs(bugs, { seconds: values.seconds, cheapest, jobs })
  process.exitCode = found ? 0 : 1
} else if (values.part) {
  const stats = await runHere()
  process.send?.(stats.report)
  process.disconnect()
} else {
  const startedAt = performance.now()
  const args = process.argv.slice(2)
  const keepGoing = values['keep-going']
  const stats =
    jobs > 1 && values.list === undefined
      ? await runJobs({ jobs, seeds, from, every, args, keepGoing })
      : await runHere()
  const isComplete = values.bug === undefined && values.list === undefined && !values.settle
  const ok = stats.print((performance.now() - startedAt) / 1000, isComplete)
  process.exitCode = ok ? 0 : 1
}
