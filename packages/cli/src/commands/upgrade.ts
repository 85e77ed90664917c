/** Shows and finalizes upgrades. See docs/guides/upgrading.md. */

import type { Command } from 'commander'
import { AdminError, adminRequest, type ClusterList, clusterPath } from '../admin-api.ts'
import { CommandError, notConfirmed } from '../errors.ts'
import { type Globals, globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { show, write } from '../output/show.ts'
import { confirm } from '../prompt.ts'

/** The response of `GET /upgrade`. */
interface ClusterUpgrade {
  readonly cluster: string
  readonly state: 'finalized' | 'ready' | 'blocked'
  readonly format: number
  readonly target_format: number
  readonly rollback_possible: boolean
  readonly oldest_release: string | null
  readonly problems: readonly string[]
  readonly members: readonly MemberUpgrade[]
}

interface MemberUpgrade {
  readonly name: string
  readonly release?: string
  readonly max_format?: number
  readonly error?: string
}

/** A cluster whose status could not be read. */
interface UnknownUpgrade {
  readonly cluster: string
  readonly state: 'unknown'
  readonly problems: readonly string[]
}

type Upgrade = ClusterUpgrade | UnknownUpgrade

/** How many clusters are queried at a time. */
const CONCURRENCY = 8
const JSON_HELP = 'print JSON, like -w json'

export function register(program: Command): void {
  const upgrade = program
    .command('upgrade')
    .description('Show or finalize an upgrade to a new release.')
  status(upgrade)
  finalize(upgrade)
}

function status(upgrade: Command): void {
  const command = upgrade
    .command('status')
    .description(
      prose(`Show each cluster's data format, and whether a rollback is possible.

Covers all clusters of the deployment, unless you name one with --cluster-name.`),
    )
    .option('--json', JSON_HELP)
    .action(async () => print(command, await readUpgrades(globalsOf(command))))
  example(command, 'quorate upgrade status', 'quorate --cluster-name prod upgrade status --json')
}

function finalize(upgrade: Command): void {
  const command = upgrade
    .command('finalize')
    .description(
      prose(`Switch to the new release's data format. This cannot be undone.

Afterward, you cannot roll back to a release that lacks the format. Covers all clusters of the
deployment, unless you name one with --cluster-name. Changes nothing unless every member is
reachable and runs the new release. Prompts for confirmation.`),
    )
    .option('-y, --yes', 'skip the confirmation prompt')
    .option('--json', JSON_HELP)
    .action(async ({ yes = false }: { readonly yes?: boolean }) => {
      const globals = globalsOf(command)
      const upgrades = await readUpgrades(globals)
      const problems = upgrades.flatMap((u) => u.problems.map((text) => `${u.cluster}: ${text}`))
      if (problems.length > 0)
        throw new CommandError(
          `Cannot finalize the upgrade. Nothing was changed.\n${problems.join('\n')}`,
          undefined,
          'Retry when every member is reachable and runs the new release.',
        )
      const pending = upgrades.filter((u): u is ClusterUpgrade => u.state === 'ready')
      const question = `Finalize ${pending.map((u) => u.cluster).join(', ')}? You cannot roll back afterward.`
      if (pending.length > 0 && !yes && !(await confirm(question))) throw notConfirmed('changed')
      // The default cluster is first in the list, and is finalized last. It decides the format of
      // new clusters, and every other cluster is looked up in it.
      for (const before of pending.toReversed()) {
        const body = { format: before.target_format }
        const path = `${clusterPath(before.cluster)}/upgrade/finalize`
        upgrades[upgrades.indexOf(before)] = await adminRequest<Upgrade>(globals, path, { body })
      }
      print(command, upgrades)
    })
  example(command, 'quorate upgrade finalize', 'quorate --cluster-name prod upgrade finalize --yes')
}

async function readUpgrades(globals: Globals): Promise<Upgrade[]> {
  const read = (name: string) =>
    adminRequest<Upgrade>(globals, `${clusterPath(name)}/upgrade`, { method: 'GET' })
  const { clusterName } = globals
  if (clusterName !== undefined) return [await read(clusterName)]
  const { clusters } = await adminRequest<ClusterList>(globals, '/clusters', { method: 'GET' })
  const names = clusters.filter(({ state }) => state === 'ready').map(({ name }) => name)
  const upgrades: Upgrade[] = []
  for (let i = 0; i < names.length; i += CONCURRENCY) {
    const batch = names.slice(i, i + CONCURRENCY).map((cluster) =>
      read(cluster).catch((error: unknown): Upgrade => {
        if (!(error instanceof AdminError)) throw error
        return { cluster, state: 'unknown', problems: [error.message] }
      }),
    )
    upgrades.push(...(await Promise.all(batch)))
  }
  return upgrades
}

function print(command: Command, clusters: readonly Upgrade[]): void {
  const rollbackPossible = clusters.every((u) => u.state !== 'unknown' && u.rollback_possible)
  const json = { rollback_possible: rollbackPossible, clusters }
  if (command.opts().json) write(`${JSON.stringify(json)}\n`)
  else
    show(command, {
      simple: () => clusters.map(formatUpgrade).join(''),
      json: () => json,
      rows: () => clusters,
    })
}

function formatUpgrade(upgrade: Upgrade): string {
  if (upgrade.state === 'unknown') return `${upgrade.cluster}: ${upgrade.problems.join('; ')}\n`
  const { cluster, state, format, target_format: target, oldest_release: oldest } = upgrade
  const summary = {
    finalized: `finalized. ${oldest === null ? 'No rollback to a release without this format' : `No rollback to a release before ${oldest}`}`,
    ready: `ready to finalize format ${target}. Rollback is possible`,
    blocked: `not ready to finalize format ${target}. Rollback is possible`,
  }[state]
  const members = upgrade.members.map((m) => `  ${m.name.padEnd(9)} ${formatMember(m)}\n`)
  return `${cluster}: format ${format}, ${summary}\n${members.join('')}`
}

function formatMember({ release, max_format: max, error }: MemberUpgrade): string {
  if (error !== undefined) return `unreachable: ${error}`
  return `release ${release}, supports format ${max}`
}
