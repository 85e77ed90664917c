import type { Command } from 'commander'
import { adminRequest, clusterPath } from '../admin-api.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'

interface Backup {
  readonly key: string
  readonly created: boolean
  readonly revision: string
  readonly removed: readonly string[]
}

export function register(program: Command): void {
  const command = program
    .command('backup')
    .description(
      prose(`Back up a cluster to the deployment's R2 bucket.

The backup is skipped if nothing has changed since the last one. To save a backup to a local file,
use "quorate snapshot save".`),
    )
    .option('--list', 'list existing backups instead, oldest first')
    .action(async ({ list }: { readonly list?: boolean }) => {
      if (list) return listAll(command)
      const path = `${clusterPath(command)}/backup`
      const response = (await adminRequest(command, path, { useToken: true })) as Backup
      const { key, created, revision, removed } = response
      const removedLines = removed.map((old) => `Removed ${old}\n`).join('')
      show(command, {
        simple: () =>
          created
            ? `Created backup ${key} at revision ${revision}\n${removedLines}`
            : `No changes since backup ${key}\n`,
        json: () => response,
      })
    })
  example(command, 'quorate backup', 'quorate --cluster-name prod backup --list')
}

async function listAll(command: Command): Promise<void> {
  const response = await adminRequest(command, `${clusterPath(command)}/backups`, { method: 'GET' })
  const { backups } = response as { readonly backups: readonly string[] }
  show(command, {
    simple: () => backups.map((key) => `${key}\n`).join(''),
    json: () => response,
    rows: () => backups.map((key) => ({ key })),
  })
}
