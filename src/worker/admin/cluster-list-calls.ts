/** The edge's calls to the default cluster, which stores the list of clusters. */

import { EMPTY } from '../../base/bytes.ts'
import type { ClusterList, ListChange } from '../../cluster/list.ts'
import { decodeList, encodeListChange } from '../../cluster/list-wire.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { UnknownOutcome } from '../../errors/index.ts'
import { PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { type CallResponse, type ClientCall, Method } from '../context/contract.ts'
import { generateRequestId } from '../context/ids.ts'
import { callOptions } from '../http/headers.ts'
import type { RequestContext } from '../http/request-context.ts'
import { callMember, responseError } from '../service/members.ts'

const DEFAULT_TARGET = { cluster: DEFAULT_CLUSTER, member: null }

/** Returns the list's entries for `name`, or all entries if `name` is empty. */
export async function findClusters<E>(
  context: RequestContext<E>,
  name: string,
): Promise<ClusterList> {
  const body = new TextEncoder().encode(name)
  return decodeListResponse(
    await callDefaultCluster(context, {
      method: Method.CLUSTER_LIST,
      body,
      timeoutMs: PROPOSAL_TIMEOUT_MS,
      minRevision: 0,
    }),
  )
}

/**
 * Changes the list, and returns the resulting entries for the affected name.
 *
 * `caller` is set if the change is the client's own request, so that its idempotency key applies.
 * It is null if the change is one step of a larger operation. `change` is the audit record, if any.
 */
export async function changeList<E>(
  context: RequestContext<E>,
  listChange: ListChange,
  caller: Pick<ClientCall, 'onBehalfOf' | 'extraParams'> | null,
  change = '',
): Promise<ClusterList> {
  const options = caller === null ? null : callOptions(context.headers)
  const clientKey = options?.requestId ?? null
  const ageMs = options?.ageMs ?? 0
  return decodeListResponse(
    await callDefaultCluster(context, {
      method: Method.CLUSTER_CHANGE,
      body: encodeListChange(listChange),
      requestId: clientKey ?? generateRequestId(),
      // The member sees the edge as the caller, so the edge must identify the client that chose the
      // key.
      ...(clientKey === null
        ? {}
        : { ...caller, clientAssignedId: true, retry: ageMs > 0, firstSentAt: Date.now() - ageMs }),
      timeoutMs: PROPOSAL_TIMEOUT_MS,
      minRevision: 0,
      change,
    }),
  )
}

function callDefaultCluster<E>(
  context: RequestContext<E>,
  call: ClientCall,
): Promise<CallResponse> {
  return callMember(context.ports.client(DEFAULT_TARGET, context), call, false)
}

function decodeListResponse(response: CallResponse): ClusterList {
  throwIfError(response)
  return decodeList(response.body ?? EMPTY)
}

/** Throws if the response is an error. */
export function throwIfError(response: CallResponse): void {
  const error = responseError(response)
  if (error !== null)
    throw response.unknown ? new UnknownOutcome(error.code, error.message, error.reason) : error
}
