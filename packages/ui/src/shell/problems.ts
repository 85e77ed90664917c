/** Derives the problems that the banners report from the recent polls. */
import { type ClusterInfo, KEPT_POLLS } from '../cluster/poll.ts'

export interface Problem {
  readonly tone: 'warning' | 'danger'
  readonly title: string
  /** What the problem means, and what to do. */
  readonly advice: string
}

const READ_ONLY: Problem = {
  tone: 'danger',
  title: 'Saving may fail right now',
  advice:
    'Quorate has an outage. Apps keep their last values. If this lasts, tell an administrator.',
}

/** Only root can repair a cluster, so other users learn only whether they can save. */
export function findProblems(polls: readonly ClusterInfo[], isRoot: boolean): readonly Problem[] {
  const problems = diagnose(polls)
  if (isRoot) return problems
  return problems.some(({ tone }) => tone === 'danger') ? [READ_ONLY] : []
}

function diagnose(polls: readonly ClusterInfo[]): readonly Problem[] {
  const { members = [], hasQuorum } = polls.at(-1) ?? {}
  const recent = polls.flatMap((poll) => poll.members)
  const down = members.filter(
    ({ id }) =>
      recent.filter((past) => past.id === id && past.state === 'unreachable').length === KEPT_POLLS,
  )
  const reporting = (text: string) =>
    members.filter(({ status }) => status?.errors.some((error) => error.includes(text)))
  const subject = (some: typeof members) => {
    const names = some.map(({ name, region }) => (region === '' ? name : `${name} (${region})`))
    return `${names.join(', ')} ${some.length === 1 ? 'is' : 'are'}`
  }
  const problems: Problem[] = []
  const add = (tone: Problem['tone'], title: string, advice: string) =>
    problems.push({ tone, title, advice })
  if (polls.filter((poll) => !poll.hasQuorum).length === KEPT_POLLS)
    add(
      'danger',
      `No quorum: ${down.length > 0 ? `${subject(down)} unreachable` : 'the members cannot reach each other'}`,
      'Writes and linearizable reads fail until a majority of the voters is back. If they are lost for good, follow "Recover from quorum loss" in the operations guide.',
    )
  else if (hasQuorum && down.length > 0)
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
