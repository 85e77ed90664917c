/**
 * Looks for the ways in which the trial group does worse than the control group. Each comparison
 * asks whether the difference is big enough to matter, and how strong the evidence is that it is
 * not chance. "The verdict" in docs/internals/rollouts.md has an example.
 */
import { trialShare } from './sampling.ts'
import { compare, mean, shortfall, withoutWorst } from './statistics.ts'
import { millisecondsOf, type Outcomes, quieterBy, slownessOf, type Traffic } from './tally.ts'
import type { Plan, Setting, Signal } from './types.ts'
import type { Samples } from './users.ts'

/**
 * Evidence of this strength aborts a rollout. It is 4.2 standard deviations, far more than a single
 * test needs, because the member repeats the test as reports arrive.
 */
const CLEAR = 9
/** Evidence of this strength holds the stage, until more reports decide. */
const SUSPECT = 3
/** A large difference holds the stage on much weaker evidence, because missing it costs more. */
const SUSPECT_IF_LARGE = 0.5
/**
 * An app with a few busy users never reaches CLEAR, and a hold would keep harming them. So twice a
 * large difference aborts on this evidence, once the trial's users average this many requests.
 */
const LASTING = { evidence: 1, requests: 30 }
/** Durations are compared with this much added, so that a few milliseconds make no difference. */
const LATENCY_FLOOR_MS = 100
/** With fewer users in the trial, the test's approximation is too rough for a clear result. */
const MIN_CLEAR_USERS = 4
/** How long a request may be in flight: the client's default `failAfter`, and its report. */
const IN_FLIGHT_MS = 12_000

export interface Finding {
  /**
   * `harm` aborts the rollout. The others hold its stage: a `doubt` may be chance, and a `loss`
   * means that reports are clearly missing, although the change may not be the cause.
   */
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
  /** Added to the evidence that a finding needs. */
  readonly margin: number
}

const share = (what: string) => (trial: number, control: number) =>
  `${percent(trial)} ${what} in the trial, against ${percent(control)} in the control group`

const RULES: Readonly<
  Record<Exclude<keyof Outcomes, 'requests' | 'slowness'> | 'unfinished', Rule>
> = {
  errors: { signal: 'errors', effects: [0.001, 0.02], describe: share('failed') },
  // Some users always get these, such as those who are logged out, so groups vary more.
  clientErrors: { signal: '4xx', effects: [0.02, 0.4], describe: share('got a 4xx status') },
  redirects: { signal: 'redirects', effects: [0.02, 0.4], describe: share('were redirected') },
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

/** Judges how some requests ended. They are one of `sets` similar sets, such as the routes. */
export function judgeOutcomes(
  plan: Plan,
  subject: string,
  outcomes: Outcomes,
  sets = 1,
): Finding[] {
  // A repaired request may now get a 404 or a redirect, which is no worse than its error was.
  const repaired = Math.max(0, -compare(outcomes.errors).excess)
  // With ten routes, chance has ten tries, so a finding must be ten times less likely.
  const scope = { plan, subject, requests: outcomes.requests, margin: Math.log(sets) }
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
  const scope = { plan, subject: 'Of all requests', requests, margin: 0 }
  const killed = judge(scope, RULES.unfinished, unfinished)
  // Requests from the last seconds may still be running. Early in a step, they are a large share.
  const mayBeInFlight = compare(unfinished).excess * spanMs < IN_FLIGHT_MS
  if (killed) findings.push(mayBeInFlight ? { ...killed, kind: 'doubt' } : killed)
  const lost = (evidence: number, text: string) => {
    if (evidence >= SUSPECT) findings.push({ kind: evidence >= CLEAR ? 'loss' : 'doubt', text })
  }
  const { trial, control } = unfinished
  const inTrial = trialShare(plan, stage)
  // How many sampled users the trial should have for each one in the control group.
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

/** Applies one rule. The trial may be worse by `allowance` without that counting. */
function judge(
  { plan, subject, requests, margin }: Scope,
  { signal, effects, describe }: Rule,
  samples: Samples,
  allowance = 0,
): Finding | undefined {
  if (plan.ignore.includes(signal)) return undefined
  const { excess, evidence } = compare(samples)
  const [matters, large] = effects
  const needed = margin + (excess - allowance >= large ? SUSPECT_IF_LARGE : SUSPECT)
  if (excess - allowance < matters || evidence < needed) return undefined
  const { trial, control } = samples
  const isClear = evidence >= CLEAR + margin && trial.users >= MIN_CLEAR_USERS
  const isLasting =
    evidence >= LASTING.evidence &&
    excess - allowance >= 2 * large &&
    mean(withoutWorst(requests.trial)) >= LASTING.requests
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
