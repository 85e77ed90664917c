/**
 * The second set of the store's tables. All code works on either set by the same statements: the
 * names of tables in them are all that differs.
 */
import { hasTable, type RowCount, type Sql, type SqlValue } from '../../ports.ts'
import { STORE_TABLES } from '../tables/schema.ts'

const SPARE = '_spare'
/** Not columns, which have the same names. `lease_due` is an index. */
const NAMES = new RegExp(
  `\\b((?:FROM|JOIN|INTO|UPDATE|TABLE|EXISTS|ON|name =) '?)(${[...STORE_TABLES, 'lease_due'].join('|')})\\b`,
  'g',
)

/** The same statement, for the spare tables. */
function onSpare(statement: string): string {
  return statement.replace(NAMES, `$1$2${SPARE}`)
}

/** Guards what statements mean: whoever has it sees the spare tables as the store's. */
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
    const known = this.#texts.get(text)
    if (known !== undefined) return known
    const spare = onSpare(text)
    this.#texts.set(text, spare)
    return spare
  }
}

/** Whether the spare tables were ever made. */
export function hasSpare(sql: Sql): boolean {
  return hasTable(sql, `mvcc_meta${SPARE}`)
}

/** What was in the spare tables is the store's now, and the other way round; no row is touched. */
export function exchangeTables(sql: Sql): void {
  for (const name of STORE_TABLES) {
    sql.run(`ALTER TABLE ${name} RENAME TO ${name}_exchanged`)
    sql.run(`ALTER TABLE ${name}${SPARE} RENAME TO ${name}`)
    sql.run(`ALTER TABLE ${name}_exchanged RENAME TO ${name}${SPARE}`)
  }
}
