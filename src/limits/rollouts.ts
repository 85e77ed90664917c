/** Limits on counting the outcomes of guarded rollouts. */

/**
 * The reports per second that a member counts, for all rollouts together. If exceeded:
 * `tooManyRequests` for the busiest users, whose clients stop reporting for a few seconds. Test:
 * `test/worker/service/rollouts.test.ts`
 */
export const MAX_REPORTS_PER_SECOND = 250

/**
 * The stages of a rollout, including the first, in which no request is in the trial. If exceeded:
 * `InvalidArgument`. Test: `test/worker/service/rollouts.test.ts`
 */
export const MAX_ROLLOUT_STAGES = 10

/**
 * The length of the key of a rollout's candidate. If exceeded: `InvalidArgument`. Test:
 * `test/worker/service/rollouts.test.ts`
 */
export const MAX_CANDIDATE_KEY_BYTES = 512

/**
 * The rollouts whose counts a member keeps. It evicts the least recently used, so evicting a
 * running rollout takes this many calls between two polls of its driver. The stage then starts
 * again.
 */
export const MAX_COUNTED_ROLLOUTS = 4 * MAX_REPORTS_PER_SECOND

/**
 * The memory for the counts of one rollout, and their stored size. If exceeded: the member keeps
 * only totals for the users that it saw first.
 */
export const MAX_TALLY_BYTES = 128 * 1024

/**
 * How long a rollout's stage may be held beyond its bake time. If exceeded: the rollout is aborted.
 * The last stage can wait for more users until the deadline.
 */
export const MAX_ROLLOUT_HOLD_MS = 30 * 60_000
