/**
 * Opens a watch stream on the nearest member that accepts it. The edge builds a new request for the
 * member instead of forwarding the client's.
 */

import { isOverloaded } from '../../base/platform-errors.ts'
import { EDGE_ORIGIN } from '../../cluster/names.ts'
import { memberStub, unusableJurisdiction } from '../../durable/stub.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import { WATCH_OPEN_MS } from '../../limits.ts'
import {
  type CallResponse,
  type MemberSocket,
  Method,
  type Target,
  type WatchCall,
} from '../context/contract.ts'
import { errorFromResponse } from '../context/reason.ts'
import type { RoutingScope } from './caller.ts'
import { clusterClient, directoryFor, resolveMembers } from './cluster-client.ts'
import type { ClusterLocation } from './cluster-locations.ts'
import { withCluster } from './cluster-resolver.ts'
import { failOver, type RetryPolicy } from './failover.ts'
import { verifiedAt } from './hidden-clusters.ts'
import { decisiveMembers, type MemberAddress } from './member-addresses.ts'
import { markDown, rankMembers } from './member-call.ts'
import { locate, pointOf } from './own-location.ts'

const RETRIES: RetryPolicy = { maxAttempts: 2, pauseMs: () => 50 }

type OpenResult =
  | { readonly kind: 'socket'; readonly socket: WebSocket }
  | { readonly kind: 'rejected'; readonly error: EtcdError }
  | { readonly kind: 'lost' }

/** Opens a watch socket at `target`. Throws an EtcdError if no member accepts it. */
export async function openMemberWatch(
  target: Target,
  caller: RoutingScope,
  call: WatchCall,
): Promise<MemberSocket> {
  const { token, verified, authRequired } = call
  const admission = {
    method: Method.AUTH_ADMIT,
    body: new Uint8Array(0),
    timeoutMs: WATCH_OPEN_MS,
    minRevision: 0,
    ...(authRequired ? { authRequired } : {}),
    ...(token === null ? {} : { token }),
  }
  // A caller that is not admitted never gets a socket to a member.
  if (authRequired || token !== null || verified !== null) {
    const identified = verified === null ? admission : { ...admission, verified }
    const response = await clusterClient(target, caller).call(identified)
    if (response.code) throw errorFromResponse(response)
  }
  if (target.member === null) await locate(caller)
  const deadline = Date.now() + WATCH_OPEN_MS
  const lookup = { cluster: target.cluster, call: admission, caller, deadline }
  const outcome = await withCluster(directoryFor(lookup), lookup, async (location) => {
    const addresses = await resolveMembers(location, target.member, caller, true)
    if (addresses.length === 0) return { error: Errors.memberNotFound().fields }
    const ranked = rankMembers(addresses, location.key, pointOf(caller))
    const opened = await openWithFailover(location, ranked, deadline, caller, call)
    if (!(opened instanceof EtcdError)) return { value: opened }
    return { error: opened.fields, notCreated: opened.reason === 'uninitialized' }
  })
  if ('error' in outcome) throw errorFromResponse(outcome.error)
  return outcome.value
}

/**
 * Returns a socket to the first member that accepts the stream, or else the last error. The error
 * is `uninitialized` only if every voter is uninitialized.
 */
async function openWithFailover(
  location: ClusterLocation,
  addresses: readonly MemberAddress[],
  deadline: number,
  caller: RoutingScope,
  call: WatchCall,
): Promise<MemberSocket | EtcdError> {
  let uninitialized: EtcdError | null = null
  let uninitializedCount = 0
  let overloadedCount = 0
  const decisive = decisiveMembers(addresses)
  let rejection: EtcdError | null = null
  const time = { deadline, caller, budgetKey: location.key }
  const result = await failOver(
    addresses,
    RETRIES,
    time,
    async ({ address, remainingMs, membersLeft }) => {
      const opened = await open(location, address, remainingMs / (membersLeft + 1), caller, call)
      if (opened.kind === 'socket') return opened.socket
      if (opened.kind === 'lost') {
        markDown(address)
        return 'lost'
      }
      const { error } = opened
      if (error.code !== Code.Unavailable || error.reason === 'clusterReplacing') return error
      // As for a unary call, the second overloaded member ends the attempts.
      if (error.reason === 'overloaded' && ++overloadedCount > 1) return error
      if (!decisive.includes(address)) return 'next'
      if (error.reason === 'uninitialized') {
        uninitialized = error
        uninitializedCount++
      } else rejection = error
      return 'next'
    },
  )
  if (result !== null) return result
  if (uninitialized !== null && uninitializedCount === decisive.length) return uninitialized
  return rejection ?? Errors.timeout()
}

async function open(
  location: ClusterLocation,
  address: MemberAddress,
  ms: number,
  { env, network, subrequests }: RoutingScope,
  call: WatchCall,
): Promise<OpenResult> {
  if (subrequests?.isExhausted) return { kind: 'rejected', error: Errors.streamExpired() }
  const unusable = unusableJurisdiction(env.MEMBERS, location.jurisdiction)
  if (unusable !== null) return { kind: 'rejected', error: unusable }
  subrequests?.add()
  const flags = `${call.requireLeader ? '&leader' : ''}${call.acks ? '&acks' : ''}`
  const query = `watch${flags}${call.encoding === 'protobuf' ? '&protobuf' : ''}`
  const headers: Record<string, string> = { Upgrade: 'websocket' }
  const { token, verified, authRequired } = call
  const identity = {
    ...(token ? { token } : {}),
    ...(verified ? { verified: verifiedAt(location, verified) } : {}),
    ...(authRequired ? { authRequired } : {}),
  }
  headers['quorate-identity'] = encodeURIComponent(JSON.stringify(identity))
  if (call.readOnly) headers['quorate-read-only'] = 'true'
  if (network) headers['quorate-network'] = encodeURIComponent(network)
  const opening = memberStub(env.MEMBERS, address)
    .fetch(`${EDGE_ORIGIN}/${address.object}?${query}`, { headers })
    .then(read, failedOpen)
  const timeout = Promise.withResolvers<null>()
  const timer = setTimeout(() => timeout.resolve(null), ms)
  const opened = await Promise.race([opening, timeout.promise])
  clearTimeout(timer)
  if (opened !== null) return opened
  // Close the socket if it opens after the timeout.
  void opening.then(discard)
  return { kind: 'lost' }
}

async function read(response: Response): Promise<OpenResult> {
  if (response.webSocket !== null) return { kind: 'socket', socket: response.webSocket }
  try {
    return { kind: 'rejected', error: errorFromResponse((await response.json()) as CallResponse) }
  } catch {
    return { kind: 'lost' }
  }
}

function failedOpen(error: unknown): OpenResult {
  return isOverloaded(error) ? { kind: 'rejected', error: Errors.overloaded() } : { kind: 'lost' }
}

function discard(opened: OpenResult): void {
  if (opened.kind !== 'socket') return
  opened.socket.accept()
  opened.socket.close(1001, 'timed out')
}
