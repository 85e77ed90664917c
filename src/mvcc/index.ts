/**
 * A member's MVCC store: keys, revisions, history, leases and the applied index. The API is
 * synchronous, and writes run in the caller's transaction.
 */
export { decodeCursor, encodeCursor } from './model/cursor.ts'
export { HISTORY_ROW_BYTES } from './model/limits.ts'
export { NO_LINKS } from './model/older-versions.ts'
export { rangeRequest } from './model/range-defaults.ts'
export { Result, resultToError } from './model/results.ts'
export * from './model/types.ts'
export { bounds, incrementsOf, isReadOnly } from './model/validate.ts'
export { crc32c } from './read/crc32c.ts'
export { isPageable } from './read/range.ts'
export {
  BACKUP_FORMAT,
  BACKUP_START,
  type Backup,
  decodeBackupCursor,
  encodeBackupCursor,
} from './snapshot/backup.ts'
export type { Export } from './snapshot/export.ts'
export {
  decodeSnapshotHeader,
  encodeSnapshotHeader,
  SNAPSHOT_FORMAT,
  SnapshotFormatError,
  type SnapshotHeader,
} from './snapshot/format.ts'
export type { Pin } from './state/store-state.ts'
export { openStore, type Store } from './store/store.ts'
export { encodeEntries } from './tables/entries.ts'
export {
  bucketKey,
  KEY_BYTES,
  RecordReader,
  RecordWriter,
  TOMBSTONE_KEY_BYTES,
} from './tables/record.ts'
export { dropTables, hasObsoleteTables, StoreFormatError } from './tables/schema.ts'
export { WatchHub } from './watch/watch-hub.ts'
export {
  WatchEvent,
  Watcher,
  type WatchOutlet,
  type WatchResponse,
} from './watch/watcher.ts'
export { type ApplyCost, scannedKeysOf, shapeOf, type WriteShape } from './write/apply-cost.ts'
export type { Batch } from './write/batch.ts'
export { COUNTER_BYTES } from './write/increment.ts'
export type { KeyBounds } from './write/key-bounds.ts'
export { leafOps } from './write/plan.ts'
