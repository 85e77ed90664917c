/** Compares the failure rates of a rollout's two groups. See docs/internals/rollouts.md. */
import type { StageOutcomes } from '@quorate/client/rpc'

/** Chance exceeds this in about one stage of 2,000, although the driver looks twice a second. */
const HARMFUL_AT = 8
/** Above this, a stage waits for more outcomes instead of passing. */
const DOUBTFUL_AT = 3

export const NO_OUTCOMES: StageOutcomes = {
  trial_successes: 0,
  trial_failures: 0,
  control_successes: 0,
  control_failures: 0,
}

/** Returns `unproven` if the outcomes are too few to tell. */
export function verdictOf(
  outcomes: StageOutcomes,
  minSuccesses: number,
): 'harmful' | 'unproven' | 'healthy' {
  const evidence = evidenceOfHarm(outcomes)
  if (evidence > HARMFUL_AT) return 'harmful'
  const isEnough = Math.min(outcomes.trial_successes, outcomes.control_successes) >= minSuccesses
  return isEnough && evidence <= DOUBTFUL_AT ? 'healthy' : 'unproven'
}

/** Returns the log-likelihood ratio of a higher failure rate in the trial against an equal one. */
function evidenceOfHarm(outcomes: StageOutcomes): number {
  const { trial_successes, trial_failures, control_successes, control_failures } = outcomes
  if (trial_failures * control_successes <= control_failures * trial_successes) return 0
  return (
    logLikelihood(trial_successes, trial_failures) +
    logLikelihood(control_successes, control_failures) -
    logLikelihood(trial_successes + control_successes, trial_failures + control_failures)
  )
}

function logLikelihood(successes: number, failures: number): number {
  const term = (count: number) => (count > 0 ? count * Math.log(count / (successes + failures)) : 0)
  return term(successes) + term(failures)
}

/** Describes both groups, as in `trial 3 of 4 failed (75.0%), control 1 of 200 failed (0.5%)`. */
export function describeOutcomes(outcomes: StageOutcomes): string {
  return (['trial', 'control'] as const)
    .map((group) => {
      const failures = outcomes[`${group}_failures`]
      const total = failures + outcomes[`${group}_successes`]
      if (total === 0) return `${group} no requests`
      return `${group} ${failures} of ${total} failed (${((100 * failures) / total).toFixed(1)}%)`
    })
    .join(', ')
}
