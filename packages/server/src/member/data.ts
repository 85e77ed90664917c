/** The data directory of a self-hosted member, and the record of its first start. */
import { open, rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import {
  hasDatabase,
  ONE_MEMBER_FORMAT,
  readBootstrapFile,
  writeBootstrapFile,
} from '../runtime/data-dir.ts'
import { FlagError } from './flags.ts'
import type { InitialMember } from './urls.ts'

/**
 * Records how the member was bootstrapped. As in etcd, the bootstrap flags apply only on the first
 * start.
 */
export interface BootstrapRecord {
  /**
   * The name that identifies the member in its Durable Object name. Null if the member joined an
   * existing cluster.
   */
  readonly key: string | null
  readonly initialMembers: readonly InitialMember[]
  /** For an initial member, the SHA-256 hash of its `--initial-cluster-token`, in hex. */
  readonly token?: string
}

export interface MemberDir {
  readonly path: string
  readonly lock: number
  readonly bootstrap: BootstrapRecord
}

/** The subdirectory of the data directory in which workerd stores the member. */
export const MEMBER_DIR = 'member'

/**
 * Opens a member's data directory, which must already be locked. If the directory has no member
 * yet, calls `newMember` to create the bootstrap record.
 */
export function openMemberDir(
  path: string,
  lock: number,
  newMember: () => BootstrapRecord,
): MemberDir {
  const existing = readBootstrapFile(path)
  if (existing !== undefined && existing.format !== ONE_MEMBER_FORMAT)
    throw new FlagError(
      `${path} belongs to a cluster created by npm start. To migrate its keys, save a snapshot and pass it to --initial-snapshot`,
    )
  // Use the existing record only if a member was actually created. An earlier start may have failed
  // before that, for example because a port was in use.
  if (existing !== undefined && hasDatabase(join(path, MEMBER_DIR)))
    return { path, lock, bootstrap: existing as unknown as BootstrapRecord }
  const bootstrap = newMember()
  writeBootstrapFile(path, { format: ONE_MEMBER_FORMAT, ...bootstrap })
  return { path, lock, bootstrap }
}

/** Replaces a file atomically. The new content is durable once the promise resolves. */
export async function replaceFile(file: string, text: string): Promise<void> {
  const temporary = `${file}.new`
  const content = await open(temporary, 'w', 0o600)
  await content
    .writeFile(text)
    .then(() => content.sync())
    .finally(() => content.close())
  await rename(temporary, file)
  const dir = await open(dirname(file))
  await dir.sync().finally(() => dir.close())
}
