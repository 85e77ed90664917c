/** Decides what a rollout does next. See "The verdict" in docs/internals/rollouts.md. */
import { MAX_HELD_REQUESTS, MAX_ROLLOUT_HOLD_MS } from '../limits.ts'
import { count, type Finding, judgeOutcomes, judgeTraffic, percent } from './harm.ts'
import { afterMeasuring, afterSpike, settingFor } from './sampling.ts'
import { mean, upperBound } from './statistics.ts'
import type { Tally } from './tally.ts'
import { type Decision, type Plan, type Position, SIGNALS } from './types.ts'
import type { Samples } from './users.ts'

const DAY_MS = 86_400_000

export const DEFAULTS = {
  stages: [1, 10, 50],
  bakeMs: 300_000,
  minUsers: 15,
  durationMs: DAY_MS,
}

/** How long a step of stage 0 lasts, unless the bake time is shorter. */
const MEASURE_MS = 10_000
/** The control group counts as silent after this long, or half the bake time if that is longer. */
const SILENCE_MS = 60_000
/**
 * The requests that each group needs for a promotion, so that a loss of half of them would show.
 * With a low `minUsers`, its square is enough, so that a tiny app can finish.
 */
const MIN_REQUESTS = 150

/** Returns the next action. Without reports, a rollout never reaches a later stage. */
export function decide(plan: Plan, position: Position, tally: Tally, now: number): Decision {
  const { stage, stepStartedAt } = position
  const { rejection, firstAt = now } = tally
  const findings = stage === 0 ? [] : findingsOf(plan, position, tally)
  const rejected = rejection && `The app rejected the change: ${rejection.text}`
  if (rejected && rejection.isConfirmed) return { kind: 'abort', reason: rejected }
  const harm = findings.find(({ kind }) => kind === 'harm')
  if (harm) return { kind: 'abort', reason: `${harm.text}.` }

  const isFinal = stage >= plan.stages.length
  const loss = findings.find(({ kind }) => kind === 'loss')
  const { trial, control } = tally.requests
  const days = Math.max(1, (now - stepStartedAt) / DAY_MS)
  // Reports cost requests, so only a quiet app may stay in the last stage until the deadline.
  const mayWait = isFinal && !loss && trial + control + tally.anonymous < MAX_HELD_REQUESTS * days
  const heldUntil = mayWait ? Infinity : stepStartedAt + plan.bakeMs + MAX_ROLLOUT_HOLD_MS
  const wait = (reason: string, until = Infinity): Decision => {
    if (now >= plan.deadline) return { kind: 'abort', reason: `The deadline has passed. ${reason}` }
    if (now >= heldUntil) return { kind: 'abort', reason: `The stage has timed out. ${reason}` }
    return { kind: 'wait', until: Math.min(until, heldUntil, plan.deadline), reason }
  }
  // A new step resets the counts, so none may start while there is a finding.
  const doubt = loss ?? findings[0]
  if (rejected) return wait(rejected)
  if (doubt)
    return wait(`${doubt.text}. ${loss ? 'This blocks the rollout.' : 'It may be chance.'}`)

  const isOver = now >= plan.deadline
  if (stage === 0) {
    const measuredAt = stepStartedAt + Math.min(plan.bakeMs, MEASURE_MS)
    if (now < measuredAt || isOver) return wait('Measuring the traffic.', measuredAt)
    const setting = afterMeasuring(plan, position, tally, now)
    return setting ? { kind: 'step', setting } : wait(silence(tally))
  }
  if (tally.firstAt === undefined) return wait(silence(tally))
  const lowered = afterSpike(plan, position, tally, now)
  if (lowered && !isOver) return { kind: 'step', setting: lowered }

  const bakedAt = firstAt + plan.bakeMs
  const missing = isFinal ? missingEvidence(plan, tally) : undefined
  if (now < bakedAt || isOver)
    return wait(missing ?? `Waiting for the bake time to pass.${untried(plan, tally)}`, bakedAt)
  const obstacle = missing ?? missingControl(plan, tally, now)
  if (obstacle) return wait(obstacle)
  if (isFinal) return { kind: 'promote', reason: promotion(plan, tally) }
  return { kind: 'step', setting: settingFor(stage + 1, plan, position, tally, now) }
}

