/**
 * A position is a record of a member's identity and progress that is stored outside its database.
 * This module compares the database with that record to detect data loss. The comparison runs in
 * workerd, and storage-guard.ts manages the file.
 */

import { firstRow } from '../../../../src/base/sql.ts'
import type { Engine } from '../../../../src/member/engine/engine.ts'
import { LogSlots } from '../../../../src/member/storage/log-slots.ts'
import {
  isUninitialized,
  loadHardState,
  loadIdentity,
  loadRemovedMember,
} from '../../../../src/member/storage/member-table.ts'
import type { Sql } from '../../../../src/ports.ts'
import { toU64 } from '../../../../src/proto/int64.ts'
import { NO_MEMBER } from '../../../../src/types.ts'

/**
 * A member's identity and progress. It contains only values that cannot go backward in an intact
 * database. IDs are hexadecimal.
 */
export interface Position {
  readonly member: string
  /** The cluster's original ID, which `--force-new-cluster` does not change. */
  readonly origin: string
  readonly term: number
  /** The member's vote in that term. Empty if it has not voted yet. */
  readonly vote: string
  /** A committed log index. Entries after it may be truncated by a new leader. */
  readonly commit: number
}

/**
 * Returns a member's current position. The commit index is not persisted on every write and may be
 * lower after a restart. In that case, the higher index from `previous` is kept.
 */
export function positionOf(engine: Engine, previous: Position | null): Position {
  const { identity, term, vote, commit } = engine
  return {
    member: identity.id.toString(16),
    origin: identity.origin.toString(16),
    term,
    vote: vote === NO_MEMBER ? '' : vote.toString(16),
    commit: Math.max(commit, previous?.commit ?? 0),
  }
}

/** Returns the first defect in the database's structure, or null. Reads the whole file. */
export function findCorruption(sql: Sql): string | null {
  const result = String(firstRow(sql.query('PRAGMA quick_check(1)'))?.[0])
  return result === 'ok' ? null : `the database is corrupt (${result.replaceAll('\n', ' ')})`
}

/**
 * Compares the database with the `recorded` position. Returns a description of the data loss, or
 * null if nothing was lost.
 */
export function findDataLoss(sql: Sql, recorded: Position): string | null {
  if (isUninitialized(sql)) return `the database is empty, but held member ${recorded.member}`
  const removed = loadRemovedMember(sql)
  const member = (removed === null ? loadIdentity(sql).id : toU64(removed.id)).toString(16)
  if (member !== recorded.member)
    return `the database belongs to member ${member}, not to member ${recorded.member}`
  // A removed member erases its log.
  if (removed !== null) return null
  const older = 'the database is older than position.json'
  const { term, vote } = loadHardState(sql)
  if (term < recorded.term) return `${older}: it is at term ${term}, not ${recorded.term}`
  if (term === recorded.term && recorded.vote !== '' && recorded.vote !== vote.toString(16))
    return `${older}: it lacks the vote of term ${term}`
  // The tail limits only affect writes, so their values do not matter here.
  const { last } = new LogSlots(sql, { tailRows: 0, tailBytes: 0 })
  return last < recorded.commit
    ? `${older}: its log ends at index ${last}, but index ${recorded.commit} was committed`
    : null
}
