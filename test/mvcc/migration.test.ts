import { buildSync } from 'esbuild'
import { beforeEach, describe, expect, test, vi } from 'vitest'
import * as mvcc from '../../src/mvcc/index.ts'
import { readFormat } from '../../src/mvcc/tables/meta.ts'
import { FIRST_STORE_FORMAT, storeMigrations } from '../../src/mvcc/tables/migrations.ts'
import { CLUSTER_FORMAT } from '../../src/version.ts'
import fc from '../harness/fast-check.ts'
import { rounds } from '../harness/seed.ts'
import { markVersions, storedMarks, TEST_STORE_MIGRATIONS } from '../harness/store-migration.ts'
import { catchEtcdError, finish, NOW, Replica } from './replica.ts'
import { anyWrite, put, range } from './requests.ts'

const FIRST = CLUSTER_FORMAT + 1
const SECOND = CLUSTER_FORMAT + 2
const BOTH = `${FIRST},${SECOND}`
const ID = new Uint8Array([1])

const useMigrations = (...list: mvcc.StoreMigration[]) =>
  vi.stubGlobal('TEST_STORE_MIGRATIONS', list)
beforeEach(() => void useMigrations(markVersions(FIRST), markVersions(SECOND)))

/** Runs up to `slices` slices of one row each. */
function migrate({ store, sql }: Replica, format: number, slices = 10_000): void {
  for (let n = 0; n < slices; n++) {
    const migration = store.pendingMigration(format)
    if (migration === null) return
    sql.transaction(() => store.migrateSlice(migration, { rows: 1, bytes: 1e6 }))
  }
}

/** Returns a replica with one history row for each of `count` keys. */
function withRows(count: number): Replica {
  const replica = new Replica()
  for (let i = 0; i < count; i++) {
    replica.apply(put(`k${i}`, 'v'))
    replica.versions()
  }
  return replica
}

/** Starts a snapshot, and returns a function that transfers one chunk and reports completion. */
function startSnapshot(sender: Replica, { store, sql }: Replica, isFull: boolean): () => boolean {
  const from = isFull ? null : { revision: store.revision, index: store.appliedIndex }
  const state = sender.store.beginExport(from, NOW + 1000)
  sql.transaction(() => store.beginImport(ID, state.header))
  while (!sql.transaction(() => store.importSlice(1000)));
  return () => {
    const { data } = state.chunk(store.importing?.cursor ?? ID, 1, 1e6)
    return sql.transaction(() => store.importChunk(data))
  }
}

test('the released migrations are sorted, and the cluster format enables them all', () => {
  useMigrations()
  const formats = [FIRST_STORE_FORMAT, ...storeMigrations().map(({ format }) => format)]
  expect(formats).toEqual([...new Set(formats)].sort((a, b) => a - b))
  expect(formats.at(-1)).toBeLessThanOrEqual(CLUSTER_FORMAT)
})

test('older code opens the tables until the first row is converted', () => {
  const replica = withRows(3)
  const openOld = () => {
    useMigrations()
    try {
      mvcc.openStore(replica.sql)
    } finally {
      useMigrations(markVersions(FIRST))
    }
  }
  migrate(replica, CLUSTER_FORMAT)
  openOld()
  migrate(replica, FIRST, 1)
  expect(storedMarks(replica.sql)).toEqual(['', `${FIRST}`])
  expect(openOld).toThrow(mvcc.StoreFormatError)
})

test('migrations run in order, as far as the cluster format allows, and survive restarts', () => {
  const replica = withRows(5)
  migrate(replica, FIRST)
  expect(storedMarks(replica.sql)).toEqual([`${FIRST}`])
  // Five slices convert a row each, and the sixth finds the end.
  for (let n = 0; n < 6; n++) {
    replica.crash()
    migrate(replica, SECOND, 1)
  }
  expect(replica.store.pendingMigration(SECOND)).toBeNull()
  expect(storedMarks(replica.sql)).toEqual([BOTH])
})

test('a migration that does not advance its cursor fails', () => {
  useMigrations({ format: FIRST, convert: () => ID })
  const replica = withRows(1)
  migrate(replica, FIRST, 2)
  expect(replica.store.migrationError).toContain('must advance its cursor')
})

