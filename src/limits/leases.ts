/** Leases. */

/**
 * The maximum number of lease deadlines that a leader keeps in memory. If exceeded: the latest
 * deadlines are written to SQLite.
 */
export const MAX_RENEWED = 50_000

/**
 * The maximum number of expired leases with a revoke in flight. If exceeded: further revokes wait.
 */
export const MAX_EXPIRING = 1000

/**
 * The maximum amount that the lease clock advances in one step. This limits the effect of a wall
 * clock jump.
 */
export const LEASE_CLOCK_STEP_MS = 1000

/** How much later a lease may expire after a planned sleep. The slack saves row writes. */
export const LEASE_SLEEP_SLACK_MS = 1000

/** The maximum number of lease rows that one turn reads or writes. */
export const LEASE_SLICE_ROWS = 500

/** How long a member waits for the leader's response to a lease request before it retries. */
export const LEASE_RETRY_TICKS = 5

/** The interval at which the leader announces the next lease expiry. */
export const LEASE_ANNOUNCE_TICKS = 100

/**
 * The delay that staggers lease alarms. The leader's alarm fires first, and each follower's fires
 * this much later than the previous alarm.
 */
export const LEASE_SLACK_MS = 4000

/** The maximum backoff when a member has leases to expire and is retrying to find a leader. */
export const LEASE_SEEK_BACKOFF_MAX_MS = 600_000

/** How long after a fixed lease's deadline the first follower checks that there is a leader. */
export const FIXED_LEASE_SLACK_MS = 1200

/** How much later each further follower checks. An election must still fit into 5 seconds. */
export const FIXED_LEASE_STAGGER_MS = 200

/** How far a due time may exceed the lease's TTL from now. If exceeded: it is corrected. */
export const LEASE_SKEW_MS = 1000

/** How many leases of each kind a member checks for a due time from a fast clock when it starts. */
export const LEASE_SWEEP_ROWS = 8

/**
 * How often a member records its clock while it writes due times. If the clock is set back by less
 * than this during a restart, the member may not notice.
 */
export const LEASE_SWEEP_RECORD_MS = 300_000
