/**
 * `npm test -- kubernetes`: runs a real Kubernetes control plane on three `quorate etcd` members.
 *
 * Pass step names to run only those steps. Set `ETCD` to etcd's binary or directory to repeat the
 * steps on etcd and compare CPU time. The last line of output is "N passed, N failed". See
 * docs/guides/kubernetes.md.
 */

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { findEtcd } from '../etcd/find.ts'
import { cleanUpOnSignals, isShuttingDown, runCleanups } from '../harness/cleanup.ts'
import { SERVER } from '../harness/processes.ts'
import { type ControlPlane, createControlPlane } from './control-plane.ts'
import { findPrograms, type Programs } from './programs.ts'
import { BOOT, STEPS, type Step } from './steps.ts'
import { Workspace } from './workspace.ts'

/** The store's CPU time in seconds for each step that passed. */
type Results = ReadonlyMap<Step, number>

const messageOf = (error: unknown) => (error instanceof Error ? error.message : String(error))

function selectSteps(names: readonly string[]): readonly Step[] {
  const valid = STEPS.map(({ name }) => name)
  const unknown = names.find((name) => !valid.includes(name))
  if (unknown !== undefined)
    throw new Error(`unknown step "${unknown}". Valid steps: ${valid.join(', ')}`)
  return STEPS.filter((step) => step === BOOT || names.length === 0 || names.includes(step.name))
}

/** Runs a step and prints its outcome. Returns the store's CPU time, or null if the step failed. */
async function runStep(step: Step, plane: ControlPlane): Promise<number | null> {
  const cpuSeconds = () => plane.members.reduce((sum, member) => sum + member.cpuSeconds, 0)
  const [start, cpuBefore] = [performance.now(), cpuSeconds()]
  const print = (outcome: string, detail: unknown) => {
    const seconds = ((performance.now() - start) / 1000).toFixed(1)
    const line = `  ${outcome} ${step.name}: ${step.description} (${seconds} s)`
    if (!isShuttingDown()) console.log(detail === undefined ? line : `${line}: ${detail}`)
  }
  const finished = new AbortController()
  try {
    const measurement = await step.run(plane, finished.signal)
    const cpu = cpuSeconds() - cpuBefore
    assert.ok(!Number.isNaN(cpu), 'a process of the store has exited')
    print('ok  ', measurement)
    return cpu
  } catch (error) {
    print('FAIL', messageOf(error))
    return null
  } finally {
    finished.abort()
  }
}

/** Runs the steps on a new cluster. If it does not boot, all of them count as failed. */
async function runSteps(
  steps: readonly Step[],
  programs: Programs,
  storeCommand: readonly [string, ...string[]],
): Promise<Results> {
  const workspace = new Workspace()
  const results = new Map<Step, number>()
  try {
    const plane = await createControlPlane(programs, storeCommand, workspace)
    for (const step of steps) {
      const cpu = await runStep(step, plane)
      if (cpu !== null) results.set(step, cpu)
      else if (step === BOOT) break
    }
  } catch (error) {
    if (!isShuttingDown()) console.log(`  FAIL the store did not start: ${messageOf(error)}`)
  }
  // After a signal, its handler cleans up and ends the process.
  if (isShuttingDown()) await new Promise(() => {})
  if (results.size < steps.length) console.log(`  logs: ${workspace.saveLogs()}`)
  await runCleanups()
  return results
}

/** Prints a Markdown table. A step that failed has no CPU time, and neither has the total. */
function printCpuTimes(steps: readonly Step[], quorate: Results, etcd: Results | null): void {
  const row = (...cells: string[]) => console.log(`| ${cells.join(' | ')} |`)
  const format = (value: number) => (Number.isFinite(value) ? value.toFixed(1) : 'n/a')
  const printSum = (title: string, summed: readonly Step[]) => {
    const sum = (results: Results) =>
      summed.reduce((total, step) => total + (results.get(step) ?? Number.NaN), 0)
    const comparison = etcd === null ? [] : [sum(etcd), sum(quorate) / sum(etcd)]
    row(title, ...[sum(quorate), ...comparison].map(format))
  }
  const columns = etcd === null ? ['Quorate'] : ['Quorate', 'etcd', 'Ratio']
  console.log('\nCPU seconds of the three members, by gRPC over TLS:\n')
  row('Step', ...columns)
  row('---', ...columns.map(() => '--:'))
  for (const step of steps) printSum(step.description, [step])
  printSum('Total', steps)
  console.log('')
}

async function main(): Promise<number> {
  if (process.platform !== 'linux') throw new Error('the Kubernetes control plane requires Linux')
  const steps = selectSteps(process.argv.slice(2))
  const etcd = findEtcd()
  const programs = findPrograms()
  const kubernetes = String(execFileSync(programs('kube-apiserver'), ['--version'])).trim()
  cleanUpOnSignals()

  console.log(`${kubernetes} on Quorate`)
  const onQuorate = await runSteps(steps, programs, [process.execPath, ...SERVER, 'member'])
  if (etcd !== null) console.log(`${kubernetes} on etcd ${etcd.version}`)
  const onEtcd = etcd && (await runSteps(steps, programs, [etcd.binary]))
  printCpuTimes(steps, onQuorate, onEtcd)

  const passed = onQuorate.size + (onEtcd?.size ?? 0)
  const failed = steps.length * (etcd === null ? 1 : 2) - passed
  console.log(`${passed} passed, ${failed} failed`)
  return failed === 0 ? 0 : 1
}

// Exit explicitly, because a failed step may have left requests or timers pending.
process.exit(
  await main().catch((error) => {
    console.error(messageOf(error))
    return 1
  }),
)
