/** `config rollout`, `config abort` and `config promote`. */
import type { Rollout } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { checkPrefix } from '../config/stored.ts'
import { connect } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { shellWord, suggest } from '../output/shell.ts'
import { show } from '../output/show.ts'
import { warn } from '../output/terminal.ts'
import { interruptSignal } from '../signals.ts'
import {
  formatFigures,
  formatRejections,
  formatState,
  formatTime,
  nameOf,
  toJson,
} from './describe.ts'
import { confirmEnd, follow, printJson, settleEnd } from './follow.ts'
import { endRollout, explainUnsupported, getRollout, ifRunning } from './state.ts'

async function open(prefix: string, command: Command) {
  checkPrefix(prefix)
  const client = await connect(command)
  return { client, ...(await getRollout(client, prefix).catch(explainUnsupported)) }
}

function noRollout(prefix: string): string {
  return `There has been no rollout under "${prefix}".`
}

export async function showRollout(
  prefix: string,
  options: { readonly follow?: boolean; readonly json?: boolean },
  command: Command,
): Promise<void> {
  const { client, rollout, rejections } = await open(prefix, command)
  const rejected = formatRejections(prefix, { rejections })
  if (options.follow) {
    if (!rollout) throw new CommandError(noRollout(prefix))
    warn(`${rejected}Following ${nameOf(rollout)}.\n`)
    return follow(command, client, prefix, rollout, interruptSignal())
  }
  const json = { rollout: rollout ? toJson(rollout) : null, rejections }
  if (options.json) return printJson(command, json)
  const text = rollout ? formatRollout(rollout) : `${noRollout(prefix)}\n`
  const silence = 'No app has reported an invalid stored value. Not every app may have read them.\n'
  show(command, { simple: () => text + (rejected || silence), json: () => json })
}

function formatRollout(rollout: Rollout): string {
  const { started_at, stages, deadline } = rollout
  const plan = ` Its stages are ${stages.join('%, ')}%, and its deadline is ${formatTime(deadline)}.`
  const title = `${nameOf(rollout).replace('t', 'T')} started at ${formatTime(started_at)}.`
  return `${title}${ifRunning(rollout) ? plan : ''}\n${formatState(rollout)}${formatFigures(rollout)}`
}

export async function abort(prefix: string, { message }: { message?: string }, command: Command) {
  const { client, header, rollout } = await open(prefix, command)
  const running = ifRunning(rollout)
  if (running) warn(`Aborting ${nameOf(running)}.\n`)
  else
    warn(rollout ? `None is running. The last was ${nameOf(rollout)}.\n` : `${noRollout(prefix)}\n`)
  const result = running
    ? await endRollout(client, prefix, running, { promote: false, message })
    : rollout
  // Settle in any case, because readers may still have the trial values.
  const revision = (running ? result : header)?.revision ?? 0n
  if (!result) return settleEnd(client, revision)
  await confirmEnd(command, client, result, { revision })
  if (result.state === 'PROMOTED')
    throw new CommandError(
      'Nothing was aborted, because the rollout had already been promoted.',
      EXIT.alreadyPromoted,
      `To undo it and all later changes, run: ${suggest(`config rollback ${shellWord(prefix)} --to ${result.revision - 1n}`)}`,
    )
}

export async function promote(prefix: string, { message }: { message?: string }, command: Command) {
  const { client, rollout } = await open(prefix, command)
  if (!rollout) throw new CommandError(noRollout(prefix))
  const running = ifRunning(rollout)
  warn(`${running ? 'Promoting' : 'None is running. The last was'} ${nameOf(rollout)}.\n`)
  const result = running
    ? await endRollout(client, prefix, running, { promote: true, message })
    : rollout
  await confirmEnd(command, client, result)
  if (result.state === 'ABORTED')
    throw new CommandError(
      'Nothing was promoted, because the rollout had already been aborted.',
      EXIT.rolloutAborted,
    )
}
