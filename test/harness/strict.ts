/** Runs a local cluster in strict mode, and injects faults into it. */
import { request } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { FAULTS_SOCKET } from '../../packages/server/src/cluster/processes.ts'
import { type StartedProcess, start, temporaryDir, waitForUrl } from './processes.ts'

export interface StrictCluster extends StartedProcess {
  readonly url: string
  readonly dir: string
  /** Runs a fault command, such as `o all`. Resolves once it has taken effect. */
  readonly inject: (command: string) => Promise<string>
}

/** Runs `npm start -- --strict args` until the callback passed to `onFinished` is called. */
export async function startStrict(
  onFinished: (cleanUp: () => Promise<void>) => void,
  args: readonly string[] = [],
  env: Record<string, string> = {},
): Promise<StrictCluster> {
  const dir = temporaryDir(onFinished)
  const server = start(['--strict', '--port', '0', '--data-dir', dir, ...args], {
    direct: true,
    env,
  })
  const url = await waitForUrl(server)
  return { ...server, url, dir, inject: (command) => injectFault(dir, command) }
}

/** Sends a fault command to the cluster that runs in `dir`, and returns its members' faults. */
export function injectFault(dir: string, command: string): Promise<string> {
  const options = { socketPath: join(dir, 'run', FAULTS_SOCKET), method: 'POST', agent: false }
  return new Promise((resolve, reject) => {
    request(options, (response) => {
      const settle = (body: string) =>
        response.statusCode === 200 ? resolve(body) : reject(new Error(body))
      text(response).then(settle, reject)
    })
      .on('error', reject)
      .end(command)
  })
}
