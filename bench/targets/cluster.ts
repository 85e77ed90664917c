/**
 * A cluster started with `npm start` on a free port, with its own data directory. It runs Quorate
 * or a substitute Worker.
 */
import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { onExit, temporaryDir } from '../../test/harness/cleanup.ts'
import { descendants } from '../../test/harness/process-stats.ts'
import { call } from '../http.ts'
import type { Target } from './target.ts'

export interface Cluster extends Target {
  readonly port: number
  /** The directory that holds the data and the runtime's configuration. */
  readonly dir: string
  /** Returns the last lines of the process's output. */
  output(): string
  /** Kills all members with SIGKILL. The parent process restarts them. */
  killMembers(): void
}

export interface ClusterOptions {
  readonly name: string
  readonly members: number
  /** The Worker's main module. Defaults to Quorate's. */
  readonly entry?: string
  /** The root of the checkout to run. Defaults to this one. */
  readonly root?: string
  /** Runs each member in its own process, without the proxy in front. */
  readonly separate?: boolean
  /** Additional arguments for `npm start`. */
  readonly args?: readonly string[]
  /** Additional environment variables. */
  readonly env?: Readonly<Record<string, string>>
}

const REPO_ROOT = fileURLToPath(new URL('../..', import.meta.url))
const START_MS = 60_000
const LINES = 50

export async function startCluster({
  name,
  members,
  entry,
  root = REPO_ROOT,
  separate = false,
  args: extraArgs = [],
  env,
}: ClusterOptions): Promise<Cluster> {
  const dir = temporaryDir(name)
  const args = [
    '--port',
    '0',
    '--data-dir',
    `${dir.path}/data`,
    '--members',
    String(members),
    ...extraArgs,
  ]
  if (separate) args.push('--separate', '--no-grpc')
  if (entry !== undefined) args.push('--entry', entry)
  // The checkout's own `npm start`, which replaces the shell with Node.
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const child = spawn('sh', ['-c', `${scripts.start} "$@"`, 'sh', ...args], {
    cwd: root,
    // With npm_lifecycle_event set, the server exits when its parent does, so it cannot outlive a
    // killed benchmark.
    env: {
      ...process.env,
      PATH: `${dirname(process.execPath)}:${process.env.PATH}`,
      PORT: '',
      DATA_DIR: '',
      MEMBERS: '',
      REGIONS: '',
      npm_lifecycle_event: 'bench',
      ...env,
    },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const exited = new Promise<void>((resolve) => child.once('close', () => resolve()))
  const stop = onExit(async () => {
    child.kill('SIGTERM')
    await exited
    await dir.remove()
  })
  let text = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (chunk: string) => {
      text = (text + chunk).split('\n').slice(-LINES).join('\n')
    })
  }
  const port = await waitForPort(child, () => text)
  const runtimes = () => descendants(child.pid ?? -1, 'workerd')
  return {
    name,
    ports: [port],
    port,
    dir: `${dir.path}/data`,
    // Include the Node process, because HTTP requests pass through its proxy.
    pids: () => [...runtimes(), child.pid ?? -1],
    output: () => text,
    killMembers: () => {
      for (const pid of runtimes()) process.kill(pid, 'SIGKILL')
    },
    stop,
  }
}

async function waitForPort(child: ReturnType<typeof spawn>, output: () => string): Promise<number> {
  const deadline = Date.now() + START_MS
  while (Date.now() < deadline && child.exitCode === null) {
    const port = /on http:\/\/127\.0\.0\.1:(\d+)/.exec(output())?.[1]
    if (port !== undefined) return Number(port)
    await sleep(20)
  }
  throw new Error(`npm start did not start listening. Output:\n${output()}`)
}

/** Waits until a put succeeds, which means the cluster is bootstrapped and has a leader. */
export async function awaitLeader(cluster: Cluster): Promise<void> {
  const deadline = Date.now() + START_MS
  for (;;) {
    try {
      await call(cluster.port, '/v3/kv/put', { key: btoa('bench'), value: btoa('is there') })
      return
    } catch (error) {
      if (Date.now() > deadline) {
        throw new Error(
          `timed out waiting for ${cluster.name} to accept a put: ${error instanceof Error ? error.message : error}\n${cluster.output()}`,
        )
      }
      await sleep(100)
    }
  }
}

interface Status {
  readonly leader?: string
  readonly header?: { readonly member_id?: string }
}

/** Returns the members' ports in a cluster that was started with `separate`. */
export function memberPorts(cluster: Cluster): number[] {
  const file = readFileSync(join(cluster.dir, 'members.json'), 'utf8')
  const members = JSON.parse(file) as readonly { readonly url: string }[]
  return members.map(({ url }) => Number(new URL(url).port))
}

/** Returns the leader's port in a cluster that was started with `separate`. */
export async function findLeaderPort(cluster: Cluster): Promise<number> {
  for (const port of memberPorts(cluster)) {
    const { leader, header } = await call<Status>(port, '/v3/maintenance/status', {})
    if (leader === header?.member_id) return port
  }
  throw new Error('the cluster has no leader')
}