function findingsOf(plan: Plan, position: Position, tally: Tally): Finding[] {
  const { routes } = tally
  return [
    ...routes.flatMap(({ name, outcomes }) =>
      judgeOutcomes(plan, `Of the requests to \`${name}\``, outcomes, routes.length),
    ),
    ...judgeOutcomes(plan, 'Of the compared requests', tally.outcomes),
    ...(tally.untriedFields ? judgeOutcomes(plan, 'Of all requests', tally.allOutcomes) : []),
    ...judgeTraffic(plan, position, tally.traffic, tally.spanMs),
  ]
}

/** Explains why no request counts. */
function silence({ denied, anonymous }: Tally): string {
  if (denied > 0)
    return "Reports are denied. That is expected for a preview. Otherwise, grant the app's user write permission on `.rollout/report` under the prefix."
  if (anonymous > 0)
    return `${count(anonymous, 'request')} had no user ID. Pass one to config.run or to the middleware.`
  return 'Waiting for requests. The app must serve them with config.run or the middleware.'
}

/** Returns what keeps any stage from passing, even if it shows no harm. */
function missingControl(plan: Plan, tally: Tally, now: number): string | undefined {
  if (tally.traffic.requests.control.users < 2)
    return `Waiting for requests from 2 users outside the trial.${uncounted(tally)}`
  if (now - tally.controlAt > Math.max(SILENCE_MS, plan.bakeMs / 2))
    return 'Requests are no longer being reported. Waiting for the next one.'
  return undefined
}

/** Returns what a promotion still needs. */
function missingEvidence(plan: Plan, tally: Tally): string | undefined {
  const groups = [
    ['trial', 'in the trial'],
    ['control', 'outside the trial'],
  ] as const
  const { errors } = tally.outcomes
  for (const [group, where] of groups) {
    const users = plan.minUsers - errors[group].users
    if (users > 0)
      return `Waiting for ${count(users, 'more user')} ${where}.${untried(plan, tally)}${uncounted(tally)}`
  }
  if (!plan.ignore.includes('errors') && Math.min(mean(errors.trial), mean(errors.control)) > 0.5)
    return 'Most requests fail in both groups, which could hide any harm.'
  for (const [group, where] of plan.ignore.includes('traffic') ? [] : groups) {
    const requests = Math.min(MIN_REQUESTS, plan.minUsers ** 2) - tally.requests[group]
    if (requests > 0) return `Waiting for ${count(requests, 'more request')} ${where}.`
  }
  return undefined
}

function uncounted(tally: Tally): string {
  return tally.denied + tally.anonymous > 0 ? ` ${silence(tally)}` : ''
}

function untried({ fields }: Plan, { untriedFields }: Tally): string {
  const field = fields.find((_, i) => untriedFields & (1 << i))
  if (field === undefined) return ''
  return ` Some requests could not try \`${field}\`, and are no evidence. Their app lacks the field, AsyncLocalStorage or a current client.`
}

/** States what was compared, and how much harm so few users could have hidden. */
function promotion(plan: Plan, tally: Tally): string {
  const { errors, clientErrors, redirects } = tally.outcomes
  const signals = SIGNALS.filter((signal) => !plan.ignore.includes(signal))
  // A comparison leaves out one user of each group, so it needs two.
  const routes = tally.routes.filter(
    ({ outcomes: { requests } }) => Math.min(requests.trial.users, requests.control.users) > 1,
  )
  const bound = ({ trial, control }: Samples) =>
    upperBound(trial) - Math.min(mean(trial), mean(control))
  const repaired = Math.max(0, mean(errors.control) - mean(errors.trial))
  const missed = Math.max(
    bound(errors),
    signals.includes('4xx') ? bound(clientErrors) - repaired : 0,
    signals.includes('redirects') ? bound(redirects) - repaired : 0,
  )
  return [
    `Compared ${errors.trial.users} users in the trial with ${errors.control.users} outside it`,
    routes.length > 0 ? `, overall and on ${count(routes.length, 'route')}` : '',
    ` (${signals.join(', ') || 'no signals'}).`,
    ` Harm to ${percent(missed)} of users, or to a rare route, could be missed.`,
    tally.anonymous > 0 ? ' Requests without a user ID did not try it.' : '',
    untried(plan, tally),
  ].join('')
}
