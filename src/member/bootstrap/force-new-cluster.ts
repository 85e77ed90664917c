/**
 * Disaster recovery after permanent loss of quorum. On an explicit call, this member forms a new
 * single-member cluster from its own data.
 *
 * The cluster gets a new ID, so this member and its former peers ignore each other's Raft messages,
 * and the peers' IDs are marked as removed. Every entry in this member's log is kept, committed or
 * not. An acknowledged write that is missing from this log is lost, and a write that was never
 * acknowledged may take effect. Membership changes in the log are ignored.
 *
 * A former peer learns of its removal at its next contact with this member, in either direction. It
 * then keeps a single row and redirects its callers here.
 */

import { asVoter } from '../../cluster/membership.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import { PIPELINE_TIMEOUT_MS } from '../../limits.ts'
import type { Ports } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { fromU64 } from '../../proto/int64.ts'
import { decodeMessage } from '../../proto/wire.ts'
import { type ClusterId, clusterId, type MemberId, type Revision } from '../../types.ts'
import type { Engine } from '../engine/engine.ts'
import { withUnnotified } from '../membership/removal-notices.ts'
import {
  type Identity,
  removeLeaseSleepMarker,
  saveIdentity,
  saveKnown,
  saveMembership,
} from '../storage/member-table.ts'
import { decodePeerResponse, PeerBatch } from '../storage/peer-codec.ts'
import { mintId } from '../turn/ids.ts'
import { type CallResponse, errorResponse } from '../turn/reply.ts'

/** The result of a recovery, as returned to the caller. */
export interface RecoveryResult {
  readonly cluster: ClusterId
  readonly member: MemberId
  readonly revision: Revision
  /** The number of entries that were not known to be committed. */
  readonly unconfirmedEntries: number
  readonly lost: readonly string[]
}

/** A recovery request. `authError` is set if the caller is not authorized. */
export interface RecoverCall {
  readonly call: quorate.member.ICall
  readonly authError: EtcdError | null
  readonly reply: (response: CallResponse) => void
}

/**
 * Responds immediately if the call is rejected or is a retry of a completed recovery. Otherwise,
 * probes the other voters and then passes a check function to `decide`. That function returns an
 * error if the recovery must not proceed, or null if it may.
 */
export function prepareRecovery(
  engine: Engine,
  ports: Ports,
  { call, authError, reply }: RecoverCall,
  decide: (check: () => EtcdError | null) => void,
): void {
  const { force } = call.body?.length
    ? decodeMessage(quorate.member.RecoverRequest, call.body)
    : { force: false }
  const error = authError ?? checkRecoverable(engine)
  const before = force ? null : previousRecovery(engine)
  if (error !== null) reply(errorResponse(error))
  else if (before !== null) reply({ body: recoveredToWire(before) })
  else {
    countVoters(engine, ports, (live, total) =>
      decide(() => checkRecoverable(engine) ?? (force ? null : checkQuorumLost(live, total))),
    )
  }
}

/**
 * Checks whether this member's local state allows a recovery. Returns an error if it does not, or
 * null if it does.
 */
function checkRecoverable(engine: Engine): EtcdError | null {
  const { store, membership, identity } = engine
  if (store.restoring) {
    const reason = 'it has no data because it was receiving a snapshot or has just been added'
    return new EtcdError(
      Code.FailedPrecondition,
      `quorate: cannot recover the cluster from this member: ${reason}`,
    )
  }
  // The store rolls back a partially received snapshot by itself if the transfer stalls.
  if (!store.isWritable)
    return new EtcdError(
      Code.Unavailable,
      'quorate: this member is receiving a snapshot. Try again later',
    )
  return membership.members.some((m) => m.id === identity.id) ? null : Errors.memberNotFound()
}

/**
 * Returns the response to a retried recovery, provided that the cluster was already recovered and
 * no member has joined since. Otherwise, returns null.
 */
