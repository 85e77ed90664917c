import type { Command } from 'commander'
import { clusterPath, ownersCall } from '../clusters.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'

interface Backup {
  readonly key: string
  readonly made: boolean
  readonly revision: string
  readonly removed: readonly string[]
}

export function register(program: Command): void {
  const command = program
    .command('backup')
    .description(
      prose(`Have a cluster back itself up into the bucket of its deployment. Where nothing has changed since
the last backup, none is made. For a file on this machine: quorate snapshot save.`),
    )
    .option('--list', 'list the backups that there are instead, the newest last')
    .action(async ({ list }: { readonly list?: boolean }) => {
      if (list) return listAll(command)
      const path = `${clusterPath(command)}/backup`
      const response = (await ownersCall(command, path, { byToken: true })) as Backup
      const { key, made, revision, removed } = response
      const gone = removed.map((old) => `Removed ${old}\n`).join('')
      show(command, {
        simple: () =>
          made
            ? `Backup ${key} is made, at revision ${revision}\n${gone}`
            : `Nothing has changed since ${key}\n`,
        json: () => response,
      })
    })
  example(command, 'quorate backup', 'quorate --cluster-name prod backup --list')
}

async function listAll(command: Command): Promise<void> {
  const response = await ownersCall(command, `${clusterPath(command)}/backups`, { method: 'GET' })
  const { backups } = response as { readonly backups: readonly string[] }
  show(command, {
    simple: () => backups.map((key) => `${key}\n`).join(''),
    json: () => response,
    rows: () => backups.map((key) => ({ key })),
  })
}
