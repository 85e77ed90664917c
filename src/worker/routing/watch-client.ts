/**
 * Opens a watch stream on the nearest member that accepts it. The edge builds a new request for the
 * member instead of forwarding the client's.
 */
import { EDGE_ORIGIN } from '../../cluster/names.ts'
import { locationHintOptions } from '../../cluster/regions.ts'
import { Code, Errors, EtcdError } from '../../errors.ts'
import { WATCH_OPEN_MS } from '../../limits.ts'
import {
  type CallResponse,
  type MemberSocket,
  Method,
  type Target,
  type WatchCall,
} from '../context/contract.ts'
import { errorFromResponse } from '../context/reason.ts'
import type { Caller } from './caller.ts'
import {
  askableMembers,
  clusterClient,
  findLocation,
  hasMoved,
  lookAgain,
} from './cluster-client.ts'
import { CREATION_POLL_MS, createDefaultCluster, notCreated } from './cluster-creation.ts'
import { type ClusterLocation, forgetLocation, knownLocation } from './cluster-locations.ts'
import { type Retries, tryInTurn } from './failover.ts'
import { findQuietly, hiding, verifiedAt } from './hidden.ts'
import type { MemberAddress } from './member-addresses.ts'
import { inOrder, markDown } from './member-call.ts'
import { pointOf } from './nearness.ts'

const RETRIES: Retries = { triesAtOne: 2, pauseMs: () => 50 }

type Opened =
  | { readonly kind: 'socket'; readonly socket: WebSocket }
  | { readonly kind: 'rejected'; readonly error: EtcdError }
  | { readonly kind: 'lost' }

/** Opens a watch socket at `target`. Throws an EtcdError if no member accepts it. */
export async function membersWatch(
  { cluster, member }: Target,
  caller: Caller,
  call: WatchCall,
): Promise<MemberSocket> {
  if (call.authRequired || call.token !== null || call.verified !== null)
    await checkAdmission({ cluster, member }, caller, call)
  const deadline = Date.now() + WATCH_OPEN_MS
  const closed = call.authRequired && caller.authRequired !== false
  const point = pointOf(caller.cf)
  let found: ClusterLocation | EtcdError | null = knownLocation(cluster, caller.env)
  for (;;) {
    found ??= await (closed
      ? findQuietly(cluster, caller, deadline)
      : findLocation(cluster, caller, deadline))
    if (found instanceof EtcdError) throw hiding(found, closed)
    const where: ClusterLocation = found
    const addresses = await askableMembers(where, member, caller, true)
    if (addresses.length === 0) throw Errors.memberNotFound()
    const result = await openAtOne(
      where,
      inOrder(addresses, where.key, point),
      deadline,
      caller,
      call,
    )
    if (!(result instanceof EtcdError)) return result
    const uninitialized = result.reason === 'uninitialized'
    if (hasMoved(cluster, result.reason === 'clusterDeleted', uninitialized)) {
      forgetLocation(cluster, where)
      found = await findLocation(cluster, caller, deadline, true)
      if (!(found instanceof EtcdError) && found.key === where.key)
        throw uninitialized ? notCreated(cluster) : result
      continue
    }
    if (result.code === Code.Unavailable)
      caller.waitUntil(lookAgain(cluster, where, caller, closed))
    if (!uninitialized) throw result
    if (!caller.autoCreate) throw notCreated(cluster)
    if (Date.now() + CREATION_POLL_MS >= deadline) throw result
    await createDefaultCluster(deadline, caller)
  }
}

/**
 * Throws an EtcdError if the caller is not admitted, so that it never gets a socket to a member.
 */
async function checkAdmission(
  target: Target,
  caller: Caller,
  { token, verified, authRequired: closed }: WatchCall,
): Promise<void> {
  const response = await clusterClient(target, caller).call({
    method: Method.AUTH_ADMIT,
    body: new Uint8Array(0),
    timeoutMs: WATCH_OPEN_MS,
    minRevision: 0,
    ...(closed ? { authRequired: closed } : {}),
    ...(token === null ? {} : { token }),
    ...(verified === null ? {} : { verified }),
  })
  if (response.code) throw errorFromResponse(response)
}

/**
 * Returns a socket to the first member that accepts one, or else the last error. That error is
 * `uninitialized` only if all members are.
 */
async function openAtOne(
  where: ClusterLocation,
  addresses: readonly MemberAddress[],
  deadline: number,
  caller: Caller,
  call: WatchCall,
): Promise<MemberSocket | EtcdError> {
  let uninitialized: EtcdError | null = null
  let blanks = 0
  let rejection: EtcdError | null = null
  const time = { deadline, caller }
  const result = await tryInTurn(addresses, RETRIES, time, async ({ address, left, waiting }) => {
    const opened = await open(where, address, left / (waiting + 1), caller, call)
    if (opened.kind === 'socket') return opened.socket
    if (opened.kind === 'lost') {
      markDown(address)
      return 'lost'
    }
    const { error } = opened
    if (error.reason === 'uninitialized') {
      uninitialized = error
      blanks++
    } else if (error.code === Code.Unavailable) rejection = error
    else return error
    return 'next'
  })
  if (result !== null) return result
  if (uninitialized !== null && blanks === addresses.length) return uninitialized
  return rejection ?? Errors.timeout()
}

async function open(
  where: ClusterLocation,
  address: MemberAddress,
  ms: number,
  { env, network, subrequests }: Caller,
  call: WatchCall,
): Promise<Opened> {
  if (subrequests?.isExhausted) return { kind: 'rejected', error: Errors.streamExpired() }
  subrequests?.add()
  const id = env.MEMBERS.idFromName(address.object)
  const options = { ...locationHintOptions(address.region), retry: { maxRetries: 0 } }
  const flags = `${call.requireLeader ? '&leader' : ''}${call.acks ? '&acks' : ''}`
  const query = `watch${flags}${call.encoding === 'protobuf' ? '&protobuf' : ''}`
  const headers: Record<string, string> = { Upgrade: 'websocket' }
  const { token, verified, authRequired: closed } = call
  const who = {
    ...(token ? { token } : {}),
    ...(verified ? { verified: verifiedAt(where, verified) } : {}),
    ...(closed ? { authRequired: closed } : {}),
  }
  headers['quorate-who'] = encodeURIComponent(JSON.stringify(who))
  // Sockets of authenticated callers do not count toward their network's limit.
  if (network && !token && !verified) headers['quorate-network'] = encodeURIComponent(network)
  const opening = env.MEMBERS.get(id, options)
    .fetch(`${EDGE_ORIGIN}/${address.object}?${query}`, { headers })
    .then(read, (): Opened => ({ kind: 'lost' }))
  const timeUp = Promise.withResolvers<null>()
  const timer = setTimeout(() => timeUp.resolve(null), ms)
  const opened = await Promise.race([opening, timeUp.promise])
  clearTimeout(timer)
  if (opened !== null) return opened
  // Close the socket if it opens after the timeout.
  void opening.then(discard)
  return { kind: 'lost' }
}

async function read(response: Response): Promise<Opened> {
  if (response.webSocket !== null) return { kind: 'socket', socket: response.webSocket }
  try {
    return { kind: 'rejected', error: errorFromResponse((await response.json()) as CallResponse) }
  } catch {
    return { kind: 'lost' }
  }
}

function discard(opened: Opened): void {
  if (opened.kind !== 'socket') return
  opened.socket.accept()
  opened.socket.close(1001, 'timed out')
}
