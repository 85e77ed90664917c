/** Cleans up a script's processes and files on exit, even after a failure or a signal. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const cleanups = new Set<() => unknown>()
let shuttingDown = false

/** Reports whether a signal has started the shutdown. Nothing new may be started after that. */
export function isShuttingDown(): boolean {
  return shuttingDown
}

/** Registers a cleanup to run on exit. Call the returned function to run it earlier instead. */
export function onExit(cleanup: () => unknown): () => Promise<void> {
  cleanups.add(cleanup)
  return async () => {
    if (!cleanups.delete(cleanup)) return
    await cleanup()
  }
}

/** Creates a temporary directory that is removed on exit. */
export function temporaryDir(name: string): {
  readonly path: string
  readonly remove: () => Promise<void>
} {
  if (shuttingDown) throw new Error('the script is shutting down')
  const path = mkdtempSync(join(tmpdir(), `quorate-${name}-`))
  const remove = onExit(() =>
    rmSync(path, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 }),
  )
  return { path, remove }
}

/** Runs all cleanups in reverse order, so a process stops before its directory is removed. */
export async function runCleanups(): Promise<void> {
  for (const cleanup of [...cleanups].reverse()) {
    cleanups.delete(cleanup)
    try {
      await cleanup()
    } catch (error) {
      process.stderr.write(`cleanup failed: ${error instanceof Error ? error.message : error}\n`)
    }
  }
}

export function cleanUpOnSignals(): void {
  for (const [signal, code] of [
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGHUP', 129],
  ] as const) {
    process.on(signal, () => {
      if (shuttingDown) return
      shuttingDown = true
      void runCleanups().then(() => process.exit(code))
    })
  }
}
