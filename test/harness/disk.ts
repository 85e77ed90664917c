import { DatabaseSync, type StatementSync } from 'node:sqlite'
import type { Sql, SqlValue } from '../../src/ports.ts'
import { RowMeter } from './row-meter.ts'

type Statement = readonly [sql: string, bindings: readonly SqlValue[]]

/** The writes of one turn. They are kept until a durable image includes them. */
interface Turn {
  readonly seq: number
  readonly statements: readonly Statement[]
  readonly alarm: number | null
}

interface Image {
  readonly seq: number
  readonly bytes: Uint8Array | null
  readonly alarm: number | null
}

const IMAGE_EVERY = 300

/** The error that a statement throws when a test injects a failure into a turn. */
export class InjectedThrow extends Error {
  override name = 'InjectedThrow'
}

/**
 * The simulated storage of one Durable Object.
 *
 * Each transaction is a turn, and so is each write outside a transaction. Turns become durable in
 * order, when the node calls `setDurable`. A crash rolls back to an earlier turn by loading the
 * last image and replaying the recorded statements, so normal operation needs only one database.
 */
export class Disk implements Sql {
  /** The number of turns that have written something, and how many of them are durable. */
  issued = 0
  durable = 0
  /**
   * If set to n, the n-th statement from now that runs inside a transaction throws. 0 disables
   * this.
   */
  throwIn = 0
  /** Whether an injected error was thrown since the last crash. */
  threw = false
  /** If set, a write that leaves the database larger than this throws SQLITE_FULL. */
  maxBytes: number | null = null
  /** Called after each turn that wrote something. */
  onTurn: (() => void) | null = null
  statementsRun = 0
  /** Whether a crash can lose turns. If not, the disk keeps no copy of them to replay. */
  losesTurns = true

  private meter: RowMeter | null = null
  private readonly perChange = new Map<string, number>()
  private db: DatabaseSync
  private statements = new Map<string, StatementSync[]>()
  /** The number of open cursors. */
  private cursors = 0
  private image: Image = { seq: 0, bytes: null, alarm: null }
  private nextImage: Image | null = null
  private turns: Turn[] = []
  private open: Statement[] | null = null
  /** Whether the open turn has run BEGIN. Read-only turns never do. */
  private hasBegun = false
  private alarmAt: number | null = null
  private alarmBefore: number | null = null
  private alarmTouched = false
  private begin: StatementSync
  private commit: StatementSync
  private rollback: StatementSync

  constructor() {
    this.db = new DatabaseSync(':memory:')
    this.begin = this.db.prepare('BEGIN')
    this.commit = this.db.prepare('COMMIT')
    this.rollback = this.db.prepare('ROLLBACK')
  }

  /**
   * Makes `rows` count what Cloudflare bills from now on. This makes statements slower, and a crash
   * no longer loses turns.
   */
  startMeter(): RowMeter {
    this.losesTurns = false
    this.turns = []
    this.image = { seq: this.issued, bytes: null, alarm: this.alarmAt }
    this.nextImage = null
    this.statements.clear()
    this.meter ??= new RowMeter(this.db, this.rows)
    return this.meter
  }

  // ---- Sql ----

  query(sql: string, ...bindings: SqlValue[]): Iterable<SqlValue[]> {
    this.maybeThrow()
    if (!isReadOnly(sql)) {
      this.beforeWrite()
      // A write with RETURNING must run even if the caller never reads its rows.
      const rows = this.use(
        sql,
        (s) => s.all(...(bindings as Uint8Array[])) as unknown as SqlValue[][],
      )
      this.recordWrite(sql, bindings)
      return rows
    }
    const rows = this.iterate(sql, bindings)
    return this.meter?.query(sql, rows) ?? rows
  }

  run(sql: string, ...bindings: SqlValue[]): void {
    this.maybeThrow()
    this.beforeWrite()
    const run = () => Number(this.use(sql, (s) => s.run(...(bindings as Uint8Array[]))).changes)
    if (this.meter !== null) this.meter.write(sql, run)
    else this.rows.written += run() * this.rowsPerChange(sql)
    this.recordWrite(sql, bindings)
  }

