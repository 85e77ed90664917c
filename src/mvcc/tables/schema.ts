/**
 * The tables of the store. Each row that is written is billed, and each index counts as one more
 * row. Only leases have a second index.
 */
import { AUTH_TABLES } from '../../auth/index.ts'
import { LEASE_TABLES } from '../../lease/index.ts'
import { hasTable, type Sql } from '../../ports.ts'
import { HISTORY_TABLE } from './history-table.ts'
import { KEY_TABLE } from './key-table.ts'
import { readFormat, writeFormat } from './meta.ts'

/** The format of tables and rows that this code writes and reads. */
const STORE_FORMAT = 3

const TABLES = [
  KEY_TABLE,
  HISTORY_TABLE,
  'CREATE TABLE IF NOT EXISTS mvcc_meta(name TEXT PRIMARY KEY, data BLOB NOT NULL) WITHOUT ROWID',
  ...LEASE_TABLES,
  ...AUTH_TABLES,
]

/** The tables by their names. A second set of them is in store/spare-tables.ts. */
export const STORE_TABLES = [
  'key',
  'history',
  'mvcc_meta',
  'lease',
  'lease_key',
  'lease_stage',
  'auth',
  'auth_stage',
]

/** The database is of a format that this code does not read. */
export class StoreFormatError extends Error {
  constructor(format: number) {
    const [by, way] =
      format > STORE_FORMAT
        ? ['a newer', 'run that version']
        : ['an older', 'take a snapshot with that version, and restore it into a new cluster']
    super(`quorate: its data is of ${by} version (store format ${format}): ${way}`)
    this.name = 'StoreFormatError'
  }
}

/**
 * Makes the tables in an empty database.
 * @throws StoreFormatError
 */
export function openTables(sql: Sql): void {
  if (hasTable(sql, 'mvcc_meta')) {
    const format = readFormat(sql)
    if (format !== STORE_FORMAT) throw new StoreFormatError(format)
    return
  }
  for (const table of TABLES) sql.run(table)
  writeFormat(sql, STORE_FORMAT)
}

/**
 * Removes the tables, whose rows are already gone: the database is as it was before `openTables`.
 */
export function dropTables(sql: Sql): void {
  for (const table of STORE_TABLES) sql.run(`DROP TABLE IF EXISTS ${table}`)
}
