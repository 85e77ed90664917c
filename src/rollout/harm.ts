/** Looks for the ways in which the trial is worse than the control, and describes them. */
import { trialShare } from './sampling.ts'
import { compare, mean, shortfall, withoutWorst } from './statistics.ts'
import { millisecondsOf, type Outcomes, quieterBy, slownessOf, type Traffic } from './tally.ts'
import type { Plan, Setting, Signal } from './types.ts'
import type { Samples } from './users.ts'

/** The evidence that makes a difference clear. Chance rarely reaches it, however often we look. */
const CLEAR = 9
/** The evidence that holds a stage: for any difference that matters, and for a large one. */
const [SUSPECT, SUSPECT_IF_LARGE] = [3, 0.5]
/** The evidence that aborts if a very large difference has lasted. */
const LASTING = 1
/** Durations are compared with this much added, so that a few milliseconds make no difference. */
const LATENCY_FLOOR_MS = 100
/** With fewer users in the trial, the test's approximation is too rough for a clear result. */
const MIN_CLEAR_USERS = 4
/** After this many requests per user, more of them would not change a difference. */
const LASTING_REQUESTS = 30
/** How long a request may be in flight: the client's default `failAfter`, and its report. */
const IN_FLIGHT_MS = 12_000

export interface Finding {
  /** `harm` aborts. `loss` is clear too, but may have other causes. `doubt` may be chance. */
  readonly kind: 'harm' | 'loss' | 'doubt'
  /** A sentence without its period. */
  readonly text: string
}

interface Rule {
  readonly signal: Signal
  /** The smallest difference that matters, and one that is large. */
  readonly effects: readonly [number, number]
  describe(trial: number, control: number): string
}

/** The requests that a rule is applied to. */
interface Scope {
  readonly plan: Plan
  readonly subject: string
  readonly requests: Samples
}

const share = (what: string) => (trial: number, control: number) =>
  `${percent(trial)} ${what} in the trial, against ${percent(control)} in the control group`

const RULES: Readonly<
  Record<Exclude<keyof Outcomes, 'requests' | 'slowness'> | 'unfinished', Rule>
> = {
  errors: { signal: 'errors', effects: [0.001, 0.02], describe: share('failed') },
  clientErrors: { signal: '4xx', effects: [0.02, 0.15], describe: share('got a 4xx status') },
  redirects: { signal: 'redirects', effects: [0.02, 0.15], describe: share('were redirected') },
  unfinished: { signal: 'traffic', effects: [0.01, 0.2], describe: share('did not finish') },
}

/** Twice the control's mean duration matters, and four times is large. */
function latencyRule({ control }: Samples): Rule {
  const usual = mean(withoutWorst(control)) + slownessOf(LATENCY_FLOOR_MS)
  return {
    signal: 'latency',
    effects: [usual, 3 * usual],
    describe: (trial, others) =>
      `the mean duration was ${millisecondsOf(trial)} ms in the trial, against ${millisecondsOf(others)} ms in the control group`,
  }
}

/** Judges the requests that read a field, or any changed field. */
export function judgeOutcomes(plan: Plan, outcomes: Outcomes, field?: string): Finding[] {
  const subject = `Of the requests that read ${field === undefined ? 'the change' : quote(field)}`
  // A repaired request may now get a 404 or a redirect, which is no worse than its error was.
  const repaired = Math.max(0, -compare(outcomes.errors).excess)
  const scope = { plan, subject, requests: outcomes.requests }
  return [
    judge(scope, RULES.errors, outcomes.errors),
    judge(scope, RULES.clientErrors, outcomes.clientErrors, repaired),
    judge(scope, RULES.redirects, outcomes.redirects, repaired),
    judge(scope, latencyRule(outcomes.slowness), outcomes.slowness),
  ].filter((finding) => finding !== undefined)
}

/** Looks for requests that were killed, before or after their start was reported. */
export function judgeTraffic(
  plan: Plan,
  { stage, trialOneIn, controlOneIn }: Setting,
  { requests, unfinished, quietness }: Traffic,
  spanMs: number,
): Finding[] {
  if (plan.ignore.includes('traffic')) return []
  const findings: Finding[] = []
  const killed = judge({ plan, subject: 'Of all requests', requests }, RULES.unfinished, unfinished)
  const mayBeInFlight = compare(unfinished).excess * spanMs < IN_FLIGHT_MS
  if (killed) findings.push(mayBeInFlight ? { ...killed, kind: 'doubt' } : killed)
  const lost = (evidence: number, text: string) => {
    if (evidence >= SUSPECT) findings.push({ kind: evidence >= CLEAR ? 'loss' : 'doubt', text })
  }
  const { trial, control } = unfinished
  const inTrial = trialShare(plan, stage)
  const odds = inTrial / trialOneIn / ((1 - inTrial) / controlOneIn)
  const expected = odds * control.users
  if (trial.users < 0.9 * expected)
    lost(
      shortfall(trial.users, trial.users + control.users, odds / (1 + odds)),
      `The trial has ${count(trial.users, 'user')} instead of about ${Math.round(expected)}, so its requests may be getting killed`,
    )
  const { excess, evidence } = compare(quietness)
  if (excess > quieterBy(1.2))
    lost(
      evidence,
      'Users in the trial report fewer requests than the others, so some may be getting killed',
    )
  return findings
}

function judge(
  { plan, subject, requests }: Scope,
  { signal, effects, describe }: Rule,
  samples: Samples,
  allowance = 0,
): Finding | undefined {
  if (plan.ignore.includes(signal)) return undefined
  const { excess, evidence } = compare(samples)
  const [matters, large] = effects
  // Each field is another opportunity for chance, so the thresholds rise with their number.
  const correction = Math.log(Math.max(1, plan.fields.length))
  const needed = excess - allowance >= large ? SUSPECT_IF_LARGE : SUSPECT + correction
  if (excess - allowance < matters || evidence < needed) return undefined
  const { trial, control } = samples
  const isClear = evidence >= CLEAR + correction && trial.users >= MIN_CLEAR_USERS
  // A few busy users can never make a difference clear, and waiting would only harm them more.
  const isLasting =
    evidence >= LASTING &&
    excess - allowance >= 2 * large &&
    mean(withoutWorst(requests.trial)) >= LASTING_REQUESTS
  return {
    kind: isClear || isLasting ? 'harm' : 'doubt',
    text: `${subject}, ${describe(mean(trial), mean(control))} (${trial.users} and ${control.users} users)`,
  }
}

export function percent(fraction: number): string {
  return `${Number((100 * fraction).toPrecision(fraction < 0.995 ? 2 : 3))}%`
}

export function count(n: number, noun: string): string {
  return `${n} ${noun}${n === 1 ? '' : 's'}`
}

export function quote(field: string): string {
  return `\`${field.length > 60 ? `${field.slice(0, 59).toWellFormed()}…` : field}\``
}