  /**
   * Returns how many rows are billed for each row that the statement changes. Returns 0 for schema
   * statements, because SQLite reports the previous statement's change count for them.
   */
  private rowsPerChange(sql: string): number {
    const cached = this.perChange.get(sql)
    if (cached !== undefined) return cached
    if (!/^\s*(?:INSERT|REPLACE|UPDATE|DELETE)\b/i.test(sql)) return 0
    const table = /\b(?:INTO|UPDATE|FROM)\s+(\w+)/i.exec(sql)?.[1] ?? ''
    const indexes = this.db.prepare(
      "SELECT count(*) AS n FROM sqlite_master WHERE type = 'index' AND sql NOT LIKE '%WHERE%' AND tbl_name = ?",
    )
    const n = 1 + Number((indexes.get(table) as { n: number }).n)
    this.perChange.set(sql, n)
    return n
  }

  transaction<T>(fn: () => T): T {
    if (this.open !== null) throw new Error('nested transactions are not supported')
    this.open = []
    this.alarmBefore = this.alarmAt
    let result: T
    try {
      result = fn()
    } catch (error) {
      if (this.hasBegun) this.rollback.run()
      this.hasBegun = false
      this.open = null
      this.alarmAt = this.alarmBefore
      this.alarmTouched = false
      throw error
    }
    if (this.hasBegun) this.commit.run()
    this.hasBegun = false
    const statements = this.open
    this.open = null
    if (statements.length > 0 || this.alarmTouched) this.finishTurn(statements)
    return result
  }

  /**
   * The rows that were returned, and those that were changed, with their entries in full indexes.
   * This omits the rows that a statement only counts, skips or filters out, and partial indexes. To
   * measure a cost, call `startMeter` first.
   */
  readonly rows = { read: 0, written: 0 }

  get size(): number {
    let pages = 0
    for (const row of this.query('PRAGMA page_count')) pages = row[0] as number
    return this.maxBytes === null ? pages * 4096 : this.usedBytes
  }

  /** The size without free pages, which is what the platform limits. */
  get usedBytes(): number {
    const pages = (name: string) =>
      this.use(`PRAGMA ${name}`, (s) => (s.get() as unknown as number[])[0] ?? 0)
    return (pages('page_count') - pages('freelist_count')) * 4096
  }

  // ---- The alarm, which is stored with the rows ----

  get alarm(): number | null {
    return this.alarmAt
  }

  /**
   * Clears the alarm as part of the alarm handler's turn. If a crash loses that turn, the alarm is
   * set again.
   */
  fireAlarm(): void {
    this.alarmAt = null
    this.alarmTouched = true
  }

  setAlarm(at: number | null): void {
    this.alarmAt = at
    this.alarmTouched = true
    if (this.open === null) this.finishTurn([])
  }

  // ---- Called by the node ----

  get inTransaction(): boolean {
    return this.open !== null
  }

  /** Returns how many turns must be durable before the output gate releases a message sent now. */
  gate(): number {
    return this.open !== null && (this.open.length > 0 || this.alarmTouched)
      ? this.issued + 1
      : this.issued
  }

  setDurable(seq: number): void {
    this.durable = seq
    if (this.nextImage !== null && this.nextImage.seq <= seq) {
      this.image = this.nextImage
      this.nextImage = null
      this.turns = this.turns.filter((turn) => turn.seq > this.image.seq)
    }
  }

  /** Simulates a crash that loses every turn after `seq`. */
  crashTo(seq: number): void {
    if (seq < this.durable || seq > this.issued)
      throw new Error(`cannot roll back to turn ${seq}: must be in ${this.durable}..${this.issued}`)
    const lost = this.issued - seq
    const turns = lost === 0 ? this.turns : this.turns.slice(0, -lost)
    // If nothing is lost or still open, the database is already in the right state.
    if (this.losesTurns && (lost > 0 || this.hasBegun || this.cursors > 0)) {
      this.reopen(this.image.bytes)
      for (const turn of turns) {
        this.begin.run()
        for (const [sql, bindings] of turn.statements)
          this.use(sql, (s) => s.all(...(bindings as Uint8Array[])))
        this.commit.run()
      }
    }
    this.turns = turns
    if (this.nextImage !== null && this.nextImage.seq > seq) this.nextImage = null
    this.alarmAt = (turns.at(-1) ?? this.image).alarm
    this.issued = seq
    this.durable = seq
    this.throwIn = 0
    this.threw = false
    this.hasBegun = false
    this.open = null
    this.alarmTouched = false
  }

  wipe(): void {
    this.image = { seq: this.issued, bytes: null, alarm: null }
    this.nextImage = null
    this.turns = []
    this.alarmAt = null
    this.durable = this.issued
    this.throwIn = 0
    this.threw = false
    this.reopen(null)
  }

  /** Returns a copy of the database, for `load`. */
  save(): Uint8Array {
    return this.db.serialize()
  }

