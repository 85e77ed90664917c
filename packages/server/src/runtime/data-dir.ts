/** Creates, validates and locks a data directory. */
import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

/** The format of a self-hosted member's directory. Formats 4 and 5 are in cluster/data.ts. */
export const ONE_MEMBER_FORMAT = 6
/** The formats that Quorate 0.4.0 and earlier wrote. */
const OBSOLETE_FORMATS: readonly unknown[] = [1, 2, 3]
const BOOTSTRAP_FILE = 'quorate.json'
const LOCK = 'lock'
export const GITIGNORE = '.gitignore'
/** A root-owned directory that exists if the data directory is the root of a file system. */
const LOST_AND_FOUND = 'lost+found'
/** The subdirectory for the certificate that `--auto-tls` creates. */
export const TLS_DIR = 'tls'
/** The subdirectories for a local cluster's members, if they share a process and if they do not. */
export const STORES = ['objects', 'members'] as const
/** Matches a member's database file and SQLite's companion files, such as -wal and -shm. */
export const DATABASE = /^[0-9a-f]{64}\.sqlite/
const LOCK_TIMEOUT_MS = 1500
/**
 * As in etcd, only the owner can access the directory, because it holds keys, values, password
 * hashes and valid tokens.
 */
const PRIVATE_DIR_MODE = 0o700
export const PRIVATE_FILE_MODE = 0o600
const GROUP_AND_OTHER_BITS = 0o077

/** The data directory cannot be used. The message is shown to the user. */
export class DataDirError extends Error {}

/**
 * Creates the directory if necessary, locks it and makes it private. Call this before any read or
 * write. Returns the lock's file descriptor. `command` is the name of the running command.
 */
export async function lockDir(path: string, command: string): Promise<number> {
  createFirstMissing(path)
  let lock: number
  try {
    mkdirSync(path, { recursive: true, mode: PRIVATE_DIR_MODE })
    checkNoForeignFiles(path, command === 'quorate etcd')
    // Reject a record that this version cannot use before anything changes the directory.
    readBootstrapFile(path)
    lock = openSync(join(path, LOCK), 'a+', PRIVATE_FILE_MODE)
  } catch (error) {
    if (error instanceof DataDirError) throw error
    throw unusable(path, error)
  }
  if (!(await acquireLock(lock)))
    throw new DataDirError(
      `${path} is in use by another ${command}, or by a workerd process that one left running.`,
    )
  makePrivate(path)
  return lock
}

/** Locks an open file until it is closed. Resolves to false if another process holds the lock. */
export async function acquireLock(fd: number): Promise<boolean> {
  // A process that was just killed may still hold the lock.
  const deadline = performance.now() + LOCK_TIMEOUT_MS
  while (!tryLock(fd)) {
    if (performance.now() >= deadline) return false
    await sleep(50)
  }
  return true
}

/**
 * Creates the first missing directory in the path. Node's recursive mkdir loops forever if a
 * parent, such as /proc, does not allow subdirectories.
 */
function createFirstMissing(path: string): void {
  const parent = dirname(path)
  if (parent !== path && !existsSync(parent)) createFirstMissing(parent)
  else if (!existsSync(path)) {
    try {
      mkdirSync(path, { mode: PRIVATE_DIR_MODE })
    } catch (error) {
      throw unusable(path, error)
    }
  }
}

function unusable(path: string, error: unknown): DataDirError {
  return new DataDirError(
    `cannot use ${path} as the data directory: ${error instanceof Error ? error.message : error}`,
  )
}

/**
 * Recursively removes group and other permissions, and prints a warning if it found any. Symbolic
 * links are not followed, unless `path` itself is a link.
 */
function makePrivate(path: string): void {
  let tightened = 0
  const tighten = (entryPath: string, mode: number): void => {
    if ((mode & GROUP_AND_OTHER_BITS) === 0) return
    chmodSync(entryPath, mode & ~GROUP_AND_OTHER_BITS & 0o7777)
    tightened++
  }
  const walk = (dir: string): void => {
    for (const entry of readdirSync(dir, { withFileTypes: true })) {
      if (entry.name === LOST_AND_FOUND || (!entry.isDirectory() && !entry.isFile())) continue
      if (dir === path && entry.name.startsWith('.') && entry.name !== GITIGNORE) continue
      const entryPath = join(dir, entry.name)
      tighten(entryPath, statSync(entryPath).mode)
      if (entry.isDirectory()) walk(entryPath)
    }
  }
  // File modes do not control other users' access on Windows.
  if (process.platform === 'win32') return
  try {
    tighten(path, statSync(path).mode)
    walk(path)
  } catch (error) {
    const detail = error instanceof Error ? error.message : String(error)
    process.stderr.write(
      `quorate: other users of this machine may be able to read ${path}: ${detail}\n`,
    )
    return
  }
  if (tightened > 0)
    process.stderr.write(
      `quorate: ${path} was accessible to other users. It is now restricted to its owner.\n`,
    )
}

