/**
 * The store's spare set of tables. Both sets use the same SQL statements, and only the table names
 * are rewritten.
 */
import { hasTable } from '../../base/sql.ts'
import type { RowCount, Sql, SqlValue } from '../../ports.ts'
import { STORE_TABLES } from '../tables/schema.ts'

const SPARE = '_spare'
/** Matches table names, but not columns of the same name. `lease_due` is an index. */
const NAMES = new RegExp(
  `\\b((?:FROM|JOIN|INTO|UPDATE|TABLE|EXISTS|ON|(?:tbl_)?name =) '?)(${[...STORE_TABLES, 'lease_due'].join('|')})\\b`,
  'g',
)

/** Rewrites a statement to use the spare tables. */
function onSpare(statement: string): string {
  return statement.replace(NAMES, `$1$2${SPARE}`)
}

/** An `Sql` wrapper that redirects all statements to the spare tables. */
export class SpareSql implements Sql {
  readonly #sql: Sql
  readonly #texts = new Map<string, string>()

  constructor(sql: Sql) {
    this.#sql = sql
  }

  query(text: string, ...bindings: SqlValue[]): Iterable<SqlValue[]> {
    return this.#sql.query(this.#text(text), ...bindings)
  }

  run(text: string, ...bindings: SqlValue[]): void {
    this.#sql.run(this.#text(text), ...bindings)
  }

  transaction<T>(fn: () => T): T {
    return this.#sql.transaction(fn)
  }

  get size(): number {
    return this.#sql.size
  }

  get rows(): RowCount {
    return this.#sql.rows
  }

  #text(text: string): string {
    const cached = this.#texts.get(text)
    if (cached !== undefined) return cached
    const spare = onSpare(text)
    this.#texts.set(text, spare)
    return spare
  }
}

/** Reports whether the spare tables exist. */
export function hasSpare(sql: Sql): boolean {
  return hasTable(sql, `mvcc_meta${SPARE}`)
}

/** Swaps the active and spare tables by renaming them. No rows are written. */
export function swapTables(sql: Sql): void {
  for (const name of STORE_TABLES) {
    sql.run(`ALTER TABLE ${name} RENAME TO ${name}_exchanged`)
    sql.run(`ALTER TABLE ${name}${SPARE} RENAME TO ${name}`)
    sql.run(`ALTER TABLE ${name}_exchanged RENAME TO ${name}${SPARE}`)
  }
}
