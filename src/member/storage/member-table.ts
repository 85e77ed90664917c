/**
 * What a member keeps of itself beside log and data: its identity, its term and vote, the cluster's
 * members. Each is one row in the table `member`. An object without that table is blank: it has
 * promised nothing yet.
 */
import {
  type MemberInfo,
  type Membership,
  memberFromWire,
  membershipFromWire,
  membershipToWire,
  memberToWire,
} from '../../cluster/membership.ts'
import { blob, firstRow, hasTable, type Sql } from '../../ports.ts'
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

/** Version of everything this member writes. Newer data is refused, never guessed at. */
export const STORAGE_FORMAT = 1

export interface Identity {
  readonly clusterName: string
  readonly cluster: ClusterId
  /** The id with which the cluster was made; it has another now if it has begun anew since. */
  readonly origin: ClusterId
  /** New for each cluster that is made under a name; 0: the default one. */
  readonly generation: number
  readonly id: MemberId
  /** This member made the cluster, and introduces the others. */
  readonly creator: boolean
  /** The cluster began with a state, which only its creator had. */
  readonly restored: boolean
  /**
   * The cluster's format when it was made: its log begins in this format, whichever member replays
   * it and whenever.
   */
  readonly format: number
  /** In a member that was added: which of its object's lives was introduced; 0: a founder's. */
  readonly incarnation: bigint
  /** Clusters that this one was before it began anew from this member. */
  readonly formerClusters: readonly Former[]
  /**
   * In the member that made a cluster with a state: SHA-256 of the database that the state comes
   * from; absent: not known.
   */
  readonly sum?: Uint8Array
}

export interface Former {
  readonly cluster: ClusterId
  /** Members that have not heard yet that they are removed. */
  readonly unnotified: readonly MemberInfo[]
}

/** Raft's hard state as the table holds it, and the last leader. */
export interface StoredHardState {
  readonly term: Term
  readonly vote: MemberId
  /** The log is committed at least up to here: noted with every change of membership. */
  readonly commit: LogIndex
  /** The leader when this member last fell asleep, as a hint; NO_MEMBER: none was known. */
  readonly lastLeader: MemberId
}

export class NewerDataError extends Error {
  constructor(format: number, knows = STORAGE_FORMAT) {
    super(
      `quorate: this member's data is of format ${format}, this code knows ${knows}: deploy newer code`,
    )
    this.name = 'NewerDataError'
  }
}

export function isUninitialized(sql: Sql): boolean {
  return !hasTable(sql, 'member')
}

/** The id that a blank founder has given its storage; 0: none. */
export function loadStorageId(sql: Sql): bigint {
  if (!hasTable(sql, 'storage_id')) return 0n
  return BigInt(String(firstRow(sql.query('SELECT id FROM storage_id'))?.[0]))
}

/** In a table of its own, so that the object stays blank. */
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

