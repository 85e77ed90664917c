/**
 * The data directory of a local cluster, which records its initial members and holds their data.
 */
import { renameSync, rmdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  BIRTH,
  DataDirError,
  damaged,
  IGNORE,
  lockDir,
  makeDir,
  ONE_MEMBER_FORMAT,
  OWN_FILE,
  readBirthFile,
  TLS_DIR,
  writeBirthFile,
} from '../runtime/data-dir.ts'
import { DEFAULT_MEMBERS, DEFAULT_REGIONS, OptionError, type Options } from './options.ts'

/**
 * The data directory formats: one store for all members, or one per member. Any other format is
 * rejected.
 */
const FORMAT = 1
const SEPARATE_FORMAT = 2
const MEMBERS = 'members.json'

export interface InitialMember {
  readonly name: string
  readonly region: string
}

/** The settings that are fixed when a cluster is bootstrapped. */
interface Birth {
  readonly founders: readonly InitialMember[]
  /** Whether each member has its own process and storage. */
  readonly separate: boolean
}

export interface DataDir extends Birth {
  readonly path: string
  /** Whether the directory already held a cluster. */
  readonly known: boolean
  /** The file descriptor of the lock. A child process that inherits it also holds the lock. */
  readonly lock: number
}

/** Opens and locks the directory, creating it if necessary. */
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

/** Returns the storage directory of a member's process, or of the shared process if null. */
export function objectsDir({ path }: DataDir, member: string | null): string {
  return makeDir(path, member === null ? 'objects' : join('members', member))
}

/**
 * Writes the bootstrap record. Nothing else is written before it, so after a rejected start the
 * next one can still choose different settings.
 */
export function foundDataDir({ path, founders: initialMembers, separate, known }: DataDir): void {
  if (known) return
  writeBirthFile(path, { format: separate ? SEPARATE_FORMAT : FORMAT, founders: initialMembers })
  // The directory may be inside an app's repository, and should not be committed.
  writeFileSync(join(path, IGNORE), '*\n', { mode: OWN_FILE })
}

/** Undoes `initDataDir` after a failed start, unless a member has already stored data. */
export function unfoundDataDir({ path, founders: initialMembers, separate, known }: DataDir): void {
  if (known) return
  const own = separate
    ? [...initialMembers.map(({ name }) => join('members', name)), 'members']
    : []
  try {
    for (const name of ['run', TLS_DIR]) rmSync(join(path, name), { recursive: true, force: true })
    for (const name of ['objects', 'backups', ...own]) rmdirSync(join(path, name))
  } catch {
    return
  }
  for (const name of [IGNORE, BIRTH]) rmSync(join(path, name), { force: true })
}

function found(count: number, regions: readonly string[]): InitialMember[] {
  return Array.from({ length: count }, (_, i) => ({
    name: `m${i + 1}`,
    region: regions[i] ?? 'wnam',
  }))
}

function refuseChange(
  path: string,
  { founders: initialMembers, separate: wasSeparate }: Birth,
  { members, regions, separate }: Pick<Options, 'members' | 'regions' | 'separate'>,
): void {
  const was = initialMembers.map((initialMember) => initialMember.region).join(',')
  if (members !== undefined && members !== initialMembers.length) {
    throw new OptionError(
      `${path} has a cluster that was created with ${initialMembers.length} members, not ${members}. Use a different --data-dir for a new cluster.`,
    )
  }
  if (regions !== undefined && regions.join(',') !== was) {
    throw new OptionError(
      `${path} has a cluster that was created in ${was}, not ${regions.join(',')}. Use a different --data-dir for a new cluster.`,
    )
  }
  if (separate === true && !wasSeparate) {
    throw new OptionError(
      `${path} has a cluster that was created without --separate. Use a different --data-dir for a new cluster.`,
    )
  }
}

function readBirth(path: string): Birth | undefined {
  const birth = readBirthFile(path)
  if (birth === undefined) return undefined
  const broken = damaged(path)
  if (birth.format === ONE_MEMBER_FORMAT)
    throw new DataDirError(`${path} belongs to a self-hosted member. Run it with \`quorate etcd\`.`)
  if (birth.format !== FORMAT && birth.format !== SEPARATE_FORMAT) {
    throw new DataDirError(
      `${path} belongs to another version of Quorate: its format is ${birth.format}, but this version reads ${FORMAT} and ${SEPARATE_FORMAT}.`,
    )
  }
  if (!('founders' in birth) || !Array.isArray(birth.founders) || birth.founders.length === 0)
    throw broken
  const initialMembers = birth.founders.map((initialMember: unknown) => {
    if (
      typeof initialMember !== 'object' ||
      initialMember === null ||
      !('name' in initialMember) ||
      !('region' in initialMember)
    )
      throw broken
    if (typeof initialMember.name !== 'string' || typeof initialMember.region !== 'string')
      throw broken
    return { name: initialMember.name, region: initialMember.region }
  })
  return { founders: initialMembers, separate: birth.format === SEPARATE_FORMAT }
}

/**
 * Writes members.json, which lists the members' current processes so that users can signal them. If
 * the write fails, for example on a full disk, the members keep running and the stale file is
 * removed.
 */
export function writeMembers(dir: string, members: readonly object[]): void {
  const [file, temporary] = [join(dir, MEMBERS), join(dir, `${MEMBERS}.new`)]
  try {
    writeFileSync(temporary, `${JSON.stringify(members, null, 2)}\n`, { mode: OWN_FILE })
    renameSync(temporary, file)
  } catch (error) {
    removeMembers(dir)
    const why = error instanceof Error ? error.message : error
    process.stderr.write(`quorate: cannot write ${file}: ${why}\n`)
  }
}

/** Removes members.json. */
export function removeMembers(dir: string): void {
  rmSync(join(dir, MEMBERS), { force: true })
}
