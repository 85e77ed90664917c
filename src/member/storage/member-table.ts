/**
 * A member's metadata, such as its identity, its term and vote, and the membership. Each item is
 * one row of the `member` table. An object without that table is uninitialized and has never voted
 * or acknowledged an entry.
 */

import { blob, firstRow, hasTable } from '../../base/sql.ts'
import {
  type MemberInfo,
  type Membership,
  memberFromWire,
  membershipFromWire,
  membershipToWire,
  memberToWire,
} from '../../cluster/membership.ts'
import type { Sql } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { fromU64, toNumber, toU64 } from '../../proto/int64.ts'
import type { ConfState } from '../../raft/index.ts'
import {
  type ClusterId,
  clusterId,
  type LogIndex,
  logIndex,
  type MemberId,
  memberId,
  NO_MEMBER,
  type Revision,
  revision,
  type Term,
  term,
} from '../../types.ts'
import { confFromWire, confToWire } from './peer-codec.ts'

/** The version of all data that a member writes. Data with a newer version is rejected. */
export const STORAGE_FORMAT = 2
/** The version that Quorate 0.4.0 and earlier wrote. */
const OBSOLETE_STORAGE_FORMAT = 1

export interface Identity {
  readonly clusterName: string
  readonly cluster: ClusterId
  /** The cluster's original ID. It differs from `cluster` after a recovery. */
  readonly origin: ClusterId
  /** Distinguishes clusters that reuse a name. 0 for the original default cluster. */
  readonly generation: number
  readonly id: MemberId
  /** Whether this member created the cluster. The creator initializes the other members. */
  readonly creator: boolean
  /**
   * Whether the cluster was restored from a snapshot. If so, only the creator had the data at
   * first.
   */
  readonly restored: boolean
  /** The cluster's format at creation. Every replay of the log starts in this format. */
  readonly format: number
  /**
   * For an added member, the incarnation of its object that was initialized. 0 for an initial
   * member.
   */
  readonly incarnation: bigint
  /** The clusters that this one was recovered from. */
  readonly formerClusters: readonly FormerCluster[]
  /**
   * The SHA-256 of the snapshot that the cluster was restored from, if known. Set only on the
   * creator.
   */
  readonly sum?: Uint8Array
  /** That restore's encoded RestoredLeases. */
  readonly restoredLeases?: Uint8Array
}

export interface FormerCluster {
  readonly cluster: ClusterId
  /** The members that have not been notified of their removal yet. */
  readonly unnotified: readonly MemberInfo[]
}

/** Raft's persisted hard state, plus the last leader. */
export interface StoredHardState {
  readonly term: Term
  readonly vote: MemberId
  /** A lower bound on the commit index, saved with every membership change. */
  readonly commit: LogIndex
  /** A hint: the leader when this member last went to sleep, or NO_MEMBER. */
  readonly lastLeader: MemberId
}

export class NewerDataError extends Error {
  constructor(format: number, maxFormat = STORAGE_FORMAT) {
    super(
      `quorate: this member's data has format ${format}, but this version supports only up to ${maxFormat}: deploy a newer version`,
    )
    this.name = 'NewerDataError'
  }
}

/** Thrown if Quorate 0.4.0 or earlier wrote the object's data. */
export class ObsoleteDataError extends Error {}

export function isUninitialized(sql: Sql): boolean {
  return !hasTable(sql, 'member')
}

/** Returns the ID that an uninitialized initial member has assigned to its storage, or 0. */
export function loadStorageId(sql: Sql): bigint {
  if (!hasTable(sql, 'storage_id')) return 0n
  return BigInt(String(firstRow(sql.query('SELECT id FROM storage_id'))?.[0]))
}

/** Uses a separate table, so that the object still counts as uninitialized. */
export function saveStorageId(sql: Sql, id: bigint): void {
  sql.run('CREATE TABLE storage_id(id TEXT PRIMARY KEY) WITHOUT ROWID')
  sql.run('INSERT INTO storage_id VALUES(?)', String(id))
}

