/** The live index: a partial index of the `key` rows that are not tombstones. */
import { failInvariant } from '../../base/invariant.ts'
import { firstRow } from '../../base/sql.ts'
import type { Sql } from '../../ports.ts'

/** An index keeps its name when the tables are swapped, so either set may have either name. */
const NAMES = ['key_live_a', 'key_live_b'] as const
export type LiveIndex = (typeof NAMES)[number]

/** The rows that a statement reads: those in an index, or all. */
export type KeySource = LiveIndex | 'all'

/** An overwrite changes `version` but not this column, so it writes no index row. */
const IS_LIVE = 'create_rev > 0'
const FIND = "SELECT name FROM sqlite_master WHERE type = 'index' AND name GLOB 'key_live_?'"

export function findLiveIndex(sql: Sql): LiveIndex {
  const row = firstRow(sql.query(`${FIND} AND tbl_name = 'key' LIMIT 1`))
  return NAMES.find((name) => name === row?.[0]) ?? failInvariant('the live index is missing')
}

/** Creates the index, which must not exist. */
export function createLiveIndex(sql: Sql): void {
  const name = NAMES[firstRow(sql.query(FIND))?.[0] === NAMES[0] ? 1 : 0]
  sql.run(`CREATE INDEX ${name} ON key(key, create_rev) WHERE ${IS_LIVE}`)
}

/** Builds statements for each source. `from` is a FROM clause that a condition must follow. */
export function perSource<T>(build: (from: string, isIndex: boolean) => T): Record<KeySource, T> {
  const on = (name: LiveIndex) => build(`FROM key INDEXED BY ${name} WHERE ${IS_LIVE} AND`, true)
  return { all: build('FROM key WHERE', false), key_live_a: on(NAMES[0]), key_live_b: on(NAMES[1]) }
}
