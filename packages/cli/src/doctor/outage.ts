/** Finds out why a Quorate cluster cannot serve a read. */
import type { Command } from 'commander'
import { CommandError } from '../errors.ts'
import { fetchMemberStates, type MemberState } from '../member-states.ts'
import { LOST_QUORUM, SAFE_MODE } from '../runbooks.ts'
import { type Finding, failure, warning } from './finding.ts'

export async function outageFindings(command: Command): Promise<Finding[]> {
  let members: MemberState[]
  try {
    members = await fetchMemberStates(command)
  } catch (error) {
    if (!(error instanceof CommandError)) throw error
    return [warning(`Cannot check the members: ${error.message}`, error.advice ?? '')]
  }
  const voters = members.filter(({ isLearner }) => !isLearner)
  const lost = voters.filter(({ last, rejection }) => last === null && rejection === undefined)
  // Recovery can lose writes, so suggest it only if nothing else can bring back a majority.
  const isQuorumLost = lost.length > 0 && lost.length * 2 >= voters.length
  const summary = `The cluster has no quorum: ${lost.length} of ${voters.length} voters are unreachable`
  return [
    ...members.flatMap(memberFindings),
    ...(isQuorumLost ? [failure(summary, LOST_QUORUM)] : []),
  ]
}

function memberFindings({ name, last, safeModeIndex, rejection }: MemberState): Finding[] {
  if (rejection !== undefined) return [failure(`${name}: ${rejection}`, '')]
  if (last === null) return [failure(`${name} is unreachable`, '')]
  if (safeModeIndex === 0) return []
  return [failure(`${name} is in safe mode: it cannot apply log entry ${safeModeIndex}`, SAFE_MODE)]
}