export function removeStorageId(sql: Sql): void {
  sql.run('DROP TABLE IF EXISTS storage_id')
}

function createTable(sql: Sql): void {
  removeStorageId(sql)
  sql.run('CREATE TABLE member(name TEXT PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID')
}

export function createMemberTable(
  sql: Sql,
  identity: Identity,
  membership: Membership,
  conf: ConfState,
): void {
  createTable(sql)
  saveIdentity(sql, identity)
  saveHardState(sql, { term: term(0), vote: NO_MEMBER, commit: logIndex(0), lastLeader: NO_MEMBER })
  saveMembership(sql, membership, conf)
}

export function saveIdentity(sql: Sql, identity: Identity): void {
  const wire = {
    version: STORAGE_FORMAT,
    clusterName: identity.clusterName,
    cluster: fromU64(identity.cluster),
    id: fromU64(identity.id),
    creator: identity.creator,
    restored: identity.restored,
    incarnation: fromU64(identity.incarnation),
    generation: identity.generation,
    origin: fromU64(identity.origin),
    formerClusters: identity.formerClusters.map((f) => ({
      cluster: fromU64(f.cluster),
      unnotified: f.unnotified.map(memberToWire),
    })),
    ...(identity.sum === undefined ? {} : { sum: identity.sum }),
    restoredLeases: identity.restoredLeases ?? null,
    format: identity.format,
  }
  write(sql, 'identity', quorate.member.Identity.encode(wire).finish())
}

function write(sql: Sql, name: string, value: Uint8Array): void {
  sql.run('INSERT OR REPLACE INTO member VALUES(?, ?)', name, value)
}

function read(sql: Sql, name: string): Uint8Array | null {
  const row = firstRow(sql.query('SELECT value FROM member WHERE name = +?', name))
  return row === null ? null : blob(row[0])
}

function readRequired(sql: Sql, name: string): Uint8Array {
  const value = read(sql, name)
  if (value === null) throw new Error(`quorate: row '${name}' is missing from the 'member' table`)
  return value
}

/** @throws ObsoleteDataError, NewerDataError */
export function loadIdentity(sql: Sql): Identity {
  const wire = quorate.member.Identity.decode(readRequired(sql, 'identity'))
  if (wire.version <= OBSOLETE_STORAGE_FORMAT) throw new ObsoleteDataError()
  if (wire.version > STORAGE_FORMAT) throw new NewerDataError(wire.version)
  return {
    clusterName: wire.clusterName,
    cluster: clusterId(toU64(wire.cluster)),
    origin: clusterId(toU64(wire.origin)),
    generation: toNumber(wire.generation),
    id: memberId(toU64(wire.id)),
    creator: wire.creator,
    restored: wire.restored,
    format: wire.format,
    incarnation: toU64(wire.incarnation),
    formerClusters: wire.formerClusters.map((f) => ({
      cluster: clusterId(toU64(f.cluster)),
      unnotified: (f.unnotified ?? []).map(memberFromWire),
    })),
    ...(wire.sum.length > 0 ? { sum: wire.sum } : {}),
    ...(wire.restoredLeases.length > 0 && { restoredLeases: wire.restoredLeases }),
  }
}

export function loadHardState(sql: Sql): StoredHardState {
  const wire = quorate.member.HardState.decode(readRequired(sql, 'vote'))
  return {
    term: term(toNumber(wire.term)),
    vote: memberId(toU64(wire.vote)),
    commit: logIndex(toNumber(wire.commit)),
    lastLeader: memberId(toU64(wire.lastLeader)),
  }
}

export function saveHardState(sql: Sql, v: StoredHardState): void {
  const wire = {
    term: v.term,
    vote: fromU64(v.vote),
    commit: v.commit,
    lastLeader: fromU64(v.lastLeader),
  }
  write(sql, 'vote', quorate.member.HardState.encode(wire).finish())
}

