/** The edge's calls to the default cluster, which stores the list of clusters. */

import type { ClusterList, ListChange } from '../../cluster/list.ts'
import { decodeList, encodeListChange } from '../../cluster/list-wire.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { type ClientCall, Method } from '../context/contract.ts'
import { generateRequestId } from '../context/ids.ts'
import { callOptions } from '../http/headers.ts'
import type { RequestContext } from '../http/request-context.ts'
import { bodyOrThrow, callMember, edgeCall } from '../service/members.ts'

const DEFAULT_TARGET = { cluster: DEFAULT_CLUSTER, member: null }

/** Returns the list's entries for `name`, or all entries if `name` is empty. */
export async function findClusters<E>(
  context: RequestContext<E>,
  name: string,
): Promise<ClusterList> {
  const body = new TextEncoder().encode(name)
  return requestList(context, edgeCall(Method.CLUSTER_LIST, body))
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
  return requestList(context, {
    ...edgeCall(Method.CLUSTER_CHANGE, encodeListChange(listChange)),
    requestId: clientKey ?? generateRequestId(),
    // The member sees the edge as the caller, so the edge must identify the client that chose the
    // key.
    ...(clientKey === null
      ? {}
      : { ...caller, clientAssignedId: true, retry: ageMs > 0, firstSentAt: Date.now() - ageMs }),
    change,
  })
}

async function requestList<E>(context: RequestContext<E>, call: ClientCall): Promise<ClusterList> {
  const client = context.ports.client(DEFAULT_TARGET, context)
  return decodeList(bodyOrThrow(await callMember(client, call, false)))
}
