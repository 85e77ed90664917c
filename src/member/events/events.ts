/**
 * What has happened to the cluster, for whoever looks after it: who has led and why, and what
 * people have changed. A member remembers what it had a part in, also over a loss of memory. Only a
 * change costs a row: no put does, and no sleep.
 */
import { MAX_CHANGE_EVENTS, MAX_LEADER_EVENTS } from '../../limits.ts'
import type { Ports } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { Role, type SoftState } from '../../raft/index.ts'
import { type MemberId, NO_MEMBER, type Term, term } from '../../types.ts'
import { loadEvents, saveEvents } from '../storage/member-table.ts'
import type { CallResponse } from '../turn/answer.ts'

const { Method } = quorate.member
const { Cause: Why } = quorate.member.LeaderEvent

/** What it needs of the member it is part of. */
export interface EventsHost {
  readonly identity: { readonly id: MemberId }
  readonly term: Term
  nameOf(id: MemberId): string
  /** The leader when this member last fell asleep. */
  readonly sleeper: { readonly lastLeader: MemberId }
}

/** Guards the row of events. */
export class Events {
  readonly #host: EventsHost
  readonly #ports: Pick<Ports, 'sql' | 'clock'>
  /** The last leader that this life has known. */
  #leader: MemberId = NO_MEMBER
  /** The term in which this member was elected last. */
  #elected = term(0)
  /** The term in which a leader last handed over to this member. */
  #handover = term(0)

  constructor(host: EventsHost, ports: Pick<Ports, 'sql' | 'clock'>) {
    this.#host = host
    this.#ports = ports
  }

  get all(): quorate.member.Events {
    return loadEvents(this.#ports.sql)
  }

  /** A leader asks this member to campaign at once. */
  onHandover(term: Term): void {
    this.#handover = term
  }

  /** This member, as leader, hands over by itself. */
  onPlacement(to: MemberId): void {
    this.#addLeader(Why.PLACEMENT, to)
  }

  onRoleChange({ leader, role }: SoftState, before: SoftState): void {
    const { identity, term, sleeper } = this.#host
    if (role === Role.Leader) {
      const last = this.#leader === NO_MEMBER ? sleeper.lastLeader : this.#leader
      this.#elected = term
      // Who led before and leads again was only away, or asleep.
      if (last !== NO_MEMBER && last !== identity.id)
        this.#addLeader(term === this.#handover + 1 ? Why.HANDOVER : Why.SILENCE, last)
    } else if (before.role === Role.Leader && leader === NO_MEMBER && term === this.#elected)
      this.#addLeader(Why.NO_MAJORITY, NO_MEMBER)
    if (leader !== NO_MEMBER) this.#leader = leader
  }

  /** A call was answered. Refusals are in the log alone: strangers must not push changes out. */
  onResponse(
    { change, method = null }: Pick<quorate.member.ICall, 'change' | 'method'>,
    { code = 0, unknown = false, user = '' }: CallResponse,
  ): void {
    if (!change || (code !== 0 && !unknown)) return
    const { leaders, changes } = this.all
    // Compactions may come every few minutes: the last one tells as much as all.
    const others = changes.filter((one) => method !== Method.COMPACT || one.method !== method)
    const time = this.#ports.clock.now()
    const all = [...others, { time, method, user, change, unknown }]
    saveEvents(this.#ports.sql, { leaders, changes: all.slice(-MAX_CHANGE_EVENTS) })
  }

  /** The same reply. If it says that the change was made, the change is remembered first. */
  remembering(call: quorate.member.ICall, reply: (response: CallResponse) => void) {
    return (response: CallResponse): void => {
      this.onResponse(call, response)
      reply(response)
    }
  }

  #addLeader(why: quorate.member.LeaderEvent.Cause, other: MemberId): void {
    const { leaders, changes } = this.all
    const { term } = this.#host
    const event = {
      time: this.#ports.clock.now(),
      term,
      cause: why,
      member: this.#host.nameOf(other),
    }
    saveEvents(this.#ports.sql, {
      leaders: [...leaders, event].slice(-MAX_LEADER_EVENTS),
      changes,
    })
  }
}
