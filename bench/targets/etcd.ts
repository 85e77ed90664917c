/** Runs a three-member etcd on loopback, using the binary that the user provides. */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { createServer } from 'node:net'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { onExit, temporaryDir } from '../../test/harness/cleanup.ts'
import { descendants } from '../../test/harness/process-stats.ts'
import { call } from '../http.ts'
import { type LatencyProxies, startLatencyProxies } from '../latency-proxies.ts'
import type { Target } from './target.ts'

const START_MS = 30_000
const MEMBERS = 3

/** Runs a command to completion. Rejects with its output if it fails. */
export const run = promisify(execFile)

/** Returns the path of etcdctl or etcdutl, which must be in the same directory as etcd. */
export function etcdToolPath(binary: string, name: 'etcdctl' | 'etcdutl'): string {
  return join(dirname(binary), name)
}

export interface Etcd extends Target {
  /** Each member's client port. */
  readonly clients: readonly number[]
  /** The proxies between the members, or null if they connect directly. */
  readonly proxies: LatencyProxies | null
  /** Kills all members with SIGKILL, and starts them again. Does not wait until they are ready. */
  killMembers(): Promise<void>
}

export interface EtcdOptions {
  /** A snapshot file to restore on every member. By default, the members start empty. */
  readonly snapshot?: string
  readonly members?: number
  /** Connects the members through proxies that can add latency. */
  readonly withLatency?: boolean
}

export async function startEtcd(
  binary: string,
  { snapshot, members = MEMBERS, withLatency = false }: EtcdOptions = {},
): Promise<Etcd> {
  const dir = temporaryDir('etcd')
  const ports = await freePorts(members * 2)
  const clients = ports.slice(0, members)
  const peers = ports.slice(members)
  const proxies = withLatency ? await startLatencyProxies(peers) : null
  const url = (port: number | undefined) => `http://127.0.0.1:${port}`
  const advertised = (proxies?.ports ?? peers).map(url)
  const cluster = advertised.map((peer, i) => `e${i}=${peer}`).join(',')
  if (snapshot !== undefined) {
    await Promise.all(
      advertised.map((peer, i) =>
        run(etcdToolPath(binary, 'etcdutl'), [
          ...['snapshot', 'restore', snapshot, '--name', `e${i}`, '--initial-cluster', cluster],
          ...['--data-dir', join(dir.path, `e${i}`), '--initial-advertise-peer-urls', peer],
        ]),
      ),
    )
  }
  let output = ''
  const startMember = (peer: string, i: number) => {
    const member = spawnGuarded([
      ...[binary, '--name', `e${i}`, '--data-dir', join(dir.path, `e${i}`)],
      ...['--log-level', 'error', '--initial-cluster', cluster],
      ...['--listen-client-urls', url(clients[i]), '--advertise-client-urls', url(clients[i])],
      ...['--listen-peer-urls', url(peers[i]), '--initial-advertise-peer-urls', peer],
    ])
    for (const stream of [member.child.stdout, member.child.stderr])
      stream?.setEncoding('utf8').on('data', (text: string) => (output += text))
    return member
  }
  let children = advertised.map(startMember)
  const kill = async (): Promise<void> => {
    for (const { child } of children) child.stdin?.end()
    await Promise.all(children.map(({ exited }) => exited))
  }
  const stop = onExit(async () => {
    await kill()
    await proxies?.stop()
    await dir.remove()
  })
  await waitUntilReady(clients, () => output)
  return {
    name: 'etcd',
    // Use only the leader. A follower would forward every call, so this is etcd's best case.
    ports: [await findLeaderPort(clients)],
    clients,
    proxies,
    pids: () => children.flatMap(({ child }) => descendants(child.pid ?? -1, 'etcd')),
    killMembers: async () => {
      await kill()
      children = advertised.map(startMember)
    },
    stop,
  }
}

/** Runs a command that is killed when this process exits, even by SIGKILL. */
function spawnGuarded(command: readonly string[]): {
  readonly child: ChildProcess
  readonly exited: Promise<void>
} {
  const guard = fileURLToPath(
    new URL('../../packages/server/src/runtime/guard.sh', import.meta.url),
  )
  const child = spawn('/bin/sh', [guard, ...command], {
    stdio: ['pipe', 'pipe', 'pipe', 'ignore'],
    detached: true,
  })
  child.stdin?.on('error', () => {})
  return { child, exited: new Promise((resolve) => child.once('close', () => resolve())) }
}

async function waitUntilReady(ports: readonly number[], output: () => string): Promise<void> {
  const deadline = Date.now() + START_MS
  for (const port of ports) {
    for (;;) {
      try {
        await call(port, '/v3/kv/put', { key: btoa('bench'), value: btoa('is there') })
        break
      } catch (error) {
        if (Date.now() > deadline)
          throw new Error(
            `timed out waiting for etcd to accept a put: ${error}\n${output().slice(-2000)}`,
          )
        await sleep(100)
      }
    }
  }
}

async function findLeaderPort(ports: readonly number[]): Promise<number> {
  for (const port of ports) {
    const status = await call<{ header: { member_id: string }; leader: string }>(
      port,
      '/v3/maintenance/status',
      {},
    )
    if (status.header.member_id === status.leader) return port
  }
  throw new Error('etcd has no leader')
}

async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer())
  const ports = await Promise.all(
    servers.map(
      (server) =>
        new Promise<number>((resolve, reject) => {
          server.once('error', reject)
          server.listen(0, '127.0.0.1', () => {
            const address = server.address()
            if (typeof address === 'object' && address !== null) resolve(address.port)
          })
        }),
    ),
  )
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))))
  return ports
}
