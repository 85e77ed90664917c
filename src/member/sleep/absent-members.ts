/**
 * Probes for lagging members after the cluster has gone to sleep. If a member was unreachable while
 * the others accepted writes and went to sleep, it would receive nothing until the next write. Its
 * watches would get no events and its serializable reads would be stale. To prevent this, a leader
 * that goes to sleep while a member is behind wakes up periodically to probe it, with exponential
 * backoff.
 */
import {
  FIRST_PROBE_MS,
  MAX_PROBE_INTERVAL_MS,
  MAX_REPLICA_PROBE_INTERVAL_MS,
} from '../../limits.ts'
import type { Ports } from '../../ports.ts'
import { type Raft, Role } from '../../raft/index.ts'
import { type LogIndex, type MemberId, NO_MEMBER } from '../../types.ts'
import type { Roster } from '../apply/roster.ts'
import { ALIVE_TICKS } from '../peer/liveness.ts'
import { type AbsenceState, loadAbsence, saveAbsence } from '../storage/member-table.ts'
import type { WakeReason } from '../turn/awake-reason.ts'
import type { Deadlines } from '../turn/deadlines.ts'

const NO_ABSENCE: AbsenceState = { due: 0, wait: 0, members: [] }

/** The parts of the member that probing depends on. */
export interface AbsentMembersHost {
  readonly identity: { readonly id: MemberId }
  readonly role: Role
  readonly leader: MemberId
  readonly liveness: { hasRecentContact(id: MemberId): boolean }
  readonly roster: Pick<Roster, 'get'>
  readonly raft: Raft
  readonly log: { lastIndex(): LogIndex }
  readonly deadlines: Deadlines
  readonly ticks: number
}

/** Schedules the next probe. */
export class AbsentMembers {
  readonly #host: AbsentMembersHost
  readonly #ports: Pick<Ports, 'sql' | 'clock'>
  #state: AbsenceState
  /** The tick at which the current probe started, or null if there is none. */
  #probingSince: number | null = null

  constructor(host: AbsentMembersHost, ports: Pick<Ports, 'sql' | 'clock'>) {
    this.#host = host
    this.#ports = ports
    this.#state = loadAbsence(ports.sql)
    host.deadlines.register('absence', () => {
      this.#probingSince = host.ticks
    })
    if (this.#state.due > 0) host.deadlines.set('absence', this.#state.due)
  }

  /**
   * Staying awake is all that a probe requires, since an awake leader sends heartbeats to every
   * member.
   */
  wakeReason(): WakeReason | null {
    return this.#probingSince === null ? null : 'absentMember'
  }

  tick(): void {
    const since = this.#probingSince
    if (since !== null && this.#host.ticks - since > ALIVE_TICKS) this.#probingSince = null
  }

  /**
   * Schedules the next probe. It writes a row when a member becomes absent or returns, and after
   * each probe.
   */
  beforeSleep(): void {
    const { deadlines, leader, roster } = this.#host
    const now = this.#ports.clock.now()
    // Without a leader, assume that some member is behind.
    const isLeaderless = leader === NO_MEMBER
    const behind = this.#behind()
    if (!isLeaderless && behind.length === 0) {
      if (this.#state.wait > 0) this.#set(NO_ABSENCE)
      return
    }
    const replicas = behind.filter((id) => roster.get(id)?.replica)
    const members = replicas.length > 0 ? behind : []
    const onlyReplicas = !isLeaderless && replicas.length === behind.length
    const maxWait = onlyReplicas ? MAX_REPLICA_PROBE_INTERVAL_MS : MAX_PROBE_INTERVAL_MS
    // The long backoff for a lost replica must not apply to a member that has just fallen behind.
    const isNew =
      this.#state.wait > maxWait || members.some((id) => !this.#state.members.includes(id))
    const { due, wait } = isNew ? NO_ABSENCE : this.#state
    // Keep the scheduled probe, unless it is more than one interval away, which means that the
    // clock was set back.
    if (!isNew && deadlines.get('absence') !== null && due <= now + wait) return
    const isFirst = wait === 0 || (due === 0 && !isLeaderless)
    if (!isFirst && wait >= maxWait && (isLeaderless || onlyReplicas)) {
      // Probing eventually stops if there is no quorum, or if only read replicas are missing.
      if (due > 0) this.#set({ due: 0, wait, members })
      return
    }
    const next = isFirst ? FIRST_PROBE_MS : Math.min(2 * wait, maxWait)
    this.#set({ due: now + next, wait: next, members })
  }

  /**
   * Returns the members that may be behind this leader. An unresponsive member always counts,
   * because even if it has the whole log, it may not have received the latest commit index.
   */
  #behind(): MemberId[] {
    const { role, raft, log, liveness, identity } = this.#host
    if (role !== Role.Leader) return []
    const last = log.lastIndex()
    return [...raft.status().progress]
      .filter(
        ([id, { match }]) => id !== identity.id && (match < last || !liveness.hasRecentContact(id)),
      )
      .map(([id]) => id)
  }

  #set(state: AbsenceState): void {
    this.#state = state
    saveAbsence(this.#ports.sql, state)
    this.#host.deadlines.set('absence', state.due === 0 ? null : state.due)
  }
}
