import type { Cluster } from '@quorate/client/internal'
import type { Command } from 'commander'
import { adminRequest, type ClusterList, clusterPath } from '../admin-api.ts'
import { notConfirmed } from '../errors.ts'
import { globalsOf, splitList } from '../globals.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { renderTable } from '../output/table.ts'
import { jurisdictionOption, printWarnings } from '../placement.ts'
import { confirm } from '../prompt.ts'

export interface InitialMembers {
  readonly regions?: readonly string[]
  readonly members?: readonly string[]
  readonly jurisdiction?: string
}

export function register(program: Command): void {
  const clusters = program
    .command('clusters')
    .description('List, create and delete the clusters of a deployment.')
  list(clusters)
  create(clusters)
  remove(clusters)
}

/** Adds the options that set the names, regions and jurisdiction of a new cluster's members. */
export function initialMembersOptions(command: Command): Command {
  return command
    .option(
      '--regions <regions>',
      'comma-separated member regions, such as weur,enam,apac',
      splitList,
    )
    .option('--members <names>', 'comma-separated member names, such as m1,m2,m3', splitList)
    .addOption(jurisdictionOption())
}

function list(clusters: Command): void {
  const command = clusters
    .command('list')
    .description('List all clusters with their members and regions.')
    .action(async () => {
      const response = await adminRequest<ClusterList>(globalsOf(command), '/clusters', {
        method: 'GET',
      })
      const { clusters: all } = response
      show(command, {
        simple: () => all.map(formatCluster).join(''),
        json: () => response,
        rows: () => all,
        table: () =>
          renderTable(
            ['name', 'state', 'members'],
            all.map((cluster) => [cluster.name, cluster.state, formatMembers(cluster)]),
          ),
      })
    })
  example(command, 'quorate clusters list')
}

function formatCluster(cluster: Cluster): string {
  return `${cluster.name}, ${cluster.state}, ${formatMembers(cluster)}\n`
}

function formatMembers({ members = [], jurisdiction }: Cluster): string {
  const names = members.map(({ name, region }) => (region ? `${name} in ${region}` : name))
  return `${names.join(', ')}${jurisdiction ? ` (jurisdiction ${jurisdiction})` : ''}`
}

function create(clusters: Command): void {
  const command = initialMembersOptions(clusters.command('create'))
    .description(
      prose(`Create a cluster.

Members, regions and jurisdiction default to the deployment's configuration. If an earlier attempt
was interrupted, running the command again resumes it.`),
    )
    .argument('<name>')
    .action(async (name: string, initialMembers: InitialMembers) => {
      const response = await adminRequest<Cluster>(globalsOf(command), clusterPath(name), {
        body: initialMembers,
      })
      printWarnings(response)
      show(command, { simple: () => formatCluster(response), json: () => response })
    })
  example(
    command,
    'quorate clusters create prod --regions weur,eeur,wnam',
    'quorate clusters create customers --jurisdiction eu',
  )
}

function remove(clusters: Command): void {
  const command = clusters
    .command('delete')
    .description('Delete a cluster and all its data. Prompts for confirmation.')
    .argument('<name>')
    .option('-y, --yes', 'skip the confirmation prompt')
    .action(async (name: string, { yes = false }: { readonly yes?: boolean }) => {
      if (!yes && !(await confirm(`Permanently delete cluster ${name} and all its keys?`)))
        throw notConfirmed('deleted')
      const response = await adminRequest<Cluster>(globalsOf(command), clusterPath(name), {
        method: 'DELETE',
      })
      const { members = [] } = response
      const pending = members.map((member) => member.name).join(', ')
      show(command, {
        simple: () =>
          `Deleted cluster ${name}${pending && `. These members have not been notified yet and may still serve requests: ${pending}`}\n`,
        json: () => response,
      })
    })
  example(command, 'quorate clusters delete prod')
}
