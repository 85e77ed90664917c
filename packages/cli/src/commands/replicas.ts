/** Lists, adds and removes read replicas. */
import type { Command } from 'commander'
import { DEFAULT_CLUSTER } from '../../../../src/cluster/names.ts'
import { formatReplicas, replicaName } from '../../../../src/cluster/replicas.ts'
import { connect } from '../connect.ts'
import { globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { renderTable } from '../output/table.ts'
import { warn } from '../output/terminal.ts'
import {
  changeReplicas,
  checkReplicaRegions,
  type ListedReplica,
  listReplicas,
} from '../replicas.ts'

export function register(program: Command): void {
  const replicas = program.command('replicas').description(
    prose(`List, add and remove read replicas.

A read replica is a member that does not vote. It serves serializable reads and watches to clients
in its region.`),
  )
  const list = replicas
    .command('list')
    .description('List the read replicas. The columns are region, ID, name and status.')
    .action(async () => print(list, await listReplicas(await connect(list))))
  example(list, 'quorate replicas list -w table')
  change(replicas, 'add', 'Add a read replica in each region that has none.', (current, named) => [
    ...new Set([...current, ...named]),
  ])
  change(replicas, 'remove', 'Remove the read replicas in these regions.', (current, named) =>
    current.filter((region) => !named.includes(region)),
  )
}

function change(
  replicas: Command,
  name: string,
  description: string,
  choose: (current: readonly string[], named: readonly string[]) => readonly string[],
): void {
  const command = replicas
    .command(name)
    .description(description)
    .argument('<regions...>')
    .action(async (words: readonly string[]) => {
      const named = words.flatMap((word) => word.split(','))
      checkReplicaRegions(named)
      const client = await connect(command)
      const result = await changeReplicas(client, (current) => choose(current, named))
      print(command, result)
      if (name === 'remove') warn(`No read replica remains in ${named.join(', ')}.\n`)
      if ((globalsOf(command).clusterName ?? DEFAULT_CLUSTER) === DEFAULT_CLUSTER)
        warn(
          `To route the first read of each new isolate, set QUORATE_REPLICAS="${formatReplicas(result)}" in the Worker.\n`,
        )
    })
  example(command, `quorate replicas ${name} wnam oc`)
}

function print(command: Command, replicas: readonly ListedReplica[]): void {
  const items = replicas.map(({ region, id, isStarted }) => ({
    region,
    ID: id.toString(16),
    name: replicaName(region),
    status: isStarted ? 'started' : 'unstarted',
  }))
  const rows = items.map((item) => Object.values(item))
  show(command, {
    simple: () => rows.map((row) => `${row.join(', ')}\n`).join(''),
    json: () => items,
    table: () => renderTable(['region', 'ID', 'name', 'status'], rows),
  })
}
