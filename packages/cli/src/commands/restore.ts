import { createReadStream, statSync } from 'node:fs'
import { pipeline, Transform } from 'node:stream'
import type { Command } from 'commander'
import { requestRestore, type Upload } from '../admin-api.ts'
import { CommandError } from '../errors.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { progress } from '../progress.ts'
import { type InitialMembers, initialMembersOptions } from './clusters.ts'

interface RestoreOptions extends InitialMembers {
  readonly bumpRevision?: string
  readonly markCompacted?: boolean
  readonly skipHashCheck?: boolean
}

export function register(program: Command): void {
  example(
    defineRestore(program.command('restore')),
    'quorate --cluster-name again restore backup.db',
    'quorate --cluster-name again restore default/20260101T030000Z-r5-i6-ac7d.db',
  )
}

/** `quorate snapshot restore` is the same. */
export function defineRestore(command: Command): Command {
  return initialMembersOptions(command)
    .description(
      prose(`Make a new cluster that begins with a backup: a file on this machine, or one of those that quorate
backup --list names. What is there already is never replaced: say by --cluster-name how the new one
is called.`),
    )
    .argument('<backup>')
    .option('--bump-revision <n>', 'begin so many revisions later; takes --mark-compacted')
    .option('--mark-compacted', 'with all before compacted, so that watchers read anew')
    .option('--skip-hash-check', 'the file has no sum: it was copied from a data directory')
    .action(async (backup: string, options: RestoreOptions) => {
      const { members, regions, bumpRevision, markCompacted, skipHashCheck } = options
      const upload = uploadOf(backup)
      const query = new URLSearchParams({
        ...(upload === undefined && { from: backup }),
        ...(members && { members: members.join() }),
        ...(regions && { regions: regions.join() }),
        ...(bumpRevision && { 'bump-revision': bumpRevision }),
        ...(markCompacted && { 'mark-compacted': 'true' }),
        ...(skipHashCheck && { 'skip-hash-check': 'true' }),
      })
      const response = await requestRestore(command, query, upload)
      const { cluster, revision } = response as Readonly<Record<string, string>>
      show(command, {
        simple: () => `Cluster ${cluster} begins at revision ${revision}\n`,
        json: () => response,
      })
    })
}

/** Undefined: there is no such file. */
export function uploadOf(path: string): Upload | undefined {
  const found = statSync(path, { throwIfNoEntry: false })
  if (found === undefined) {
    // The keys of backups begin with their cluster's name.
    if (/^[a-z0-9-]+\/[^/]+\.db$/.test(path)) return undefined
    throw new CommandError(`${path}: there is no such file`)
  }
  let sent = 0
  const stream = new Transform({
    transform(chunk: Buffer, _, done) {
      sent += chunk.length
      progress(sent, found.size)
      done(null, chunk)
    },
  })
  pipeline(createReadStream(path), stream, () => {})
  return { length: found.size, stream }
}
