/** Recovery from a permanent loss of quorum. See docs/guides/operations.md for the risks. */
import type { Command } from 'commander'
import { adminRequest, clusterPath } from '../admin-api.ts'
import { CommandError } from '../errors.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { warn } from '../output/terminal.ts'
import { confirm } from '../prompt.ts'

interface RecoverOptions {
  readonly yes?: boolean
  readonly force?: boolean
}

interface MemberLog {
  readonly name: string
  /** The last entry of the member's log, committed or not. Null if the member is unreachable. */
  readonly last: LogEnd | null
}

interface LogEnd {
  readonly term: number
  readonly index: number
}

interface Recovered {
  readonly revision: string
  readonly lost_members: readonly string[]
  readonly warning: string
}

const MEMBER_TIMEOUT_MS = 3000
/**
 * The timeout for listing members. It is longer than usual because the request may time out on each
 * lost member before it reaches a live member.
 */
const LIST_TIMEOUT_MS = 15_000

export function register(program: Command): void {
  const command = program
    .command('recover')
    .description(
      prose(`Recover a cluster that has permanently lost its quorum.

Restarts the cluster from the data of one member, by default the one with the most up-to-date log.
Writes that only the lost members had are lost. If the cluster still has a quorum, use "quorate
member remove" instead. Prompts for confirmation.`),
    )
    .argument('[member]')
    .option('-y, --yes', 'skip the confirmation prompt')
    .option('--force', 'recover even if the cluster still has a quorum')
    .action(async (requested: string | undefined, { yes = false, force }: RecoverOptions) => {
      const logs = await fetchMemberLogs(command)
      const lines = logs.map(
        ({ name, last }) =>
          `  ${name.padEnd(10)}${last === null ? 'unreachable' : `last log index ${last.index}, term ${last.term}`}\n`,
      )
      warn(lines.join(''))
      const [best] = logs.toSorted((a, b) => compareLogs(b.last, a.last))
      const name = requested ?? (best?.last == null ? undefined : best.name)
      if (name === undefined)
        throw new CommandError(
          'No member reported the state of its log.',
          undefined,
          'Name the member to recover from, for example: quorate recover m2',
        )
      const chosen = logs.find((member) => member.name === name)
      const isBehind = best !== undefined && compareLogs(chosen?.last ?? null, best.last) < 0
      const question = `${isBehind ? `${best.name} has a more recent log. ` : ''}Recover from ${name} and remove all other members?`
      if (!yes && !(await confirm(question)))
        throw new CommandError(
          'Canceled. Nothing was changed.',
          undefined,
          'Use --yes to skip the confirmation prompt.',
        )
      const path = `${clusterPath(command)}/members/${encodeURIComponent(name)}/recover`
      const response = (await adminRequest(command, path, {
        body: force ? { force } : {},
      })) as Recovered
      show(command, {
        simple: () =>
          `${name} is now the only member, at revision ${response.revision}. Removed: ${response.lost_members.join(', ')}\n` +
          `Next, run "quorate member add" until there are three members, and restart clients that track revisions.\n`,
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
 * Returns the last entry in each member's log, or an empty list if the members are unknown. It
 * reads them from the metrics, which each member can serve by itself. Logging in or calling
 * MemberList would need a quorum.
 */
async function fetchMemberLogs(command: Command): Promise<MemberLog[]> {
  const metrics = (path: string, timeout: number) =>
    adminRequest(command, `${clusterPath(command)}${path}/metrics`, {
      method: 'GET',
      isText: true,
      timeout,
    }).catch(() => '') as Promise<string>
  const all = await metrics('', LIST_TIMEOUT_MS)
  const names = [...all.matchAll(/^quorate_member_region\{member="([^"]+)"/gm)]
  return Promise.all(
    names.map(async ([, name = '']) => {
      const memberMetrics = await metrics(`/members/${name}`, MEMBER_TIMEOUT_MS)
      const [term, index] = ['term', 'index'].map(
        (field) => new RegExp(`^quorate_log_last_${field} (\\d+)`, 'm').exec(memberMetrics)?.[1],
      )
      const last = term && index ? { term: Number(term), index: Number(index) } : null
      return { name, last }
    }),
  )
}
