/** Shows the result and the figures of a rollout. */
import type { Rollout, RolloutGroup } from '@quorate/client/rpc'
import { formatMessage, toRaw } from '../keys/raw.ts'
import { Badge } from '../parts/layout.tsx'
import { hrefOf } from '../router.ts'
import { shortKey } from './scope.ts'

/** Enough for the names and shortened values of all fields. */
const MAX_SUMMARY_BYTES = 4096

export const formatSummary = (summary: string) => formatMessage(summary, MAX_SUMMARY_BYTES)

/** Formats the cluster's reason, which has the names of fields in backticks. */
export const formatReason = (reason: string) =>
  formatMessage(reason)
    .split(/`([^`]+)`/)
    .map((part, i) => (i % 2 === 0 ? part : <code key={i}>{part}</code>))

interface ResultProps {
  readonly result: Rollout
  readonly compact: boolean
}

export function Result({ result, compact }: ResultProps) {
  const { summary, user, message, reason, percent, overridden } = result
  const [prefix, state] = [toRaw(result.prefix), result.state.toLowerCase()]
  return (
    <div class="key-change rollout-result">
      <div class="key-line">
        <Badge tone={state === 'promoted' ? 'good' : 'warning'}>
          {overridden ? `rollout ${state}` : state}
        </Badge>
        <a class="mono" href={hrefOf({ page: 'config', prefix, query: '' })}>
          {shortKey(prefix)} {formatSummary(summary)}
        </a>
      </div>
      <p>{formatReason(reason)}</p>
      {!compact && (
        <>
          <p class="hint">
            Started{user && ' by '}
            <bdi>{formatMessage(user)}</bdi>
            {message && overridden && ` (${formatMessage(message)})`}. It ended{' '}
            {percent === 0 ? 'before the first stage' : `at ${percent}% of users`}.
          </p>
          <Figures {...result} />
        </>
      )}
    </div>
  )
}

const share = (ppm: number) =>
  ppm > 0 && ppm < 1000 ? 'under 0.1%' : `${Number((ppm / 10_000).toFixed(1))}%`

const MEASURES: Readonly<Record<string, (group: RolloutGroup) => string>> = {
  'Failed requests': ({ error_ppm }) => share(error_ppm),
  'Rejected requests (4xx)': ({ client_error_ppm }) => share(client_error_ppm),
  Redirects: ({ redirect_ppm }) => share(redirect_ppm),
  'Mean response time': ({ latency_ms }) => `${latency_ms.toLocaleString('en')} ms`,
}

/** Compares both groups. A group without users has no rates, because 0% would look healthy. */
export function Figures({ trial, control }: Pick<Rollout, 'trial' | 'control'>) {
  if (!trial?.users && !control?.users) return null
  const row = (title: string, format: (group: RolloutGroup) => string, none = 'no data') => (
    <tr key={title}>
      <th scope="row">{title}</th>
      {[trial, control].map((group, i) => (
        <td key={i}>{group?.users ? format(group) : none}</td>
      ))}
    </tr>
  )
  return (
    <table class="figures">
      <thead>
        <tr>
          <th scope="col">Latest stage</th>
          <th scope="col">With the change</th>
          <th scope="col">Without it</th>
        </tr>
      </thead>
      <tbody>
        {row('Users sampled', ({ users }) => users.toLocaleString('en'), '0')}
        {Object.entries(MEASURES).map(([title, format]) => row(title, format))}
      </tbody>
    </table>
  )
}
