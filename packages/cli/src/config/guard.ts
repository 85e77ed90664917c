/** Keeps a project's own code from ending a command, which may be an emergency change. */
import { Console } from 'node:console'
import { printable, warn } from '../output/terminal.ts'

/** How long a module may wait for something, in milliseconds. */
const LOAD_MS = 20_000

let hasLoadedProject = false

/** Rejects if the module exits or never finishes. What it logs while it loads goes to stderr. */
export async function loadGuarded<T>(load: () => Promise<T>): Promise<T> {
  const [{ exit }, output] = [process, console]
  let timer: NodeJS.Timeout | undefined
  const expiry = new Promise<never>((_, reject) => {
    timer = setTimeout(reject, LOAD_MS, new Error(`it did not finish in ${LOAD_MS / 1000} s`))
  })
  hasLoadedProject = true
  globalThis.console = new Console(process.stderr)
  process.exit = () => {
    throw new Error('it calls process.exit')
  }
  try {
    return await Promise.race([load(), expiry])
  } finally {
    globalThis.console = output
    process.exit = exit
    clearTimeout(timer)
  }
}

/** Only warns if the project's code may have caused the rejection. */
export function onUnhandledRejection(error: unknown): void {
  if (!hasLoadedProject) throw error
  const reason = String(Object(error).message ?? error)
  warn(`Warning: ignoring an error that was not handled: ${printable(reason)}\n`)
}
