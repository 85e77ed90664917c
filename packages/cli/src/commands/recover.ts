/** The way out of a lost majority: docs/guides/operations.md says what it costs. */
import type { Command } from 'commander'
import { adminRequest, clusterPath } from '../admin-api.ts'
import { CommandError } from '../errors.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { warn } from '../output/terminal.ts'
import { isAgreed } from '../prompt.ts'

interface RecoverOptions {
  readonly yes?: boolean
  readonly force?: boolean
}

interface Standing {
  readonly name: string
  /** The last entry of its log, committed or not; null: it does not answer. */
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

const RESPONSE_MS = 3000
/** While members are lost, each may be asked in vain before one tells who is one. */
const LIST_MS = 15_000

export function register(program: Command): void {
  const command = program
    .command('recover')
    .description(
      prose(`Begin anew with the data of one member, when a majority of them is lost for good. As long as a
majority lives, remove the dead ones instead. Without a name it takes the member that has most. What
only the lost ones had is gone. You are asked before.`),
    )
    .argument('[member]')
    .option('-y, --yes', "don't ask")
    .option('--force', 'though a majority answers')
    .action(async (wanted: string | undefined, { yes = false, force }: RecoverOptions) => {
      const standings = await standingsOf(command)
      const lines = standings.map(
        ({ name, last }) =>
          `  ${name.padEnd(10)}${last === null ? 'does not answer' : `has the log up to ${last.index} of term ${last.term}`}\n`,
      )
      warn(lines.join(''))
      const [best] = standings.toSorted((a, b) => compareLogs(b.last, a.last))
      const name = wanted ?? (best?.last == null ? undefined : best.name)
      if (name === undefined)
        throw new CommandError(
          'No member says what it has.',
          undefined,
          'Say which one is to begin anew: quorate recover m2',
        )
      const chosen = standings.find((member) => member.name === name)
      const isBehind = best !== undefined && compareLogs(chosen?.last ?? null, best.last) < 0
      const question = `${isBehind ? `${best.name} has more. ` : ''}Begin anew with ${name}, and give all others up?`
      if (!yes && !(await isAgreed(question)))
        throw new CommandError('Nothing is changed.', undefined, 'With --yes it is done unasked.')
      const path = `${clusterPath(command)}/members/${encodeURIComponent(name)}/recover`
      const response = (await adminRequest(command, path, {
        body: force ? { force } : {},
      })) as Recovered
      show(command, {
        simple: () =>
          `${name} is the only member now, at revision ${response.revision}. Given up: ${response.lost_members.join(', ')}\n` +
          `Next: quorate member add, until there are three again. Restart what keeps state by revision.\n`,
        json: () => response,
      })
    })
  example(command, 'quorate recover', 'quorate --user root recover m2')
}

/**
 * Positive: the first goes further, as Raft's elections judge it. The log that goes furthest has
 * each committed write that any of them has, though no member may know yet that it is committed.
 */
function compareLogs(a: LogEnd | null, b: LogEnd | null): number {
  if (a === null || b === null) return Number(a !== null) - Number(b !== null)
  return a.term - b.term || a.index - b.index
}

/**
 * Empty where nobody says who the members are. Without a majority nobody can log in, nor ask for
 * the list of members. What is left are metrics, which each member has by itself.
 */
async function standingsOf(command: Command): Promise<Standing[]> {
  const metrics = (path: string, timeout: number) =>
    adminRequest(command, `${clusterPath(command)}${path}/metrics`, {
      method: 'GET',
      isText: true,
      timeout,
    }).catch(() => '') as Promise<string>
  const all = await metrics('', LIST_MS)
  const names = [...all.matchAll(/^quorate_member_region\{member="([^"]+)"/gm)]
  return Promise.all(
    names.map(async ([, name = '']) => {
      const own = await metrics(`/members/${name}`, RESPONSE_MS)
      const [term, index] = ['term', 'index'].map(
        (what) => new RegExp(`^quorate_log_last_${what} (\\d+)`, 'm').exec(own)?.[1],
      )
      const last = term && index ? { term: Number(term), index: Number(index) } : null
      return { name, last }
    }),
  )
}