test('slices between writes, compactions and restarts change no response and no hash', () => {
  const step = fc.record({ request: anyWrite, slices: fc.nat(2), event: fc.nat(4) })
  const observe = ({ store }: Replica) =>
    Array.from({ length: store.revision }, (_, i) =>
      catchEtcdError(() => [
        finish(store.read(range('\0', '\0', { revision: i + 1 }))),
        finish(store.hashKV(i + 1)),
      ]),
    )
  fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 40 }), (steps) => {
      const [migrated, plain] = [withRows(10), withRows(10)]
      for (const { request, slices, event } of steps) {
        expect(migrated.apply(request)).toEqual(plain.apply(request))
        migrate(migrated, SECOND, slices)
        if (event === 0) migrated.crash()
        else if (event === 1) migrated.compactAll(1)
        else migrated.versions()
      }
      expect(observe(migrated)).toEqual(observe(plain))
      migrate(migrated, SECOND)
      expect(observe(migrated)).toEqual(observe(plain))
      expect(storedMarks(migrated.sql, 11).filter((marks) => marks !== BOTH)).toEqual([])
    }),
    { numRuns: rounds(15, 200) },
  )
})

describe.each([
  ['a full', true],
  ['an incremental', false],
])('%s snapshot', (_, isFull) => {
  test.each([0, 3, 12, 100])(
    'from a sender that has run %i slices ends up fully migrated at any stage of the receiver',
    (senderSlices) => {
      for (const receiverSlices of [0, 2, 5, 100]) {
        const [sender, receiver] = [withRows(8), withRows(3)]
        migrate(sender, SECOND, senderSlices)
        migrate(receiver, SECOND, receiverSlices)
        const transferChunk = startSnapshot(sender, receiver, isFull)
        while (!transferChunk()) if (senderSlices > 0) migrate(sender, SECOND, 1)
        receiver.crash()
        expect(finish(receiver.store.hashKV(0))).toEqual(finish(sender.store.hashKV(0)))
        // An incremental snapshot goes through the writers, which an imitated release lacks.
        if (isFull || senderSlices < 12) {
          migrate(receiver, SECOND)
          expect(storedMarks(receiver.sql)).toEqual([BOTH])
        }
      }
    },
  )

  test('makes older code reject the receiver from the first converted row on', () => {
    const [sender, receiver] = [withRows(8), withRows(3)]
    migrate(sender, FIRST)
    expect(startSnapshot(sender, receiver, isFull)()).toBe(false)
    useMigrations()
    expect(() => receiver.crash()).toThrow(mvcc.StoreFormatError)
  })

  test('in an unsupported format is rejected', () => {
    const [sender, receiver] = [withRows(8), withRows(3)]
    migrate(sender, SECOND)
    useMigrations(markVersions(FIRST))
    expect(startSnapshot(sender, receiver, isFull)).toThrow(mvcc.SnapshotFormatError)
    expect(() => receiver.crash()).not.toThrow()
  })
})

test('an incremental snapshot between migrated members does not restart the migration', () => {
  const [sender, receiver] = [withRows(8), withRows(3)]
  for (const replica of [sender, receiver]) migrate(replica, SECOND)
  const transferChunk = startSnapshot(sender, receiver, false)
  while (!transferChunk());
  expect(receiver.store.pendingMigration(SECOND)).toBeNull()
})

test('a test build can inject a migration', () => {
  expect(TEST_STORE_MIGRATIONS).toHaveLength(1)
  vi.unstubAllGlobals()
  const { outputFiles } = buildSync({
    entryPoints: ['src/mvcc/index.ts'],
    define: { TEST_CLUSTER_FORMAT: String(FIRST) },
    inject: ['test/harness/store-migration.ts'],
    bundle: true,
    write: false,
    globalName: 'mvcc',
  })
  const built: typeof mvcc = new Function(`${outputFiles[0]?.text}; return mvcc`)()
  const replica = withRows(6)
  replica.store = built.openStore(replica.sql)
  migrate(replica, FIRST)
  expect(storedMarks(replica.sql)).toEqual([`${FIRST}`])
  expect(readFormat(replica.sql).version).toBe(FIRST)
})
