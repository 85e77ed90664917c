/** A local cluster's data directory: its initial members, and where each keeps its data. */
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
 * Versions of what lies in a data directory: all members' data together, or each member's by
 * itself. Another one is refused, never guessed at.
 */
const FORMAT = 1
const SEPARATE_FORMAT = 2
const MEMBERS = 'members.json'

export interface InitialMember {
  readonly name: string
  readonly region: string
}

/** How a cluster was, or will be, founded. */
interface Birth {
  readonly founders: readonly InitialMember[]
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

/** Where the objects of a process keep their data; null: the one of the common port. */
export function objectsDir({ path }: DataDir, member: string | null): string {
  return makeDir(path, member === null ? 'objects' : join('members', member))
}

/**
 * Says on disk who the founders are: nothing else is written before, so that a start which is
 * refused leaves another one free to choose.
 */
export function foundDataDir({ path, founders: initialMembers, separate, known }: DataDir): void {
  if (known) return
  writeBirthFile(path, { format: separate ? SEPARATE_FORMAT : FORMAT, founders: initialMembers })
  // The directory may lie in an app's repository, where nobody wants to publish it.
  writeFileSync(join(path, IGNORE), '*\n', { mode: OWN_FILE })
}

/** Takes that back where the start failed and no member has stored anything. */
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
      `${path} has a cluster founded with ${initialMembers.length} members, not ${members}: take another --data-dir for a new cluster.`,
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
