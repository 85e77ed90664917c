/** Runs the parts of a test suite as child processes, shows their progress and counts the results. */
import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'

/** A shell script that runs its arguments, and then writes their CPU time to descriptor 3. */
const TIMED = '"$@" 3>&-; status=$?; times >&3; exit $status'
const SLOWEST_FILES = 20

export interface Count {
  readonly passed: number
  readonly failed: number
  readonly skipped?: number
  /** One line for each failure, repeated in the summary. */
  readonly failures?: readonly string[]
  /** How long the tests of each file took. */
  readonly files?: readonly { readonly name: string; readonly seconds: number }[]
}

export interface Part {
  readonly name: string
  readonly command: readonly [program: string, ...args: string[]]
  /** Extra environment variables. */
  readonly env?: Readonly<Record<string, string>>
  /** The lines of output to show while it runs. All output is shown if it fails. */
  readonly progress?: RegExp
  /** Reads the results from its output. Without this, the whole part counts as one test. */
  readonly count?: (output: string) => Count | undefined
}

/** Parts that run one after the other. */
export type Track = readonly Part[]
/** Tracks that run at the same time. A stage starts when the stage before it has ended. */
export type Stage = readonly Track[]

export interface Result extends Count {
  readonly name: string
  readonly seconds: number
  /** Includes child processes, except those whose parent was killed first. */
  readonly cpuSeconds: number
}

export interface RunOptions {
  /** Added to the environment of every part. */
  readonly env: Readonly<Record<string, string>>
  readonly print: (line: string) => void
}

/** Runs every part, even after a failure. Returns the results in order of completion. */
export async function runStages(stages: readonly Stage[], options: RunOptions): Promise<Result[]> {
  const results: Result[] = []
  const runTrack = async (track: Track): Promise<void> => {
    for (const part of track) results.push(await runPart(part, options))
  }
  for (const stage of stages) await Promise.all(stage.map(runTrack))
  return results
}

async function runPart(part: Part, { env, print }: RunOptions): Promise<Result> {
  const { name, progress } = part
  const log = (line: string) => print(`[${name}] ${line}`)
  log('started')
  const started = performance.now()
  const child = spawn('sh', ['-c', TIMED, 'sh', ...part.command], {
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    env: { ...process.env, ...env, ...part.env },
  })
  const times = text(child.stdio[3] as Readable)
  const lines: string[] = []
  for (const input of [child.stdout, child.stderr] as Readable[])
    createInterface({ input }).on('line', (line) => {
      lines.push(line)
      if (progress?.test(line)) log(line.trim())
    })
  const succeeded = await new Promise<boolean>((resolve) => {
    child.once('error', (error) => {
      lines.push(error.message)
      resolve(false)
    })
    child.once('close', (code) => resolve(code === 0))
  })
  const output = lines.join('\n')
  const seconds = (performance.now() - started) / 1000
  const cpuSeconds = sumTimes(await times)
  const result = { ...countResults(part, output, succeeded), name, seconds, cpuSeconds }
  if (result.failed > 0) print(`\n${output}\n`)
  log(`${formatCounts(result)} in ${seconds.toFixed(1)} s`)
  return result
}

/** Adds up the durations that the shell's `times` prints, such as "1m2.5s", in seconds. */
function sumTimes(output: string): number {
  let total = 0
  for (const [, minutes, seconds, fraction] of output.matchAll(/(\d+)m(\d+)[.,](\d+)s/g))
    total += Number(minutes) * 60 + Number(`${seconds}.${fraction}`)
  return total
}

function countResults({ count }: Part, output: string, succeeded: boolean): Count {
  const whole = { passed: succeeded ? 1 : 0, failed: 0 }
  const counted = count === undefined ? whole : (count(output) ?? { passed: 0, failed: 0 })
  // A part fails if it exits with an error or runs no tests, regardless of the counts it reported.
  const isBroken = !succeeded || counted.passed === 0
  return { ...counted, failed: Math.max(counted.failed, isBroken ? 1 : 0) }
}

function formatCounts({ passed, failed, skipped = 0 }: Count): string {
  return `${passed} passed${failed > 0 ? `, ${failed} FAILED` : ''}${skipped > 0 ? `, ${skipped} skipped` : ''}`
}

const formatSeconds = (seconds: number): string => `${seconds.toFixed(1).padStart(7)} s`

/** Returns a heading and one line for each of the slowest files, or nothing if no part has files. */
export function formatSlowestFiles(results: readonly Result[]): string[] {
  const lines = results
    .flatMap(({ files = [] }) => files)
    .sort((a, b) => b.seconds - a.seconds)
    .slice(0, SLOWEST_FILES)
    .map(({ name, seconds }) => `${formatSeconds(seconds)}  ${name}`)
  return lines.length > 0 ? ['Slowest files:', ...lines, ''] : []
}

/** Returns the failures, then the counts, duration and CPU time of each part, and the totals. */
export function formatSummary(results: readonly Result[], totalSeconds: number): string[] {
  const line = (name: string, counts: string, seconds: number, cpu: number): string =>
    `  ${name.padEnd(14)}${counts.padEnd(36)}${formatSeconds(seconds)}${formatSeconds(cpu)} CPU`
  const totalCpu = results.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0)
  return [
    ...results.flatMap(({ name, failures = [] }) => failures.map((f) => `FAILED ${name}: ${f}`)),
    ...results.map((part) => line(part.name, formatCounts(part), part.seconds, part.cpuSeconds)),
    line('total', '', totalSeconds, totalCpu),
  ]
}
