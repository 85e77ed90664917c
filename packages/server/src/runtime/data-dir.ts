/** The data directory: whose it is, and that nobody else has it open. */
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
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

/** The format of a self-hosted member's directory. Formats 1 and 2 are in cluster/data.ts. */
export const ONE_MEMBER_FORMAT = 3
export const BIRTH = 'quorate.json'
const LOCK = 'lock'
export const IGNORE = '.gitignore'
/** A file system's own, where the directory is all of a disk; for root alone. */
const LOST = 'lost+found'
/** The certificate that `--auto-tls` makes. */
export const TLS_DIR = 'tls'
const LOCK_TIMEOUT_MS = 1500
/**
 * Keys, values, hashes of passwords and tokens that are good lie in it: for its user alone, as
 * etcd's is.
 */
const OWN_DIR = 0o700
export const OWN_FILE = 0o600
const OTHERS = 0o077

/** A directory that can't be used; its message is for the person who named it. */
export class DataDirError extends Error {}

/**
 * Makes the directory if need be, has it for its user alone, and locks it: nothing is read or
 * written without that. `who` may have locked it.
 */
export async function lockDir(path: string, who: string): Promise<number> {
  makeFirst(path)
  let lock: number
  try {
    mkdirSync(path, { recursive: true, mode: OWN_DIR })
    refuseForeign(path, who === 'quorate etcd')
    lock = openSync(join(path, LOCK), 'a+', OWN_FILE)
  } catch (error) {
    if (error instanceof DataDirError) throw error
    throw unusable(path, error)
  }
  // One that was killed a moment ago is still letting go.
  const deadline = performance.now() + LOCK_TIMEOUT_MS
  while (!takeLock(lock)) {
    if (performance.now() < deadline) {
      await sleep(50)
      continue
    }
    throw new DataDirError(
      `${path} is in use: another ${who}, or a workerd that one left behind, has it open.`,
    )
  }
  makeOwn(path)
  return lock
}

/**
 * The first level of the path that is missing: to make all of them at once, Node tries for ever
 * where a parent takes none, as /proc does.
 */
function makeFirst(path: string): void {
  const parent = dirname(path)
  if (parent !== path && !existsSync(parent)) makeFirst(parent)
  else if (!existsSync(path)) {
    try {
      mkdirSync(path, { mode: OWN_DIR })
    } catch (error) {
      throw unusable(path, error)
    }
  }
}

function unusable(path: string, error: unknown): DataDirError {
  return new DataDirError(
    `${path} can't be used as data directory: ${error instanceof Error ? error.message : error}`,
  )
}

/**
 * What others may read, write or enter is taken from them, all the way down, and said: an earlier
 * version left it to them. Links lead elsewhere and are left alone, but the one by which the
 * directory itself may be named.
 */
function makeOwn(path: string): void {
  let wider = 0
  const tighten = (at: string, mode: number): void => {
    if ((mode & OTHERS) === 0) return
    chmodSync(at, mode & ~OTHERS & 0o7777)
    wider++
  }
  const walk = (dir: string): void => {
    for (const entry of readdirSync(dir, { withFileTypes: true })) {
      if (entry.name === LOST || (!entry.isDirectory() && !entry.isFile())) continue
      if (dir === path && entry.name.startsWith('.') && entry.name !== IGNORE) continue
      const at = join(dir, entry.name)
      tighten(at, statSync(at).mode)
      if (entry.isDirectory()) walk(at)
    }
  }
  // On Windows modes say nothing of others.
  if (process.platform === 'win32') return
  try {
    tighten(path, statSync(path).mode)
    walk(path)
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error)
    process.stderr.write(
      `quorate: other users of this machine may be able to read ${path}: ${why}\n`,
    )
    return
  }
  if (wider > 0)
    process.stderr.write(
      `quorate: ${path} was open to other users of this machine; now it is its owner's alone.\n`,
    )
}

/**
 * What is full of other people's files is not made ours. Data directories in it are no such files:
 * `.quorate/apart` may be there before `.quorate` is one itself.
 */
function refuseForeign(path: string, allowsDotfiles: boolean): void {
  // A service's data directory is often its user's home. `npm start` would overwrite .gitignore.
  const names = readdirSync(path).filter((name) => !(allowsDotfiles && name.startsWith('.')))
  const isOurs = (name: string): boolean =>
    name === LOCK || name === LOST || name.startsWith(BIRTH) || existsSync(join(path, name, BIRTH))
  if (names.includes(BIRTH) || names.every(isOurs)) return
  if (existsSync(join(path, 'member/snap/db')))
    throw new DataDirError(
      `${path} has the data of an etcd: its keys move by a snapshot (etcdctl snapshot save), which quorate etcd takes with --initial-snapshot and another --data-dir.`,
    )
  throw new DataDirError(
    `${path} is not empty and not a data directory of Quorate (it has no ${BIRTH}).`,
  )
}

/** What the directory remembers of its first start; undefined: there was none. */
export function readBirthFile(path: string): Readonly<Record<string, unknown>> | undefined {
  let text: string
  try {
    text = readFileSync(join(path, BIRTH), 'utf8')
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined
    throw new DataDirError(
      `${join(path, BIRTH)} can't be read: ${error instanceof Error ? error.message : error}`,
    )
  }
  let birth: unknown
  try {
    birth = JSON.parse(text)
  } catch {
    throw damaged(path)
  }
  if (typeof birth !== 'object' || birth === null || !('format' in birth)) throw damaged(path)
  return birth as Readonly<Record<string, unknown>>
}

export function damaged(path: string): DataDirError {
  return new DataDirError(
    `${join(path, BIRTH)} is damaged: it should say the format and the founders.`,
  )
}

/** The directory remembers this from now on, whatever happens to the machine. */
export function writeBirthFile(path: string, birth: object): void {
  const temporary = join(path, `${BIRTH}.new`)
  const fd = openSync(temporary, 'w', OWN_FILE)
  writeSync(fd, `${JSON.stringify(birth, null, 2)}\n`)
  fsyncSync(fd)
  closeSync(fd)
  renameSync(temporary, join(path, BIRTH))
}

/**
 * flock(2) on an open file, which Node has not: another program locks the file we hand it. The lock
 * belongs to the open file, not to a process, so it lasts until the last one that inherited it is
 * gone: an orphan keeps it, a dead starter does not.
 */
function takeLock(fd: number): boolean {
  const perl = 'open(my $f, "+<&=", 3) or exit 2; exit(flock($f, 6) ? 0 : 1)'
  const ways: [string, string[]][] = [
    ['flock', ['-n', '3']],
    ['perl', ['-e', perl]],
  ]
  for (const [command, args] of ways) {
    const { status, error } = spawnSync(command, args, {
      stdio: ['ignore', 'ignore', 'ignore', fd],
    })
    if (error) continue
    if (status === 0 || status === 1) return status === 0
  }
  throw new DataDirError(
    'locking the data directory needs flock (util-linux) or perl, and neither runs here.',
  )
}

/** A subdirectory, made if it is not there. */
export function makeDir(dir: string, name: string): string {
  const path = join(dir, name)
  mkdirSync(path, { recursive: true, mode: OWN_DIR })
  return path
}

/** A file that workerd reads at each start. */
export function writeRunFile(dir: string, name: string, text: string): string {
  const path = join(makeDir(dir, 'run'), name)
  writeFileSync(path, text, { mode: OWN_FILE })
  return path
}
