/** Logging and metrics. */

/**
 * An entry is logged as slow if it takes this long from commit to apply (etcd's
 * --warning-apply-duration).
 */
export const SLOW_APPLY_MS = 100

/**
 * A call is logged as slow if it takes this long. etcd's --warning-unary-request-duration is 300
 * ms, but assumes that members are close together.
 */
export const SLOW_CALL_MS = 1000

/** The minimum interval between log lines for a recurring event. */
export const LOG_LINE_MS = 10_000

/** The maximum number of event kinds that the log throttle tracks. */
export const MAX_LOG_KINDS = 100

/**
 * The number of recent admin changes (permissions, members, alarms and so on) that a member stores.
 * Older changes are only in the log.
 */
export const MAX_CHANGE_EVENTS = 50

/** The number of recent leader changes that a member stores. */
export const MAX_LEADER_EVENTS = 20

/** The minimum interval at which an edge isolate reports its counters to a member. */
export const EDGE_COUNTS_MS = 1000
