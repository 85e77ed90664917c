/**
 * The etcd versions that /version and Status report. They have no suffix because clients parse
 * them. Quorate's own version is sent in a header.
 */
export const ETCD_VERSION = '3.7.3'
export const ETCD_CLUSTER_VERSION = '3.7.0'
export const ETCD_STORAGE_VERSION = '3.7.0'

/** Defined only by test builds (esbuild's `define`), to imitate a release with a newer format. */
declare const TEST_CLUSTER_FORMAT: number | undefined

/**
 * The highest format of log entries, peer messages and stored data that this version supports. A
 * cluster keeps its format until the owner finalizes the upgrade. Increment it if, and only if, one
 * of those encodings changes (see "Changing a format" in docs/internals/raft.md).
 */
export const CLUSTER_FORMAT = typeof TEST_CLUSTER_FORMAT === 'number' ? TEST_CLUSTER_FORMAT : 7
export const QUORATE_VERSION = '0.4.0'

/** The first release that supports each cluster format, and so the limit for a rollback. */
export const FIRST_RELEASE_BY_FORMAT: ReadonlyMap<number, string> = new Map([
  [6, '0.3.0'],
  [7, '0.4.0'],
])

/** The first cluster format that has fixed leases. */
export const FIXED_LEASE_FORMAT = 7

/** The first cluster format that has increments. */
export const INCREMENT_FORMAT = 7

/** The first cluster format in which a large store from an older release builds the live index. */
export const LIVE_INDEX_FORMAT = 7

/**
 * The oldest cluster format that this version runs in. A cluster that started in an older one still
 * has rows and log entries from that time, so they remain readable.
 */
export const OLDEST_FORMAT = 6

/** The first format whose entries keep the `quorate_no_count` of a range in a transaction. */
export const NO_COUNT_FORMAT = 7
