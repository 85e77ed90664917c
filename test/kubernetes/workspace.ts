/** The temporary directory and the processes of one run. */
import { appendFileSync, mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isShuttingDown, onExit } from '../harness/cleanup.ts'
import { launch, type StartedProcess, temporaryDir } from '../harness/processes.ts'
import { until } from './until.ts'

/** `runCleanups` kills every process whose arguments mention `dir`, and then removes it. */
export class Workspace {
  readonly dir = temporaryDir(onExit)
  readonly #started: { readonly name: string; readonly output: () => string }[] = []

  launch(name: string, program: string, ...args: string[]): StartedProcess {
    if (isShuttingDown()) throw new Error('the test was interrupted')
    const started = launch(program, args)
    this.#started.push({ name, output: started.output })
    return started
  }

  /** Writes the output of every process to a new directory that is kept, and returns its path. */
  saveLogs(): string {
    const dir = mkdtempSync(join(tmpdir(), 'quorate-kubernetes-logs-'))
    for (const { name, output } of this.#started) appendFileSync(join(dir, `${name}.log`), output())
    return dir
  }
}

export const isRunning = ({ child }: StartedProcess) =>
  child.exitCode === null && child.signalCode === null

/** Waits until a process passes its readiness probe. Throws if it exits first. */
export function untilReady(
  name: string,
  started: StartedProcess,
  probe: () => Promise<boolean>,
): Promise<void> {
  return until(`${name} to become ready`, () => {
    if (!isRunning(started)) throw new Error(`${name} exited:\n${started.output().slice(-2000)}`)
    return probe().catch(() => false)
  })
}
