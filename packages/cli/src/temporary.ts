/** Temporary files that are removed however the command ends. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** Calls `use` with a private temporary directory, and removes it afterward. */
export function withTemporaryDir<T>(use: (dir: string) => Promise<T>): Promise<T> {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-'))
  return withCleanup(dir, () => use(dir))
}

/** Calls `use` and then removes `path`, even if a signal terminates the process. */
export async function withCleanup<T>(path: string, use: () => Promise<T>): Promise<T> {
  const remove = () => rmSync(path, { recursive: true, force: true })
  const onSignal = () => {
    remove()
    process.exit(1)
  }
  for (const signal of SIGNALS) process.on(signal, onSignal)
  try {
    return await use()
  } finally {
    for (const signal of SIGNALS) process.off(signal, onSignal)
    remove()
  }
}
