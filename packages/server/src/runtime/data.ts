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
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { DEFAULT_MEMBERS, DEFAULT_REGIONS, OptionError, type Options } from '../cluster/options.ts'

/**
 * Versions of what lies in a data directory: all members' data together, or each member's by
 * itself. Another one is refused, never guessed at.
 */
const FORMAT = 1
const SEPARATE_FORMAT = 2
/** Of a member on a machine of its own: packages/server/src/member/data.ts. */
export const ONE_MEMBER_FORMAT = 3
const BIRTH = 'quorate.json'
const LOCK = 'lock'
const IGNORE = '.gitignore'
/** A file system's own, where the directory is all of a disk; for root alone. */
const LOST = 'lost+found'
const MEMBERS = 'members.json'
/** The certificate that `--auto-tls` makes. */
export const TLS_DIR = 'tls'
const LOCK_TIMEOUT_MS = 1500
/**
 * Keys, values, hashes of passwords and tokens that are good lie in it: for its user alone, as
 * etcd's is.
 */
const OWN_DIR = 0o700
const OWN_FILE = 0o600
const OTHERS = 0o077

export interface Founder {
  readonly name: string
  readonly region: string
}

/** How a cluster was, or will be, founded. */
interface Birth {
  readonly founders: readonly Founder[]
  /** Each member has a process, and data, of its own. */
  readonly separate: boolean
}

export interface DataDir extends Birth {
  readonly path: string
  /** There was a cluster in it before. */
  readonly known: boolean
  /** Open while the directory is in use; whoever inherits it holds the lock too. */
  readonly lock: number
}

/** A directory that can't be used; its message is for the person who named it. */
export class DataDirError extends Error {}

/** Opens, and if need be makes, the directory. */
export async function openDataDir(
  path: string,
  { members, regions, separate }: Pick<Options, 'members' | 'regions' | 'separate'>,
): Promise<DataDir> {
  const lock = await lockDir(path, 'npm start')
  const known = readBirth(path)
  if (known) refuseChange(path, known, { members, regions, separate })
  const birth = known ?? {
    founders: found(members ?? regions?.length ?? DEFAULT_MEMBERS, regions ?? DEFAULT_REGIONS),
    separate: separate ?? false,
  }
  return { path, ...birth, known: known !== undefined, lock }
}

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

/** Where the objects of a process keep their data; null: the one of the common port. */
export function objectsDir({ path }: DataDir, member: string | null): string {
  return makeDir(path, member === null ? 'objects' : join('members', member))
}

/**
 * Says on disk who the founders are: nothing else is written before, so that a start which is
 * refused leaves another one free to choose.
 */
export function foundDataDir({ path, founders, separate, known }: DataDir): void {
  if (known) return
  writeBirthFile(path, { format: separate ? SEPARATE_FORMAT : FORMAT, founders })
  // The directory may lie in an app's repository, where nobody wants to publish it.
  writeFileSync(join(path, IGNORE), '*\n', { mode: OWN_FILE })
}

/** Takes that back where the start failed and no member has stored anything. */
export function unfoundDataDir({ path, founders, separate, known }: DataDir): void {
  if (known) return
  const own = separate ? [...founders.map(({ name }) => join('members', name)), 'members'] : []
  try {
    for (const name of ['run', TLS_DIR]) rmSync(join(path, name), { recursive: true, force: true })
    for (const name of ['objects', 'backups', ...own]) rmdirSync(join(path, name))
  } catch {
    return
  }
  for (const name of [IGNORE, BIRTH]) rmSync(join(path, name), { force: true })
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

function found(count: number, regions: readonly string[]): Founder[] {
  return Array.from({ length: count }, (_, i) => ({
    name: `m${i + 1}`,
    region: regions[i] ?? 'wnam',
  }))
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

function refuseChange(
  path: string,
  { founders, separate: wasSeparate }: Birth,
  { members, regions, separate }: Pick<Options, 'members' | 'regions' | 'separate'>,
): void {
  const was = founders.map((founder) => founder.region).join(',')
  if (members !== undefined && members !== founders.length) {
    throw new OptionError(
      `${path} has a cluster founded with ${founders.length} members, not ${members}: take another --data-dir for a new cluster.`,
    )
  }
  if (regions !== undefined && regions.join(',') !== was) {
    throw new OptionError(
      `${path} has a cluster founded in ${was}, not ${regions.join(',')}: take another --data-dir for a new cluster.`,
    )
  }
  if (separate === true && !wasSeparate) {
    throw new OptionError(
      `${path} has a cluster whose members keep their data together: take another --data-dir for one with --separate.`,
    )
  }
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

function damaged(path: string): DataDirError {
  return new DataDirError(
    `${join(path, BIRTH)} is damaged: it should say the format and the founders.`,
  )
}

function readBirth(path: string): Birth | undefined {
  const birth = readBirthFile(path)
  if (birth === undefined) return undefined
  const broken = damaged(path)
  if (birth.format === ONE_MEMBER_FORMAT)
    throw new DataDirError(`${path} has a single member, which \`quorate etcd\` runs.`)
  if (birth.format !== FORMAT && birth.format !== SEPARATE_FORMAT) {
    throw new DataDirError(
      `${path} belongs to another version of Quorate: its format is ${birth.format}, this version reads ${FORMAT} and ${SEPARATE_FORMAT}.`,
    )
  }
  if (!('founders' in birth) || !Array.isArray(birth.founders) || birth.founders.length === 0)
    throw broken
  const founders = birth.founders.map((founder: unknown) => {
    if (
      typeof founder !== 'object' ||
      founder === null ||
      !('name' in founder) ||
      !('region' in founder)
    )
      throw broken
    if (typeof founder.name !== 'string' || typeof founder.region !== 'string') throw broken
    return { name: founder.name, region: founder.region }
  })
  return { founders, separate: birth.format === SEPARATE_FORMAT }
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

/**
 * Says who the members' processes are now, for whoever wants to stop one. Where that can't be
 * written, as on a full disk, they run all the same; and nobody is told of those that are gone.
 */
export function writeMembers(dir: string, members: readonly object[]): void {
  const [file, temporary] = [join(dir, MEMBERS), join(dir, `${MEMBERS}.new`)]
  try {
    writeFileSync(temporary, `${JSON.stringify(members, null, 2)}\n`, { mode: OWN_FILE })
    renameSync(temporary, file)
  } catch (error) {
    removeMembers(dir)
    const why = error instanceof Error ? error.message : error
    process.stderr.write(`quorate: ${file} can't be written: ${why}\n`)
  }
}

/** No member has a process any more. */
export function removeMembers(dir: string): void {
  rmSync(join(dir, MEMBERS), { force: true })
}

/** A file that workerd reads at each start. */
export function writeRunFile(dir: string, name: string, text: string): string {
  const path = join(makeDir(dir, 'run'), name)
  writeFileSync(path, text, { mode: OWN_FILE })
  return path
}
