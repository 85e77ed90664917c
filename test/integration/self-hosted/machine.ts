/** Test helpers that run `quorate etcd` as self-hosted machines with one member each. */
import { spawnSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { b64, unb64 } from '../../harness/encoding.ts'
import { freePorts } from '../../harness/ports.ts'
import { launch, SERVER, type StartedProcess, waitFor } from '../../harness/processes.ts'

export interface Machine {
  readonly name: string
  readonly url: string
  readonly peerURL: string
  readonly dir: string
  /** Starts or restarts the member. */
  run(...flags: string[]): StartedProcess
  /** Starts the member with additional environment variables. */
  runWith(env: Readonly<Record<string, string>>, ...flags: string[]): StartedProcess
  /** Starts the member on an empty tmpfs of the given size, which is discarded when it exits. */
  runOnDisk(megabytes: number, ...flags: string[]): StartedProcess
}

const MAIN = [...SERVER, 'member']
const READY = 'ready to serve client requests'

/** Returns machines with free ports and data directories under `dir`. */
export async function machines<const Names extends readonly string[]>(
  dir: string,
  ...names: Names
): Promise<{ [I in keyof Names]: Machine }> {
  const ports = await freePorts(2 * names.length)
  const locations = names.map((name, i) => {
    const [url, peerURL] = [ports[2 * i], ports[2 * i + 1]].map(
      (port) => `http://127.0.0.1:${port}`,
    ) as [string, string]
    return { name, url, peerURL, dir: join(dir, name) }
  })
  const cluster = locations.map(({ name, peerURL }) => `${name}=${peerURL}`).join()
  return locations.map((machine): Machine => {
    const { name, url, peerURL, dir } = machine
    const identity = ['--name', name, '--data-dir', dir, '--initial-cluster', cluster]
    const clients = ['--listen-client-urls', url, '--advertise-client-urls', url]
    const peers = ['--listen-peer-urls', peerURL, '--initial-advertise-peer-urls', peerURL]
    const baseFlags = [...identity, ...clients, ...peers]
    return {
      ...machine,
      run: (...flags) => launch('node', [...MAIN, ...baseFlags, ...flags]),
      runWith: (env, ...flags) => launch('node', [...MAIN, ...baseFlags, ...flags], env),
      runOnDisk: (megabytes, ...flags) => {
        mkdirSync(dir, { recursive: true })
        const script = `mount -t tmpfs -o size=${megabytes}m none "$0" && exec node "$@"`
        return launch('unshare', ['-rm', 'sh', '-c', script, dir, ...MAIN, ...baseFlags, ...flags])
      },
    }
  }) as { [I in keyof Names]: Machine }
}

/**
 * Reports whether `runOnDisk` works here. Some kernels do not let unprivileged users mount a file
 * system in a private namespace.
 */
export const canMountTmpfs = (): boolean =>
  spawnSync('unshare', ['-rm', 'mount', '-t', 'tmpfs', 'none', '/tmp']).status === 0

/** Waits until all of the members serve client requests. */
export async function ready(...started: readonly StartedProcess[]): Promise<void> {
  for (const { child, output } of started) {
    await waitFor(() => output().includes(READY) || child.exitCode !== null, 90_000)
    if (!output().includes(READY)) throw new Error(`the member did not become ready:\n${output()}`)
  }
}

export interface ListedMember {
  readonly ID: string
  readonly name?: string
  readonly clientURLs?: readonly string[]
  readonly peerURLs?: readonly string[]
}

export async function call<T>(url: string, path: string, body: object = {}): Promise<T> {
  const signal = AbortSignal.timeout(60_000)
  const response = await fetch(`${url}${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
    signal,
  })
  if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`)
  return (await response.json()) as T
}

export const put = (url: string, key: string, value: string) =>
  call(url, '/v3/kv/put', { key: b64(key), value: b64(value) })

export async function get(url: string, key: string): Promise<string | undefined> {
  const { kvs } = await call<{ kvs?: { value: string }[] }>(url, '/v3/kv/range', { key: b64(key) })
  return kvs?.[0] && unb64(kvs[0].value)
}

/**
 * Lists the members. The read is linearizable, because one member may be ready before another has
 * applied its update.
 */
export const membersOf = async (url: string) =>
  (await call<{ members: ListedMember[] }>(url, '/v3/cluster/member/list', { linearizable: true }))
    .members
