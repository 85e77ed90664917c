/** The edge's calls to a cluster's first initial member, which bootstraps the cluster. */
import type { ClusterRecord } from '../../cluster/list.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { jurisdictionError } from '../../cluster/regions.ts'
import { Code, EtcdError, errorFields } from '../../errors/index.ts'
import { PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import { fromU64 } from '../../proto/int64.ts'
import type { MemberClient } from '../context/contract.ts'
import { reasonOf } from '../context/reason.ts'
import type { Call, CallResponse } from '../transport/call-batcher.ts'
import { pause } from '../transport/pause.ts'
import type { RoutingScope } from './caller.ts'
import {
  type ClusterLocation,
  defaultRecord,
  locationOfRecord,
  rememberLocation,
} from './cluster-locations.ts'
import { backoffMs, failOver, type RetryPolicy } from './failover.ts'
import { sendToMember } from './member-call.ts'

const { Method } = quorate.member

/** The interval for polling a cluster that is being created, in milliseconds. */
export const CREATION_POLL_MS = 50
const CREATION_MS = 2000
/** The retry policy used when the first initial member does not respond to a step. */
const STEP_RETRIES: RetryPolicy = { maxAttempts: 5, pauseMs: backoffMs }

const NO_INITIAL_MEMBERS: CallResponse = {
  code: Code.FailedPrecondition,
  message: 'quorate: QUORATE_MEMBERS must list at least one member',
}
const TIMEOUT: CallResponse = errorFields('timeout')
const OVERLOADED: CallResponse = errorFields('overloaded')

/**
 * The deadline of this isolate's attempt to create the default cluster, in milliseconds since the
 * epoch.
 */
let creatingUntil = 0

/**
 * Asks the first initial member to bootstrap the cluster, from `restored` if a snapshot was
 * imported there. Caches the cluster's location.
 */
export async function createCluster(
  record: ClusterRecord,
  caller: RoutingScope,
  restored?: quorate.member.IRestored,
): Promise<CallResponse> {
  if (record.name === DEFAULT_CLUSTER && record.generation === 0 && record.jurisdiction !== '') {
    const pinned = await pinDefaultCluster(record, caller)
    if (pinned.code) return pinned
  }
  return sendCreate(record, rememberLocation(record), caller, restored ? { restored } : {})
}

/**
 * Records the default cluster's jurisdiction, or returns an error if it already has another one.
 *
 * The edge finds the default cluster through its settings alone, so after a change of
 * QUORATE_JURISDICTION it sees only uninitialized objects. The one object that every setting can
 * find is the creator of the default cluster without a jurisdiction. It becomes either that creator
 * or the record of a jurisdiction, so a second default cluster can never be created.
 */
async function pinDefaultCluster(
  record: ClusterRecord,
  caller: RoutingScope,
): Promise<CallResponse> {
  const { jurisdiction, initialMembers } = record
  const invalid = jurisdictionError(
    jurisdiction,
    initialMembers.map(({ region }) => region),
  )
  if (invalid !== null) return invalid.fields
  // The record is permanent, so do not write it for a jurisdiction that turns out to be unusable.
  const probed = await probeJurisdiction(initialMemberClient(record, caller))
  if (probed.code) return probed
  const unpinned = { ...record, jurisdiction: '' }
  return sendCreate(unpinned, locationOfRecord(unpinned), caller, { pinnedTo: jurisdiction })
}

/** Calls an object in a jurisdiction without changing it. Returns an error if that fails. */
export async function probeJurisdiction(object: MemberClient): Promise<CallResponse> {
  const response = await object.call({
    method: Method.MEMBER_ADDRESSES,
    body: new Uint8Array(0),
    timeoutMs: PROPOSAL_TIMEOUT_MS,
    minRevision: 0,
  })
  const reason = reasonOf(response)
  return reason === 'uninitialized' || reason === 'clusterReplacing' ? {} : response
}

async function sendCreate(
  record: ClusterRecord,
  location: ClusterLocation,
  caller: RoutingScope,
  fields: Pick<quorate.member.ICreateRequest, 'restored' | 'pinnedTo'>,
): Promise<CallResponse> {
  const [first] = location.initialMembers
  if (!first) return NO_INITIAL_MEMBERS
  const initialMembers = location.initialMembers.map(({ name, object, region }, i) => {
    return { name, object, region, clientUrl: record.initialMembers[i]?.clientUrl ?? '' }
  })
  const { name: cluster, generation, id } = record
  const request = {
    cluster,
    generation,
    id: fromU64(id),
    initialMembers,
    ...fields,
    ...(record.deploymentFormat ? { maxFormat: record.deploymentFormat } : {}),
  }
  const body = quorate.member.CreateRequest.encode(request).finish()
  const call: Call = { method: Method.CREATE, body, timeoutMs: PROPOSAL_TIMEOUT_MS }
  const outcome = await sendToMember(
    call,
    first,
    location,
    Date.now() + PROPOSAL_TIMEOUT_MS,
    caller,
  )
  if (outcome.kind === 'overloaded') return OVERLOADED
  return outcome.kind === 'responded' ? outcome.response : TIMEOUT
}

/**
 * Returns a client for the first initial member, which may be uninitialized. Lost steps are
 * retried, so each step must be idempotent.
 */
export function initialMemberClient(record: ClusterRecord, caller: RoutingScope): MemberClient {
  const location = locationOfRecord(record)
  const [first] = location.initialMembers
  return {
    async call({ method, body, timeoutMs, requestId }) {
      if (!first) return NO_INITIAL_MEMBERS
      const time = { deadline: Date.now() + timeoutMs, caller, budgetKey: location.key }
      const response = await failOver([first], STEP_RETRIES, time, async ({ address }) => {
        const outcome = await sendToMember(
          { method, body, timeoutMs, ...(requestId && { requestId }) },
          address,
          location,
          time.deadline,
          caller,
        )
        if (outcome.kind === 'responded') return outcome.response
        if (outcome.kind === 'overloaded') return OVERLOADED
        return outcome.kind === 'lost' && Date.now() < time.deadline ? 'lost' : TIMEOUT
      })
      return response ?? TIMEOUT
    },
  }
}

/** Returns the error for a cluster whose members are all uninitialized. */
export function notCreatedError({
  cluster,
  key,
}: Pick<ClusterLocation, 'cluster' | 'key'>): EtcdError {
  if (key === DEFAULT_CLUSTER) {
    const message = `quorate: cluster ${cluster} has not been created. Create it with "quorate clusters create ${cluster}"`
    return new EtcdError(Code.Unavailable, message, 'clusterNotCreated')
  }
  const hint =
    cluster === DEFAULT_CLUSTER
      ? 'Restore a backup with replace=true and force=true'
      : `Remove it with DELETE /clusters/${cluster}, then create it again`
  const message = `quorate: all members of cluster ${cluster} have lost their data. ${hint}`
  return new EtcdError(Code.Unavailable, message, 'clusterLost')
}

/**
 * Creates the default cluster. If another request in this isolate is doing so, it just waits
 * briefly. Returns an error if the caller must stop polling, and otherwise null.
 */
export async function createDefaultCluster(
  deadline: number,
  caller: RoutingScope,
): Promise<CallResponse | null> {
  const now = Date.now()
  if (creatingUntil <= now) {
    creatingUntil = Math.min(now + CREATION_MS, deadline)
    const response = await createCluster(defaultRecord(caller.env), caller)
    creatingUntil = 0
    const isFinal = response === OVERLOADED || reasonOf(response) === 'jurisdictionChanged'
    if (isFinal || response.code === Code.InvalidArgument) return response
  }
  await pause(CREATION_POLL_MS)
  return null
}
