/**
 * Periodic and revision-based auto compaction, as in etcd. The leader runs it from the Durable
 * Object alarm. A write arms the alarm. When there is nothing left to compact, the alarm is not
 * rearmed, which lets an idle cluster sleep.
 */

import { encode } from '../../etcd/codec.ts'
import {
  COMPACTION_PERIOD_MS,
  COMPACTION_REVISION_MS,
  COMPACTION_REVISION_SLACK,
  COMPACTION_SAMPLES,
  COMPACTION_SEEK_BACKOFF_MAX_MS,
  COMPACTION_SEEK_MS,
  TICK_MS,
} from '../../limits.ts'
import type { Store } from '../../mvcc/index.ts'
import type { Ports } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { Role } from '../../raft/index.ts'
import { type MemberId, NO_MEMBER, type RequestId, type Revision, revision } from '../../types.ts'
import { internalWrite, type PendingWrites } from '../proposal/pending-writes.ts'
import {
  type CompactionState,
  loadCompactionState,
  saveCompactionState,
} from '../storage/member-table.ts'
import type { WakeReason } from '../turn/awake-reason.ts'
import type { Deadlines } from '../turn/deadlines.ts'
import type { Retention } from './retention.ts'

/** The parts of the member that auto compaction depends on. */
export interface CompactionHost {
  readonly store: Store
  readonly writes: PendingWrites
  readonly deadlines: Deadlines
  readonly role: Role
  readonly leader: MemberId
}

/** Samples revisions over time and proposes compactions, one at a time. */
export class AutoCompact {
  readonly #host: CompactionHost
  readonly #ports: Pick<Ports, 'sql' | 'clock' | 'random' | 'host'>
  readonly #retention: Retention | null
  #state: CompactionState | null = null
  #inFlight: RequestId | null = null
  /** Whether storage may hold a due time, which sets the alarm again after every restart. */
  #isDueSaved: boolean
  /**
   * How long the member stays awake waiting for a leader, as a timestamp. A leader may set the
   * compaction alarm and then restart. When the alarm fires, there may be no leader yet.
   */
  #awaitLeaderUntil = Number.NEGATIVE_INFINITY
  /**
   * The time from the start of one wait for a leader to the start of the next, in milliseconds. 0
   * before the first wait.
   */
  #backoffMs = 0

