/** Derives the problems that the banners report from the recent polls. */
import type { ClusterInfo } from '../cluster/poll.ts'

export interface Problem {
  readonly tone: 'warning' | 'danger'
  readonly title: string
  /** What the problem means, and what to do. */
  readonly advice: string
}

/** A member counts as down after it has missed this many polls in a row. */
const MISSED_POLLS = 2

export function findProblems(polls: readonly ClusterInfo[]): readonly Problem[] {
  const { members = [] } = polls.at(-1) ?? {}
  const recent = polls.slice(-MISSED_POLLS).flatMap((poll) => poll.members)
  const down = members.filter(
    ({ id }) =>
      recent.filter((past) => past.id === id && past.state === 'unreachable').length ===
      MISSED_POLLS,
  )
  const reporting = (text: string) =>
    members.filter(({ status }) => status?.errors.some((error) => error.includes(text)))
  const subject = (some: typeof members) => {
    const names = some.map(({ name, region }) => (region === '' ? name : `${name} (${region})`))
    return `${names.join(', ')} ${some.length === 1 ? 'is' : 'are'}`
  }
  const voters = (some: typeof members) => some.filter(({ isLearner }) => !isLearner).length
  const problems: Problem[] = []
  const add = (tone: Problem['tone'], title: string, advice: string) =>
    problems.push({ tone, title, advice })
  if (down.length > 0 && voters(down) * 2 >= voters(members))
    add(
      'danger',
      `No quorum: ${subject(down)} unreachable`,
      'Writes and linearizable reads fail until a majority of the voters is back. If they are lost for good, follow "Recover from quorum loss" in the operations guide.',
    )
  else if (down.length > 0)
    add(
      'warning',
      `${subject(down)} unreachable`,
      'The cluster still has a quorum. A member catches up when it returns. Replace it if it stays down.',
    )
  if (reporting('alarm:NOSPACE').length > 0)
    add(
      'danger',
      'The NOSPACE alarm is raised',
      'Writes that add data are rejected. Delete unused keys, then free up space on the Cluster page.',
    )
  if (reporting('alarm:CORRUPT').length > 0)
    add(
      'danger',
      'The CORRUPT alarm is raised',
      'The members have different data, so writes are rejected. The Cluster page shows how to repair this.',
    )
  const inSafeMode = reporting('is in safe mode')
  if (inSafeMode.length > 0)
    add(
      'danger',
      `${subject(inSafeMode)} in safe mode`,
      'A member in safe mode cannot apply a log entry and rejects writes. Save a snapshot, then follow "Recover from safe mode" in the operations guide.',
    )
  return problems
}
