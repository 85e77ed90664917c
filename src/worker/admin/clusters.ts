/**
 * The admin API that lists, creates and deletes clusters: `/clusters` and `/clusters/<name>`. The
 * default cluster stores the list (cluster/list.ts).
 */

import { EMPTY } from '../../base/bytes.ts'
import type { ListChange } from '../../cluster/list.ts'
import { encodeListChange } from '../../cluster/list-wire.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Code, Errors, EtcdError, invalidArgument } from '../../errors/index.ts'
import { quorate } from '../../proto/generated/member.js'
import { type CallResponse, Method } from '../context/contract.ts'
import { readBody } from '../http/body.ts'
import { callOptions } from '../http/headers.ts'
import type { RequestContext } from '../http/request-context.ts'
import { gatewayError, jsonResponse } from '../http/response.ts'
import { auditOperation, describeChange } from '../logging/audit.ts'
import { bodyOrThrow, callTarget, edgeCall } from '../service/members.ts'
import { type Admin, authorizeAdmin } from './authorize.ts'
import {
  clusterToJSON,
  deletedClusterToJSON,
  specFromJSON,
  warningsToJSON,
} from './cluster-json.ts'
import { changeList, findClusters } from './cluster-list-calls.ts'
import { type ClustersEnv, provisionCluster } from './cluster-provisioning.ts'

/** Serves `GET /clusters`. */
export async function listClusters<E>(context: RequestContext<E>): Promise<Response> {
  const list = await findClusters(context, '')
  return jsonResponse({
    clusters: [
      ...list.clusters.map((record) => clusterToJSON(record)),
      ...list.deleted.map(deletedClusterToJSON),
    ],
  })
}

/** Serves `/clusters/<name>`. */
export async function cluster<E extends ClustersEnv>(
  context: RequestContext<E>,
): Promise<Response> {
  const { method } = context.request
  if (method !== 'GET' && method !== 'POST' && method !== 'DELETE')
    return gatewayError(Code.Unimplemented)
  const admin = await authorizeAdmin(`${method} /clusters/<name>`, context)
  if (admin instanceof Response) return admin
  if (method === 'POST') return post(context, admin)
  return method === 'GET' ? get(context) : remove(context, admin)
}

/** Returns the error for an invalid cluster name. */
export function invalidClusterName(): EtcdError {
  return invalidArgument('a cluster name must be 1 to 63 characters of a-z, 0-9 and -')
}

async function get<E extends ClustersEnv>(context: RequestContext<E>): Promise<Response> {
  const name = context.target.cluster
  const { clusters, deleted } = await findClusters(context, name)
  const [record] = clusters
  if (record === undefined) {
    const [tombstone] = deleted
    if (tombstone !== undefined) return jsonResponse(deletedClusterToJSON(tombstone))
    throw new EtcdError(Code.NotFound, `quorate: cluster ${name} does not exist`)
  }
  if (!record.ready) return jsonResponse(clusterToJSON(record))
  // Get the current membership from the cluster itself, which does not wake it. If that fails, show
  // the initial members. The default cluster has no record of those.
  const call = edgeCall(Method.MEMBER_ADDRESSES)
  const response = await callTarget(context, call).catch(
    (): CallResponse => ({ code: Code.Unavailable }),
  )
  if (name === DEFAULT_CLUSTER) bodyOrThrow(response)
  if (response.code) return jsonResponse(clusterToJSON(record))
  const { members } = quorate.member.MemberAddresses.decode(response.body ?? EMPTY)
  const initialMembers = members.map((m) => ({
    name: m.name ?? '',
    region: m.region ?? '',
    clientUrl: '',
  }))
  const learners = members.filter((m) => m.learner).map((m) => m.name ?? '')
  return jsonResponse(clusterToJSON({ ...record, initialMembers }, learners))
}

async function post<E extends ClustersEnv>(
  context: RequestContext<E>,
  admin: Admin,
): Promise<Response> {
  const spec = specFromJSON(await readBody(context))
  const { record } = await provisionCluster(context, {
    method: Method.CREATE,
    admin,
    spec,
    async create(pending) {
      bodyOrThrow(await context.ports.create(pending, context))
    },
  })
  return jsonResponse({ ...clusterToJSON(record), ...warningsToJSON(record, context.isLoopback) })
}

async function remove<E extends ClustersEnv>(
  context: RequestContext<E>,
  { proof, caller }: Admin,
): Promise<Response> {
  const name = context.target.cluster
  if (name === DEFAULT_CLUSTER) {
    const reason = 'it stores the list of all other clusters'
    throw new EtcdError(
      Code.FailedPrecondition,
      `quorate: the default cluster cannot be deleted, because ${reason}`,
    )
  }
  const { requestId, token } = callOptions(context.headers)
  // This may be a retry by the root user of a cluster that the first attempt already deleted. That
  // user no longer exists, so the caller is now anonymous and its idempotency key no longer
  // matches. Reject the retry, or it would delete a new cluster with the same name.
  const stale = requestId !== null && token !== null && caller.user === ''
  if (stale && (await findClusters(context, name)).clusters.length > 0)
    throw Errors.invalidAuthToken()
  const removal: ListChange = { kind: 'remove', name }
  const details = describeChange(Method.CLUSTER_CHANGE, encodeListChange(removal)) ?? {}
  const { deleted } = await auditOperation(context, details, proof, ({ change }) =>
    changeList(context, removal, { onBehalfOf: caller }, change),
  )
  context.ports.forget(name)
  return jsonResponse(
    deleted.length === 0 ? { name, state: 'deleted' } : deleted.map(deletedClusterToJSON).at(-1),
  )
}
