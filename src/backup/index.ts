/** Converts a cluster's state to and from etcd's database file format. */
export type { ClusterState } from './buckets.ts'
export { FillPass, putKeys, putSizes } from './fill.ts'
export { SnapshotError } from './parse.ts'
export { type RestoreOptions, readRestoredState, restoreChunks } from './restore.ts'