/**
 * Throws if the directory contains unrelated files. Nested data directories are allowed:
 * `.quorate/apart` may exist before `.quorate` itself is used.
 */
function checkNoForeignFiles(path: string, allowsDotfiles: boolean): void {
  // `quorate etcd` allows dotfiles, because a service's data directory is often its user's home
  // directory. `npm start` does not, because it would overwrite .gitignore.
  const names = readdirSync(path).filter((name) => !(allowsDotfiles && name.startsWith('.')))
  const isOurs = (name: string): boolean =>
    name === LOCK ||
    name === LOST_AND_FOUND ||
    name.startsWith(BOOTSTRAP_FILE) ||
    existsSync(join(path, name, BOOTSTRAP_FILE))
  if (names.includes(BOOTSTRAP_FILE) || names.every(isOurs)) return
  if (existsSync(join(path, 'member/snap/db')))
    throw new DataDirError(
      `${path} contains etcd's data. To migrate it, run "etcdctl snapshot save", then start quorate etcd with --initial-snapshot and a different --data-dir.`,
    )
  throw new DataDirError(
    `${path} is not empty and is not a Quorate data directory (it has no ${BOOTSTRAP_FILE}).`,
  )
}

/**
 * Returns the record of the directory's first start, or undefined if there is none. A record that
 * is still `pending` counts only if a member has stored data, so a failed start needs no cleanup.
 */
export function readBootstrapFile(path: string): Readonly<Record<string, unknown>> | undefined {
  let text: string
  try {
    text = readFileSync(join(path, BOOTSTRAP_FILE), 'utf8')
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined
    throw new DataDirError(
      `cannot read ${join(path, BOOTSTRAP_FILE)}: ${error instanceof Error ? error.message : error}`,
    )
  }
  let record: unknown
  try {
    record = JSON.parse(text)
  } catch {
    throw damagedRecordError(path)
  }
  if (typeof record !== 'object' || record === null || !('format' in record))
    throw damagedRecordError(path)
  if ('pending' in record && !STORES.some((name) => hasDatabase(join(path, name)))) return undefined
  if (OBSOLETE_FORMATS.includes(record.format))
    throw new DataDirError(
      `the data in ${path} was written by Quorate 0.4.0 or earlier, which this version cannot read. It is unchanged. To start again, move that directory away, or use a different --data-dir.`,
    )
  return record as Readonly<Record<string, unknown>>
}

/** Reports whether workerd has created a member's database in `dir`, or below it. */
export function hasDatabase(dir: string): boolean {
  if (!existsSync(dir)) return false
  const paths = readdirSync(dir, { recursive: true, encoding: 'utf8' })
  return paths.some((path) => DATABASE.test(basename(path)))
}

export function damagedRecordError(path: string): DataDirError {
  return new DataDirError(
    `${join(path, BOOTSTRAP_FILE)} is damaged: it must be JSON with "format" and "initialMembers".`,
  )
}

/** Writes the bootstrap record atomically, syncing it before the rename. */
export function writeBootstrapFile(path: string, record: object): void {
  const temporary = join(path, `${BOOTSTRAP_FILE}.new`)
  const fd = openSync(temporary, 'w', PRIVATE_FILE_MODE)
  writeSync(fd, `${JSON.stringify(record, null, 2)}\n`)
  fsyncSync(fd)
  closeSync(fd)
  renameSync(temporary, join(path, BOOTSTRAP_FILE))
}

/**
 * Tries to lock an open file with flock(2). Node has no binding for flock, so a helper program
 * inherits the descriptor and locks it.
 *
 * The lock belongs to the open file, and is released when every process that inherited the
 * descriptor has exited. An orphaned workerd therefore keeps the directory locked, but a dead
 * starter leaves no stale lock behind.
 */
function tryLock(fd: number): boolean {
  const perl = 'open(my $f, "+<&=", 3) or exit 2; exit(flock($f, 6) ? 0 : 1)'
  const commands: [string, string[]][] = [
    ['flock', ['-n', '3']],
    ['perl', ['-e', perl]],
  ]
  for (const [command, args] of commands) {
    const { status, error } = spawnSync(command, args, {
      stdio: ['ignore', 'ignore', 'ignore', fd],
    })
    if (error) continue
    if (status === 0 || status === 1) return status === 0
  }
  throw new DataDirError('cannot lock the data directory: install flock (util-linux) or perl.')
}

/** Creates a subdirectory if it does not exist, and returns its path. */
export function makeDir(dir: string, name: string): string {
  const path = join(dir, name)
  mkdirSync(path, { recursive: true, mode: PRIVATE_DIR_MODE })
  return path
}

/** Writes a file that workerd reads on each start, and returns its path. */
export function writeRunFile(dir: string, name: string, text: string): string {
  const path = join(makeDir(dir, 'run'), name)
  writeFileSync(path, text, { mode: PRIVATE_FILE_MODE })
  return path
}
