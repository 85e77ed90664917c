/**
 * Implements etcd's HashKV (server/storage/mvcc/hash.go). The hash depends only on the history, not
 * on how far physical compaction has progressed.
 */
import { Errors } from '../../errors/index.ts'
import { higher, MAX_REVISION, type Revision, revision } from '../../types.ts'
import { Superseded } from '../compaction/superseded.ts'
import { VERSIONS_PER_ROW } from '../model/limits.ts'
import type { HashResponse, Job } from '../model/types.ts'
import type { StoreState } from '../state/store-state.ts'
import { isExhausted, type Work, WorkJob } from '../state/work.ts'
import { HistoryWalk } from '../tables/history-walk.ts'
import { bucketKey } from '../tables/record.ts'
import { type Budget, Scan } from '../tables/scan.ts'
import { afterRevision } from '../tables/versions.ts'
import { crc32c } from './crc32c.ts'

const BUCKET = new TextEncoder().encode('key')

/**
 * Hashes the history up to revision `requested`, or the current revision if it is 0. As in etcd, a
 * negative revision hashes nothing. Throws an EtcdError for a compacted or future revision.
 */
export function hashJob(store: StoreState, requested: number): Job<HashResponse> {
  store.checkReadable(MAX_REVISION)
  const { compacted } = store.compact
  const current = store.revision
  if (requested > 0 && requested < compacted) throw Errors.compacted()
  if (requested > current) throw Errors.futureRevision()
  const hashed = requested === 0 ? current : revision(requested)
  // Every change after the compaction revision is hashed, so pin them all.
  const pin = higher(revision(0), compacted)
  const anyKey = hashed === current && store.keys !== null ? store.keys > 0 : null
  return new WorkJob(
    pin,
    () => store.checkReadable(pin),
    function* (budget): Work<HashResponse> {
      const hash = yield* hashUpTo(store, { upTo: hashed, compacted, anyKey }, budget)
      return { hash, compactRevision: compacted, hashRevision: hashed, headerRevision: current }
    },
  )
}

interface HashScope {
  readonly upTo: Revision
  readonly compacted: Revision
  /**
   * Whether any key was live at `upTo`. Null if this is unknown and has to be determined by
   * scanning past the deleted keys.
   */
  readonly anyKey: boolean | null
}

function* hashUpTo(
  store: StoreState,
  { upTo, compacted, anyKey }: HashScope,
  budget: Budget,
): Work<number> {
  // etcd hashes the versions that would survive a compaction at `upTo`. If no keys are live at
  // `upTo`, it uses the versions that survived the last compaction instead.
  const keepsAny = compacted < 1 || upTo < 1 || (anyKey ?? (yield* anyLive(store, upTo, budget)))
  const visibleAt = keepsAny ? upTo : compacted
  const superseded = new Superseded(store, store.compact.purged, visibleAt, compacted)
  while (!superseded.build(budget)) yield
  const walk = new HistoryWalk(store, revision(0), upTo)
  let hash = crc32c(0, BUCKET)
  for (let records = walk.next(); records !== null; records = walk.next()) {
    budget.rows -= 1 + records.length / VERSIONS_PER_ROW
    for (const record of records) {
      // Hash every version after the compaction revision. At or before that revision, skip
      // tombstones and versions that are not visible at `visibleAt`. A tombstone at the compaction
      // revision is stored but not hashed, for compatibility with older etcd versions that drop it.
      if (record.rev <= compacted && (record.deleted || superseded.has(record))) continue
      hash = crc32c(crc32c(hash, bucketKey(record)), record.message)
      budget.bytes -= record.message.length
    }
    if (isExhausted(budget)) yield
  }
  return hash
}

function* anyLive(store: StoreState, at: Revision, budget: Budget): Work<boolean> {
  const scan = new Scan(
    store,
    { start: new Uint8Array(0), end: null, single: false },
    afterRevision(at),
    'meta',
  )
  let found = false
  const stopAtFirst = () => {
    found = true
    return false
  }
  while (!scan.run(budget, 1, stopAtFirst)) {
    if (found) return true
    yield
  }
  return false
}
