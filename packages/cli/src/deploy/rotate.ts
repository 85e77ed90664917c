/** The steps of `quorate rotate-password`. See docs/internals/auth.md. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Client, QuorateError } from '@quorate/client'
import type { Cluster } from '@quorate/client/internal'
import { ApiKeyList, AuthStatus, UserGet, UserList } from '@quorate/client/rpc'
import { ROOT_LOGIN_AGE_MS } from '../../../../src/limits/auth.ts'
import { adminRequest, clusterPath } from '../admin-api.ts'
import { clientTo, endpointUrls, probe } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import type { Globals } from '../globals.ts'
import type { ListedApiKey } from '../output/api-keys.ts'
import { runWrangler } from '../project/wrangler.ts'
import type { Worker } from './worker.ts'

/** A secret that the Worker reports in `/version`. */
const MARKER = 'QUORATE_ROTATION'
const MAX_ATTEMPTS = 120
/** The pause after a rejected password, which keeps root below its limit on failed logins. */
const RETRY_MS = 1000
/** How often to try a cluster. Any concurrent change to its users or roles fails an attempt. */
const RESET_ATTEMPTS = 3
const RESET_TIMEOUT_MS = 120_000

export interface ClusterResult {
  readonly cluster: string
  /** `rotated`, the reason why there was nothing to do, or an error. */
  readonly outcome: string
  readonly ok: boolean
  /** The users with the root role, if they could be listed. */
  readonly root_users?: readonly string[]
  /** The API keys of other users, which still work, if there are any. */
  readonly api_keys?: readonly ListedApiKey[]
}

/** Throws unless the Worker serves the endpoint. */
export async function checkWorker(worker: Worker, globals: Globals): Promise<void> {
  const { name } = worker
  const [url] = endpointUrls(globals)
  const marker = randomUUID()
  await runWrangler(worker, ['secret', 'put', MARKER, '--name', name], { input: marker })
  try {
    await retry(async () => {
      const response = await probe(globals, `${url}/version`)
      if (response?.headers.get('quorate-rotation') === marker) return
      throw new CommandError(
        `the Worker ${name} does not serve ${url}. No password was changed`,
        EXIT.error,
        'Check --name and your account (wrangler whoami).',
      )
    })
  } finally {
    await runWrangler(worker, ['secret', 'delete', MARKER, '--name', name], { input: '' })
  }
}

/** Ends everything that the old password authorized. `admin` has the Worker's new secret. */
export async function revokeOldPassword(admin: Globals): Promise<readonly ClusterResult[]> {
  await retry(() => listClusters(admin))
  // Other locations may still start requests with the old secret.
  await sleep(ROOT_LOGIN_AGE_MS)
  // If a region is down, still reset root wherever that is possible.
  const failure = await adminRequest(admin, '/rotation', { timeout: RESET_TIMEOUT_MS }).then(
    () => null,
    (error: unknown) => `failed to end unfinished requests: ${messageOf(error)}`,
  )
  // Wait until those requests have noticed the rotation, and their last calls have ended.
  await sleep(2 * ROOT_LOGIN_AGE_MS)
  const results: ClusterResult[] = []
  for (const { name, state } of await listClusters(admin)) {
    if (state === 'ready') results.push(await resetCluster(admin, name))
    else if (state === 'creating')
      results.push({ cluster: name, outcome: 'its creation is unfinished. Delete it', ok: true })
  }
  return results.map((result) =>
    failure !== null && result.ok ? { ...result, outcome: failure, ok: false } : result,
  )
}

async function listClusters(admin: Globals): Promise<readonly Cluster[]> {
  const options = { method: 'GET', timeout: admin.commandTimeout } as const
  return (await adminRequest<{ clusters: Cluster[] }>(admin, '/clusters', options)).clusters
}

/** Repeats `attempt` while a new secret may not have taken effect. */
async function retry(attempt: () => Promise<unknown>): Promise<unknown> {
  for (let left = MAX_ATTEMPTS; ; await sleep(RETRY_MS)) {
    try {
      return await attempt()
    } catch (error) {
      if (!(error instanceof CommandError) || --left === 0) throw error
    }
  }
}

async function resetCluster(admin: Globals, cluster: string): Promise<ClusterResult> {
  for (let left = RESET_ATTEMPTS; ; await sleep(RETRY_MS)) {
    try {
      return await resetRoot(admin, cluster)
    } catch (error) {
      if (--left === 0) return { cluster, outcome: messageOf(error), ok: false }
    }
  }
}

/** Resets root, and checks that the new password logs in and that the reset still holds. */
async function resetRoot(admin: Globals, cluster: string): Promise<ClusterResult> {
  const path = `${clusterPath(cluster)}/reset-root`
  const options = { timeout: RESET_TIMEOUT_MS }
  const reset = await adminRequest<{ auth_revision: string | null }>(admin, path, options)
  if (reset.auth_revision === null) return { cluster, outcome: 'open to everyone', ok: true }
  const client = await clientTo(endpointUrls(admin), { ...admin, clusterName: cluster })
  const users = await rootUsers(client)
  const keys = (await client.call(ApiKeyList, {})).api_keys.map(({ name, user }) => ({
    name,
    user,
  }))
  const { authRevision } = await client.call(AuthStatus, {})
  if (String(authRevision) !== reset.auth_revision)
    throw new CommandError(`one of these users keeps changing users or roles: ${users.join(', ')}`)
  return {
    cluster,
    outcome: 'rotated',
    ok: true,
    root_users: users,
    ...(keys.length > 0 && { api_keys: keys }),
  }
}

async function rootUsers(client: Client): Promise<readonly string[]> {
  const names: string[] = []
  for (const name of (await client.call(UserList, {})).users)
    if ((await client.call(UserGet, { name })).roles.includes('root')) names.push(name)
  return names
}

/** Returns the message of a failed call. Rethrows any other error. */
function messageOf(error: unknown): string {
  if (error instanceof QuorateError || error instanceof CommandError) return error.message
  throw error
}
