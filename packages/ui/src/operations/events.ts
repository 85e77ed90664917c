/** Merges the recent events that each member has recorded. */
import type { Session } from '../session.ts'

/** The response of `GET …/members/<name>/events`. */
interface Remembered {
  readonly leaders: readonly {
    readonly time: string
    readonly term: string
    readonly why: 'silence' | 'handover' | 'placement' | 'no_majority'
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
  readonly why: string
}

/** An admin change, with the fields of the audit log: `change`, `user`, `from`, and so on. */
export type Change = Readonly<Record<string, string>> & { readonly at: Date }

/** Fetches the events of all members, skipping unreachable ones. */
async function askAll({ ask }: Session, members: readonly string[]) {
  const asked = members.map(async (name) => {
    try {
      const response = await ask(`/members/${name}/events`, { signal: AbortSignal.timeout(5000) })
      return [{ name, ...((await response.json()) as Remembered) }]
    } catch {
      return []
    }
  })
  return (await Promise.all(asked)).flat()
}

/** Returns the leader changes, newest first. */
export async function readLeaderChanges(
  session: Session,
  members: readonly string[],
): Promise<readonly LeaderChange[]> {
  const remembered = await askAll(session, members)
  const all = remembered.flatMap(({ name, leaders }) => leaders.map((one) => ({ name, ...one })))
  return all
    .flatMap(({ name, time, term, why, member = '' }): readonly LeaderChange[] => {
      const at = new Date(time)
      if (why === 'placement') return []
      if (why === 'no_majority')
        return [
          { at, term, leader: null, why: `${name} lost contact with a quorum and stepped down.` },
        ]
      if (why === 'silence')
        return [{ at, term, leader: name, why: `${member} stopped responding.` }]
      const isOwn = all.some(
        (one) =>
          one.why === 'placement' &&
          one.name === member &&
          one.member === name &&
          Number(one.term) === Number(term) - 1,
      )
      const because = isOwn
        ? `automatically: ${name} is preferred or closer to the writers`
        : 'on request'
      return [{ at, term, leader: name, why: `${member} transferred leadership ${because}.` }]
    })
    .sort((a, b) => Number(b.at) - Number(a.at))
}

/** Returns the admin changes, newest first. */
export async function readChanges(
  session: Session,
  members: readonly string[],
): Promise<readonly Change[]> {
  const found = new Map<string, Change>()
  for (const { changes } of await askAll(session, members))
    for (const change of changes) {
      // A retry on another member is the same change.
      const key = `${change.trace} ${change.change}`
      found.set(key, { ...change, at: new Date(change.time ?? 0) } as Change)
    }
  return [...found.values()].sort((a, b) => Number(b.at) - Number(a.at))
}