export function createDisk(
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
    ...(identity.format === 1 ? {} : { format: identity.format }),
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

function need(sql: Sql, name: string): Uint8Array {
  const value = read(sql, name)
  if (value === null) throw new Error(`quorate: row '${name}' of the table 'member' is missing`)
  return value
}

/** @throws NewerDataError */
export function loadIdentity(sql: Sql): Identity {
  const wire = quorate.member.Identity.decode(need(sql, 'identity'))
  if (wire.version > STORAGE_FORMAT) throw new NewerDataError(wire.version)
  return {
    clusterName: wire.clusterName,
    cluster: clusterId(toU64(wire.cluster)),
    origin: clusterId(toU64(wire.origin) || toU64(wire.cluster)),
    generation: toNumber(wire.generation),
    id: memberId(toU64(wire.id)),
    creator: wire.creator,
    restored: wire.restored,
    format: wire.format || 1,
    incarnation: toU64(wire.incarnation),
    formerClusters: wire.formerClusters.map((f) => ({
      cluster: clusterId(toU64(f.cluster)),
      unnotified: (f.unnotified ?? []).map(memberFromWire),
    })),
    ...(wire.sum.length > 0 ? { sum: wire.sum } : {}),
  }
}

export function loadHardState(sql: Sql): StoredHardState {
  const wire = quorate.member.HardState.decode(need(sql, 'vote'))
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
  const wire = quorate.member.Membership.decode(need(sql, 'membership'))
  return { membership: membershipFromWire(wire), conf: confFromWire(wire.conf) }
}

export function saveMembership(sql: Sql, membership: Membership, conf: ConfState): void {
  const wire = { ...membershipToWire(membership), conf: confToWire(conf) }
  write(sql, 'membership', quorate.member.Membership.encode(wire).finish())
}

/** The cluster's flags, or null: nobody has set any. */
export function loadFlags(sql: Sql): quorate.member.IFlags | null {
  const bytes = read(sql, 'flags')
  if (bytes === null) return null
  const wire = quorate.member.Flags.decode(bytes)
  if (wire.version > STORAGE_FORMAT) throw new NewerDataError(wire.version)
  return wire
}

export function saveFlags(sql: Sql, flags: quorate.member.IFlags): void {
  write(sql, 'flags', quorate.member.Flags.encode(flags).finish())
}

/** The list of clusters, or null: there never was a cluster beside the default one. */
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
 * Members that have been heard of as themselves. If one of them says that it is blank, it has lost
 * what it promised to remember: it is never introduced again under its old id.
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

/** In a cluster's creator: the id of each other founder's storage. @throws NewerDataError */
export function loadInitialMemberStorages(sql: Sql): Map<MemberId, bigint> {
  const wire = quorate.member.InitialMemberStorages.decode(
    read(sql, 'storages') ?? new Uint8Array(0),
  )
  if (wire.version > STORAGE_FORMAT) throw new NewerDataError(wire.version)
  return new Map(wire.members.map((id, i) => [memberId(toU64(id)), toU64(wire.storages[i])]))
}

export function saveInitialMemberStorages(sql: Sql, all: ReadonlyMap<MemberId, bigint>): void {
  const members = [...all.keys()].map((id) => fromU64(id))
  const storages = [...all.values()].map((id) => fromU64(id))
  const wire = { version: STORAGE_FORMAT, members, storages }
  write(sql, 'storages', quorate.member.InitialMemberStorages.encode(wire).finish())
}

/** What is left of a member that was removed; null: the member was not removed. */
export function loadRemovedMember(sql: Sql): quorate.member.IRemovedMember | null {
  const bytes = read(sql, 'departed')
  if (bytes === null) return null
  const wire = quorate.member.RemovedMember.decode(bytes)
  if (wire.version > STORAGE_FORMAT) throw new NewerDataError(wire.version)
  return wire
}

/** Replaces all that this member kept of itself, if it was one. */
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
 * What a leader wrote down when it went to sleep. The deadlines in its lease rows are right if the
 * log still ends in its term.
 */
export interface LeaseSleepMarker {
  readonly term: Term
  /** When the leader began to lead, on the lease clock, milliseconds since the epoch. */
  readonly start: number
  /** How far the lease clock was behind the wall clock, milliseconds. */
  readonly behind: number
  /** The wall clock when the leader went to sleep, milliseconds since the epoch. */
  readonly at: number
}

/** Null: the last leader's sleep was not planned, or another member led. @throws NewerDataError */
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

/**
 * The state of compaction by time or revision, so that a sleep or a crash of the leader loses
 * nothing.
 */
export interface CompactionState {
  /** The newest revision at each time, milliseconds since the epoch; oldest first. */
  samples: { readonly time: number; readonly revision: Revision }[]
  /** The last compaction, and when it was made; at first: 0, and when this member began. */
  revision: Revision
  at: number
  /**
   * When the alarm is to go off; 0: nothing is left to compact. A sleep between two looks must not
   * put the next look off.
   */
  due: number
}

/** Null: this member has never led with compaction on. @throws NewerDataError */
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

/** Oldest first. @throws NewerDataError */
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

/** When a leader that sleeps looks for members that it could not reach. */
export interface AbsenceState {
  /** Milliseconds since the epoch; 0: nobody was absent. */
  readonly due: number
  /** Milliseconds from its sleep to then. */
  readonly wait: number
}

/** @throws NewerDataError */
export function loadAbsence(sql: Sql): AbsenceState {
  const bytes = read(sql, 'absence')
  if (bytes === null) return { due: 0, wait: 0 }
  const { version, due, wait } = quorate.member.AbsenceState.decode(bytes)
  if (version > STORAGE_FORMAT) throw new NewerDataError(version)
  return { due: toNumber(due), wait: toNumber(wait) }
}

export function saveAbsence(sql: Sql, state: AbsenceState): void {
  const wire = { version: STORAGE_FORMAT, ...state }
  write(sql, 'absence', quorate.member.AbsenceState.encode(wire).finish())
}

/** The leader's state of comparing hashes, so that a sleep without memory loses nothing. */
export interface CorruptionState {
  /** The revision that was compared last; 0: none was. */
  readonly checked: Revision
  /**
   * When the next comparison is due, milliseconds since the epoch; 0: nothing was written since the
   * last.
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
