/** Prints the changes that a `config` command plans or has made. */
import type { Client } from '@quorate/client'
import type { Command } from 'commander'
import { formatEdit } from '../output/changes.ts'
import { show } from '../output/show.ts'
import { paintFor, warn } from '../output/terminal.ts'
import { settleIfRequested } from '../settle.ts'
import { type Patch, parseValue, type StoredConfig } from './stored.ts'

type Before = Pick<StoredConfig, 'prefix' | 'fields'>

export async function reportSaved(
  command: Command,
  client: Client,
  before: Before,
  changes: Patch,
  revision: bigint,
): Promise<void> {
  showChanges(command, before, changes, { revision })
  warn(changes.size > 0 ? `Saved as revision ${revision}.\n` : 'Nothing to change.\n')
  // Settle even if nothing has changed, because an earlier attempt may have failed to settle.
  await settleIfRequested(client, command.opts(), { header: { revision } })
}

export function showChanges(command: Command, before: Before, changes: Patch, more = {}): void {
  const rows = [...changes].map(([name, value]) => ({ name, value: parseValue(value) }))
  show(command, {
    simple: () => ({ styled: formatChanges(before, changes, process.stdout) }),
    json: () => ({ ...more, changes: rows }),
  })
}

export function previewChanges(before: Before, changes: Patch): void {
  process.stderr.write(formatChanges(before, changes, process.stderr))
}

function formatChanges({ prefix, fields }: Before, changes: Patch, to: NodeJS.WriteStream) {
  return [...changes]
    .map(([name, value]) => formatEdit(prefix + name, fields.get(name)?.value, value, paintFor(to)))
    .join('')
}
