/** Puts rollouts and rejected values into words. All of their text comes from the cluster. */
import type { GetRolloutResponse, Rollout, RolloutGroup } from '@quorate/client/rpc'
import { shellWord, suggest } from '../output/shell.ts'
import { printable } from '../output/terminal.ts'

/** Returns a phrase such as `the rollout of sale=true by ann ("Try it")`. */
export function nameOf({ summary, user, message }: Rollout): string {
  const changes = summary || 'fields that you may not read'
  return printable(
    `the rollout of ${changes}${user && ` by ${user}`}${message && ` ("${message}")`}`,
  )
}

/** Returns a line with the state and its reason. */
export function formatState({ state, percent, reason, revision }: Rollout): string {
  const title = {
    RUNNING: percent > 0 ? `Running at ${percent}%.` : 'Starting.',
    PROMOTED: `Promoted as revision ${revision}.`,
    ABORTED: percent > 0 ? `Aborted at ${percent}%.` : 'Aborted before any user had it.',
  }[state]
  return `${printable(`${title} ${reason.replace(/^(Promoted|Aborted) by/, 'By')}`.trim())}\n`
}

/** Returns a line for each group, or nothing if neither has a user. */
export function formatFigures({ trial, control }: Rollout, indent = '  '): string {
  if (!trial || !control || trial.users + control.users === 0) return ''
  return `${indent}With the change: ${describeGroup(trial)}\n${indent}Without it:      ${describeGroup(control)}\n`
}

function describeGroup(group: RolloutGroup): string {
  if (group.users === 0) return 'no users'
  const share = (ppm: number) => `${Number((ppm / 10_000).toPrecision(3))}%`
  return [
    group.users === 1 ? '1 user' : `${group.users} users`,
    `${share(group.error_ppm)} errors`,
    `${share(group.client_error_ppm)} 4xx`,
    `${share(group.redirect_ppm)} redirects`,
    `${group.latency_ms} ms on average`,
  ].join(', ')
}

export function formatRejections(prefix: string, { rejections }: GetRolloutResponse): string {
  return rejections
    .map(
      ({ field, reason }) => `${printable(`An app has rejected ${prefix}${field}: ${reason}`)}\n`,
    )
    .join('')
}

/** Returns what the stored values do not show: a running rollout, and rejected values. */
export function formatNotes(prefix: string, status: GetRolloutResponse): string {
  const { rollout } = status
  const running =
    rollout?.state === 'RUNNING'
      ? `Note: ${nameOf(rollout)} is running, at ${rollout.percent}%. See: ${suggest(`config rollout ${shellWord(prefix)}`)}\n`
      : ''
  return running + formatRejections(prefix, status)
}

export function toJson(rollout: Rollout): object {
  const { state, changes, started_at, deadline, revision, prefix, hashes, overridden, ...rest } =
    rollout
  return {
    state: state.toLowerCase(),
    ...rest,
    fields: changes.map(({ field }) => field),
    started_at: formatTime(started_at),
    deadline: formatTime(deadline),
    revision: revision || undefined,
  }
}

export function formatTime(ms: bigint): string {
  return new Date(Number(ms)).toJSON()?.replace(/\.\d+/, '') ?? 'an unknown time'
}
