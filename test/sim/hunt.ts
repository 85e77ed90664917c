/** Plants each bug in a separate process and reports which seed finds it. */
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { BUGS, type Bug } from './bugs.ts'
import { NODE_FLAGS, RUN } from './jobs.ts'

/**
 * The seed that last found each bug, keyed by bug name. The search tries this seed first, so that
 * checking all bugs takes only a few minutes. After a code change, the seed may no longer trigger
 * the bug. The search then starts over from seed 1, which still works but is slower. Use `--record`
 * to update the seeds.
 */
const RECORDED = new URL('./found.json', import.meta.url)

interface HuntResult {
  readonly seed: number | null
  readonly violation: string
  /** The process's stderr if it ended without a violation or a summary. */
  readonly error: string
}

function hunt(bug: Bug, seeds: readonly number[], { seconds }: HuntOptions): Promise<HuntResult> {
  const args = [...NODE_FLAGS, RUN, '--bug', bug.name, '--seconds', seconds, '--list', seeds.join()]
  return new Promise((resolve) => {
    execFile(process.execPath, args, { maxBuffer: 1 << 28 }, (_, stdout, stderr) => {
      const [, seed, violation = ''] = /^seed (\d+): (.*)$/m.exec(stdout) ?? []
      const error = seed === undefined && !/\d+ passed/.test(stdout) ? stderr.slice(-2000) : ''
      resolve({ seed: seed === undefined ? null : Number(seed), violation, error })
    })
  })
}

export interface HuntOptions {
  readonly seconds: string
  /** If set, these seeds are tried first, in order, and the seed that finds each bug is saved. */
  readonly cheapest: readonly number[] | null
  /** The number of bugs to hunt in parallel. */
  readonly jobs: number
}

export async function huntBugs(bugs: readonly Bug[], options: HuntOptions): Promise<boolean> {
  const recorded = JSON.parse(readFileSync(RECORDED, 'utf8')) as Record<string, number>
  let found = 0
  let stale = 0
  const huntBug = async (bug: Bug): Promise<void> => {
    const startedAt = performance.now()
    const known = recorded[bug.name]
    const all = Array.from({ length: bug.within }, (_, i) => i + 1)
    const cheapest = options.cheapest?.filter((seed) => seed <= bug.within) ?? []
    const seeds = new Set([...cheapest, known ?? 1, ...all])
    const { seed, violation, error } = await hunt(bug, [...seeds], options)
    const took = ((performance.now() - startedAt) / 1000).toFixed(1)
    if (seed !== null) {
      found++
      if (seed !== known) stale++
      recorded[bug.name] = seed
      console.log(
        `found  ${bug.name}: seed ${seed} of at most ${bug.within}, ${took} s: ${violation.slice(0, 160)}`,
      )
    } else {
      delete recorded[bug.name]
      console.log(`MISSED ${bug.name}: ${bug.within} seeds, ${took} s`)
      if (error !== '') console.log(error)
    }
  }
  const waiting = [...bugs]
  const hunter = async (): Promise<void> => {
    for (let bug = waiting.shift(); bug !== undefined; bug = waiting.shift()) await huntBug(bug)
  }
  await Promise.all(Array.from({ length: options.jobs }, hunter))
  if (options.cheapest !== null) {
    // Parallel hunts finish in any order, so restore the order of BUGS.
    const inOrder = BUGS.filter(({ name }) => recorded[name] !== undefined)
    const seeds = Object.fromEntries(inOrder.map(({ name }) => [name, recorded[name]]))
    writeFileSync(RECORDED, `${JSON.stringify(seeds, null, 2)}\n`)
  } else if (stale > 0)
    console.log(`stale seeds: ${stale}. To record them: npm run sim -- --bugs --record --jobs 2`)
  console.log(`${found} passed, ${bugs.length - found} failed`)
  return found === bugs.length
}