export function loadMembership(sql: Sql): { membership: Membership; conf: ConfState } {
  const wire = quorate.member.Membership.decode(readRequired(sql, 'membership'))
  return { membership: membershipFromWire(wire), conf: confFromWire(wire.conf) }
}

export function saveMembership(sql: Sql, membership: Membership, conf: ConfState): void {
  const wire = { ...membershipToWire(membership), conf: confToWire(conf) }
  write(sql, 'membership', quorate.member.Membership.encode(wire).finish())
}

/** @throws NewerDataError */
export function loadFlags(sql: Sql): quorate.member.IFlags {
  const wire = quorate.member.Flags.decode(readRequired(sql, 'flags'))
  if (wire.version > STORAGE_FORMAT) throw new NewerDataError(wire.version)
  return wire
}

export function saveFlags(sql: Sql, flags: quorate.member.IFlags): void {
  write(sql, 'flags', quorate.member.Flags.encode(flags).finish())
}

/** Returns the cluster list, or null if no named cluster has ever been created. */
export function loadClusters(sql: Sql): quorate.member.IClusters | null {
  const bytes = read(sql, 'clusters')
  if (bytes === null) return null
  const wire = quorate.member.Clusters.decode(bytes)
  if (wire.version > STORAGE_FORMAT) throw new NewerDataError(wire.version)
  return wire
}

export function saveClusters(sql: Sql, clusters: quorate.member.IClusters): void {
  write(sql, 'clusters', quorate.member.Clusters.encode(clusters).finish())
}

/**
 * Returns the members that have been seen in an initialized state. If such a member later reports
 * that it is uninitialized, it has lost its votes and entries. It must not be initialized again
 * with the same ID.
 */
export function loadKnown(sql: Sql): Set<MemberId> {
  const bytes = read(sql, 'known')
  if (bytes === null) return new Set()
  return new Set(confFromWire(quorate.member.ConfState.decode(bytes)).voters)
}

export function saveKnown(sql: Sql, known: ReadonlySet<MemberId>): void {
  write(
    sql,
    'known',
    quorate.member.ConfState.encode({ voters: [...known].map((id) => fromU64(id)) }).finish(),
  )
}

/**
 * Returns the storage IDs of the other initial members. Set only on the creator. @throws
 * NewerDataError
 */
export function loadInitialMemberStorages(sql: Sql): Map<MemberId, bigint> {
  const wire = quorate.member.InitialMemberStorages.decode(
    read(sql, 'storages') ?? new Uint8Array(0),
  )
  if (wire.version > STORAGE_FORMAT) throw new NewerDataError(wire.version)
  return new Map(wire.members.map((id, i) => [memberId(toU64(id)), toU64(wire.storages[i])]))
}

export function saveInitialMemberStorages(
  sql: Sql,
  storageIds: ReadonlyMap<MemberId, bigint>,
): void {
  const members = [...storageIds.keys()].map((id) => fromU64(id))
  const storages = [...storageIds.values()].map((id) => fromU64(id))
  const wire = { version: STORAGE_FORMAT, members, storages }
  write(sql, 'storages', quorate.member.InitialMemberStorages.encode(wire).finish())
}

/** Returns the member's removal record, or null if it has not been removed. */
export function loadRemovedMember(sql: Sql): quorate.member.IRemovedMember | null {
  const bytes = read(sql, 'departed')
  if (bytes === null) return null
  const wire = quorate.member.RemovedMember.decode(bytes)
  if (wire.version <= OBSOLETE_STORAGE_FORMAT) throw new ObsoleteDataError()
  if (wire.version > STORAGE_FORMAT) throw new NewerDataError(wire.version)
  return wire
}

/**
 * Returns the rows that retiring a member needs, even if a newer version wrote them. Fields are
 * never renumbered, so the known ones keep their meaning.
 */
