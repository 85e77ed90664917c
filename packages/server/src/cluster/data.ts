/**
 * The data directory of a local cluster, which records its initial members and holds their data.
 */
import { renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { configuredRegions } from '../../../../src/cluster/regions.ts'
import { replicaName, replicaRegionsProblem } from '../../../../src/cluster/replicas.ts'
import {
  DataDirError,
  damagedRecordError,
  GITIGNORE,
  lockDir,
  makeDir,
  ONE_MEMBER_FORMAT,
  PRIVATE_FILE_MODE,
  readBootstrapFile,
  STORES,
  writeBootstrapFile,
} from '../runtime/data-dir.ts'
import { DEFAULT_MEMBERS, MAX_MEMBERS, OptionError, type Options } from './options.ts'

/**
 * The supported data directory formats. FORMAT has one store for all members, and SEPARATE_FORMAT
 * has one store per member. Any other format is rejected.
 */
const FORMAT = 4
const SEPARATE_FORMAT = 5
const MEMBERS_FILE = 'members.json'

export interface InitialMember {
  readonly name: string
  readonly region: string
}

/** The settings that are fixed when a cluster is bootstrapped. */
interface ClusterLayout {
  readonly initialMembers: readonly InitialMember[]
  /** The regions of the read replicas, sorted. */
  readonly replicas: readonly string[]
  /** Whether each member has its own process and storage. */
  readonly separate: boolean
}

type LayoutOptions = Pick<Options, 'members' | 'regions' | 'replicas' | 'separate'>

export interface DataDir extends ClusterLayout {
  readonly path: string
  /** Whether the directory already held a cluster. */
  readonly hadCluster: boolean
  /** The file descriptor of the lock. A child process that inherits it also holds the lock. */
  readonly lock: number
}

/** Opens and locks the directory, creating it if necessary. */
export async function openDataDir(
  path: string,
  { members, regions, replicas, separate }: LayoutOptions,
): Promise<DataDir> {
  const lock = await lockDir(path, 'npm start')
  const existing = readLayout(path)
  if (existing) checkUnchanged(path, existing, { members, regions, replicas, separate })
  const record = existing ?? {
    initialMembers: createInitialMembers(
      regions ?? configuredRegions({}, members ?? DEFAULT_MEMBERS),
    ),
    replicas: replicas ?? [],
    separate: separate ?? false,
  }
  if (allMembers(record).length > MAX_MEMBERS)
    throw new OptionError(`a cluster can have at most ${MAX_MEMBERS} members, including replicas`)
  return { path, ...record, hadCluster: existing !== undefined, lock }
}

/** Returns the initial members, followed by the read replicas. */
export function allMembers({
  initialMembers,
  replicas,
}: Pick<ClusterLayout, 'initialMembers' | 'replicas'>): readonly InitialMember[] {
  return [...initialMembers, ...replicas.map((region) => ({ name: replicaName(region), region }))]
}

/** Returns the storage directory of a member's process, or of the shared process if null. */
export function objectsDir({ path }: DataDir, member: string | null): string {
  const [shared, separate] = STORES
  return makeDir(path, member === null ? shared : join(separate, member))
}

/**
 * Marks the directory as ours, before anything else is written to it. Until `confirmDataDir`, or
 * until a member stores data, another start may still choose different settings.
 */
export function initDataDir(data: DataDir): void {
  if (data.hadCluster) return
  writeBootstrapFile(data.path, { ...recordOf(data), pending: true })
  // The directory may be inside an app's repository, and should not be committed.
  writeFileSync(join(data.path, GITIGNORE), '*\n', { mode: PRIVATE_FILE_MODE })
}

/** Fixes the settings of a new cluster, once it has started. */
export function confirmDataDir(data: DataDir): void {
  if (!data.hadCluster) writeBootstrapFile(data.path, recordOf(data))
}

function recordOf({ initialMembers, replicas, separate }: ClusterLayout): object {
  const format = separate ? SEPARATE_FORMAT : FORMAT
  return { format, initialMembers, ...(replicas.length > 0 && { replicas }) }
}

function createInitialMembers(regions: readonly string[]): InitialMember[] {
  return regions.map((region, i) => ({ name: `m${i + 1}`, region }))
}

function checkUnchanged(
  path: string,
  { initialMembers, replicas: recordedReplicas, separate: wasSeparate }: ClusterLayout,
  { members, regions, replicas, separate }: LayoutOptions,
): void {
  const recordedRegions = initialMembers.map((initialMember) => initialMember.region).join(',')
  if (members !== undefined && members !== initialMembers.length) {
    throw new OptionError(
      `${path} has a cluster that was created with ${initialMembers.length} members, not ${members}. Use a different --data-dir for a new cluster.`,
    )
  }
  if (regions !== undefined && regions.join(',') !== recordedRegions) {
    throw new OptionError(
      `${path} has a cluster that was created in ${recordedRegions}, not ${regions.join(',')}. Use a different --data-dir for a new cluster.`,
    )
  }
  if (replicas !== undefined && replicas.join() !== recordedReplicas.join()) {
    throw new OptionError(
      `${path} has a cluster that was created with --replicas ${recordedReplicas.join() || 'none'}. Omit the option and use "quorate replicas", or use a different --data-dir for a new cluster.`,
    )
  }
  if (separate === true && !wasSeparate) {
    throw new OptionError(
      `${path} has a cluster that was created without --separate or --strict. Use a different --data-dir for a new cluster.`,
    )
  }
}

function readLayout(path: string): ClusterLayout | undefined {
  const record = readBootstrapFile(path)
  if (record === undefined) return undefined
  const damagedError = damagedRecordError(path)
  if (record.format === ONE_MEMBER_FORMAT)
    throw new DataDirError(`${path} belongs to a self-hosted member. Run it with \`quorate etcd\`.`)
  if (record.format !== FORMAT && record.format !== SEPARATE_FORMAT) {
    throw new DataDirError(
      `${path} belongs to another version of Quorate: its format is ${record.format}, but this version reads ${FORMAT} and ${SEPARATE_FORMAT}.`,
    )
  }
  if (!Array.isArray(record.initialMembers) || record.initialMembers.length === 0)
    throw damagedError
  const initialMembers = record.initialMembers.map((initialMember: unknown) => {
    const { name, region } = Object(initialMember)
    if (typeof name !== 'string' || typeof region !== 'string') throw damagedError
    return { name, region }
  })
  const replicas = 'replicas' in record ? record.replicas : []
  if (!Array.isArray(replicas) || replicaRegionsProblem(replicas) !== null) throw damagedError
  return { initialMembers, replicas, separate: record.format === SEPARATE_FORMAT }
}

/**
 * Writes members.json, which lists the members' current processes so that users can signal them. If
 * the write fails, for example on a full disk, the members keep running and the stale file is
 * removed.
 */
export function writeMembers(dir: string, members: readonly object[]): void {
  const [file, temporary] = [join(dir, MEMBERS_FILE), join(dir, `${MEMBERS_FILE}.new`)]
  try {
    writeFileSync(temporary, `${JSON.stringify(members, null, 2)}\n`, { mode: PRIVATE_FILE_MODE })
    renameSync(temporary, file)
  } catch (error) {
    removeMembers(dir)
    const detail = error instanceof Error ? error.message : error
    process.stderr.write(`quorate: cannot write ${file}: ${detail}\n`)
  }
}

/** Removes members.json. */
export function removeMembers(dir: string): void {
  rmSync(join(dir, MEMBERS_FILE), { force: true })
}
