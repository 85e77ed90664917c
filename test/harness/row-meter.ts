/**
 * Counts rows as workerd bills them. Its SQLite is patched to count each step of a cursor and each
 * insert into a B-tree. Node's is not, so the meter adds a counting function to each scan, and
 * triggers for each index. test/integration/workerd/row-meter.test.ts compares the two.
 */
import type { DatabaseSync } from 'node:sqlite'

export interface Rows {
  read: number
  written: number
}

/** A table that a statement scans, and the start of its filter. Omits a join's outer table. */
const SCAN =
  /\b(FROM|JOIN) (\w+)\b(?!\(| CROSS)(?: AS (\w+))?(?:\s+INDEXED BY \w+)?(\s+(?:WHERE|ON)\b)?/g
const INDEX = /\bON\s+"?\w+"?\s*\((.*?)\)(?:\s*WHERE(.*))?$/s

export class RowMeter {
  /** The rows of each statement so far, by its text. Use it to find the cause of a cost. */
  readonly byStatement = new Map<string, Rows>()
  readonly #db: DatabaseSync
  readonly #total: Rows

  /** Adds the rows of the statements on `db` to `total`. */
  constructor(db: DatabaseSync, total: Rows) {
    this.#db = db
    this.#total = total
    // Both return true.
    db.function('count_read', { varargs: true }, () => ++total.read)
    db.function('count_written', () => ++total.written)
    db.function('count_elements', (array) => {
      total.read += JSON.parse(String(array)).length
      return array
    })
    this.#createTriggers()
  }

  /** Returns a statement that does the same as `sql`, and counts the rows that it visits. */
  instrument(sql: string): string {
    return sql
      .replace(/json_each\((\?\d*)\)/g, 'json_each(count_elements($1))')
      .replace(/^\s*UPDATE\b.*?\bWHERE\b/s, '$& count_read() AND')
      .replace(SCAN, (scan, keyword, table, alias = table, where) => {
        // Without an argument, SQLite would call the function in the outer loop of a join.
        const column = keyword === 'JOIN' ? `${alias}.${this.#columns(table)[0]}` : ''
        return where ? `${scan} count_read(${column}) AND` : `${scan} WHERE count_read(${column})`
      })
  }

  /** Runs a query. Only the rows up to the last one that the caller takes are counted. */
  *query<Row>(sql: string, rows: Iterable<Row>): Generator<Row> {
    const [total, own] = [this.#total, this.#rowsOf(sql)]
    let before = total.read
    const start = before
    for (const row of rows) {
      own.read += total.read - before
      yield row
      before = total.read
    }
    // A scan that finds nothing still reads the row after its range.
    if (total.read === start && /[<>]/.test(sql)) total.read++
    own.read += total.read - before
  }

  /** Runs a statement that writes. `run` returns SQLite's count of changed rows. */
  write(sql: string, run: () => number): void {
    const [total, own] = [this.#total, this.#rowsOf(sql)]
    const { read, written } = total
    const changes = /^\s*(CREATE|DROP|ALTER)\b/.test(sql) ? this.#changeSchema(sql, run) : run()
    total.written += changes
    own.read += total.read - read
    own.written += total.written - written
  }

  #rowsOf(sql: string): Rows {
    const rows = this.byStatement.get(sql) ?? { read: 0, written: 0 }
    this.byStatement.set(sql, rows)
    return rows
  }

  /** Returns the rows written, which are those of a new index. The schema's own are not counted. */
  #changeSchema(sql: string, run: () => number): number {
    if (/^\s*CREATE TABLE\b/.test(sql)) {
      run()
      return 0
    }
    const known = this.#indexes().map(({ name }) => name)
    for (const name of known)
      this.#db.exec(`DROP TRIGGER temp.${name}_insert; DROP TRIGGER temp.${name}_update`)
    run()
    this.#createTriggers()
    const added = this.#indexes().find(({ name }) => !known.includes(name))
    if (added === undefined) return 0
    const count = `SELECT count(*) AS scanned, total(${added.filter}) AS kept FROM ${added.table}`
    const { scanned, kept } = this.#db.prepare(count).get() ?? {}
    // The entries are read a second time when they have been sorted.
    this.#total.read += Number(scanned) + Number(kept)
    return Number(kept)
  }

  /** Inserting an index entry is billed. Deleting one is not. */
  #createTriggers(): void {
    for (const { name, table, columns, filter } of this.#indexes()) {
      const column = new RegExp(`\\b(${this.#columns(table).join('|')})\\b`, 'g')
      const used = `${columns} ${filter}`.match(column)
      const when = filter.replace(column, 'NEW.$1')
      const action = `ON ${table} WHEN ${when} BEGIN SELECT count_written(); END`
      this.#db.exec(`CREATE TEMP TRIGGER ${name}_insert AFTER INSERT ${action};
        CREATE TEMP TRIGGER ${name}_update AFTER UPDATE OF ${used} ${action}`)
    }
  }

  #indexes() {
    const query = "SELECT * FROM sqlite_master WHERE type = 'index' AND sql NOT NULL"
    return Array.from(this.#db.prepare(query).iterate(), ({ name, tbl_name, sql }) => {
      const [, columns = '', filter = 'true'] = INDEX.exec(String(sql)) ?? []
      return { name, table: String(tbl_name), columns, filter }
    })
  }

  #columns(table: string): string[] {
    const columns = this.#db.prepare('SELECT name FROM pragma_table_info(?)').all(table)
    return columns.map(({ name }) => String(name))
  }
}