export function loadUncheckedRows(sql: Sql) {
  const { RemovedMember, Identity, Membership, Flags, Clusters } = quorate.member
  const [tombstone, clusters] = [read(sql, 'departed'), read(sql, 'clusters')]
  const orEmpty = (name: string): Uint8Array => read(sql, name) ?? new Uint8Array(0)
  return {
    tombstone: tombstone && RemovedMember.decode(tombstone),
    identity: Identity.decode(orEmpty('identity')),
    membership: Membership.decode(orEmpty('membership')),
    flags: Flags.decode(orEmpty('flags')),
    clusters: clusters && Clusters.decode(clusters),
  }
}

/** Replaces all of the member's metadata with a removal record. */
export function saveRemovedMember(sql: Sql, removedMember: quorate.member.IRemovedMember): void {
  if (isUninitialized(sql)) createTable(sql)
  write(
    sql,
    'departed',
    quorate.member.RemovedMember.encode({ ...removedMember, version: STORAGE_FORMAT }).finish(),
  )
  sql.run("DELETE FROM member WHERE name <> 'departed'")
}

/**
 * The lease state that a leader saves when it goes to sleep. The deadlines in its lease rows are
 * valid as long as the last log entry has the term that is recorded here.
 */
export interface LeaseSleepMarker {
  readonly term: Term
  /** When the leader's term started, in epoch milliseconds on the lease clock. */
  readonly start: number
  /** How far the lease clock was behind the wall clock, in milliseconds. */
  readonly behind: number
  /** When the leader went to sleep, in epoch milliseconds on the wall clock. */
  readonly at: number
}

/**
 * Returns null if the last sleep was unplanned or another member was the leader. @throws
 * NewerDataError
 */
export function loadLeaseSleepMarker(sql: Sql): LeaseSleepMarker | null {
  const bytes = read(sql, 'lease rest')
  if (bytes === null) return null
  const wire = quorate.member.LeaseSleepMarker.decode(bytes)
  if (wire.version > STORAGE_FORMAT) throw new NewerDataError(wire.version)
  return {
    term: term(toNumber(wire.term)),
    start: toNumber(wire.start),
    behind: toNumber(wire.behind),
    at: toNumber(wire.at),
  }
}

export function saveLeaseSleepMarker(sql: Sql, marker: LeaseSleepMarker): void {
  write(
    sql,
    'lease rest',
    quorate.member.LeaseSleepMarker.encode({ version: STORAGE_FORMAT, ...marker }).finish(),
  )
}

export function removeLeaseSleepMarker(sql: Sql): void {
  sql.run("DELETE FROM member WHERE name = 'lease rest'")
}

/** The state of auto compaction, persisted so that it survives sleep and leader restarts. */
export interface CompactionState {
  /** The latest revision at each sample time (epoch milliseconds), oldest first. */
  samples: { readonly time: number; readonly revision: Revision }[]
  /** The revision and time of the last compaction. Initially 0 and the member's start time. */
  revision: Revision
  at: number
  /**
   * When the next check is due, or 0 if there is nothing to compact. Stored so that sleep cannot
   * postpone it.
   */
  due: number
}

/**
 * Returns null if this member has never led with auto compaction enabled. @throws NewerDataError
 */
export function loadCompactionState(sql: Sql): CompactionState | null {
  const bytes = read(sql, 'compaction')
  if (bytes === null) return null
  const wire = quorate.member.CompactionSamples.decode(bytes)
  if (wire.version > STORAGE_FORMAT) throw new NewerDataError(wire.version)
  const samples = wire.times.map((time, i) => ({
    time: toNumber(time),
    revision: revision(toNumber(wire.revisions[i])),
  }))
  return {
    samples,
    revision: revision(toNumber(wire.revision)),
    at: toNumber(wire.at),
    due: toNumber(wire.due),
  }
}

