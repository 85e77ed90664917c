/** The servers that the client is tested against: Quorate in workerd, and a real etcd. */
import { etcdProgram } from '../../../../test/etcd/build.ts'
import { Servers } from '../../../../test/etcd/servers.ts'
import { start, temporaryDir, waitForUrl } from '../../../../test/harness/processes.ts'
import { sharedCluster } from '../../../../test/harness/shared-deployment.ts'
import type { ViaOptions } from '../connect-via.ts'

export interface Server {
  readonly url: string
  readonly stop: () => Promise<void>
}

export interface ServerKind {
  readonly name: 'Quorate' | 'etcd'
  readonly start: () => Promise<Server>
}

export async function startQuorate(env: Readonly<Record<string, string>> = {}): Promise<Server> {
  const cleanUps: (() => Promise<void>)[] = []
  const dir = temporaryDir((cleanUp) => cleanUps.push(cleanUp))
  const url = await waitForUrl(start(['--port', '0', '--data-dir', dir], { direct: true, env }))
  return {
    url,
    stop: async () => {
      for (const cleanUp of cleanUps) await cleanUp()
    },
  }
}

/** Starts a deployment that requires authentication, with its default cluster. */
export async function startQuorateWithAuth(rootPassword: string): Promise<Server> {
  const server = await startQuorate({ QUORATE_ROOT_PASSWORD: rootPassword })
  const headers = { authorization: `Basic ${btoa(`root:${rootPassword}`)}` }
  const response = await fetch(`${server.url}/clusters/default`, { method: 'POST', headers })
  if (response.ok) return server
  await server.stop()
  throw new Error(`cannot create the default cluster: ${response.status}`)
}

async function startCluster(): Promise<Server> {
  const { url } = await sharedCluster()
  return { url, stop: async () => {} }
}

export async function startEtcd(): Promise<Server> {
  const servers = new Servers(etcdProgram('etcd'))
  const cleanUps: (() => Promise<void>)[] = []
  const dir = temporaryDir((cleanUp) => cleanUps.push(cleanUp))
  const url = await servers.etcd(dir)
  return {
    url,
    stop: async () => {
      servers.end()
      for (const cleanUp of cleanUps) await cleanUp()
    },
  }
}

/** A kind of server and the transport that the client uses to reach it. */
export interface Target extends ServerKind {
  readonly transport: string
  readonly options: Pick<ViaOptions, 'session'>
}

/** Servers that each listen on their own port. */
export const kinds: readonly ServerKind[] = [
  { name: 'Quorate', start: startQuorate },
  { name: 'etcd', start: startEtcd },
]

/** Cheaper than `kinds`: Quorate is a cluster in the shared deployment, so its URL has a path. */
export const clusters: readonly ServerKind[] = [
  { name: 'Quorate', start: startCluster },
  { name: 'etcd', start: startEtcd },
]

export const targets: readonly Target[] = [
  ...clusters.map((kind) => ({ ...kind, transport: 'HTTP', options: { session: false } })),
  { name: 'Quorate', start: startCluster, transport: 'session', options: { session: true } },
]
