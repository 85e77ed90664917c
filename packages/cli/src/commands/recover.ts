/** Recovery from a permanent loss of quorum. See docs/guides/operations.md for the risks. */
import type { Command } from 'commander'
import { adminRequest, clusterPath } from '../admin-api.ts'
import { CommandError, notConfirmed } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { fetchMemberStates, type LogEnd, type MemberState } from '../member-states.ts'
import { show } from '../output/show.ts'
import { warn } from '../output/terminal.ts'
import { confirm } from '../prompt.ts'
import { ADD_MEMBER } from '../runbooks.ts'

interface RecoverOptions {
  readonly yes?: boolean
  readonly force?: boolean
}

interface Recovered {
  readonly revision: string
  readonly lost_members: readonly string[]
  readonly warning: string
}

export function register(program: Command): void {
  const command = program
    .command('recover')
    .description(
      prose(`Recover a cluster that has permanently lost its quorum.

Restarts the cluster from the data of one member, by default the one with the most up-to-date log.
If logs are equal, it prefers a voter. Writes that only the lost members had are lost. If the
cluster still has a quorum, use "quorate member remove" instead. Prompts for confirmation.`),
    )
    .argument('[member]')
    .option('-y, --yes', 'skip the confirmation prompt')
    .option('--force', 'recover even if the cluster still has a quorum')
    .action(async (requested: string | undefined, { yes = false, force }: RecoverOptions) => {
      const logs = await fetchMemberStates(command).catch((error: unknown) => {
        // The member that the user names may still respond.
        if (requested === undefined) throw error
        return []
      })
      warn(logs.map(formatMember).join(''))
      const [best] = logs.toSorted((a, b) => compareMembers(b, a))
      const name = requested ?? (best?.last == null ? undefined : best.name)
      if (name === undefined)
        throw new CommandError(
          'No member reported the state of its log.',
          undefined,
          'Name the member to recover from, for example: quorate recover m2',
        )
      const unready = logs.find(({ rejection }) => rejection !== undefined)
      if (unready !== undefined && requested === undefined)
        throw new CommandError(
          `${unready.name} is not lost, but did not report its log. Recovery would erase its data.`,
          undefined,
          'Fix its error first, or name the member to recover from.',
        )
      const chosen = logs.find((member) => member.name === name)
      const isBehind = best !== undefined && compareLogs(chosen?.last ?? null, best.last) < 0
      const question = `${isBehind ? `${best.name} has a more recent log. ` : ''}Recover from ${name} and remove all other members?`
      if (!yes && !(await confirm(question))) throw notConfirmed('changed')
      const globals = globalsOf(command)
      const path = `${clusterPath(globals.clusterName)}/members/${encodeURIComponent(name)}/recover`
      const body = force ? { force } : {}
      const response = await adminRequest<Recovered>(globals, path, { body })
      show(command, {
        simple: () =>
          `${name} is now the only member, at revision ${response.revision}. Removed: ${response.lost_members.join(', ')}\n` +
          `Next, run ${ADD_MEMBER} until there are three members, add any read replicas again, and restart clients that track revisions.\n`,
        json: () => response,
      })
    })
  example(command, 'quorate recover', 'quorate --user root recover m2')
}

/**
 * Returns a positive number if `a` is more up to date than `b`, by Raft's election rule. If any of
 * the logs contains a committed write, the most up-to-date log contains it too, even if no member
 * has marked it as committed yet.
 */
function compareLogs(a: LogEnd | null, b: LogEnd | null): number {
  if (a === null || b === null) return Number(a !== null) - Number(b !== null)
  return a.term - b.term || a.index - b.index
}

/**
 * Returns a positive number if `a` is the better member to recover from. Keeping writes comes
 * first. With equal logs, it prefers a member that can apply its log, and then a voter, because the
 * owner chose the voters' regions for the cluster's writes.
 */
function compareMembers(a: MemberState, b: MemberState): number {
  return (
    compareLogs(a.last, b.last) ||
    Number(b.safeModeIndex > 0) - Number(a.safeModeIndex > 0) ||
    Number(b.isLearner) - Number(a.isLearner)
  )
}

function formatMember({ name, last, isLearner, rejection = 'unreachable' }: MemberState): string {
  const log = last === null ? rejection : `last log index ${last.index}, term ${last.term}`
  return `  ${name.padEnd(9)} ${log}${isLearner ? ' (not a voter)' : ''}\n`
}