  constructor(
    host: CompactionHost,
    ports: Pick<Ports, 'sql' | 'clock' | 'random' | 'host'>,
    retention: Retention | null,
  ) {
    this.#host = host
    this.#ports = ports
    this.#retention = retention
    host.deadlines.register('compaction', (now) => this.#onAlarm(now))
    const armed =
      retention === null || host.store.restoring ? 0 : (loadCompactionState(ports.sql)?.due ?? 0)
    this.#isDueSaved = armed > 0
    if (armed > 0) host.deadlines.set('compaction', armed)
  }

  /** Keeps the cluster awake while a due compaction is waiting for a leader. */
  wakeReason(): WakeReason | null {
    return this.#ports.clock.now() < this.#awaitLeaderUntil ? 'compactionDue' : null
  }

  /** Runs at the end of each turn and arms the alarm after a write. */
  endTurn(): void {
    const { store, role, leader, deadlines, writes } = this.#host
    if (this.#retention === null || store.restoring) return
    if (this.#isDueSaved && leader !== NO_MEMBER && !this.#hasWork) this.#clearDue()
    if (role !== Role.Leader) {
      if (leader === NO_MEMBER) return
      // The current leader takes its own samples.
      if (this.#inFlight !== null) writes.take(this.#inFlight)
      this.#inFlight = null
      this.#state = null
      this.#onLeaderKnown()
      deadlines.set('compaction', null)
      return
    }
    this.#onLeaderKnown()
    if (this.#state === null) this.#loadState(this.#ports.clock.now())
    const now = this.#ports.clock.now()
    if (deadlines.get('compaction') === null && this.#inFlight === null && this.#hasWork)
      this.#arm(now + this.#interval)
  }

  /**
   * Waits for a leader with exponential backoff and sleeps in between. If the other members are
   * gone, there may be no leader for days.
   */
  #awaitLeader(now: number): void {
    this.#awaitLeaderUntil = now + COMPACTION_SEEK_MS
    this.#backoffMs = Math.min(
      Math.max(2 * this.#backoffMs, 2 * COMPACTION_SEEK_MS),
      COMPACTION_SEEK_BACKOFF_MAX_MS,
    )
    this.#host.deadlines.set('compaction', now + this.#backoffMs)
  }

  #onLeaderKnown(): void {
    this.#awaitLeaderUntil = Number.NEGATIVE_INFINITY
    this.#backoffMs = 0
  }

  #loadState(now: number): void {
    const stored = loadCompactionState(this.#ports.sql)
    // Discard samples that lie in the future, which means that the clock was set back.
    const state =
      stored !== null && (stored.samples.at(-1)?.time ?? 0) <= now && stored.at <= now
        ? stored
        : null
    this.#state = state ?? {
      samples: [{ time: now, revision: this.#host.store.revision }],
      revision: revision(0),
      at: now,
      due: 0,
    }
    if (this.#state.due > 0 && this.#hasWork)
      this.#host.deadlines.set('compaction', Math.max(this.#state.due, now))
  }

  /** The revision that compaction will eventually reach. */
  get #targetRevision(): Revision {
    const newest = this.#host.store.revision
    return this.#retention?.mode === 'revision' ? revision(newest - this.#retention.count) : newest
  }

  /** Whether there is anything to compact, now or later. An untouched store is at revision 1. */
  get #hasWork(): boolean {
    const compacted = Math.max(this.#state?.revision ?? 0, this.#host.store.compactRevision)
    if (this.#retention?.mode !== 'revision') return this.#targetRevision > Math.max(compacted, 1)
    const slack = this.#retention.count * COMPACTION_REVISION_SLACK
    return this.#targetRevision > Math.max(compacted, 0) + slack
  }

  /**
   * The interval between checks. As in etcd, periodic mode uses a tenth of the retention period or
   * a tenth of an hour, whichever is shorter.
   */
  get #interval(): number {
    if (this.#retention?.mode !== 'periodic') return COMPACTION_REVISION_MS
    return Math.max(
      Math.min(this.#retention.ms, COMPACTION_PERIOD_MS) / COMPACTION_SAMPLES,
      TICK_MS,
    )
  }

  /**
   * Arms the alarm and saves its due time. This costs one row write on top of setting the alarm.
   */
  #arm(at: number): void {
    if (this.#state === null) return
    this.#state.due = Math.ceil(at)
    this.#isDueSaved = true
    saveCompactionState(this.#ports.sql, this.#state)
    this.#host.deadlines.set('compaction', at)
  }

  /**
   * Forgets a due time whose work is done. A former leader keeps it until then, so that frequent
   * elections cannot postpone compaction forever.
   */
  #clearDue(): void {
    this.#isDueSaved = false
    const state = this.#state ?? loadCompactionState(this.#ports.sql)
    if (state === null || state.due === 0) return
    state.due = 0
    saveCompactionState(this.#ports.sql, state)
  }

  #onAlarm(now: number): void {
    const state = this.#state
    const retention = this.#retention
    if (retention === null) return
    if (state === null && this.#host.leader === NO_MEMBER) this.#awaitLeader(now)
    if (state === null || this.#host.role !== Role.Leader || this.#inFlight !== null) return
    if (retention.mode === 'revision') {
      if (this.#hasWork) this.#compact(this.#targetRevision)
      return
    }
    const newest = this.#host.store.revision
    const last = state.samples.at(-1)
    // Limit the sampling rate, even if the cluster wakes often.
    if (last === undefined || (last.revision !== newest && now - last.time >= this.#interval / 2)) {
      state.samples.push({ time: now, revision: newest })
    }
    // Keep the sample that was current one retention period ago, and drop all older samples.
    let staleCount = 0
    while ((state.samples[staleCount + 1]?.time ?? Number.POSITIVE_INFINITY) <= now - retention.ms)
      staleCount++
    state.samples.splice(0, staleCount)
    const first = state.samples[0]
    const periodMs =
      state.revision === 0 ? retention.ms : Math.min(retention.ms, COMPACTION_PERIOD_MS)
    const compacted = Math.max(state.revision, this.#host.store.compactRevision)
    if (
      first !== undefined &&
      first.time <= now - retention.ms &&
      now - state.at >= periodMs &&
      first.revision > Math.max(compacted, 1)
    ) {
      this.#compact(first.revision)
      return
    }
    if (!this.#hasWork) return
    // If there are no new writes, the next check can wait until the oldest uncompacted sample is
    // old enough.
    const next = state.samples.find((s) => s.revision > Math.max(compacted, 1))
    const idleUntil = Math.max((next?.time ?? now) + retention.ms, state.at + periodMs)
    this.#arm(Math.max(newest === next?.revision ? idleUntil : 0, now + this.#interval))
  }

  #compact(to: Revision): void {
    const { clock, host, random, sql } = this.#ports
    const request = { kind: 'compaction', revision: to, physical: false } as const
    host.log('info', 'auto compaction', { revision: to })
    const write = internalWrite(random, {
      method: quorate.member.Method.COMPACT,
      body: encode('CompactionRequest', request),
      request,
      deadline: Number.POSITIVE_INFINITY,
      reply: () => {
        // An error means that a later revision is already compacted, which is just as good.
        this.#inFlight = null
        if (this.#state === null) return
        this.#state.revision = to
        this.#state.at = clock.now()
        this.#state.due = 0
        saveCompactionState(sql, this.#state)
      },
    })
    this.#inFlight = write.id
    this.#host.writes.addInternal(write)
  }
}
