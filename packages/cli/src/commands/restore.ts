import { createReadStream, statSync } from 'node:fs'
import { pipeline, Transform } from 'node:stream'
import type { Command } from 'commander'
import { requestRestore, type Upload } from '../admin-api.ts'
import { CommandError, notConfirmed } from '../errors.ts'
import { example, prose } from '../help.ts'
import { describeApiKeys } from '../output/api-keys.ts'
import { show } from '../output/show.ts'
import { progress } from '../progress.ts'
import { confirm } from '../prompt.ts'
import { type InitialMembers, initialMembersOptions } from './clusters.ts'

interface RestoreOptions extends InitialMembers {
  readonly bumpRevision?: string
  readonly markCompacted?: boolean
  readonly skipHashCheck?: boolean
  readonly replace?: boolean
  readonly force?: boolean
  readonly yes?: boolean
}

export function register(program: Command): void {
  example(
    defineRestore(program.command('restore')),
    'quorate --cluster-name restored restore backup.db',
    'quorate --cluster-name restored restore default/20260101T030000Z-r5-i6-ac7d.db',
    'quorate restore backup.db --replace',
  )
}

/** Defines the restore command. `quorate snapshot restore` uses the same definition. */
export function defineRestore(command: Command): Command {
  return initialMembersOptions(command)
    .description(
      prose(`Restore a backup into a new cluster.

The backup is a local file or a key from "quorate backup --list". Name the new cluster with
--cluster-name, or use --replace to overwrite the default cluster.`),
    )
    .argument('<backup>')
    .option(
      '--bump-revision <n>',
      'increase the revision by this amount (requires --mark-compacted)',
    )
    .option('--mark-compacted', 'mark earlier revisions as compacted, so that watchers resync')
    .option('--skip-hash-check', 'skip the checksum, for a file copied from a data directory')
    .option('--replace', 'replace the default cluster and discard its current data')
    .option('--force', 'with --replace: proceed even if most of the old members are unreachable')
    .option('-y, --yes', 'skip the confirmation prompt')
    .action(async (backup: string, options: RestoreOptions) => {
      const { members, regions, jurisdiction, bumpRevision, markCompacted, skipHashCheck } = options
      const { replace, force, yes } = options
      if (replace && !yes && !(await confirm(`Permanently replace all data with ${backup}?`)))
        throw notConfirmed('replaced')
      const upload = openUpload(backup)
      const query = {
        from: upload === undefined && backup,
        members,
        regions,
        jurisdiction,
        'bump-revision': bumpRevision,
        'mark-compacted': markCompacted,
        'skip-hash-check': skipHashCheck,
        replace,
        force,
      }
      const response = await requestRestore(command, query, upload)
      const { cluster, revision, api_keys: keys } = response
      const keyLine = keys
        ? `These API keys work again, even if you revoked them after the backup: ${describeApiKeys(keys)}\n`
        : ''
      show(command, {
        simple: () => `Restored cluster ${cluster} at revision ${revision}\n${keyLine}`,
        json: () => response,
      })
    })
}

/** Opens a local file for upload. Returns undefined if `path` is a backup key instead. */
export function openUpload(path: string): Upload | undefined {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats === undefined) {
    // A backup key starts with the name of its cluster.
    if (/^[a-z0-9-]+\/[^/]+\.db$/.test(path)) return undefined
    throw new CommandError(`${path}: no such file`)
  }
  let sent = 0
  const stream = new Transform({
    transform(chunk: Buffer, _, done) {
      sent += chunk.length
      progress(sent, stats.size)
      done(null, chunk)
    },
  })
  pipeline(createReadStream(path), stream, () => {})
  return { length: stats.size, stream }
}
