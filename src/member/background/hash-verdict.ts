/** Compares the members' hashes of one revision, like etcd's compact hash check. */
import { type MemberId, NO_MEMBER } from '../../types.ts'

/**
 * The HashKV of each member. Null if the member did not respond or could not compute the hash at
 * this compact revision.
 */
export type Hashes = ReadonlyMap<MemberId, number | null>

export interface HashVerdict {
  /**
   * The members that need a CORRUPT alarm. NO_MEMBER means that the correct hash could not be
   * determined.
   */
  readonly corrupt: readonly MemberId[]
  /** True if every member's hash was compared. */
  readonly complete: boolean
}

/**
 * Determines which members are corrupt. If a quorum agrees on a hash, every member with a different
 * hash is corrupt. The quorum size is based on all members, including those that did not respond.
 * If no quorum agrees, the alarm applies to the whole cluster, which etcd indicates with member ID
 * 0.
 */
export function compareHashes(hashes: Hashes): HashVerdict {
  const quorum = Math.floor(hashes.size / 2) + 1
  const groups = new Map<number, MemberId[]>()
  let complete = true
  for (const [id, hash] of hashes) {
    if (hash === null) complete = false
    else groups.set(hash, [...(groups.get(hash) ?? []), id])
  }
  if (groups.size < 2) return { corrupt: [], complete }
  const minorities = [...groups.values()].filter((ids) => ids.length < quorum)
  return { corrupt: minorities.length === groups.size ? [NO_MEMBER] : minorities.flat(), complete }
}
