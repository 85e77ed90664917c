/**
 * Runs a member or a whole cluster on this machine. What does that lies in Quorate's own repository
 * (scripts/): there as it is, elsewhere as scripts/build.ts of this package has built it.
 */
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { fileURLToPath } from 'node:url'
import { CommandError } from './errors.ts'

/** `start` is `npm start`, `etcd` a member on a machine of its own. They read their `args`. */
export async function runStarter(name: 'start' | 'etcd', args: readonly string[]): Promise<void> {
  const built = new URL(`dev/${name}.js`, import.meta.url)
  const source = new URL(
    `../../server/src/${name === 'start' ? 'cluster' : 'member'}/main.ts`,
    import.meta.url,
  )
  const main = existsSync(built) ? built : source
  if (!isThere('workerd', main))
    throw new CommandError(
      'workerd is not here, which runs the members',
      undefined,
      'It was left out when this was installed: npm install --save-dev workerd',
    )
  process.argv = [process.execPath, fileURLToPath(main), ...args]
  await import(main.href)
  // It stays until it is stopped, or has nothing more to do.
  await once(process, 'beforeExit')
}

function isThere(name: string, from: URL): boolean {
  try {
    createRequire(from).resolve(name)
    return true
  } catch {
    return false
  }
}
