/** Merges the recent events that each member has recorded. */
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

export interface LeaderChange {
  readonly at: Date
  readonly term: string
  /** Null if the cluster was left without a leader. */
  readonly leader: string | null
  readonly reason: string
}

/** An admin change, with the fields of the audit log: `change`, `user`, `from`, and so on. */
export type AdminChange = Readonly<Record<string, string>> & { readonly at: Date }

/** Fetches the events of all members, skipping unreachable ones. */
async function fetchEvents({ request }: Session, members: readonly string[]) {
  const requests = members.map(async (name) => {
    try {
      const response = await request(`/members/${name}/events`, {
        signal: AbortSignal.timeout(5000),
      })
      return [{ name, ...((await response.json()) as MemberEvents) }]
    } catch {
      return []
    }
  })
  return (await Promise.all(requests)).flat()
}

/** Returns the leader changes, newest first. */
export async function readLeaderChanges(
  session: Session,
  members: readonly string[],
): Promise<readonly LeaderChange[]> {
  const events = await fetchEvents(session, members)
  const all = events.flatMap(({ name, leaders }) => leaders.map((event) => ({ name, ...event })))
  return all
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
}

/** Returns the admin changes, newest first. */
export async function readChanges(
  session: Session,
  members: readonly string[],
): Promise<readonly AdminChange[]> {
  const found = new Map<string, AdminChange>()
  for (const { changes } of await fetchEvents(session, members))
    for (const change of changes) {
      // A change that was retried on another member is recorded by both members. List it only once.
      const key = `${change.trace} ${change.change}`
      found.set(key, { ...change, at: new Date(change.time ?? 0) } as AdminChange)
    }
  return [...found.values()].sort((a, b) => Number(b.at) - Number(a.at))
}
