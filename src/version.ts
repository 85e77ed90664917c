/**
 * The etcd versions that /version and Status report. They have no suffix because clients parse
 * them. Quorate's own version is sent in a header.
 */
export const ETCD_VERSION = '3.7.3'
export const ETCD_CLUSTER_VERSION = '3.7.0'
export const ETCD_STORAGE_VERSION = '3.7.0'
/**
 * The highest format of log entries and peer messages that this version supports. A cluster uses
 * the highest format that all its members support (see member/background/cluster-format.ts).
 * Increment it if, and only if, either encoding changes.
 */
export const CLUSTER_FORMAT = 4
export const QUORATE_VERSION = '0.1.0'
