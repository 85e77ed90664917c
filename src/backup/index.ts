/** Converts a cluster's state to and from etcd's database file format. */
export type { ClusterState } from './buckets.ts'
export { Filling, putKeys, putSizes } from './fill.ts'
export { SnapshotError } from './parse.ts'
export { chunksOf, type RestoreOptions, readState } from './restore.ts'