export function saveCompactionState(
  sql: Sql,
  { samples, revision, at, due }: CompactionState,
): void {
  const times = samples.map((s) => s.time)
  const revisions = samples.map((s) => s.revision)
  const wire = { version: STORAGE_FORMAT, times, revisions, revision, at, due }
  write(sql, 'compaction', quorate.member.CompactionSamples.encode(wire).finish())
}

export interface PastCommit {
  /** Milliseconds since the epoch. */
  readonly time: number
  readonly commit: LogIndex
}

/** Returns the commit index samples, oldest first. @throws NewerDataError */
export function loadPastCommits(sql: Sql): readonly PastCommit[] {
  const bytes = read(sql, 'past commits')
  if (bytes === null) return []
  const wire = quorate.member.PastCommits.decode(bytes)
  if (wire.version > STORAGE_FORMAT) throw new NewerDataError(wire.version)
  return wire.times.map((time, i) => ({
    time: toNumber(time),
    commit: logIndex(toNumber(wire.commits[i])),
  }))
}

export function savePastCommits(sql: Sql, past: readonly PastCommit[]): void {
  const [times, commits] = [past.map((p) => p.time), past.map((p) => p.commit)]
  const wire = { version: STORAGE_FORMAT, times, commits }
  write(sql, 'past commits', quorate.member.PastCommits.encode(wire).finish())
}

/** @throws NewerDataError */
export function loadEvents(sql: Sql): quorate.member.Events {
  const events = quorate.member.Events.decode(read(sql, 'events') ?? new Uint8Array(0))
  if (events.version > STORAGE_FORMAT) throw new NewerDataError(events.version)
  return events
}

export function saveEvents(sql: Sql, events: quorate.member.IEvents): void {
  write(
    sql,
    'events',
    quorate.member.Events.encode({ ...events, version: STORAGE_FORMAT }).finish(),
  )
}

/** When a sleeping leader next probes the members that it could not reach. */
export interface AbsenceState {
  /** In epoch milliseconds, or 0 if all members were reachable. */
  readonly due: number
  /** The delay from going to sleep until `due`, in milliseconds. */
  readonly wait: number
  /** The members that were behind, if a read replica was among them. */
  readonly members: readonly MemberId[]
}

/** @throws NewerDataError */
export function loadAbsence(sql: Sql): AbsenceState {
  const bytes = read(sql, 'absence')
  if (bytes === null) return { due: 0, wait: 0, members: [] }
  const { version, due, wait, members } = quorate.member.AbsenceState.decode(bytes)
  if (version > STORAGE_FORMAT) throw new NewerDataError(version)
  const ids = members.map((id) => memberId(toU64(id)))
  return { due: toNumber(due), wait: toNumber(wait), members: ids }
}

export function saveAbsence(sql: Sql, state: AbsenceState): void {
  const wire = {
    version: STORAGE_FORMAT,
    ...state,
    members: state.members.map((id) => fromU64(id)),
  }
  write(sql, 'absence', quorate.member.AbsenceState.encode(wire).finish())
}

/** The state of the leader's corruption check, persisted so that it survives eviction. */
export interface CorruptionState {
  /** The last revision that was compared, or 0. */
  readonly checked: Revision
  /**
   * When the next check is due, in epoch milliseconds, or 0 if there were no writes since the last
   * one.
   */
  readonly due: number
}

/** @throws NewerDataError */
export function loadCorruptionState(sql: Sql): CorruptionState {
  const bytes = read(sql, 'corruption')
  if (bytes === null) return { checked: revision(0), due: 0 }
  const { version, checked, due } = quorate.member.CorruptionState.decode(bytes)
  if (version > STORAGE_FORMAT) throw new NewerDataError(version)
  return { checked: revision(toNumber(checked)), due: toNumber(due) }
}

export function saveCorruptionState(sql: Sql, state: CorruptionState): void {
  write(
    sql,
    'corruption',
    quorate.member.CorruptionState.encode({ version: STORAGE_FORMAT, ...state }).finish(),
  )
}
