/**
 * The etcd versions that /version and Status report. They have no suffix because clients parse
 * them. Quorate's own version is sent in a header.
 */
export const ETCD_VERSION = '3.7.3'
export const ETCD_CLUSTER_VERSION = '3.7.0'
export const ETCD_STORAGE_VERSION = '3.7.0'

/**
 * The highest format of log entries, peer messages and stored data that this version supports. A
 * cluster keeps its format until the owner finalizes the upgrade. Increment it if, and only if, one
 * of those encodings changes after a published release (see "Changing a format" in
 * docs/internals/raft.md).
 */
export const CLUSTER_FORMAT = 8
export const QUORATE_VERSION = '0.4.0'

/** The first release that supports each cluster format, and so the limit for a rollback. */
export const FIRST_RELEASE_BY_FORMAT: ReadonlyMap<number, string> = new Map([[8, '0.5.0']])

/** The oldest cluster format that this version runs in. */
export const OLDEST_FORMAT = 8
