/** The deployment that `quorate deploy` creates: a root password, an app user and a read replica. */
import { join } from 'node:path'
import { afterAll } from 'vitest'
import { replicaName, replicaPeerURL } from '../../../../src/cluster/replicas.ts'
import { bytes } from '../../../../test/harness/encoding.ts'
import { start, temporaryDir, waitFor, waitForUrl } from '../../../../test/harness/processes.ts'
import { type Client, connect } from '../../../client/src/index.ts'
import * as rpc from '../../../client/src/rpc.ts'

export const ROOT_PASSWORD = 'the root password'
/** The headers of an admin call by the deployment's owner. */
export const OWNER = { authorization: `Basic ${btoa(`root:${ROOT_PASSWORD}`)}` }
/** It has markup, a character that reverses text, and one that a header cannot hold. */
const ENVIRONMENT = '<b>prod\u202eé'
/** How the dashboard shows that name. */
export const ENVIRONMENT_LABEL = '<B>PROD\\u{202e}É'
const REPLICA_REGION = 'oc'
export const REPLICA = replicaName(REPLICA_REGION)

/** The origins of the deployments that this test file has started. */
const origins = new Set<string>()

export const isProtected = (url: string) => origins.has(new URL(url).origin)
export const passwordOf = (user: string) => (user === 'root' ? ROOT_PASSWORD : 'password')

export interface DeployedCluster {
  readonly url: string
  /** A client that is logged in as root. */
  readonly q: Client
}

/** Starts a deployment for the tests of a file. Call it at the top level. */
export async function deploy(...args: string[]): Promise<DeployedCluster & { runDir: string }> {
  const dir = temporaryDir(afterAll)
  const env = {
    QUORATE_ROOT_PASSWORD: ROOT_PASSWORD,
    QUORATE_REPLICAS: REPLICA_REGION,
    QUORATE_ENVIRONMENT: ENVIRONMENT,
  }
  const server = start(['--port', '0', '--data-dir', dir, ...args], { direct: true, env })
  const origin = await waitForUrl(server)
  origins.add(origin)
  return { ...(await createCluster(origin, 'default')), runDir: join(dir, 'run') }
}

/** Creates a cluster with a read replica, and the user `app`, who may read and write all keys. */
export async function createCluster(origin: string, name: string): Promise<DeployedCluster> {
  const response = await fetch(`${origin}/clusters/${name}`, { method: 'POST', headers: OWNER })
  if (!response.ok) throw new Error(`cannot create cluster ${name}: ${await response.text()}`)
  const url = name === 'default' ? origin : `${origin}/clusters/${name}`
  const q = connect({ url, username: 'root', password: ROOT_PASSWORD })
  // The server adds the default cluster's replica itself.
  if (name !== 'default')
    await q.call(rpc.MemberAdd, { peerURLs: [replicaPeerURL(REPLICA_REGION)], isLearner: true })
  await addUser(q, 'app', { '': 'READWRITE' })
  const names = async () => (await q.call(rpc.MemberList, {})).members.map(({ name }) => name)
  if (!(await waitFor(async () => (await names()).includes(REPLICA), 60_000)))
    throw new Error(`the replica of cluster ${name} did not join`)
  return { url, q }
}

/**
 * Adds a user with a role of the same name. `folders` maps each top-level folder to its permission.
 * The empty name stands for all keys.
 */
export async function addUser(
  q: Client,
  name: string,
  folders: Readonly<Record<string, rpc.Permission['permType']>> = {},
): Promise<void> {
  await q.call(rpc.UserAdd, { name, password: passwordOf(name) })
  await q.call(rpc.RoleAdd, { name })
  await q.call(rpc.UserGrantRole, { user: name, role: name })
  for (const [folder, permType] of Object.entries(folders)) {
    const [key, end] = folder === '' ? ['\0', '\0'] : [`${folder}/`, `${folder}0`]
    const perm = { permType, key: bytes(key), range_end: bytes(end) }
    await q.call(rpc.RoleGrantPermission, { name, perm })
  }
}
