/** Calls of the edge to the default cluster, which keeps the list of clusters. */

import type { ClusterList, ListChange } from '../../cluster/list.ts'
import { decodeList, encodeListChange } from '../../cluster/list-wire.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { UnknownOutcome } from '../../errors.ts'
import { PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { type CallResponse, type ClientCall, Method } from '../context/contract.ts'
import { generateRequestId } from '../context/ids.ts'
import { callOptions } from '../http/headers.ts'
import type { RequestContext } from '../http/request-context.ts'
import { callMember, errorOf } from '../service/members.ts'

const HOME = { cluster: DEFAULT_CLUSTER, member: null }
const NOTHING = new Uint8Array(0)

/** What the list has of a name; empty name: all clusters. */
export async function findClusters<E>(
  context: RequestContext<E>,
  name: string,
): Promise<ClusterList> {
  const body = new TextEncoder().encode(name)
  return listOf(
    await askDefault(context, {
      method: Method.CLUSTER_LIST,
      body,
      timeoutMs: PROPOSAL_TIMEOUT_MS,
      minRevision: 0,
    }),
  )
}

/**
 * Changes the list; returns what it then has of the name. `caller`: the caller whose request this
 * change is, and that may have named it; null: the change is a step of something else. `change`:
 * what the audit log says of it; empty: nothing.
 */
export async function changeList<E>(
  context: RequestContext<E>,
  what: ListChange,
  caller: Pick<ClientCall, 'onBehalfOf' | 'extraParams'> | null,
  change = '',
): Promise<ClusterList> {
  const options = caller === null ? null : callOptions(context.headers)
  const named = options?.requestId ?? null
  const ageMs = options?.ageMs ?? 0
  return listOf(
    await askDefault(context, {
      method: Method.CLUSTER_CHANGE,
      body: encodeListChange(what),
      requestId: named ?? generateRequestId(),
      // To the member the edge makes this call: the member can't tell by itself who named it.
      ...(named === null
        ? {}
        : { ...caller, clientAssignedId: true, retry: ageMs > 0, firstSentAt: Date.now() - ageMs }),
      timeoutMs: PROPOSAL_TIMEOUT_MS,
      minRevision: 0,
      change,
    }),
  )
}

function askDefault<E>(context: RequestContext<E>, call: ClientCall): Promise<CallResponse> {
  return callMember(context.ports.client(HOME, context), call, false)
}

function listOf(response: CallResponse): ClusterList {
  refuse(response)
  return decodeList(response.body ?? NOTHING)
}

/** Throws the refusal, if the answer is one. */
export function refuse(response: CallResponse): void {
  const error = errorOf(response)
  if (error !== null)
    throw response.unknown ? new UnknownOutcome(error.code, error.message, error.reason) : error
}
