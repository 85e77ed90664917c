/** Constructs the components of a replica that declare their own host interfaces. */

import type { Ports } from '../../ports.ts'
import { MessageType } from '../../raft/index.ts'
import { revision } from '../../types.ts'
import { Access } from '../access/access.ts'
import { PhysicalCompaction } from '../background/physical-compaction.ts'
import { Peers } from '../peer/peers.ts'
import { Watches } from '../watch/streams.ts'
import { Consensus, type ConsensusHost } from './consensus.ts'
import type { ReplicaOptions } from './options.ts'
import type { Replica } from './replica.ts'
import { onRoleChange } from './role-change.ts'

/** Creates the Raft driver and connects its callbacks to the replica. */
export function openConsensus(
  replica: Replica,
  ports: Ports,
  options: Pick<ReplicaOptions, 'log' | 'oneRound'>,
): Consensus {
  const { identity, boot, roster, store, safeMode } = replica
  const host: ConsensusHost = {
    identity,
    boot,
    roster,
    store,
    safeMode,
    get joining() {
      return replica.joining
    },
    get unappliedConfChanges() {
      return replica.applier.confChanges
    },
    get lastLeader() {
      return replica.sleeper.lastLeader
    },
    onCampaign() {
      replica.reads.restartRounds()
      return replica.reads.nextRound(replica.ticks)
    },
    onElected: () => replica.proposer.onElected(),
    get mayDeferFirstEntry() {
      return replica.sleeper.isResuming && replica.unappliedConfChanges === 0
    },
    onVoted: () => replica.writes.proposeAgain(),
    send(message) {
      if (message.type === MessageType.PreVoteResp && message.reject) safeMode.onCandidateRejected()
      if (message.type === MessageType.Snap) replica.catchUp.send(message)
      else replica.peers.send(message)
    },
    onSoftState: (now, before) => onRoleChange(replica, now, before),
    onCommitted(entries) {
      replica.applyMeter.onCommitted(entries.at(-1)?.index ?? replica.commit)
      replica.applier.push(entries)
      replica.quota.onCommitted(entries)
    },
    onReadState: (state) => replica.reads.onConfirmed(state),
  }
  return new Consensus(host, ports, options)
}

export function openPhysical(replica: Replica, { clock, host }: Ports): PhysicalCompaction {
  return new PhysicalCompaction(replica.store, clock, {
    turn: (fn) => replica.turn(fn),
    onFinished: (at, ms) => {
      replica.counters.compactionMs.observe(ms)
      replica.counters.compactedAt = clock.now()
      host.log('info', 'compaction', { revision: at, ms })
    },
  })
}

export function openPeers(replica: Replica, ports: Ports): Peers {
  const { identity, boot } = replica
  return new Peers(ports, {
    get wantsSnapshot() {
      return replica.catchUp.wantsSnapshot
    },
    get noState() {
      return replica.catchUp.hasNoState
    },
    get asleep() {
      return replica.asleep
    },
    get colo() {
      return replica.colos.own
    },
    cluster: identity.cluster,
    id: identity.id,
    boot,
    onResponse: (from, response) => replica.turn(() => replica.inbox.onResponse(from, response)),
    onBatch: (batch) => replica.turn(() => replica.inbox.onBatch(batch)),
    leaseMessage: (to) => replica.leases.messageFor(to),
    hasWaitingClients: (id) => replica.forwards.hasWaitingClients(id, replica.ticks),
    formats: () => replica.format.fields,
    wake: () => replica.turn(() => {}),
    onUnreachable: (id) =>
      replica.turn(() => {
        replica.raft.reportUnreachable(id)
        replica.sleeper.onUnreachable(id)
      }),
  })
}

export function openAccess(replica: Replica, ports: Ports, tokenTtlMs?: number): Access {
  return new Access({
    cluster: replica.key,
    store: replica.store,
    now: () => ports.clock.now(),
    tokenTtlMs,
    position: () => replica.membership.members.findIndex((m) => m.id === replica.identity.id),
    onTokenUse: (use, now, expires) => replica.proposer.proposeTokenUse(use.index, now, expires),
  })
}

export function openWatches(replica: Replica, ports: Ports, progressMs: number): Watches {
  const { store, access, deadlines } = replica
  const { cluster: clusterId, id: memberId } = replica.identity
  deadlines.register('progress', (now) => replica.watches.onDeadline(now))
  return new Watches({
    ...ports,
    store,
    access,
    get hasLeader() {
      return replica.mayHaveLeader
    },
    get isCurrent() {
      return replica.isCurrent
    },
    header: (at) => ({ clusterId, memberId, revision: revision(at), raftTerm: replica.term }),
    progressMs,
    setDeadline: (at) => deadlines.set('progress', at),
    turn: () => replica.turn(() => {}),
  })
}
