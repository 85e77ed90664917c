/** The steps of `quorate deploy` that call the deployed Worker. Each of them can be repeated. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Cluster } from '@quorate/client/internal'
import { RoleList, UserList } from '@quorate/client/rpc'
import { DEFAULT_CLUSTER } from '../../../../src/cluster/names.ts'
import { NO_JURISDICTION } from '../../../../src/cluster/regions.ts'
import { formatReplicas } from '../../../../src/cluster/replicas.ts'
import { AdminError, adminRequest, type ClusterList } from '../admin-api.ts'
import { clientTo } from '../connect.ts'
import { CommandError } from '../errors.ts'
import type { Globals } from '../globals.ts'
import { warn } from '../output/terminal.ts'
import { printWarnings } from '../placement.ts'
import { hasReason, type Reason } from '../reason.ts'
import { changeReplicas } from '../replicas.ts'
import { setUpAppUser } from './app-user.ts'
import { checkHome } from './home.ts'
import { PENDING, type PendingSetup, pendingSetup, pendingVariable } from './pending.ts'
import type { Plan } from './plan.ts'
import { describeReplicas } from './replicas.ts'
import { setVariables, type Worker } from './worker.ts'

/** How long to retry a request while a new address or password propagates. */
const PROPAGATION_MS = 180_000
/** How long to retry a request otherwise. An upload restarts the members. */
const RESTART_MS = 10_000
const RETRY_MS = 2000
const REQUEST_TIMEOUT_MS = 20_000
/** Rejections that waiting cannot fix. A failed login is not one: the password may be too new. */
const FINAL_REASONS: readonly Reason[] = ['tooManyMembers', 'tooManyRemoved', 'noSpace']

interface Access {
  readonly url: string
  readonly password: string
  /** Whether the address or the password may not work everywhere yet. */
  readonly isNew: boolean
}

/**
 * Creates the cluster and the binding's user if they are missing, and applies `--replicas`. Returns
 * notes for the output. `recorded` is the record that the Worker already has.
 */
export async function setUp(
  worker: Worker,
  plan: Plan,
  { url, password, isNew }: Access,
  recorded: PendingSetup | undefined,
): Promise<string[]> {
  const { cluster, regions, replicas, jurisdiction, wantsUser } = plan
  const { user } = plan.binding.props
  const { authJwtToken: _, ...globals } = plan.globals
  const admin = {
    ...globals,
    ...(cluster !== DEFAULT_CLUSTER && { clusterName: cluster }),
    endpoints: [url],
    user: 'root',
    password,
    commandTimeout: REQUEST_TIMEOUT_MS,
  }
  const retry = <T>(step: () => Promise<T>) => retryFor(isNew ? PROPAGATION_MS : RESTART_MS, step)
  const client = await clientTo([url], admin)
  const record = async (keepsRole: boolean) => {
    const pending = pendingSetup(plan, keepsRole)
    await setVariables(worker, pendingVariable(pending))
    return pending
  }
  let pending = recorded

  warn('Setting up the cluster. A new address may take a minute to become reachable.\n')
  // The default cluster stores the list of clusters. Its regions come from the Worker's variables.
  await retry(() => createCluster(admin, DEFAULT_CLUSTER))
  if (cluster !== DEFAULT_CLUSTER) {
    const existing = await retry(() => findCluster(admin, cluster))
    if (existing === undefined) pending ??= await record(false)
    else checkUnchanged(plan, existing)
    await retry(() => createCluster(admin, cluster, { regions, jurisdiction }))
  }
  // The owner may have deleted or restricted the user of an existing cluster on purpose.
  if (!pending && wantsUser && !(await retry(() => client.call(UserList, {}))).users.includes(user))
    pending = await record((await retry(() => client.call(RoleList, {}))).roles.includes(user))

  const notes: string[] = []
  if (pending && (await retry(() => setUpAppUser(client, user, pending.keepsRole))))
    notes.push(
      `Created the user ${user} for bindings. To see its permissions: quorate role get ${user}`,
    )
  else if (wantsUser)
    notes.push(`The user ${user} already exists. Its permissions were not changed.`)
  const listed = replicas && (await retry(() => changeReplicas(client, () => replicas)))
  if (listed) notes.push(describeReplicas(listed))
  await setVariables(worker, {
    ...(pending && { [PENDING]: null }),
    // A replica gets an unpredictable ID if its region has had one before.
    ...(listed && cluster === DEFAULT_CLUSTER && { QUORATE_REPLICAS: formatReplicas(listed) }),
  })
  return notes
}

/** Retries all but definite rejections, because a new address can return any error page. */
async function retryFor<T>(ms: number, step: () => Promise<T>): Promise<T> {
  const end = performance.now() + ms
  for (let pausedMs = 0; ; pausedMs += RETRY_MS) {
    try {
      return await step()
    } catch (error) {
      const isRejection =
        error instanceof AdminError
          ? [400, 409].includes(error.status)
          : hasReason(error, ...FINAL_REASONS)
      if (isRejection || pausedMs >= ms || performance.now() > end) throw error
      await sleep(RETRY_MS)
    }
  }
}

async function createCluster(admin: Globals, cluster: string, placement?: object): Promise<void> {
  try {
    const options = { body: placement, timeout: REQUEST_TIMEOUT_MS }
    const response = await adminRequest(admin, `/clusters/${cluster}`, options)
    // The default cluster's regions were checked before the upload.
    if (cluster !== DEFAULT_CLUSTER) printWarnings(response)
  } catch (error) {
    if (!(error instanceof AdminError && error.reason === 'clusterExists')) throw error
  }
}

async function findCluster(admin: Globals, cluster: string) {
  const options = { method: 'GET', timeout: REQUEST_TIMEOUT_MS } as const
  const { clusters } = await adminRequest<ClusterList>(admin, '/clusters', options)
  return clusters.find(({ name, state }) => name === cluster && state !== 'deleting')
}

/** Throws if a cluster that already exists has another jurisdiction or home than requested. */
function checkUnchanged(plan: Plan, existing: Cluster): void {
  const { cluster, jurisdiction } = plan
  const { jurisdiction: actual = NO_JURISDICTION, members = [] } = existing
  if (jurisdiction !== undefined && jurisdiction !== actual)
    throw new CommandError(
      `the jurisdiction of cluster ${cluster} is ${actual} and cannot be changed`,
    )
  checkHome(
    plan,
    members.map(({ region = '' }) => region),
  )
}