  /** Replaces the database with a saved one. The disk must have no turns to lose. */
  load(bytes: Uint8Array): void {
    if (this.losesTurns) this.image = { ...this.image, bytes }
    this.reopen(bytes)
  }

  dispose(): void {
    this.statements.clear()
    this.db.close()
  }

  private reopen(bytes: Uint8Array | null): void {
    this.statements.clear()
    this.cursors = 0
    this.db.close()
    this.db = new DatabaseSync(':memory:')
    if (bytes !== null) this.db.deserialize(bytes)
    this.meter &&= new RowMeter(this.db, this.rows)
    this.begin = this.db.prepare('BEGIN')
    this.commit = this.db.prepare('COMMIT')
    this.rollback = this.db.prepare('ROLLBACK')
  }

  private beforeWrite(): void {
    if (this.open === null || this.hasBegun) return
    this.begin.run()
    this.hasBegun = true
  }

  private recordWrite(sql: string, bindings: readonly SqlValue[]): void {
    const maxBytes = this.maxBytes ?? Number.POSITIVE_INFINITY
    if (Number.isFinite(maxBytes) && this.usedBytes > maxBytes) {
      this.threw = true
      throw new InjectedThrow('database or disk is full: SQLITE_FULL')
    }
    if (this.open !== null) this.open.push([sql, bindings])
    else this.finishTurn([[sql, bindings]])
  }

  private finishTurn(statements: readonly Statement[]): void {
    this.issued++
    this.alarmTouched = false
    if (this.losesTurns) this.turns.push({ seq: this.issued, statements, alarm: this.alarmAt })
    else this.image = { seq: this.issued, bytes: null, alarm: this.alarmAt }
    if (this.nextImage === null && this.turns.length >= IMAGE_EVERY) {
      this.nextImage = { seq: this.issued, bytes: this.db.serialize(), alarm: this.alarmAt }
    }
    this.onTurn?.()
  }

  private maybeThrow(): void {
    this.statementsRun++
    if (this.open === null || this.throwIn === 0) return
    if (--this.throwIn > 0) return
    this.threw = true
    throw new InjectedThrow('injected failure in the middle of a turn')
  }

  /** Checks out an idle prepared statement. Return it with `checkIn`. */
  private checkOut(sql: string): StatementSync {
    const free = this.statements.get(sql)?.pop()
    if (free !== undefined) return free
    const statement = this.db.prepare(this.meter?.instrument(sql) ?? sql)
    statement.setReturnArrays(true)
    return statement
  }

  private checkIn(sql: string, statement: StatementSync): void {
    const list = this.statements.get(sql)
    if (list === undefined) this.statements.set(sql, [statement])
    else list.push(statement)
  }

  private use<T>(sql: string, fn: (statement: StatementSync) => T): T {
    const statement = this.checkOut(sql)
    try {
      return fn(statement)
    } finally {
      this.checkIn(sql, statement)
    }
  }

  private *iterate(sql: string, bindings: readonly SqlValue[]): Generator<SqlValue[]> {
    if (this.meter === null && !cursorQueries.has(sql)) {
      // Fetching all rows at once is twice as fast as iterating.
      const rows = this.use(
        sql,
        (s) => s.all(...(bindings as Uint8Array[])) as unknown as SqlValue[][],
      )
      let returned = 0
      try {
        for (const row of rows) {
          returned++
          this.rows.read++
          yield row
        }
      } finally {
        if (rows.length > returned + FEW_ROWS) cursorQueries.add(sql)
      }
      return
    }
    const db = this.db
    const statement = this.checkOut(sql)
    this.cursors++
    try {
      for (const row of statement.iterate(...(bindings as Uint8Array[])) as unknown as Iterable<
        SqlValue[]
      >) {
        if (this.meter === null) this.rows.read++
        yield row
      }
    } finally {
      if (db === this.db) {
        this.cursors--
        this.checkIn(sql, statement)
      }
    }
  }
}

/**
 * Queries that run with a cursor instead of fetching all rows at once. A query is added here once a
 * caller leaves more than `FEW_ROWS` of its rows unread.
 */
const cursorQueries = new Set<string>()
const FEW_ROWS = 8

const readOnlyCache = new Map<string, boolean>()

function isReadOnly(sql: string): boolean {
  let cached = readOnlyCache.get(sql)
  if (cached === undefined) {
    cached = /^\s*(SELECT|WITH|EXPLAIN|PRAGMA|VALUES)/i.test(sql)
    readOnlyCache.set(sql, cached)
  }
  return cached
}
