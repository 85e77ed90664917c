/**
 * Storage for leases and their attached keys. Both are replicated through the log, but each member
 * keeps its own due times.
 */
import { blob, firstRow, readKeyRows, rowLimitAfter, SHORT_KEY } from '../base/sql.ts'
import { LEASE_SKEW_MS } from '../limits.ts'
import type { Sql, SqlValue } from '../ports.ts'
import { type LeaseId, type LogIndex, logIndex } from '../types.ts'
import { leaseBytes, leaseIdFromBytes } from './id.ts'

/** Finds the leases that are due first. It costs one extra row write per grant. */
const DUE_INDEX = 'CREATE INDEX IF NOT EXISTS lease_due ON lease(due, id)'

/**
 * The lease tables. Only keys with a lease have a row in lease_key. `idx` is the log index of the
 * grant. `due` is the earliest time the lease can expire, in milliseconds since the epoch. It
 * starts out the same on every member, but later updates are not replicated.
 */
export const LEASE_TABLES = [
  `CREATE TABLE IF NOT EXISTS lease(
    id BLOB PRIMARY KEY, ttl INTEGER NOT NULL, idx INTEGER NOT NULL, due INTEGER NOT NULL DEFAULT 0) WITHOUT ROWID`,
  DUE_INDEX,
  'CREATE TABLE IF NOT EXISTS lease_key(lease BLOB NOT NULL, key BLOB NOT NULL, PRIMARY KEY(lease, key)) WITHOUT ROWID',
  `CREATE TABLE IF NOT EXISTS lease_stage(
    id BLOB PRIMARY KEY, ttl INTEGER NOT NULL, idx INTEGER NOT NULL, due INTEGER NOT NULL DEFAULT 0) WITHOUT ROWID`,
]

/**
 * Added to the stored due time of a fixed lease. This marks the lease and gives fixed leases their
 * own range of the index, without a second index to build and write.
 */
const FIXED_OFFSET = -(2 ** 52)
/** The stored due times of fixed leases are below this value, and all others are above it. */
const FIXED_END = FIXED_OFFSET / 2

function storedDue(due: number, fixed: boolean): number {
  return fixed ? Math.ceil(due) + FIXED_OFFSET : due
}

/** Returns the exclusive start and the inclusive end of one kind of lease's stored due times. */
function storedRange(fixed: boolean): [number, number] {
  return fixed ? [Number.MIN_SAFE_INTEGER, FIXED_END] : [FIXED_END, Number.MAX_SAFE_INTEGER]
}

export interface Lease {
  readonly id: LeaseId
  /** The granted TTL, in seconds. */
  readonly ttl: number
}

/** A lease with the log index of its grant and its earliest expiry time. */
export interface GrantedLease extends Lease {
  readonly index: LogIndex
  /** In milliseconds since the epoch. For a fixed lease, this is its wall-clock deadline. */
  readonly due: number
  /** Whether the lease ends at `due`, regardless of keepalives and leader changes. */
  readonly fixed: boolean
}

/** A position in (due, id) order. */
export interface DueCursor {
  readonly due: number
  readonly id: LeaseId
}

export function findLease(sql: Sql, id: LeaseId): GrantedLease | null {
  const query = 'SELECT id, ttl, idx, due FROM lease WHERE id = +?'
  return parseLeaseRows(sql.query(query, leaseBytes(id)))[0] ?? null
}

/** Returns up to `limit` leases after `after`, ordered by stored ID. */
export function listLeases(sql: Sql, after: LeaseId | null, limit: number): GrantedLease[] {
  const from = after === null ? new Uint8Array(0) : leaseBytes(after)
  return parseLeaseRows(
    sql.query(
      'SELECT id, ttl, idx, due FROM lease WHERE id > +? ORDER BY id LIMIT +?',
      from,
      limit,
    ),
  )
}

