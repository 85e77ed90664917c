/** Merges the recent events that each member has recorded. */
import type { MemberInfo } from '../cluster/poll.ts'
import type { Session } from '../session.ts'

/** The response of `GET …/members/<name>/events`. */
interface MemberEvents {
  readonly leaders: readonly {
    readonly time: string
    readonly term: string
    readonly reason: 'timeout' | 'handover' | 'placement' | 'no_majority'
    /** The other member involved. */
    readonly member?: string
  }[]
  readonly changes: readonly Readonly<Record<string, string>>[]
}

interface LeaderChange {
  readonly at: Date
  readonly term: string
  /** Null if the cluster was left without a leader. */
  readonly leader: string | null
  readonly reason: string
}

/** An admin change, with the fields of the audit log: `change`, `user`, `from`, and so on. */
export type AdminChange = Readonly<Record<string, string>> & { readonly at: Date }

/** What the members returned, newest first, and an error for each member that did not respond. */
interface Merged<T> {
  readonly items: readonly T[]
  readonly errors: readonly string[]
}

/** Returns the members that can have events. A joining member has no data yet. */
export function joinedNames(members: readonly MemberInfo[]): readonly string[] {
  return members.filter(({ state }) => state !== 'joining').map(({ name }) => name)
}

async function fetchEvents({ request }: Session, members: readonly string[]) {
  const errors: string[] = []
  const requests = members.map(async (name) => {
    try {
      const response = await request(`/members/${name}/events`, {
        signal: AbortSignal.timeout(5000),
      })
      return [{ name, ...((await response.json()) as MemberEvents) }]
    } catch (error) {
      errors.push(`Cannot read the events of ${name}: ${(error as Error).message}`)
      return []
    }
  })
  return { events: (await Promise.all(requests)).flat(), errors }
}

export async function readLeaderChanges(
  session: Session,
  members: readonly string[],
): Promise<Merged<LeaderChange>> {
  const { events, errors } = await fetchEvents(session, members)
  const all = events.flatMap(({ name, leaders }) => leaders.map((event) => ({ name, ...event })))
  const items = all
    .flatMap(({ name, time, term, reason, member = '' }): readonly LeaderChange[] => {
      const at = new Date(time)
      if (reason === 'placement') return []
      if (reason === 'no_majority')
        return [
          {
            at,
            term,
            leader: null,
            reason: `${name} lost contact with a quorum and stepped down.`,
          },
        ]
      if (reason === 'timeout')
        return [{ at, term, leader: name, reason: `${member} stopped responding.` }]
      const isAutomatic = all.some(
        (event) =>
          event.reason === 'placement' &&
          event.name === member &&
          event.member === name &&
          Number(event.term) === Number(term) - 1,
      )
      const cause = isAutomatic
        ? `automatically: ${name} is preferred or closer to the writers`
        : 'on request'
      return [{ at, term, leader: name, reason: `${member} transferred leadership ${cause}.` }]
    })
    .sort((a, b) => Number(b.at) - Number(a.at))
  return { items, errors }
}

export async function readChanges(
  session: Session,
  members: readonly string[],
): Promise<Merged<AdminChange>> {
  const { events, errors } = await fetchEvents(session, members)
  const found = new Map<string, AdminChange>()
  for (const { changes } of events)
    for (const change of changes) {
      // A change that was retried on another member is recorded by both members. List it only once.
      const key = `${change.trace} ${change.change}`
      found.set(key, { ...change, at: new Date(change.time ?? 0) } as AdminChange)
    }
  return { items: [...found.values()].sort((a, b) => Number(b.at) - Number(a.at)), errors }
}
