/**
 * Creates a cluster in idempotent steps: add it to the list, create its members, set up auth, and
 * mark it as ready. A retry resumes where an earlier attempt stopped.
 */
import type { ClusterRecord, ListChange } from '../../cluster/list.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { parseRegion } from '../../cluster/regions.ts'
import { Code, EtcdError } from '../../errors.ts'
import { clusterId } from '../../types.ts'
import { Method } from '../context/contract.ts'
import type { RequestContext } from '../http/request-context.ts'
import type { GateEnv } from '../identity/access-mode.ts'
import type { IdentityEnv } from '../identity/identity.ts'
import type { PasswordEnv } from '../identity/password.ts'
import { auditedWork, changeOf } from '../logging/audit.ts'
import { homeRecord, type InitialMembersEnv } from '../routing/cluster-locations.ts'
import { authIsOn, bootstrap, removeOwnersHash } from '../service/authenticate.ts'
import { initialMembersOf, invalid, sameInitialMembers, type Wish } from './cluster-json.ts'
import { changeList, findClusters, refuse } from './cluster-list-calls.ts'
import type { Owner } from './proof.ts'

export type ClustersEnv = GateEnv & IdentityEnv & PasswordEnv & InitialMembersEnv

const NOTHING = new Uint8Array(0)

/** Describes how to create a cluster. */
export interface Plan<T> {
  readonly method: typeof Method.CREATE | typeof Method.RESTORE
  readonly wish: Wish
  /** The caller that creates the cluster. */
  readonly owner: Owner
  /**
   * Parameters that are not stored in the list. Different parameters make it a different request.
   */
  readonly beside?: string
  /**
   * Creates the cluster's members unless they exist. Throws the EtcdError to return to the client.
   */
  create(record: ClusterRecord): Promise<T>
}

export interface Made<T> {
  readonly record: ClusterRecord
  /** The result of `create`, or null if the cluster was already ready. */
  readonly created: T | null
}

/**
 * Creates the context's cluster, or resumes its creation. An earlier attempt may have completed any
 * step in whole or in part. Throws the EtcdError to return to the client.
 */
export function makeCluster<E extends ClustersEnv, T>(
  context: RequestContext<E>,
  plan: Plan<T>,
): Promise<Made<T>> {
  const change = { ...changeOf(plan.method, NOTHING), name: context.target.cluster }
  return auditedWork(context, change, plan.owner.proof, async (told) => {
    const home = context.target.cluster === DEFAULT_CLUSTER
    const record = home ? homeOf(context, plan.wish) : await onRecord(context, plan)
    if (record.ready) {
      // Either this is a retry, or auth was disabled later although the deployment requires it.
      if (context.authRequired && !(await authIsOn(context))) await fill(context)
      return { record, created: null }
    }
    const created = await plan.create(record)
    await fill(context)
    if (!home && record.restored && context.authRequired)
      await removeOwnersHash(context, context.env.QUORATE_ROOT_PASSWORD ?? '')
    if (!home)
      await changeList(context, { kind: 'ready', generation: record.generation }, null, told.change)
    return { record: { ...record, ready: true }, created }
  })
}

/** Creates the root user and enables auth, if the deployment requires authentication. */
async function fill<E extends ClustersEnv>(context: RequestContext<E>): Promise<void> {
  if (context.authRequired)
    refuse(await bootstrap(context, context.env.QUORATE_ROOT_PASSWORD ?? ''))
}

function homeOf<E extends ClustersEnv>({ env }: RequestContext<E>, wish: Wish): ClusterRecord {
  const record = homeRecord(env)
  // Validate the regions now, because an object cannot be moved once it has been placed.
  for (const { region } of record.initialMembers) if (region !== '') parseRegion(region)
  const other = wish.members !== null || wish.regions !== null
  if (other && !sameInitialMembers(initialMembersOf(wish, env), record.initialMembers)) {
    throw invalid(
      "the default cluster's members and regions must match QUORATE_MEMBERS and QUORATE_REGIONS",
    )
  }
  return record
}

async function onRecord<E extends ClustersEnv>(
  context: RequestContext<E>,
  { method, wish, owner: { asker }, beside }: Omit<Plan<unknown>, 'create'>,
): Promise<ClusterRecord> {
  const name = context.target.cluster
  const restored = method === Method.RESTORE
  try {
    const make: ListChange = {
      kind: 'make',
      name,
      id: clusterId(0n),
      restored,
      initialMembers: initialMembersOf(wish, context.env),
    }
    const [record] = (
      await changeList(context, make, {
        onBehalfOf: asker,
        ...(beside === undefined ? {} : { extraParams: beside }),
      })
    ).clusters
    if (record !== undefined) return record
    throw new EtcdError(Code.Aborted, 'quorate: the cluster was deleted while it was being created')
  } catch (e) {
    if (!(e instanceof EtcdError) || e.code !== Code.AlreadyExists) throw e
    const [record] = (await findClusters(context, name)).clusters
    const begun =
      record?.ready === false &&
      record.restored === restored &&
      wish.members === null &&
      wish.regions === null
    const open =
      !restored && record?.ready === true && context.authRequired && !(await authIsOn(context))
    if (record !== undefined && (begun || open)) return record
    throw e
  }
}