/** Like {@link listLeases}, but only returns leases granted at or before the index `upTo`. */
export function listGranted(
  sql: Sql,
  after: LeaseId | null,
  upTo: LogIndex,
  limit: number,
): GrantedLease[] {
  const from = after === null ? new Uint8Array(0) : leaseBytes(after)
  const query =
    'SELECT id, ttl, idx, due FROM lease WHERE id > +? AND idx <= +? ORDER BY id LIMIT +?'
  return parseLeaseRows(sql.query(query, from, upTo, limit))
}

function parseLeaseRows(rows: Iterable<SqlValue[]>): GrantedLease[] {
  const found: GrantedLease[] = []
  for (const row of rows) {
    const due = Number(row[3])
    const fixed = due < FIXED_END
    found.push({
      id: leaseIdFromBytes(blob(row[0])),
      ttl: Number(row[1]),
      index: logIndex(Number(row[2])),
      due: fixed ? due - FIXED_OFFSET : due,
      fixed,
    })
  }
  return found
}

/** Returns the first `limit` fixed or ordinary leases that are due by `upTo`. */
export function listFirst(sql: Sql, fixed: boolean, upTo: number, limit: number): GrantedLease[] {
  const [start, end] = storedRange(fixed)
  const query =
    'SELECT id, ttl, idx, due FROM lease WHERE due > +? AND due <= +? ORDER BY due, id LIMIT +?'
  return parseLeaseRows(sql.query(query, start, Math.min(end, storedDue(upTo, fixed)), limit))
}

/** Returns up to `limit` ordinary leases after `after` that are due by `upTo`, earliest first. */
export function listDue(
  sql: Sql,
  after: DueCursor | null,
  upTo: number,
  limit: number,
): GrantedLease[] {
  return parseLeaseRows(
    sql.query(
      'SELECT id, ttl, idx, due FROM lease WHERE (due, id) > (+?, +?) AND due <= +? ORDER BY due, id LIMIT +?',
      after?.due ?? -1,
      after === null ? new Uint8Array(0) : leaseBytes(after.id),
      upTo,
      limit,
    ),
  )
}

/** Returns the due time of the first ordinary lease after `after`, or null if there is none. */
export function firstDue(sql: Sql, after: DueCursor | null): number | null {
  const id = after === null ? new Uint8Array(0) : leaseBytes(after.id)
  const query = 'SELECT due FROM lease WHERE (due, id) > (+?, +?) ORDER BY due, id LIMIT 1'
  const row = firstRow(sql.query(query, after?.due ?? -1, id))
  return row === null ? null : Number(row[0])
}

/** Updates this member's local due time for a lease. */
export function setDue(sql: Sql, id: LeaseId, due: number, fixed: boolean): void {
  sql.run('UPDATE lease SET due = ? WHERE id = +?', storedDue(due, fixed), leaseBytes(id))
}

/** Reports whether a lease seems to have more than its TTL left. */
export function isDueTooLate({ due, ttl }: GrantedLease, now: number): boolean {
  return due > now + ttl * 1000 + LEASE_SKEW_MS
}

/** Leaves one TTL to each fixed or ordinary lease that is due too late. Reads every lease. */
export function capDueTimes(sql: Sql, fixed: boolean, now: number): void {
  const start = storedDue(now, fixed)
  sql.run(
    'UPDATE lease SET due = ? + ttl * 1000 WHERE +due > +? + ttl * 1000 AND +due <= +?',
    start,
    start + LEASE_SKEW_MS,
    storedRange(fixed)[1],
  )
}

const KEYS_AFTER = `SELECT ${SHORT_KEY} FROM lease_key
  WHERE lease = +? AND key > +? ORDER BY key LIMIT +?`

/** Returns the lease's first key at or after `from`, cut to `maxBytes`, or null. */
export function firstKeyFrom(
  sql: Sql,
  id: LeaseId,
  from: Uint8Array,
  maxBytes: number,
): Uint8Array | null {
  const text =
    'SELECT substr(key, 1, ?) FROM lease_key WHERE lease = +? AND key >= +? ORDER BY key LIMIT 1'
  const row = firstRow(sql.query(text, maxBytes, leaseBytes(id), from))
  return row === null ? null : blob(row[0])
}

