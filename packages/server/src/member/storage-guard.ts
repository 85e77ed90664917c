/** Detects that a member's storage is lost or damaged, by comparing it with position.json. */
import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  statfsSync,
  statSync,
} from 'node:fs'
import { join } from 'node:path'
import { DATABASE } from '../runtime/data-dir.ts'
import { MEMBER_DIR, replaceFile } from './data.ts'
import type { Log } from './log.ts'
import type { Position } from './position.ts'

const RECORD = 'position.json'
/** The subdirectory in which workerd stores the objects of the member class. */
const OBJECTS_DIR = join(MEMBER_DIR, 'quorate-QuorateMember')
/** After this many failures in a row the member exits instead of retrying. */
const MAX_FAILURES = 10
/** Failures more than this many milliseconds apart do not count as consecutive. */
const FAILURE_GAP_MS = 30_000
/** If less than this much disk space is free, a failure is assumed to be caused by a full disk. */
const FULL_DISK_BYTES = 1024 * 1024

/**
 * Records the member's position in its data directory, and checks the database files for loss or
 * damage.
 */
export class StorageGuard {
  readonly #path: string
  readonly #log: Log
  readonly #exit: (message: string) => never
  #position: Position | null
  #writing = Promise.resolve()
  #cannotWrite = false
  #failures = { count: 0, at: 0 }

  /** `exit` ends the process with a message. The directory must be locked. */
  constructor(path: string, log: Log, exit: (message: string) => never) {
    this.#path = path
    this.#log = log
    this.#exit = exit
    this.#position = this.#read()
  }

  /** Null until the first position has been recorded. */
  get position(): Position | null {
    return this.#position
  }

  /** Whether SQLite's write-ahead log exists. SQLite removes it after the final checkpoint. */
  get hasWal(): boolean {
    const database = this.#database()
    return database !== null && existsSync(`${database}-wal`)
  }

  get isDiskFull(): boolean {
    const { bavail, bsize } = statfsSync(this.#path)
    return bavail * bsize < FULL_DISK_BYTES
  }

  /**
   * Checks the database files, and exits if they are lost or damaged. Call this before each start
   * of workerd, because SQLite would silently replace a missing or empty database.
   */
  checkBeforeStart(): void {
    this.checkDatabaseExists()
    const database = this.#database()
    if (database === null) return
    if (existsSync(`${database}-wal`)) {
      if (!sizeOf(database)) this.fail(`${database} is missing or empty`)
      return
    }
    // SQLite creates the -shm file after the -wal file and removes it first. A -shm file on its own
    // therefore means that the -wal file was lost.
    if (existsSync(`${database}-shm`)) this.fail(`${database}-wal is missing`)
    // Skip the header check if no position has been recorded. The process may have been killed
    // while it was still creating the database.
    const defect = this.#position === null ? null : headerDefect(database)
    if (defect !== null) this.fail(`${database} ${defect}`)
  }

  /**
   * Exits if the database file is missing or empty. This is safe to call while workerd is running,
   * which would otherwise keep writing to a deleted file.
   */
  checkDatabaseExists(): void {
    if (this.#position === null) return
    const database = this.#database()
    if (database === null || !sizeOf(database))
      this.fail(`${database ?? `the database in ${MEMBER_DIR}/`} is missing or empty`)
  }

  /**
   * Writes the position to position.json if it has changed. The position must already be durable in
   * the database. Write errors are only logged, because a stale record just makes the check less
   * strict.
   */
  record(position: Position): Promise<void> {
    this.#writing = this.#writing.then(async () => {
      const text = JSON.stringify(position)
      if (text === JSON.stringify(this.#position)) return
      try {
        await replaceFile(join(this.#path, RECORD), `${text}\n`)
        this.#position = position
        this.#cannotWrite = false
      } catch (error) {
        if (!this.#cannotWrite)
          this.#log('warn', `cannot write ${RECORD}`, { reason: String(error) })
        this.#cannotWrite = true
      }
    })
    return this.#writing
  }

  /** Counts a failure of the member. Exits if it keeps failing, unless the disk is full. */
  onFailure(reason: string): void {
    if (reason.includes('SQLITE_FULL') || this.isDiskFull) return
    const at = performance.now()
    const count = at - this.#failures.at < FAILURE_GAP_MS ? this.#failures.count + 1 : 1
    this.#failures = { count, at }
    if (count >= MAX_FAILURES) this.fail(`the member failed ${count} times in a row (${reason})`)
  }

  onHealthy(): void {
    this.#failures = { count: 0, at: 0 }
  }

  /** Exits with the cause and the recovery steps. */
  fail(cause: string): never {
    return this.#exit(
      `cannot use the storage in ${this.#path}: ${cause}. To recover: ` +
        'if the other members have a quorum, run "etcdctl member remove" and "etcdctl member add" ' +
        'for this member, then start it with an empty --data-dir and --initial-cluster-state existing. ' +
        'Otherwise start an intact member with --force-new-cluster, or restore a snapshot with ' +
        '--initial-snapshot and an empty --data-dir. See "Lost or damaged storage" in docs/guides/self-hosting.md',
    )
  }

  /** Returns the path of the database, or null if none of its files exist. */
  #database(): string | null {
    const dir = join(this.#path, OBJECTS_DIR)
    const names = existsSync(dir) ? readdirSync(dir) : []
    const [name] = names.flatMap((name) => DATABASE.exec(name) ?? [])
    return name === undefined ? null : join(dir, name)
  }

  #read(): Position | null {
    const file = join(this.#path, RECORD)
    if (!existsSync(file)) return null
    const text = readFileSync(file, 'utf8')
    try {
      const { member, origin, term, vote, commit } = JSON.parse(text)
      const areStrings = [member, origin, vote].every((value) => typeof value === 'string')
      if (areStrings && [term, commit].every(Number.isSafeInteger))
        return { member, origin, term, vote, commit }
    } catch {}
    return this.fail(`${file} is damaged`)
  }
}

/**
 * Checks a checkpointed database against its header (sqlite.org/fileformat.html, 1.3), and returns
 * the defect or null. This gives a useful message, whereas workerd only reports an internal error
 * if it cannot open the file.
 */
function headerDefect(database: string): string | null {
  const header = Buffer.alloc(32)
  const file = openSync(database, 'r')
  readSync(file, header)
  closeSync(file)
  if (header.toString('latin1', 0, 16) !== 'SQLite format 3\0') return 'is not a SQLite database'
  const [size = 0, expected] = [sizeOf(database), header.readUInt16BE(16) * header.readUInt32BE(28)]
  return size < expected ? `is truncated: it has ${size} of ${expected} bytes` : null
}

function sizeOf(file: string): number | undefined {
  return statSync(file, { throwIfNoEntry: false })?.size
}
