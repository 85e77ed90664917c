/** Runs a command of @quorate/server, which is loaded only when it is needed. */
import { once } from 'node:events'
import { createRequire } from 'node:module'
import { CommandError } from './errors.ts'

/** Resolves when the server is idle. Usually the server exits the process itself. */
export async function runServer(
  command: 'clusterCommand' | 'memberCommand',
  args: readonly string[],
): Promise<void> {
  try {
    createRequire(import.meta.url).resolve('workerd')
  } catch {
    throw new CommandError(
      'workerd, the runtime for the members, is not installed',
      undefined,
      'Install it with: npm install --save-dev workerd',
    )
  }
  const server = await import('@quorate/server')
  await server[command](args)
  await once(process, 'beforeExit')
}
