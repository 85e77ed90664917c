/**
 * The event history shown to operators. It lists leader changes with their causes, and
 * administrative changes. Each member persists the events that it took part in, at the cost of one
 * row write each. Puts and sleeps are not recorded and add no writes.
 */
import { MAX_CHANGE_EVENTS, MAX_LEADER_EVENTS } from '../../limits.ts'
import type { Ports } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { Role, type SoftState } from '../../raft/index.ts'
import { type MemberId, NO_MEMBER, type Term, term } from '../../types.ts'
import { loadEvents, saveEvents } from '../storage/member-table.ts'
import type { CallResponse } from '../turn/reply.ts'

const { Method } = quorate.member
const { Cause } = quorate.member.LeaderEvent

/** The parts of the member that the event history depends on. */
export interface EventsHost {
  readonly identity: { readonly id: MemberId }
  readonly term: Term
  nameOf(id: MemberId): string
  /** The leader at the time this member last went to sleep. */
  readonly sleeper: { readonly lastLeader: MemberId }
}

/** Records events in a single stored row. */
export class Events {
  readonly #host: EventsHost
  readonly #ports: Pick<Ports, 'sql' | 'clock'>
  /** The last leader seen by this incarnation. */
  #leader: MemberId = NO_MEMBER
  /** The term in which this member was last elected. */
  #electedTerm = term(0)
  /** The term in which a leader last transferred leadership to this member. */
  #handoverTerm = term(0)

  constructor(host: EventsHost, ports: Pick<Ports, 'sql' | 'clock'>) {
    this.#host = host
    this.#ports = ports
  }

  get all(): quorate.member.Events {
    return loadEvents(this.#ports.sql)
  }

  /** Called when the leader tells this member to campaign immediately. */
  onHandover(term: Term): void {
    this.#handoverTerm = term
  }

  /** Called when leader placement makes this member transfer leadership. */
  onPlacement(to: MemberId): void {
    this.#addLeader(Cause.PLACEMENT, to)
  }

  onRoleChange({ leader, role }: SoftState, before: SoftState): void {
    const { identity, term, sleeper } = this.#host
    if (role === Role.Leader) {
      const last = this.#leader === NO_MEMBER ? sleeper.lastLeader : this.#leader
      this.#electedTerm = term
      // Re-electing the previous leader after a restart or sleep is not a leader change.
      if (last !== NO_MEMBER && last !== identity.id)
        this.#addLeader(term === this.#handoverTerm + 1 ? Cause.HANDOVER : Cause.TIMEOUT, last)
    } else if (before.role === Role.Leader && leader === NO_MEMBER && term === this.#electedTerm)
      this.#addLeader(Cause.NO_MAJORITY, NO_MEMBER)
    if (leader !== NO_MEMBER) this.#leader = leader
  }

  /**
   * Records the change made by a completed call. Rejected calls are only logged, so that
   * unauthenticated clients cannot push real changes out of the history.
   */
  onResponse(
    { change, method = null }: Pick<quorate.member.ICall, 'change' | 'method'>,
    { code = 0, unknown = false, user = '' }: CallResponse,
  ): void {
    if (!change || (code !== 0 && !unknown)) return
    const { leaders, changes } = this.all
    // Compactions may run every few minutes, so keep only the latest.
    const others = changes.filter((event) => method !== Method.COMPACT || event.method !== method)
    const time = this.#ports.clock.now()
    const updated = [...others, { time, method, user, change, unknown }]
    saveEvents(this.#ports.sql, { leaders, changes: updated.slice(-MAX_CHANGE_EVENTS) })
  }

  /** Wraps `reply` so that a change is recorded before the response is sent. */
  recordingReply(call: quorate.member.ICall, reply: (response: CallResponse) => void) {
    return (response: CallResponse): void => {
      this.onResponse(call, response)
      reply(response)
    }
  }

  #addLeader(cause: quorate.member.LeaderEvent.Cause, other: MemberId): void {
    const { leaders, changes } = this.all
    const { term } = this.#host
    const event = {
      time: this.#ports.clock.now(),
      term,
      cause,
      member: this.#host.nameOf(other),
    }
    saveEvents(this.#ports.sql, {
      leaders: [...leaders, event].slice(-MAX_LEADER_EVENTS),
      changes,
    })
  }
}
