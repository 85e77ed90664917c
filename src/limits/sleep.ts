/** Sleep and leader placement. */
import { KiB } from './units.ts'

/** How long a cluster must be idle before the leader asks the members to sleep. */
export const SLEEP_AFTER_TICKS = 10

/**
 * How many round trips the cluster must be idle if a voter is slower than STREAM_OPEN_MS. It takes
 * that many to measure the distance and move the heartbeats to a stream.
 */
export const SLEEP_AFTER_ROUND_TRIPS = 4

/**
 * How long an edge isolate must have sent no call that needs a quorum before it assumes that the
 * members may have been evicted. The platform evicts an object after ten idle seconds.
 */
export const PRELOAD_AFTER_MS = 10_000

/**
 * How long a member that `QUORATE_KEEP_WARM` selects stays in memory after a store call or cache
 * refresh. If exceeded: it hibernates, and the next call waits for it to start. Test:
 * `test/member/sleep/keep-warm.test.ts`
 */
export const KEEP_WARM_MS = 3_600_000

/**
 * The time between the alarms of a warm member. It must be below the ten idle seconds after which
 * the platform hibernates an object, and below half of FRESH_MS.
 */
export const KEEP_WARM_INTERVAL_MS = 9000

/** How often a sleeping member tells the leader that it serves serializable reads. */
export const KEEP_WARM_NOTICE_MS = 300_000

/**
 * How long an awake member may go without a request. The platform evicts it after 70 seconds. If
 * exceeded: the member triggers its alarm. Test: `test/member/sleep/eviction-guard.test.ts`
 */
export const EVICTION_GUARD_MS = 30_000

/** The maximum backoff after failed attempts to sleep, as a multiple of SLEEP_AFTER_TICKS. */
export const SLEEP_BACKOFF_MAX = 64

/** How long the leader stops sending messages before it asks the members to sleep. */
export const SLEEP_QUIET_TICKS = 2

/**
 * The longest that the leader stays silent during an attempt to sleep. It must be well below
 * ELECTION_TICKS. A slow peer extends it by as much as it extends SLEEP_TIMEOUT_MS.
 */
export const SLEEP_OFFER_TICKS = 7

/** The timeout of a sleep request. If exceeded: the attempt to sleep fails. */
export const SLEEP_TIMEOUT_MS = 550

/**
 * How long a member without a leader or any calls keeps looking for a leader. If exceeded: the
 * member sleeps.
 */
export const LEADERLESS_SLEEP_TICKS = 100

/**
 * The maximum number of unflushed entries that a member may sleep with. They are replayed from the
 * log if it is evicted. If exceeded: the member flushes before it sleeps.
 */
export const SLEEP_ENTRIES = 32

/**
 * The maximum size of the unflushed keys and values that a member may sleep with. If exceeded: the
 * member flushes before it sleeps.
 */
export const SLEEP_BYTES = 64 * KiB

/**
 * The maximum number of rows that replaying a sleeping member's unflushed transactions and deletes
 * may visit. If exceeded: the member flushes before it sleeps.
 */
export const SLEEP_ROWS = 48

/**
 * How long a leader that woke the cluster may defer the first entry of its term. This is longer
 * than a read keeps the members awake.
 */
export const FIRST_ENTRY_TICKS = 20

/**
 * The delay before a sleeping leader first probes unreachable members. It doubles with each probe.
 */
export const FIRST_PROBE_MS = 10_000

/** The maximum interval between probes of unreachable members. */
export const MAX_PROBE_INTERVAL_MS = 600_000

/**
 * The maximum interval between probes if only read replicas are unreachable. If exceeded: the
 * leader stops probing until the cluster next wakes.
 */
export const MAX_REPLICA_PROBE_INTERVAL_MS = 86_400_000

/** The interval between leader placement checks. */
export const PLACEMENT_CHECK_TICKS = 10

/** The length of the window in which each member's writes are counted for leader placement. */
export const PLACEMENT_MINUTE_TICKS = 600

/**
 * The number of consecutive windows in which a member must be the busiest before leadership moves
 * to it.
 */
export const PLACEMENT_MINUTES = 5

/**
 * The fraction of a window's writes that makes a member the busiest. It is above one half, so two
 * members with similar load never both qualify.
 */
export const PLACEMENT_SHARE = 0.6

/** The minimum number of writes for a window to count toward leader placement. */
export const PLACEMENT_WRITES = 12

/** How long a member leads before it transfers leadership to a preferred leader. */
export const PLACEMENT_LIST_TICKS = 300

/**
 * The maximum backoff after repeated leader moves, as a multiple of the normal wait before a move.
 */
export const PLACEMENT_WAIT_FACTOR = 64

/**
 * How long the leader must stay in place before that backoff resets, as a multiple of the current
 * wait.
 */
export const PLACEMENT_RESET_FACTOR = 8

/** How many entries a member can lag behind and still be eligible for a leadership transfer. */
export const PLACEMENT_LAG_ENTRIES = 256
