/** The default fixture of the CLI's integration tests: a cluster as `quorate deploy` creates it. */
import { join } from 'node:path'
import { type Client, connect } from '@quorate/client'
import { UserAdd, UserGrantRole } from '@quorate/client/rpc'
import { vi } from 'vitest'
import { start, temporaryDir, waitForUrl } from '../../../../test/harness/processes.ts'
import { setUpAppUser } from '../../src/deploy/app-user.ts'

export const PASSWORD = 'correct-horse'
export const ROOT = `root:${PASSWORD}`
/** A user with the app's role. The app's own user has no password, so the CLI cannot be it. */
export const ANN = 'ann:battery-staple'

export interface Deployed {
  readonly url: string
  /** A temporary directory. The cluster's data is in `data`. */
  readonly dir: string
  /** A client that is logged in as root. */
  readonly q: Client
  /** Returns everything that the server has printed so far. */
  readonly output: () => string
}

/**
 * Starts a deployment with a root password, three voters, a read replica in `oc`, and the users
 * `app` and `ann`. From then on, commands in this process and its children run as root, unless they
 * have `--user`.
 */
export async function startDeployed(
  onFinished: (cleanUp: () => Promise<void>) => void,
  ...flags: readonly string[]
): Promise<Deployed> {
  const dir = temporaryDir(onFinished)
  const entry = ['--entry', 'packages/cli/test/integration/deployment.worker.ts']
  const args = ['--port', '0', '--data-dir', join(dir, 'data'), '--replicas', 'oc', ...entry]
  const env = { QUORATE_ROOT_PASSWORD: PASSWORD }
  const server = start([...args, ...flags], { direct: true, env })
  const url = await waitForUrl(server)
  const q = connect({ url, username: 'root', password: PASSWORD, timeout: 60_000 })
  await setUpAppUser(q, 'app')
  const [name = '', password = ''] = ANN.split(':')
  await q.call(UserAdd, { name, password })
  await q.call(UserGrantRole, { user: name, role: 'app' })
  vi.stubEnv('QUORATE_USER', ROOT)
  vi.stubEnv('XDG_CONFIG_HOME', dir)
  // The default of 5 s is too short for a busy machine.
  vi.stubEnv('QUORATE_COMMAND_TIMEOUT', '60s')
  return { url, dir, q, output: server.output }
}
