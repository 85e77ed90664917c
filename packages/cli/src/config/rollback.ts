/** `config rollback`. Unlike `quorate rollback`, it validates, and leaves nested keys alone. */
import { MAX_CHANGED_FIELDS } from '@quorate/client/internal'
import type { Command } from 'commander'
import { connect } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { formatSkipped } from '../output/changes.ts'
import { shellWord } from '../output/shell.ts'
import { warn } from '../output/terminal.ts'
import { confirm } from '../prompt.ts'
import { usageError } from '../ranges.ts'
import { checkStoredFields, isRead, requireSchema, withLocal } from './checks.ts'
import { previewChanges, reportSaved, showChanges } from './report.ts'
import { rejectInvalid } from './schemas.ts'
import { changesOf, commit, isDeclared, readConfig } from './stored.ts'

interface Options {
  readonly to: bigint
  readonly verify: boolean
  readonly dryRun?: boolean
  readonly yes?: boolean
  readonly message?: string
}

export async function rollback(prefix: string, options: Options, command: Command): Promise<void> {
  const { to, message = `Roll back to revision ${to}` } = options
  if (to < 1n) throw usageError('--to must be at least 1')
  const client = await connect(command)
  const past = await withLocal(await readConfig(client, prefix, to))
  requireSchema(past)
  const now = await readConfig(client, prefix)
  // The deployed app may have a field that this checkout lacks.
  const names = [...past.fields.keys(), ...now.fields.keys()].filter(
    (name) => isRead(past, name) || isDeclared(past.schema, name),
  )
  const changes = changesOf(now, new Map(names.map((name) => [name, past.fields.get(name)?.value])))
  // A value that was meant to expire must not come back for good.
  const skipped = [...changes.keys()].filter((name) => past.fields.get(name)?.lease)
  for (const name of skipped) changes.delete(name)
  warn(formatSkipped(skipped.map((name) => prefix + name)))
  if (options.verify) rejectInvalid(checkStoredFields(past, [...changes.keys()]))
  if (changes.size > MAX_CHANGED_FIELDS)
    throw new CommandError(
      `Nothing was written, because more than ${MAX_CHANGED_FIELDS} fields have changed.`,
      EXIT.error,
      `To restore all keys, including nested ones, use "quorate rollback ${shellWord(prefix)} --prefix".`,
    )
  if (options.dryRun) return showChanges(command, now, changes)
  const mustAsk = changes.size > 0 && !options.yes && process.stdin.isTTY && process.stderr.isTTY
  if (mustAsk) {
    previewChanges(now, changes)
    if (!(await confirm(`Restore revision ${to}?`)))
      throw new CommandError('Canceled. Nothing was changed.')
  }
  const guard = mustAsk ? { stored: now.fields, revision: now.revision, scope: [] } : undefined
  const revision = await commit(client, prefix, changes, { guard, message })
  await reportSaved(command, client, now, changes, revision)
}