/** A page of a lease's keys. */
export interface LeaseKeys {
  readonly keys: readonly Uint8Array[]
  /** True if this is the last page. */
  readonly ended: boolean
}

/**
 * Returns up to `limit` of a lease's keys after `after`, in byte order. Returns fewer if the keys
 * are long.
 */
export function listKeys(
  sql: Sql,
  id: LeaseId,
  after: Uint8Array | null,
  limit: number,
): LeaseKeys {
  const from = after ?? new Uint8Array(0)
  const { rows, ended } = readKeyRows(
    sql,
    rowLimitAfter(from, limit),
    KEYS_AFTER,
    leaseBytes(id),
    from,
  )
  return { keys: rows.map(([key]) => blob(key)), ended }
}

export function insertLease(sql: Sql, lease: GrantedLease): void {
  const { id, ttl, index, due, fixed } = lease
  sql.run(
    'INSERT INTO lease(id, ttl, idx, due) VALUES (?, ?, ?, ?)',
    leaseBytes(id),
    ttl,
    index,
    storedDue(due, fixed),
  )
}

export function removeLease(sql: Sql, id: LeaseId): void {
  sql.run('DELETE FROM lease WHERE id = +?', leaseBytes(id))
}

export function attach(sql: Sql, id: LeaseId, key: Uint8Array): void {
  sql.run('INSERT OR IGNORE INTO lease_key(lease, key) VALUES (?, ?)', leaseBytes(id), key)
}

export function detach(sql: Sql, id: LeaseId, key: Uint8Array): void {
  sql.run('DELETE FROM lease_key WHERE lease = +? AND key = +?', leaseBytes(id), key)
}

/** Detaches the keys in (`after`, `end`], which is one page of {@link listKeys}. */
export function detachAll(sql: Sql, id: LeaseId, after: Uint8Array | null, end: Uint8Array): void {
  sql.run(
    'DELETE FROM lease_key WHERE lease = +? AND key > +? AND key <= +?',
    leaseBytes(id),
    after ?? new Uint8Array(0),
    end,
  )
}

/** Stages a lease from an incoming snapshot. It stays invisible until the snapshot is installed. */
export function stageLease(sql: Sql, lease: GrantedLease): void {
  const { id, ttl, index, due, fixed } = lease
  sql.run(
    'INSERT OR REPLACE INTO lease_stage(id, ttl, idx, due) VALUES (?, ?, ?, ?)',
    leaseBytes(id),
    ttl,
    index,
    storedDue(due, fixed),
  )
}

/**
 * Returns the leases that will be removed when the staged snapshot is installed. These leases have
 * been revoked, although their IDs may have been granted again since.
 */
export function listUnstaged(sql: Sql): GrantedLease[] {
  return parseLeaseRows(
    sql.query(
      `SELECT id, ttl, idx, due FROM lease AS l
       WHERE NOT EXISTS (SELECT 1 FROM lease_stage AS s WHERE s.id = l.id AND s.idx = l.idx) ORDER BY id`,
    ),
  )
}

/**
 * Replaces the leases with the staged ones and clears the staging table. Only rows that differ are
 * written.
 */
export function installStagedLeases(sql: Sql): void {
  sql.run('DELETE FROM lease WHERE id NOT IN (SELECT id FROM lease_stage)')
  sql.run(
    `INSERT OR REPLACE INTO lease(id, ttl, idx, due) SELECT id, ttl, idx, due FROM lease_stage AS s
     WHERE NOT EXISTS (SELECT 1 FROM lease AS l WHERE l.id = s.id AND l.ttl = s.ttl AND l.idx = s.idx)`,
  )
  dropStagedLeases(sql)
}

export function dropStagedLeases(sql: Sql): void {
  sql.run('DELETE FROM lease_stage')
}

/** Returns the number of keys whose fixed lease has reached its deadline. */
export function countOverdueKeys(sql: Sql, now: number): number {
  const query = 'SELECT count(*) FROM lease CROSS JOIN lease_key ON lease = id WHERE due <= +?'
  return Number(firstRow(sql.query(query, storedDue(now, true)))?.[0])
}
