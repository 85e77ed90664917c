import { type Command, Option } from 'commander'
import { ownersCall } from '../clusters.ts'
import { CommandError } from '../errors.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { tableOf } from '../output/table.ts'
import { isAgreed } from '../prompt.ts'

interface Cluster {
  readonly name: string
  readonly state: string
  readonly members?: readonly { readonly name: string; readonly region?: string }[]
}

export interface InitialMembers {
  readonly regions?: readonly string[]
  readonly members?: readonly string[]
}

export function register(program: Command): void {
  const clusters = program
    .command('clusters')
    .description('List, make and delete the clusters of a deployment, as its owner.')
  list(clusters)
  create(clusters)
  remove(clusters)
}

/** Where the members of a new cluster are, and how they are called. */
export function initialMembersOptions(command: Command): Command {
  const listOf = (text: string) => text.split(',').map((one) => one.trim())
  return command
    .addOption(
      new Option('--regions <regions>', 'where its members are: wnam,weur,apac').argParser(listOf),
    )
    .addOption(new Option('--members <names>', 'what they are called: m1,m2,m3').argParser(listOf))
}

function list(clusters: Command): void {
  const command = clusters
    .command('list')
    .description('List all clusters, with their members and regions.')
    .action(async () => {
      const response = await ownersCall(command, '/clusters', { method: 'GET' })
      const { clusters: all } = response as { readonly clusters: readonly Cluster[] }
      show(command, {
        simple: () => all.map(lineOf).join(''),
        json: () => response,
        rows: () => all,
        table: () =>
          tableOf(
            ['name', 'state', 'members'],
            all.map((one) => [one.name, one.state, membersOf(one)]),
          ),
      })
    })
  example(command, 'quorate clusters list')
}

function lineOf(cluster: Cluster): string {
  return `${cluster.name}, ${cluster.state}, ${membersOf(cluster)}\n`
}

function membersOf({ members = [] }: Cluster): string {
  return members.map(({ name, region }) => (region ? `${name} in ${region}` : name)).join(', ')
}

function create(clusters: Command): void {
  const command = initialMembersOptions(clusters.command('create'))
    .description(
      prose(`Make a cluster. Where an earlier try was cut off, it goes on. Without options its members and
regions are those of the deployment's configuration.`),
    )
    .argument('<name>')
    .action(async (name: string, initialMembers: InitialMembers) => {
      const response = await ownersCall(command, pathOf(name), { body: initialMembers })
      show(command, { simple: () => lineOf(response as Cluster), json: () => response })
    })
  example(command, 'quorate clusters create prod --regions weur,eeur,wnam')
}

function remove(clusters: Command): void {
  const command = clusters
    .command('delete')
    .description('Delete a cluster with all that it holds. You are asked before.')
    .argument('<name>')
    .option('-y, --yes', "don't ask")
    .action(async (name: string, { yes = false }: { readonly yes?: boolean }) => {
      if (!yes && !(await isAgreed(`Delete cluster ${name} with all its keys, for ever?`)))
        throw new CommandError('Nothing is deleted.', undefined, 'With --yes it is done unasked.')
      const response = await ownersCall(command, pathOf(name), { method: 'DELETE' })
      const { members = [] } = response as Cluster
      const left = members.map((member) => member.name).join(', ')
      show(command, {
        simple: () =>
          `Cluster ${name} is deleted${left && `. ${left} will hear of it later, and may answer until then`}\n`,
        json: () => response,
      })
    })
  example(command, 'quorate clusters delete prod')
}

function pathOf(name: string): string {
  return `/clusters/${encodeURIComponent(name)}`
}
