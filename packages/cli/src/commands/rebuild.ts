/** Restores a whole deployment from its backup bucket. See docs/guides/backup.md. */

import type { Command } from 'commander'
import { isName } from '../../../../src/cluster/names.ts'
import { NO_JURISDICTION } from '../../../../src/cluster/regions.ts'
import {
  AdminError,
  adminRequest,
  type BackupList,
  clusterPath,
  type Restored,
} from '../admin-api.ts'
import { CommandError } from '../errors.ts'
import { type Globals, globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { describeApiKeys } from '../output/api-keys.ts'
import { show } from '../output/show.ts'
import { printWarnings } from '../placement.ts'

/** A cluster in the list that is stored with a backup of the default cluster. */
interface ListedCluster {
  readonly name: string
  readonly id: string
  readonly jurisdiction?: string
  readonly members: readonly { readonly name: string; readonly region: string }[]
}

interface Outcome {
  readonly cluster: string
  readonly result: 'restored' | 'skipped' | 'failed'
  readonly detail: string
}

export function register(program: Command): void {
  const command = program
    .command('rebuild')
    .description(
      prose(`Restore all clusters of a deployment from its backup bucket.

Restores the given backup of the default cluster. Then restores every cluster that existed at that
time from the owner's newest backup, with its original members, regions and jurisdiction. Clusters
that already exist are skipped, so you can run the command again after a failure.`),
    )
    .argument('<backup>')
    .action(async (backup: string) => {
      const globals = globalsOf(command)
      const path = `/backups/clusters?${new URLSearchParams({ from: backup })}`
      const clusters = parseList(await adminRequest(globals, path, { method: 'GET' }), backup)
      // Name the jurisdiction, so that a deployment without that setting rejects the restore.
      const jurisdiction = clusters.find(({ name }) => name === 'default')?.jurisdiction
      const query = { from: backup, ...(jurisdiction && { jurisdiction }) }
      const outcomes = [await restore(globals, 'default', query)]
      // The other clusters cannot be created without the default cluster.
      for (const cluster of outcomes[0]?.result === 'failed' ? [] : clusters)
        if (cluster.name !== 'default') outcomes.push(await restoreNewest(globals, cluster))
      show(command, {
        simple: () => outcomes.map((o) => `${o.cluster}: ${o.result}: ${o.detail}\n`).join(''),
        json: () => ({ clusters: outcomes }),
        rows: () => outcomes,
      })
      const failed = outcomes.filter(({ result }) => result === 'failed')
      if (failed.length > 0)
        throw new CommandError(`Failed to restore ${failed.map((o) => o.cluster).join(', ')}.`)
    })
  example(command, 'quorate --user root rebuild default/20260101T030000Z-r5-i6-ac7d.db')
}

/** Validates the stored list before any restore. The deployment does not check it. */
function parseList(list: unknown, backup: string): readonly ListedCluster[] {
  const damaged = (problem: string) =>
    new CommandError(
      `The list of clusters of ${backup} is damaged: ${problem}. Choose another backup, or run "quorate restore" for each cluster.`,
    )
  const { clusters } = fieldsOf(list)
  if (!Array.isArray(clusters)) throw damaged('"clusters" is not an array')
  for (const [i, cluster] of clusters.entries()) {
    const field = invalidField(cluster)
    if (field !== null) throw damaged(`entry ${i + 1} has an invalid "${field}"`)
  }
  return clusters
}

function invalidField(cluster: unknown): keyof ListedCluster | null {
  const { name, id, jurisdiction = '', members } = fieldsOf(cluster)
  if (typeof name !== 'string' || !isName(name)) return 'name'
  // The default cluster's ID is not used, and may be missing.
  if (name !== 'default' && !(typeof id === 'string' && /^\d{1,20}$/.test(id))) return 'id'
  if (typeof jurisdiction !== 'string') return 'jurisdiction'
  return Array.isArray(members) && members.length > 0 && members.every(isMember) ? null : 'members'
}

/** The deployment validates the values when it restores the cluster. */
function isMember(member: unknown): boolean {
  const { name, region } = fieldsOf(member)
  return typeof name === 'string' && typeof region === 'string'
}

const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> => Object(value)

async function restoreNewest(
  globals: Globals,
  { name, id, members, jurisdiction = NO_JURISDICTION }: ListedCluster,
): Promise<Outcome> {
  const path = `${clusterPath(name)}/backups`
  const { backups } = await adminRequest<BackupList>(globals, path, { method: 'GET' })
  const from = backups.findLast((key) => key.endsWith('.db'))
  if (from === undefined) {
    const detail = `it has no backup by the deployment's owner. To use a cluster admin's, run "quorate restore"`
    return { cluster: name, result: 'failed', detail }
  }
  // The backup may belong to another cluster that had the same name.
  if (!from.endsWith(`-${BigInt(id).toString(16)}.db`)) {
    const detail = `its newest backup, ${from}, has a different cluster ID. Choose a backup and run "quorate restore"`
    return { cluster: name, result: 'failed', detail }
  }
  return restore(globals, name, {
    from,
    members: members.map((member) => member.name).join(),
    regions: members.map((member) => member.region).join(),
    jurisdiction,
  })
}

async function restore(
  globals: Globals,
  cluster: string,
  query: { readonly from: string } & Readonly<Record<string, string>>,
): Promise<Outcome> {
  const path = `${clusterPath(cluster)}/restore?progress=true`
  try {
    // Progress lines keep the connection from going idle during a long restore.
    const url = `${path}&${new URLSearchParams(query)}`
    const { api_keys: keys, warnings } = await adminRequest<Restored>(globals, url, {
      onLine: () => {},
    })
    printWarnings({ warnings: warnings?.map((text) => `${cluster}: ${text}`) })
    const suffix = keys ? `, with the API keys ${describeApiKeys(keys)}` : ''
    return { cluster, result: 'restored', detail: query.from + suffix }
  } catch (error) {
    if (!(error instanceof AdminError)) throw error
    return error.reason === 'clusterExists'
      ? { cluster, result: 'skipped', detail: 'the cluster already exists' }
      : { cluster, result: 'failed', detail: error.message }
  }
}
