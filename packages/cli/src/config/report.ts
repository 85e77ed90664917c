/** Prints the changes that a `config` command plans or has made. */
import { type Client, QuorateError } from '@quorate/client'
import type { GetRolloutResponse } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { formatEdit } from '../output/changes.ts'
import { show } from '../output/show.ts'
import { paintFor, warn } from '../output/terminal.ts'
import { formatNotes, nameOf } from '../rollout/describe.ts'
import { printJson } from '../rollout/follow.ts'
import { readStatus } from '../rollout/state.ts'
import { settleIfRequested } from '../settle.ts'
import { type Patch, parseValue, type StoredConfig } from './stored.ts'

type Before = Pick<StoredConfig, 'prefix' | 'fields'>

/** `before.revision` is the last one that the command saw before it wrote. */
export async function reportSaved(
  command: Command,
  client: Client,
  before: Before & Pick<StoredConfig, 'revision'>,
  changes: Patch,
  revision: bigint,
): Promise<void> {
  const { prefix } = before
  const { rollout: isRollout, settle, detach } = command.opts()
  if (isRollout) printJson(command, { state: 'unchanged' })
  else showChanges(command, before, changes, { revision })
  warn(changes.size > 0 ? `Saved as revision ${revision}.\n` : 'Nothing to change.\n')
  try {
    // Settle even if nothing has changed, because an earlier attempt may have failed to settle.
    const options = { settle: settle || (isRollout && !detach) }
    await settleIfRequested(client, options, { header: { revision } })
  } finally {
    // This comes last, so that it cannot delay a kill switch.
    const { rollout } = await mentionRollout(client, prefix)
    if (
      rollout?.state === 'ABORTED' &&
      rollout.revision > before.revision &&
      rollout.revision <= revision
    )
      warn(`Ended ${nameOf(rollout)}.\n`)
  }
}

/** Prints a running rollout and the values that apps have rejected. It does not fail a command. */
export async function mentionRollout(client: Client, prefix: string): Promise<GetRolloutResponse> {
  const status = await readStatus(client, prefix).catch((error) => {
    if (!(error instanceof QuorateError)) throw error
    // A user who may only write cannot know.
    if (error.code !== 'PERMISSION_DENIED') warn(`Cannot check for a rollout: ${error.message}\n`)
    return { rejections: [] }
  })
  warn(formatNotes(prefix, status))
  return status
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
