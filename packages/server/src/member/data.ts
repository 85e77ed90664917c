/** The data directory of a self-hosted member, and the record of its first start. */
import { existsSync, readdirSync } from 'node:fs'
import { open, rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { ONE_MEMBER_FORMAT, readBootstrapFile, writeBootstrapFile } from '../runtime/data-dir.ts'
import { FlagError } from './flags.ts'
import type { InitialMember } from './urls.ts'

/**
 * How the member was bootstrapped. As in etcd, the flags for this apply only on the first start.
 */
export interface BootstrapRecord {
  /** The member's name within its object name. Null if it joined an existing cluster. */
  readonly key: string | null
  readonly founders: readonly InitialMember[]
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

/** Reads the locked directory. If it has no member yet, `newMember` describes the new one. */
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
  const members = join(path, MEMBER_DIR)
  // Ignore the record of a start that failed before creating a member, such as on a busy port.
  if (existing !== undefined && existsSync(members) && readdirSync(members).length > 0)
    return { path, lock, bootstrap: existing as unknown as BootstrapRecord }
  const bootstrap = newMember()
  writeBootstrapFile(path, { format: ONE_MEMBER_FORMAT, ...bootstrap })
  return { path, lock, bootstrap }
}

/** Replaces a file atomically, and durably once this resolves. */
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
