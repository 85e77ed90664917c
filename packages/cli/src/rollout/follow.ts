/** Follows a rollout to its end. The exit code is 0 only once the expected result has settled. */
import { type Client, QuorateError, SettleError } from '@quorate/client'
import { sleep } from '@quorate/client/internal'
import type { Rollout } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { CommandError, EXIT } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { toGoJson } from '../output/json.ts'
import { shellWord, suggest } from '../output/shell.ts'
import { write } from '../output/show.ts'
import { warn } from '../output/terminal.ts'
import { hasReason } from '../reason.ts'
import { settleWithProgress } from '../settle.ts'
import { formatFigures, formatState, toJson } from './describe.ts'
import { findRollout, getRollout, isSame, type RolloutId } from './state.ts'

/** Polls slow down from the first interval to the second, because a rollout can take a day. */
const [MIN_POLL_MS, MAX_POLL_MS] = [500, 15_000]
/** How long polls may fail in a row before the command gives up, in milliseconds. */
const MAX_OUTAGE_MS = 600_000

/** The errors that no retry cures. */
const FINAL_CODES = ['PERMISSION_DENIED', 'UNAUTHENTICATED', 'INVALID_ARGUMENT', 'UNIMPLEMENTED']

function isJsonOutput(command: Command): boolean {
  return command.opts().json === true || globalsOf(command).writeOut.startsWith('json')
}

/** Prints a line of JSON, if the user has asked for JSON. */
export function printJson(command: Command, value: object): void {
  if (isJsonOutput(command)) write(`${toGoJson(value)}\n`)
}

export function howToContinue(prefix: string): string {
  const word = shellWord(prefix)
  return `To follow it, run: ${suggest(`config rollout ${word} --follow`)}\nTo abort it, run:  ${suggest(`config abort ${word}`)}`
}

/** `signal` only stops the following. */
export async function follow(
  command: Command,
  client: Client,
  prefix: string,
  id: RolloutId,
  signal: AbortSignal,
): Promise<void> {
  // A closed stdout ends the process with the current code.
  process.exitCode = EXIT.rolloutUnknown
  let shown = ''
  for await (const rollout of poll(client, prefix, id, signal)) {
    if (rollout.state !== 'RUNNING') {
      await confirmEnd(command, client, rollout, { signal })
      process.exitCode = rollout.state === 'PROMOTED' ? EXIT.success : EXIT.rolloutAborted
      return
    }
    if (formatState(rollout) === shown) continue
    shown = formatState(rollout)
    if (isJsonOutput(command)) printJson(command, toJson(rollout))
    else warn(shown)
  }
  warn(`Stopped following. The cluster continues the rollout.\n${howToContinue(prefix)}\n`)
}

async function* poll(client: Client, prefix: string, first: RolloutId, signal: AbortSignal) {
  const startedAt = performance.now()
  let id = first
  let failingSince: number | undefined
  while (!signal.aborted) {
    try {
      // This poll leaves Raft asleep, but may be out of date. Anything but "running" is confirmed.
      const { rollout: polled } = await getRollout(client, prefix, true, signal)
      const isRunning = isSame(id, polled) && polled.state === 'RUNNING'
      const rollout = isRunning ? polled : await findRollout(client, prefix, id)
      if (failingSince !== undefined) warn('The cluster responds again.\n')
      failingSince = undefined
      id = rollout
      yield rollout
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error
      if (signal.aborted) return
      const isFinal = FINAL_CODES.includes(error.code) && !hasReason(error, 'authOldRevision')
      if (isFinal || performance.now() - (failingSince ?? Infinity) > MAX_OUTAGE_MS) {
        const message = `cannot follow the rollout, which may still be running: ${error.message}`
        throw new CommandError(message, EXIT.rolloutUnknown, howToContinue(prefix))
      }
      if (failingSince === undefined) warn(`Cannot get the progress: ${error.message}. Retrying.\n`)
      failingSince ??= performance.now()
    }
    const elapsed = performance.now() - startedAt
    await sleep(Math.min(MAX_POLL_MS, MIN_POLL_MS + elapsed / 30), signal)
  }
}

/** Prints a result, and settles it. Throws if that fails. */
export async function confirmEnd(
  command: Command,
  client: Client,
  result: Rollout,
  { signal, revision = result.revision }: { signal?: AbortSignal; revision?: bigint } = {},
): Promise<void> {
  warn(formatState(result) + formatFigures(result))
  let settled = false
  try {
    await settleEnd(client, revision, signal)
    settled = true
  } finally {
    printJson(command, { ...toJson(result), settled })
  }
  warn(
    `Confirmed: the ${result.state === 'PROMOTED' ? 'promotion' : 'abort'} is in effect everywhere.\n`,
  )
}

export async function settleEnd(client: Client, revision: bigint, signal?: AbortSignal) {
  await settleWithProgress(client, revision, signal).catch((error) => {
    if (!(error instanceof SettleError)) throw error
    const advice = `Some readers may not have the result yet. To wait again, run "${suggest(`settle ${revision}`)}".`
    throw new CommandError(error.message, EXIT.notSettled, advice)
  })
}
