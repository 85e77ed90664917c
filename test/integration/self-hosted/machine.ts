/** Runs `quorate etcd`, as a machine does that has one member. */
import { spawn, spawnSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { PRELOAD, root, type Started, waitFor } from '../../harness/processes.ts'

export interface Machine {
  readonly name: string
  readonly url: string
  readonly peerURL: string
  readonly dir: string
  /** Starts it, or starts it again. */
  run(...flags: string[]): Started
  /** Starts it on an empty disk of so many megabytes, which is gone with it. */
  runOnDisk(megabytes: number, ...flags: string[]): Started
}

const MAIN = [...PRELOAD, 'scripts/etcd/main.ts']
const READY = 'ready to serve client requests'

/** Machines on free ports, with their data below `dir`. */
export async function machines(dir: string, ...names: string[]): Promise<Machine[]> {
  const ports = await freePorts(2 * names.length)
  const made = names.map((name, i) => {
    const [url, peerURL] = [ports[2 * i], ports[2 * i + 1]].map(
      (port) => `http://127.0.0.1:${port}`,
    ) as [string, string]
    return { name, url, peerURL, dir: join(dir, name) }
  })
  const cluster = made.map(({ name, peerURL }) => `${name}=${peerURL}`).join()
  return made.map((machine) => {
    const { name, url, peerURL, dir } = machine
    const own = ['--name', name, '--data-dir', dir, '--initial-cluster', cluster]
    const clients = ['--listen-client-urls', url, '--advertise-client-urls', url]
    const peers = ['--listen-peer-urls', peerURL, '--initial-advertise-peer-urls', peerURL]
    const all = [...own, ...clients, ...peers]
    return {
      ...machine,
      run: (...flags) => started('node', [...MAIN, ...all, ...flags]),
      runOnDisk: (megabytes, ...flags) => {
        mkdirSync(dir, { recursive: true })
        const script = `mount -t tmpfs -o size=${megabytes}m none "$0" && exec node "$@"`
        return started('unshare', ['-rm', 'sh', '-c', script, dir, ...MAIN, ...all, ...flags])
      },
    }
  })
}

/** Whether `runOnDisk` can be had here: not every kernel lets everybody mount what only he sees. */
export const hasDisks =
  spawnSync('unshare', ['-rm', 'mount', '-t', 'tmpfs', 'none', '/tmp']).status === 0

function started(command: string, args: readonly string[]): Started {
  const child = spawn(command, args, {
    cwd: root,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (output += text))
  const exited = new Promise<number | null>((resolve) => child.once('close', resolve))
  return { child, output: () => output, exited }
}

/** Waits until all serve. */
export async function ready(...started: readonly Started[]): Promise<void> {
  for (const { child, output } of started) {
    await waitFor(() => output().includes(READY) || child.exitCode !== null, 30_000)
    if (!output().includes(READY)) throw new Error(`it does not serve:\n${output()}`)
  }
}

/**
 * Below those that the kernel gives to whoever connects: one of these may be gone in a moment. And
 * above 10080, which fetch refuses to call.
 */
export async function freePorts(count: number): Promise<readonly number[]> {
  const ports = new Set<number>()
  while (ports.size < count) {
    const port = 10_100 + Math.floor(Math.random() * 20_000)
    if (await isFree(port)) ports.add(port)
  }
  return [...ports]
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}
