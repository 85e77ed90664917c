/** The data directory of one member, and what it remembers of the start that made it. */
import { existsSync, readdirSync } from 'node:fs'
import { open, rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { ONE_MEMBER_FORMAT, readBirthFile, writeBirthFile } from '../runtime/data-dir.ts'
import { FlagError } from './flags.ts'
import type { InitialMember } from './urls.ts'

/** How the member came to be. What flags say of that counts once, as in etcd. */
export interface Birth {
  /** The member as its object is called; null: it was added to a cluster that was there. */
  readonly key: string | null
  readonly founders: readonly InitialMember[]
  /** Of a founder: the SHA-256 of its `--initial-cluster-token`, in hex. */
  readonly token?: string
}

export interface Home {
  readonly path: string
  readonly lock: number
  readonly birth: Birth
}

/** Below the data directory: where workerd keeps the member. */
export const MEMBER_DIR = 'member'

/** Reads the locked directory. If it has no member yet, `newMember` describes the new one. */
export function openHome(path: string, lock: number, newMember: () => Birth): Home {
  const known = readBirthFile(path)
  if (known !== undefined && known.format !== ONE_MEMBER_FORMAT)
    throw new FlagError(
      `${path} has a cluster of npm start: its keys move by a snapshot, with --initial-snapshot`,
    )
  const members = join(path, MEMBER_DIR)
  // Of a start that failed before there was a member, as where a port was taken, nothing counts.
  if (known !== undefined && existsSync(members) && readdirSync(members).length > 0)
    return { path, lock, birth: known as unknown as Birth }
  const birth = newMember()
  writeBirthFile(path, { format: ONE_MEMBER_FORMAT, ...birth })
  return { path, lock, birth }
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
