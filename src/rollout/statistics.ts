/**
 * The likelihood-ratio test of the verdict. _Evidence_ is the natural logarithm of how much better
 * a real difference explains the counts than chance does. It is half of the G statistic.
 */
import type { Sample, Samples } from './users.ts'

export interface Comparison {
  /** The trial's mean minus the control's. */
  readonly excess: number
  /** It is 0 unless the trial is worse. */
  readonly evidence: number
}

export function mean({ users, sum }: Sample): number {
  return users > 0 ? sum / users : 0
}

/** Compares the groups without the worst user of each, so that no single user decides. */
export function compare(samples: Samples): Comparison {
  const [trial, control] = [withoutWorst(samples.trial), withoutWorst(samples.control)]
  if (trial.users < 1 || control.users < 1) return { excess: 0, evidence: 0 }
  const excess = mean(trial) - mean(control)
  // The margin is for rounding errors.
  if (excess < 1e-9) return { excess, evidence: 0 }
  const users = trial.users + control.users
  const pooled = (trial.sum + control.sum) / users
  const variance = (trial.squares + control.squares) / users - pooled ** 2
  // A share of many requests varies less than one request's outcome, and so proves more.
  const dispersion = Math.max(1e-9, variance / (pooled * (1 - pooled)))
  const ratio =
    trial.users * divergence(mean(trial), pooled) +
    control.users * divergence(mean(control), pooled)
  return { excess, evidence: ratio / dispersion }
}

/** Returns the evidence that `count` of `total` is too few, if each has the probability `share`. */
export function shortfall(count: number, total: number, share: number): number {
  return count < share * total ? total * divergence(count / total, share) : 0
}

/** Returns the highest mean that the sample leaves plausible, with 95% confidence. */
export function upperBound(sample: Sample): number {
  let [low, high] = [mean(sample), 1]
  while (high - low > 1e-6) {
    const middle = (low + high) / 2
    if (sample.users * divergence(mean(sample), middle) > Math.log(20)) high = middle
    else low = middle
  }
  return high
}

export function withoutWorst({ users, sum, squares, max }: Sample): Sample {
  return { users: users - 1, sum: sum - max, squares: squares - max ** 2, max }
}

/** The Kullback-Leibler divergence between two probabilities. */
function divergence(p: number, q: number): number {
  const term = (a: number, b: number) => (a > 1e-12 ? a * Math.log(a / b) : 0)
  return term(p, q) + term(1 - p, 1 - q)
}
