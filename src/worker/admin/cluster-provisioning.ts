/**
 * Creates a cluster in idempotent steps: add it to the list, create its members, set up auth, and
 * mark it as ready. A retry resumes where an earlier attempt stopped.
 */
import { EMPTY } from '../../base/bytes.ts'
import { type ClusterRecord, type ListChange, sameInitialMembers } from '../../cluster/list.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { parseRegion } from '../../cluster/regions.ts'
import { Code, EtcdError, invalidArgument } from '../../errors/index.ts'
import { clusterId } from '../../types.ts'
import { Method } from '../context/contract.ts'
import type { RequestContext } from '../http/request-context.ts'
import type { GateEnv } from '../identity/access-mode.ts'
import type { IdentityEnv } from '../identity/identity.ts'
import type { PasswordEnv } from '../identity/password.ts'
import { auditOperation, describeChange } from '../logging/audit.ts'
import { probeJurisdiction } from '../routing/cluster-creation.ts'
import {
  defaultLocation,
  defaultRecord,
  type InitialMembersEnv,
} from '../routing/cluster-locations.ts'
import { bootstrapAuth, isAuthEnabled, removeRootPasswordHash } from '../service/authenticate.ts'
import { bodyOrThrow } from '../service/members.ts'
import type { Admin } from './authorize.ts'
import { type ClusterSpec, isEmptySpec, resolvePlacement } from './cluster-json.ts'
import { changeList, findClusters } from './cluster-list-calls.ts'

export type ClustersEnv = GateEnv & IdentityEnv & PasswordEnv & InitialMembersEnv

/** Describes how to create a cluster. */
export interface CreationPlan<T> {
  readonly method: typeof Method.CREATE | typeof Method.RESTORE
  readonly spec: ClusterSpec
  /** The caller that creates the cluster. */
  readonly admin: Admin
  /**
   * Request parameters that are not stored in the list. A retry must have the same parameters to
   * count as the same request.
   */
  readonly extraParams?: string
  /**
   * Creates the cluster's members unless they exist. Throws the EtcdError to return to the client.
   */
  create(record: ClusterRecord): Promise<T>
}

export interface CreationResult<T> {
  readonly record: ClusterRecord
  /** The result of `create`, or null if the cluster was already ready. */
  readonly created: T | null
}

/**
 * Creates the context's cluster, or resumes its creation. An earlier attempt may have completed any
 * step in whole or in part. Throws the EtcdError to return to the client.
 */
export function provisionCluster<E extends ClustersEnv, T>(
  context: RequestContext<E>,
  plan: CreationPlan<T>,
): Promise<CreationResult<T>> {
  const change = { ...describeChange(plan.method, EMPTY), name: context.target.cluster }
  return auditOperation(context, change, plan.admin.proof, async (auditFields) => {
    const isDefault = context.target.cluster === DEFAULT_CLUSTER
    const record = isDefault
      ? defaultClusterRecord(context, plan.spec)
      : await registerCluster(context, plan)
    if (record.ready) {
      // Either this is a retry, or auth was disabled later although the deployment requires it.
      if (context.authRequired && !(await isAuthEnabled(context))) await setUpAuth(context)
      return { record, created: null }
    }
    const created = await plan.create(record)
    await setUpAuth(context)
    if (!isDefault && record.restored && context.authRequired)
      await removeRootPasswordHash(context, context.env.QUORATE_ROOT_PASSWORD ?? '')
    if (!isDefault)
      await changeList(
        context,
        { kind: 'ready', generation: record.generation },
        null,
        auditFields.change,
      )
    // A restore may have replaced the default cluster with a later generation.
    const { generation } = isDefault ? defaultLocation(context.env) : record
    return { record: { ...record, generation, ready: true }, created }
  })
}

/** Creates the root user and enables auth, if the deployment requires authentication. */
export async function setUpAuth<E extends ClustersEnv>(context: RequestContext<E>): Promise<void> {
  if (context.authRequired) bodyOrThrow(await bootstrapAuth(context))
}

/** Returns generation 0 of the default cluster. Throws an EtcdError if `spec` contradicts it. */
export function defaultClusterRecord<E extends ClustersEnv>(
  { env }: RequestContext<E>,
  spec: ClusterSpec,
): ClusterRecord {
  const record = defaultRecord(env)
  // Validate the regions now, because an object cannot be moved once it has been placed.
  for (const { region } of record.initialMembers) if (region !== '') parseRegion(region)
  if (isEmptySpec(spec)) return record
  const { jurisdiction, initialMembers } = resolvePlacement(spec, env)
  if (jurisdiction !== record.jurisdiction)
    throw invalidArgument("the default cluster's jurisdiction must match QUORATE_JURISDICTION")
  if (!sameInitialMembers(initialMembers, record.initialMembers)) {
    throw invalidArgument(
      "the default cluster's members and regions must match QUORATE_MEMBERS and QUORATE_REGIONS",
    )
  }
  return record
}

async function registerCluster<E extends ClustersEnv>(
  context: RequestContext<E>,
  { method, spec, admin: { caller }, extraParams }: Omit<CreationPlan<unknown>, 'create'>,
): Promise<ClusterRecord> {
  const name = context.target.cluster
  const restored = method === Method.RESTORE
  const fields = { name, id: clusterId(0n), restored, ...resolvePlacement(spec, context.env) }
  if (fields.jurisdiction !== '') {
    // A listed cluster whose objects are unreachable could be neither created nor deleted. A named
    // cluster never has generation 0, so the probed object does not belong to any cluster.
    const unused = { ...fields, generation: 0, ready: false }
    bodyOrThrow(await probeJurisdiction(context.ports.initialMember(unused, context)))
  }
  try {
    const change: ListChange = { kind: 'create', ...fields }
    const [record] = (
      await changeList(context, change, {
        onBehalfOf: caller,
        ...(extraParams === undefined ? {} : { extraParams }),
      })
    ).clusters
    if (record !== undefined) return record
    throw new EtcdError(Code.Aborted, 'quorate: the cluster was deleted while it was being created')
  } catch (e) {
    if (!(e instanceof EtcdError) || e.code !== Code.AlreadyExists) throw e
    const [record] = (await findClusters(context, name)).clusters
    const isUnfinished =
      record?.ready === false && record.restored === restored && isEmptySpec(spec)
    const needsAuth =
      !restored &&
      (spec.jurisdiction ?? record?.jurisdiction) === record?.jurisdiction &&
      record?.ready === true &&
      context.authRequired &&
      !(await isAuthEnabled(context))
    if (record !== undefined && (isUnfinished || needsAuth)) return record
    throw e
  }
}
