/** Cleans up the benchmark's processes and files on exit, even after a failure or a signal. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const open = new Set<() => unknown>()
let ending = false

/** Reports whether a signal has started the shutdown. Nothing new may be started after that. */
export function isEnding(): boolean {
  return ending
}

/** Registers a cleanup to run on exit. Call the returned function to run it earlier instead. */
export function atEnd(end: () => unknown): () => Promise<void> {
  open.add(end)
  return async () => {
    if (!open.delete(end)) return
    await end()
  }
}

/** Creates a temporary directory that is removed on exit. */
export function temporaryDir(name: string): {
  readonly path: string
  readonly remove: () => Promise<void>
} {
  if (ending) throw new Error('the benchmark is shutting down')
  const path = mkdtempSync(join(tmpdir(), `quorate-bench-${name}-`))
  const remove = atEnd(() =>
    rmSync(path, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 }),
  )
  return { path, remove }
}

/** Runs all cleanups in reverse order, so a process stops before its directory is removed. */
export async function endAll(): Promise<void> {
  for (const end of [...open].reverse()) {
    open.delete(end)
    try {
      await end()
    } catch (error) {
      process.stderr.write(
        `bench: cleanup failed: ${error instanceof Error ? error.message : error}\n`,
      )
    }
  }
}

export function endOnSignals(): void {
  for (const [signal, code] of [
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGHUP', 129],
  ] as const) {
    process.on(signal, () => {
      if (ending) return
      ending = true
      void endAll().then(() => process.exit(code))
    })
  }
}
