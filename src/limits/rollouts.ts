/** Limits on guarded rollouts. */
import { KiB } from './units.ts'

/**
 * The rollouts that a cluster runs at once. If exceeded: `tooManyRollouts`. Test:
 * `test/worker/service/rollouts.test.ts`
 */
export const MAX_ROLLOUTS = 16

/**
 * The running rollouts of one user without the root role. If exceeded: `tooManyRollouts`. Test:
 * `test/worker/service/rollouts.test.ts`
 */
export const MAX_ROLLOUTS_PER_USER = 4

/**
 * The fields that a rollout changes. If exceeded: `invalidRollout`. Test:
 * `test/worker/service/rollouts.test.ts`
 */
export const MAX_ROLLOUT_FIELDS = 16

/**
 * The size of the request that starts a rollout. Every cache refresh of its prefix returns the
 * values. If exceeded: `invalidRollout`. Test: `test/worker/service/rollouts.test.ts`
 */
export const MAX_ROLLOUT_BYTES = 24 * KiB

/**
 * The routes that a rollout compares one by one. If exceeded: the routes that are reported later in
 * a stage count only toward the whole app. Test: `test/rollout/tally.test.ts`
 */
export const MAX_ROLLOUT_ROUTES = 16

/**
 * The stages of a rollout. If exceeded: `invalidRollout`. Test:
 * `test/worker/service/rollouts.test.ts`
 */
export const MAX_ROLLOUT_STAGES = 10

/**
 * How long a rollout may run. If exceeded: `invalidRollout`. Test:
 * `test/worker/service/rollouts.test.ts`
 */
export const MAX_ROLLOUT_MS = 7 * 86_400_000

/**
 * The reports per second that a member counts, for all rollouts together. If exceeded:
 * `tooManyRequests` for the busiest users, whose clients stop reporting for a few seconds. Test:
 * `test/worker/service/rollouts.test.ts`
 */
export const MAX_REPORTS_PER_SECOND = 250

/**
 * The rejected stored values that a member remembers. If exceeded: it forgets the oldest one of the
 * user who has reported the most. Test: `test/worker/service/rollouts.test.ts`
 */
export const MAX_REJECTIONS = 32

/**
 * The memory for the counts of one rollout, and their stored size. If exceeded: the member keeps
 * only totals for the users that it saw first.
 */
export const MAX_TALLY_BYTES = 128 * KiB

/**
 * How long a rollout's stage may be held beyond its bake time. If exceeded: the rollout is aborted.
 * The last stage of a quiet app can wait for more users until the deadline.
 */
export const MAX_ROLLOUT_HOLD_MS = 30 * 60_000

/**
 * The sampled requests per day up to which the last stage can wait until the deadline. More
 * reports could use up the free plan's requests. If exceeded: `MAX_ROLLOUT_HOLD_MS` applies.
 */
export const MAX_HELD_REQUESTS = 10_000
