/**
 * A member that can't be reached while the others write and fall asleep would hear nothing more
 * until the next write: its watches would be silent, and its serializable reads old. So a leader
 * that sleeps before all have its log looks for them later, less and less often.
 */
import { FIRST_PROBE_MS, MAX_PROBE_INTERVAL_MS } from '../../limits.ts'
import type { Ports } from '../../ports.ts'
import { type Raft, Role } from '../../raft/index.ts'
import { type LogIndex, type MemberId, NO_MEMBER } from '../../types.ts'
import { ALIVE_TICKS } from '../peer/liveness.ts'
import { type AbsenceState, loadAbsence, saveAbsence } from '../storage/member-table.ts'
import type { WakeReason } from '../turn/awake-reason.ts'
import type { Deadlines } from '../turn/deadlines.ts'

/** What it needs of the member it is part of. */
export interface AbsentMembersHost {
  readonly identity: { readonly id: MemberId }
  readonly role: Role
  readonly leader: MemberId
  readonly liveness: { isHeardLately(id: MemberId): boolean }
  readonly raft: Raft
  readonly log: { lastIndex(): LogIndex }
  readonly deadlines: Deadlines
  readonly ticks: number
}

/** Guards when the next look is due. */
export class AbsentMembers {
  readonly #host: AbsentMembersHost
  readonly #ports: Pick<Ports, 'sql' | 'clock'>
  #state: AbsenceState
  /** The look under way began at this tick; null: there is none. */
  #lookingSince: number | null = null

  constructor(host: AbsentMembersHost, ports: Pick<Ports, 'sql' | 'clock'>) {
    this.#host = host
    this.#ports = ports
    this.#state = loadAbsence(ports.sql)
    host.deadlines.register('absence', () => {
      this.#lookingSince = host.ticks
    })
    if (this.#state.due > 0) host.deadlines.set('absence', this.#state.due)
  }

  /** Awake is all that it has to be: a leader speaks to every member then. */
  wakeReason(): WakeReason | null {
    return this.#lookingSince === null ? null : 'absentMember'
  }

  tick(): void {
    const since = this.#lookingSince
    if (since !== null && this.#host.ticks - since > ALIVE_TICKS) this.#lookingSince = null
  }

  /** Writes a row where a member is absent that was not, or has come back, and after each look. */
  beforeSleep(): void {
    const { deadlines, leader } = this.#host
    const now = this.#ports.clock.now()
    const { due, wait } = this.#state
    if (!this.#isAnyBehind()) {
      if (wait > 0) this.#set({ due: 0, wait: 0 })
      return
    }
    // One further away than it can have been set means that the clock went back.
    if (deadlines.get('absence') !== null && due <= now + wait) return
    const isAlone = leader === NO_MEMBER
    if (isAlone && wait >= MAX_PROBE_INTERVAL_MS) {
      // What has lost its majority is quiet in the end.
      if (due > 0) this.#set({ due: 0, wait })
      return
    }
    const isFirst = wait === 0 || (due === 0 && !isAlone)
    const next = isFirst ? FIRST_PROBE_MS : Math.min(2 * wait, MAX_PROBE_INTERVAL_MS)
    this.#set({ due: now + next, wait: next })
  }

  /** Who was not heard of may have the whole log, and not know that its end is committed. */
  #isAnyBehind(): boolean {
    const { role, leader, raft, log, liveness, identity } = this.#host
    // Without a leader nobody knows.
    if (role !== Role.Leader) return leader === NO_MEMBER
    const last = log.lastIndex()
    for (const [id, { match }] of raft.status().progress)
      if (id !== identity.id && (match < last || !liveness.isHeardLately(id))) return true
    return false
  }

  #set(state: AbsenceState): void {
    this.#state = state
    saveAbsence(this.#ports.sql, state)
    this.#host.deadlines.set('absence', state.due === 0 ? null : state.due)
  }
}
