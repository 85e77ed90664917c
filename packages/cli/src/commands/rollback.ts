import type { RollbackResult } from '@quorate/client'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError } from '../errors.ts'
import { example } from '../help.ts'
import { messageOption } from '../message-option.ts'
import { changeRow, formatChange, formatSkipped } from '../output/changes.ts'
import { show } from '../output/show.ts'
import { paintFor } from '../output/terminal.ts'
import { isFolder, missingPrefix } from '../prefix-hint.ts'
import { confirm } from '../prompt.ts'
import { parseInteger, parseKeys, type RangeOptions, rangeOptions, usageError } from '../ranges.ts'
import { addSettleOption, type SettleOption, settleIfRequested } from '../settle.ts'

interface RollbackOptions extends RangeOptions, SettleOption {
  readonly to: bigint
  readonly dryRun?: boolean
  readonly yes?: boolean
  readonly message?: string
}

export function register(program: Command): void {
  const command = addSettleOption(rangeOptions(program.command('rollback').argument('<key>')))
    .description(
      `Restore a key or a range of keys to an earlier revision.

All keys change atomically, in one new revision. Keys that were created since then are deleted. Keys
that have a lease or had one then, such as locks and service registrations, are skipped.

etcd does not support this command.`,
    )
    .requiredOption('--to <revision>', 'revision to restore; see "quorate history"', parseInteger)
    .option('--dry-run', 'show the changes without making them')
    .option('-y, --yes', 'skip the preview and confirmation that a terminal shows')
    .addOption(messageOption())
    .action(async (key: string, options: RollbackOptions) => {
      const { to, dryRun = false, message } = options
      if (to < 1n) throw usageError('--to must be at least 1')
      const keys = parseKeys(key, options)
      const client = await connect(command)
      let ifUnchangedSince: bigint | undefined
      if (!dryRun && !options.yes && process.stdin.isTTY && process.stderr.isTTY) {
        const preview = await client.rollback(keys, to, { dryRun: true })
        const paint = paintFor(process.stderr)
        for (const change of preview.changes)
          process.stderr.write(formatChange(change, true, paint))
        if (preview.changed) process.stderr.write(formatSkipped(preview.skipped))
        if (preview.changed && !(await confirm(`Restore revision ${to}?`)))
          throw new CommandError('Canceled. Nothing was changed.')
        ifUnchangedSince = preview.revision
      }
      const result = await client.rollback(keys, to, { dryRun, message, ifUnchangedSince })
      const { revision, changed, changes, skipped } = result
      const isMiss = !changed && skipped.length === 0 && keys instanceof Uint8Array
      if (isMiss && ((await isFolder(client, key)) || (await isFolder(client, key, to))))
        throw missingPrefix(key)
      if (isMiss && (await client.history(key, { limit: 1 })).revisions.length === 0)
        throw new CommandError(`nothing matched, because the key ${key} has no history`)
      show(command, {
        simple: () => ({ styled: describe(result, to, dryRun) }),
        json: () => ({
          revision,
          changed,
          ...(dryRun && { changes: changes.map(changeRow) }),
          skipped: skipped.map((key) => Buffer.from(key)),
        }),
      })
      if (!dryRun) await settleIfRequested(client, options, { header: { revision } })
    })
  example(
    command,
    'quorate rollback flags/dark --to 17',
    'quorate rollback flags/ --prefix --to 17 --dry-run',
    'quorate rollback flags/ --prefix --to 17 -m "broke the checkout"',
  )
}

function describe(
  { revision, changed, changes, skipped }: RollbackResult,
  to: bigint,
  dryRun: boolean,
): string {
  const paint = paintFor(process.stdout)
  const lines = changes.map((change) => formatChange(change, true, paint))
  const keys = lines.join('') + formatSkipped(skipped)
  const others = skipped.length > 0 ? 'All other keys' : 'The keys'
  if (!changed) return `${keys}${others} already match revision ${to}. Nothing to change.\n`
  if (dryRun) return `${keys}Dry run: nothing was changed.\n`
  return `${keys}Restored revision ${to} as revision ${revision}.\n`
}
