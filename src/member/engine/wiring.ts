/** Constructs the components of an engine that declare their own host interfaces. */

import type { Ports } from '../../ports.ts'
import { MessageType } from '../../raft/index.ts'
import { revision } from '../../types.ts'
import { Access } from '../access/access.ts'
import { PhysicalCompaction } from '../background/physical-compaction.ts'
import { Peers } from '../peer/peers.ts'
import { Watches } from '../watch/streams.ts'
import { Consensus, type ConsensusHost } from './consensus.ts'
import type { Engine } from './engine.ts'
import type { EngineOptions } from './options.ts'
import { onRoleChange } from './role-change.ts'

/** Creates the Raft driver and connects its callbacks to the engine. */
export function openConsensus(
  engine: Engine,
  ports: Ports,
  options: Pick<EngineOptions, 'log' | 'oneRound'>,
): Consensus {
  const { identity, boot, roster, store, safeMode } = engine
  const host: ConsensusHost = {
    identity,
    boot,
    roster,
    store,
    safeMode,
    get joining() {
      return engine.joining
    },
    get unappliedConfChanges() {
      return engine.applier.confChanges
    },
    get lastLeader() {
      return engine.sleeper.lastLeader
    },
    onCampaign() {
      engine.reads.restartRounds()
      return engine.reads.nextRound(engine.ticks)
    },
    onElected: () => engine.proposer.onElected(),
    get mayDeferFirstEntry() {
      return engine.sleeper.isResuming && engine.unappliedConfChanges === 0
    },
    onVoted: () => engine.writes.proposeAgain(),
    send(message) {
      if (message.type === MessageType.PreVoteResp && message.reject) safeMode.onCandidateRejected()
      if (message.type === MessageType.Snap) engine.catchUp.send(message)
      else engine.peers.send(message)
    },
    onSoftState: (now, before) => onRoleChange(engine, now, before),
    onCommitted(entries) {
      engine.applyMeter.onCommitted(entries.at(-1)?.index ?? engine.commit)
      engine.applier.push(entries)
      engine.quota.onCommitted(entries)
    },
    onReadState: (state) => engine.reads.onConfirmed(state),
  }
  return new Consensus(host, ports, options)
}

export function openPhysical(engine: Engine, { clock, host }: Ports): PhysicalCompaction {
  return new PhysicalCompaction(engine.store, clock, {
    turn: (fn) => engine.turn(fn),
    onFinished: (at, ms) => {
      engine.counters.compactionMs.observe(ms)
      engine.counters.compactedAt = clock.now()
      host.log('info', 'compaction', { revision: at, ms })
    },
  })
}

export function openPeers(engine: Engine, ports: Ports): Peers {
  const { identity, boot } = engine
  return new Peers(ports, {
    get wantsSnapshot() {
      return engine.catchUp.wantsSnapshot
    },
    get noState() {
      return engine.catchUp.hasNoState
    },
    get asleep() {
      return engine.asleep
    },
    get colo() {
      return engine.colos.own
    },
    cluster: identity.cluster,
    id: identity.id,
    boot,
    onResponse: (from, response) => engine.turn(() => engine.inbox.onResponse(from, response)),
    onBatch: (batch) => engine.turn(() => engine.inbox.onBatch(batch)),
    leaseMessage: (to) => engine.leases.messageFor(to),
    hasWaitingClients: (id) => engine.forwards.hasWaitingClients(id, engine.ticks),
    warmth: () => engine.keepWarm.fields,
    formats: () => engine.format.fields,
    wake: () => engine.turn(() => {}),
    onUnreachable: (id) =>
      engine.turn(() => {
        engine.raft.reportUnreachable(id)
        engine.sleeper.onUnreachable(id)
      }),
  })
}

export function openAccess(engine: Engine, ports: Ports, tokenTtlMs?: number): Access {
  return new Access({
    cluster: engine.key,
    store: engine.store,
    now: () => ports.clock.now(),
    tokenTtlMs,
    position: () => engine.membership.members.findIndex((m) => m.id === engine.identity.id),
    onTokenUse: (use, now, expires) => engine.proposer.proposeTokenUse(use.index, now, expires),
  })
}

export function openWatches(engine: Engine, ports: Ports, progressMs: number): Watches {
  const { store, access, deadlines } = engine
  const { cluster: clusterId, id: memberId } = engine.identity
  deadlines.register('progress', (now) => engine.watches.onDeadline(now))
  return new Watches({
    ...ports,
    store,
    access,
    get hasLeader() {
      return engine.mayHaveLeader
    },
    get isCurrent() {
      return engine.isCurrent
    },
    header: (at) => ({ clusterId, memberId, revision: revision(at), raftTerm: engine.term }),
    progressMs,
    setDeadline: (at) => deadlines.set('progress', at),
    turn: () => engine.turn(() => {}),
  })
}
