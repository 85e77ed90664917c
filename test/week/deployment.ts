/** A cluster with a root password, its users, and the app with a service binding to it. */
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type Client, connect } from '@quorate/client'
import * as rpc from '@quorate/client/rpc'
import { Miniflare } from 'miniflare'
import { setUpAppUser } from '../../packages/cli/src/deploy/app-user.ts'
import { insideSocket, UNIX } from '../../packages/server/src/runtime/config.ts'
import { workerConfig, workerWithMembers } from '../harness/miniflare.ts'
import { COMPILE_CACHE, root } from '../harness/processes.ts'
import { startStrict } from '../harness/strict.ts'
import { createApp, type Version } from './app.ts'

export const MEMBERS = ['m1', 'm2', 'm3'] as const
const PASSWORD = 'a long password for the week'
const BIN = join(root, 'packages/cli/bin/quorate.js')
const SETUP_TIMEOUT_MS = 60_000

/** The keys that each user may read and write. A final `*` makes a prefix. */
const USERS = {
  ann: ['shop/*'],
  ci: ['shop/*', '_quorate/schemas/shop/', '_quorate/pushes/shop/'],
  mallory: ['blog/*', 'shop/banner'],
  probe: ['probe'],
}
type User = keyof typeof USERS
export type OnFinished = (cleanUp: () => Promise<void>) => void

export type Cluster = Awaited<ReturnType<typeof startCluster>>
export type Deployment = Awaited<ReturnType<typeof deploy>>

export interface Command {
  readonly as: 'ann' | 'ci'
  /** The project that the command runs in. */
  readonly version: Version
  readonly args: readonly string[]
  readonly stdin?: string
}

/** Starts the members in strict mode, with more `args` for `npm start`. */
export async function startCluster(onFinished: OnFinished, args: readonly string[] = []) {
  const { url, dir, inject } = await startStrict(onFinished, args, {
    QUORATE_ROOT_PASSWORD: PASSWORD,
  })
  const headers = { authorization: `Basic ${btoa(`root:${PASSWORD}`)}` }
  const created = await fetch(`${url}/clusters/default`, { method: 'POST', headers })
  if (!created.ok) throw new Error(`cannot create the cluster: ${await created.text()}`)
  const admin = connect({ url, username: 'root', password: PASSWORD, timeout: SETUP_TIMEOUT_MS })
  const members: { region: string }[] = JSON.parse(readFileSync(join(dir, 'members.json'), 'utf8'))
  const regions = members.map(({ region }) => region)
  const vars = {
    QUORATE_MEMBERS: MEMBERS.join(),
    QUORATE_REGIONS: regions.join(),
    QUORATE_ROOT_PASSWORD: PASSWORD,
    QUORATE_PROCESS: 'app',
  }
  const processes = Object.fromEntries(
    MEMBERS.map((name) => {
      const address = UNIX + join(dir, 'run', insideSocket(name))
      return [`PROCESS_${name}`, { type: 'external', address, http: {} }]
    }),
  )
  /** Configures an edge for the app's process. */
  const edge = (name: string, entry: string, more: Record<string, string> = {}) =>
    workerWithMembers(name, entry, { ...vars, ...more }, processes)
  const clients = { root: connect({ url, username: 'root', password: PASSWORD }) }
  return { url, dir, inject, admin, clients, regions, edge }
}

/** Starts the app's process, in which each Worker has a port. */
export function startWorkers(onFinished: OnFinished, workers: readonly object[]) {
  const miniflare = new Miniflare({
    telemetry: { enabled: false },
    handleStructuredLogs: () => {},
    workers: workers.map((worker) => ({ ...worker, dev: { unsafeDirectSockets: [{ port: 0 }] } })),
  } as never)
  onFinished(() => miniflare.dispose())
  const urlOf = async (name: string) => (await miniflare.unsafeGetDirectURL(name)).origin
  return { miniflare, urlOf }
}

export async function deploy(onFinished: OnFinished, signal: AbortSignal) {
  const cluster = await startCluster(onFinished)
  const { url, dir, admin } = cluster
  const { appUrl, probeUrl, user } = await startApp(onFinished, cluster)
  await setUpAppUser(admin, user)
  const apiKeys = {} as Record<User, string>
  for (const name of Object.keys(USERS) as User[]) apiKeys[name] = await addUser(admin, name)

  /** Runs the CLI. Ann logs in with her password, and CI has an API key. */
  function quorate({ as, version, args, stdin }: Command) {
    const login = as === 'ci' ? ['--api-key', apiKeys.ci] : ['--user', `${as}:${PASSWORD}`]
    const env = { ...COMPILE_CACHE, XDG_CONFIG_HOME: dir }
    const options = { cwd: join(dir, version), env, signal }
    return new Promise<{ code: number | null; output: string }>((resolve) => {
      const line = [BIN, '--endpoints', url, ...login, ...args]
      const child = execFile(process.execPath, line, options, (_, out, err) =>
        resolve({ code: child.exitCode, output: err + out }),
      )
      child.stdin?.on('error', () => {}).end(stdin)
    })
  }

  const clientOf = (username: User) => connect({ url, username, password: PASSWORD })
  const clients = { ...cluster.clients, ann: clientOf('ann'), mallory: clientOf('mallory') }
  return { ...cluster, appUrl, probeUrl, apiKeys, clients, quorate }
}

/** Returns an API key of the new user. */
async function addUser(admin: Client, name: User): Promise<string> {
  await admin.call(rpc.RoleAdd, { name })
  for (const pattern of USERS[name]) {
    const key = Buffer.from(pattern.replace(/\*$/, ''))
    const range_end = pattern.endsWith('*') ? rpc.endOfPrefix(key) : undefined
    const perm = { permType: 'READWRITE', key, range_end } as const
    await admin.call(rpc.RoleGrantPermission, { name, perm })
  }
  await admin.call(rpc.UserAdd, { name, password: PASSWORD })
  await admin.call(rpc.UserGrantRole, { user: name, role: name })
  return (await admin.call(rpc.ApiKeyCreate, { name, user: name })).api_key
}

/**
 * Starts one more workerd process, for the app's isolates and the edge that they are bound to. The
 * probes get an edge of their own in it, so that they share its delays but none of its state.
 */
async function startApp(onFinished: OnFinished, { dir, edge }: Cluster) {
  const [v1, v2] = [createApp(join(dir, 'v1'), 'v1'), createApp(join(dir, 'v2'), 'v2')]
  const here = (name: string) => fileURLToPath(new URL(name, import.meta.url))
  const { entrypoint: exportName, props } = v1.binding
  const app = workerConfig('app', here('isolates.worker.ts'), {
    QUORATE: { type: 'worker', worker: 'quorate', exportName, props },
    LOADER: { type: 'worker-loader' },
    CODE: { type: 'text', value: JSON.stringify({ v1: v1.code, v2: v2.code }) },
  })
  const edges = ['quorate', 'probe'].map((name) => edge(name, here('edge.worker.ts')))
  const { urlOf } = startWorkers(onFinished, [...edges, app])
  return { appUrl: await urlOf('app'), probeUrl: await urlOf('probe'), user: props.user }
}
