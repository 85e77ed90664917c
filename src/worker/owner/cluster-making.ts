/**
 * How the edge makes a cluster, in steps that each find what an earlier call has done of them: the
 * cluster is put on record, its members are created, it is filled, and only then is it ready.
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

/** How a cluster comes to be. */
export interface Plan<T> {
  readonly method: typeof Method.CREATE | typeof Method.RESTORE
  readonly wish: Wish
  /** The caller that makes the cluster. */
  readonly owner: Owner
  /** What the owner asks for that is not on record: with another text it is another request. */
  readonly beside?: string
  /** Creates the cluster's members, unless they exist. Throws the EtcdError to refuse with. */
  create(record: ClusterRecord): Promise<T>
}

export interface Made<T> {
  readonly record: ClusterRecord
  /** How the creation ended; null: the cluster was ready before. */
  readonly created: T | null
}

/**
 * Makes the context's cluster, or goes on with it: puts it on record, creates it, fills it as a
 * closed deployment needs, and marks it ready. An earlier call may have done each step, whole or in
 * part. Throws the EtcdError to refuse with.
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
      // This very request made it ready, or auth was disabled since: a closed deployment needs
      // auth.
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

/** Where the deployment is closed: creates the owner's user and enables auth. */
async function fill<E extends ClustersEnv>(context: RequestContext<E>): Promise<void> {
  if (context.authRequired)
    refuse(await bootstrap(context, context.env.QUORATE_ROOT_PASSWORD ?? ''))
}

function homeOf<E extends ClustersEnv>({ env }: RequestContext<E>, wish: Wish): ClusterRecord {
  const record = homeRecord(env)
  // An object that was placed elsewhere stays there.
  for (const { region } of record.initialMembers) if (region !== '') parseRegion(region)
  const other = wish.members !== null || wish.regions !== null
  if (other && !sameInitialMembers(initialMembersOf(wish, env), record.initialMembers)) {
    throw invalid(
      'the default cluster is made as it is configured: its members are QUORATE_MEMBERS in QUORATE_REGIONS',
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
    throw new EtcdError(Code.Aborted, 'quorate: the cluster was deleted while it was being made')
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
