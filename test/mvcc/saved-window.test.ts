// @module-tag slow
import { expect, test, vi } from 'vitest'
import type { SqlValue } from '../../src/ports.ts'
import { Prng } from '../harness/prng.ts'
import { compaction, put } from './requests.ts'
import { NOW, requestIdOf, TestDb } from './test-db.ts'

vi.mock('../../src/mvcc/model/limits.ts', async (original) => ({
  ...(await original<object>()),
  UNSAVED_HISTORY_ROWS: 3,
  SEGMENT_ENTRIES: 8,
}))

const WINDOW = 30
const SEGMENTS = "FROM mvcc_meta WHERE name LIKE 'requests %'"

const segmentsOf = (db: TestDb) => [...db.sql.query(`SELECT name, data ${SEGMENTS}`)]

function setSegments({ sql }: TestDb, rows: readonly SqlValue[][]): void {
  sql.run(`DELETE ${SEGMENTS}`)
  for (const row of rows) sql.run('INSERT INTO mvcc_meta VALUES (?, ?)', ...row)
}

/** Applies and flushes puts whose request ID is their log index. */
function write(db: TestDb, count: number): void {
  for (let i = 0; i < count; i++)
    db.apply(put('k', 'v'), 100, requestIdOf(db.store.appliedIndex + 1))
  db.store.flush()
}

function expectWindow({ store, log }: TestDb): void {
  let revision = 1
  const expected = log.map(({ id }, i) => {
    if (id !== null) revision++
    const isKnown = id !== null && i >= log.length - WINDOW
    return isKnown ? { index: i + 1, revision, wrote: true, result: 0 } : null
  })
  expect(log.map((_, i) => store.recent(requestIdOf(i + 1)))).toEqual(expected)
}

test.each([1n, 2n, 3n])('segments of any age yield the same window (seed %s)', (seed) => {
  const prng = new Prng(seed, 'segments')
  const db = new TestDb(WINDOW)
  const copies = []
  for (let step = 0; step < 120; step++) {
    write(db, prng.chance(0.04) ? WINDOW + 5 : prng.pick([1, 1, 2, 5]))
    copies.push(segmentsOf(db))
    expect(segmentsOf(db).length).toBeLessThanOrEqual(5)
    if (prng.chance(0.1)) {
      db.apply(compaction(db.store.revision))
      db.compactAll()
    }
    if (prng.chance(0.5)) {
      // Installing a snapshot does not update the segments.
      if (prng.chance(0.3)) setSegments(db, prng.pick(copies.slice(-20)))
      db.crash()
    }
    expectWindow(db)
  }
})

test('a segment is kept while its last entry is in the window', () => {
  const db = new TestDb(WINDOW)
  for (const count of [8, 1, 1, WINDOW - 3, 1, 1]) write(db, count)
  db.crash()
  expectWindow(db)
})

test('segments that are ahead of the store are ignored and then replaced', () => {
  const [ahead, db] = [new TestDb(WINDOW), new TestDb(WINDOW)]
  for (let i = 0; i < 60; i++) write(ahead, 1)
  write(db, 5)
  setSegments(db, segmentsOf(ahead))
  db.crash()
  expectWindow(db)
  for (let i = 0; i < 3; i++) write(db, 1)
  expect(segmentsOf(db).length).toBe(1)
})

test('the first write after a snapshot saves the window', () => {
  const [sender, db] = [new TestDb(WINDOW), new TestDb(WINDOW)]
  for (let i = 0; i < 60; i++) write(sender, 1)
  const snapshot = sender.store.beginExport(null, NOW + 1)
  db.store.beginImport(new Uint8Array(16), snapshot.header)
  db.store.importSlice(1000)
  for (let at = db.store.importing; at !== null; at = db.store.importing)
    db.store.importChunk(snapshot.chunk(at.cursor, 1000, 100_000).data)
  db.log.push(...sender.log)
  db.apply(put('k', 'v'), 100, requestIdOf(61))
  db.sql.run('UPDATE history SET entries = NULL')
  db.crash()
  expectWindow(db)
})