function previousRecovery({ identity, membership, store }: Engine): RecoveryResult | null {
  if (membership.generation === 0 || membership.members.length > 1) return null
  return {
    cluster: identity.cluster,
    member: identity.id,
    revision: store.revision,
    unconfirmedEntries: 0,
    lost: [],
  }
}

/**
 * Probes the other voters. `done` receives the number of live voters, including this member, and
 * the total number of voters.
 */
function countVoters(
  engine: Engine,
  ports: Ports,
  done: (live: number, total: number) => void,
): void {
  const { identity, conf, membership } = engine
  const others = membership.members.filter(
    (m) => conf.voters.includes(m.id) && m.id !== identity.id,
  )
  let live = conf.voters.includes(identity.id) ? 1 : 0
  let waiting = others.length
  if (waiting === 0) done(live, conf.voters.length)
  for (const peer of others) {
    const body = PeerBatch.encode({
      ...engine.peers.envelope(peer.id),
      uninitialized: {},
    }).finish()
    ports.transport.request(peer, body, PIPELINE_TIMEOUT_MS, (result) => {
      const response = result.ok ? decodePeerResponse(result.body) : null
      if (response !== null && !response.uninitialized && !response.rejection) live++
      if (--waiting === 0) done(live, conf.voters.length)
    })
  }
}

/** Returns an error if a majority of voters is still alive, or null otherwise. */
function checkQuorumLost(live: number, total: number): EtcdError | null {
  return live * 2 > total ? Errors.majorityAlive(live, total) : null
}

/**
 * Writes the new cluster's identity and membership in the caller's transaction. The member must
 * restart before it runs another transaction.
 */
export function forceNewCluster(engine: Engine, ports: Ports, object: string): RecoveryResult {
  const { membership, log, store, commit } = engine
  store.flush()
  const identity = { ...engine.identity, formerClusters: engine.removalNotices.formerClusters }
  const [self] = membership.members.filter((m) => m.id === identity.id)
  if (self === undefined) throw Errors.memberNotFound()
  const others = membership.members.filter((m) => m !== self)
  const cluster = newClusterId(ports, identity)
  const formerClusters = withUnnotified(identity, others)
  saveIdentity(ports.sql, { ...identity, cluster, creator: false, formerClusters })
  engine.flags.clearUnconfirmed()
  const next = {
    cluster,
    members: [{ ...asVoter(self), joining: false, incarnation: identity.incarnation }],
    removed: [...membership.removed, ...others.map((m) => m.id)],
    version: store.appliedIndex,
    generation: membership.generation + 1,
    voidUpTo: log.lastIndex(),
  }
  const conf = {
    voters: [identity.id],
    learners: [],
  }
  saveMembership(ports.sql, next, conf)
  saveKnown(ports.sql, new Set())
  // Another member may have become leader and renewed leases since this member slept as leader.
  removeLeaseSleepMarker(ports.sql)
  const lost = others.map((m) => m.name)
  const before = String(engine.identity.cluster)
  ports.host.log('warn', 'forced new cluster', {
    object,
    cluster: String(cluster),
    before,
    lost: lost.join(),
  })
  return {
    cluster,
    member: identity.id,
    revision: store.revision,
    unconfirmedEntries: log.lastIndex() - commit,
    lost,
  }
}

function newClusterId(ports: Ports, { cluster, formerClusters }: Identity): ClusterId {
  const usedIds = new Set<bigint>([cluster, ...formerClusters.map((f) => f.cluster)])
  for (;;) {
    const id = mintId(ports.random)
    if (!usedIds.has(id)) return clusterId(id)
  }
}

export function recoveredToWire(r: RecoveryResult): Uint8Array {
  return quorate.member.Recovered.encode({
    cluster: fromU64(r.cluster),
    member: fromU64(r.member),
    revision: r.revision,
    unconfirmedEntries: r.unconfirmedEntries,
    lost: [...r.lost],
  }).finish()
}
