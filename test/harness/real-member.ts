/** Adapts the real `Member` to `SimMember`. The simulator must import this after `mutateSource`. */

import { readAuthRows } from '../../src/auth/index.ts'
import type { Membership } from '../../src/cluster/membership.ts'
import { Errors } from '../../src/errors/index.ts'
import type { Engine } from '../../src/member/engine/engine.ts'
import type { Member } from '../../src/member/member.ts'
import { Reserve } from '../../src/member/storage/reserve.ts'
import { SqlLog } from '../../src/member/storage/sql-log.ts'
import type { HistoryPage } from '../../src/mvcc/index.ts'
import type { Ports, Sql } from '../../src/ports.ts'
import { fromU64 } from '../../src/proto/int64.ts'
import type { Entry } from '../../src/raft/index.ts'
import { logIndex } from '../../src/types.ts'
import { Disk } from './disk.ts'
import type { Inspection, SimMember } from './sim-member.ts'

const STOPPED = Errors.stopped().message

const UNINITIALIZED: Inspection = {
  uninitialized: true,
  cluster: 0n,
  restoredFrom: null,
  id: 0n,
  term: 0,
  vote: 0n,
  role: 0,
  leader: 0n,
  commit: 0,
  applied: 0,
  written: 0,
  firstIndex: 1,
  lastIndex: 0,
  revision: 0,
  compactRevision: 0,
  firstFormat: 0,
  restoring: false,
  conf: { voters: [], learners: [] },
  membership: { version: 0, ids: [], text: '' },
  removedMember: false,
  termOf: () => null,
  entryAt: () => null,
  appended: () => null,
  hashKV: () => null,
  dataBytes: () => null,
  history: () => [],
  flush: () => {},
  longWork: null,
  checkingCorruption: false,
  isWarm: false,
  shortLeases: 0,
  alarms: [],
  safeModeIndex: null,
  watchesSynced: false,
  holdsMessages: false,
}

const REMOVED: Inspection = { ...UNINITIALIZED, removedMember: true }

const RECENT_ENTRY_COUNT = 64
/** The most recently appended entries of each log, including overwritten ones. */
const recentEntries = new WeakMap<SqlLog, Map<number, Entry>>()

/**
 * Records entries for `Inspection.appended`, so that checks can see changes to a log within one
 * event.
 */
export function recordAppendedEntries(): void {
  const { append, reset } = SqlLog.prototype
  SqlLog.prototype.append = function (
    this: SqlLog,
    ...[entries, commit]: Parameters<typeof append>
  ) {
    const cached = recentEntries.get(this) ?? new Map<number, Entry>()
    recentEntries.set(this, cached)
    for (const entry of entries) {
      cached.set(entry.index, entry)
      cached.delete(entry.index - RECENT_ENTRY_COUNT)
    }
    append.call(this, entries, commit)
  }
  SqlLog.prototype.reset = function (this: SqlLog, ...state: Parameters<typeof reset>) {
    recentEntries.delete(this)
    reset.call(this, ...state)
  }
}

export function toSimMember(member: Member, ports: Ports): SimMember {
  return {
    calls: (batch, reply) => member.calls(batch, reply),
    peer: (body) => member.peer(body),
    acceptStream: (stream) => member.acceptStream(stream),
    openWatch: (socket, options) => member.openWatch(socket, options),
    onSocketMessage: (socket, data) => member.onSocketMessage(socket, data),
    onSocketClose: (socket) => member.onSocketClose(socket),
    alarm: () => member.alarm(),
    awake: () => ({
      ms: member.engine?.sleeper.meter.awakeMs(ports.clock.now()) ?? 0,
      times: member.engine?.sleeper.meter.wakes ?? 0,
    }),
    batchFields: () => ({
      leader: member.leaderName,
      boot: fromU64(member.boot),
      membersVersion: member.membersVersion,
      now: ports.clock.now(),
    }),
    inspect: () => inspect(member, ports),
  }
}

/**
 * Caches membership descriptions, because the membership is inspected after every event but rarely
 * changes.
 */
const memberships = new WeakMap<Membership, Inspection['membership']>()

function describeMembership(membership: Membership): Inspection['membership'] {
  let cached = memberships.get(membership)
  if (cached === undefined) {
    cached = {
      version: membership.version,
      ids: membership.members.map((m) => m.id),
      text: JSON.stringify(membership, (_, v) => (typeof v === 'bigint' ? v.toString(16) : v)),
    }
    memberships.set(membership, cached)
  }
  return cached
}

/** Hashes the auth state, which must be the same on all members. */
function authHash(revision: number, sql: Sql): number {
  let hash = revision
  for (const { kind, key, data } of readAuthRows(sql)) {
    for (const byte of [kind, ...key, ...data]) hash = (Math.imul(hash, 31) + byte) | 0
  }
  return hash
}

/**
 * Runs `fn` in a transaction with fault injection suspended. Use it for work that a check does,
 * rather than the member.
 */
function withoutFaults<T>(sql: Sql, fn: () => T): T {
  if (!(sql instanceof Disk)) return sql.transaction(fn)
  const { throwIn, maxBytes } = sql
  sql.throwIn = 0
  if (maxBytes !== null) sql.maxBytes = Number.POSITIVE_INFINITY
  const result = sql.transaction(fn)
  sql.throwIn = throwIn
  sql.maxBytes = maxBytes
  return result
}

/** A live view of a running member. It is inspected after every event, so all fields are lazy. */
class LiveInspection implements Inspection {
  readonly uninitialized = false
  readonly removedMember = false
  private readonly engine: Engine
  private readonly sql: Sql

  constructor(engine: Engine, sql: Sql) {
    this.engine = engine
    this.sql = sql
  }

  get cluster() {
    return this.engine.identity.cluster
  }
  get restoredFrom() {
    return this.engine.identity.sum ?? null
  }
  get id() {
    return this.engine.identity.id
  }
  get firstFormat() {
    return this.engine.identity.format
  }
  get term() {
    return this.engine.term
  }
  get vote() {
    return this.engine.vote
  }
  get role() {
    return this.engine.role
  }
  get leader() {
    return this.engine.leader
  }
  get commit() {
    return this.engine.commit
  }
  get applied() {
    return this.engine.store.appliedIndex
  }
  get written() {
    return this.engine.store.writtenIndex
  }
  get firstIndex() {
    return this.engine.log.firstIndex()
  }
  get lastIndex() {
    return this.engine.log.lastIndex()
  }
  get revision() {
    return this.engine.store.revision
  }
  get compactRevision() {
    return this.engine.store.compactRevision
  }
  get restoring() {
    return this.engine.store.restoring
  }
  get conf() {
    return this.engine.conf
  }
  get membership() {
    return describeMembership(this.engine.membership)
  }

  termOf(i: number): number | null {
    const term = this.engine.log.term(logIndex(i))
    return typeof term === 'string' ? null : term
  }

  entryAt(i: number): Entry | null {
    const found = this.engine.log.entries(logIndex(i), logIndex(i + 1), Number.MAX_SAFE_INTEGER)
    return typeof found === 'string' ? null : (found[0] ?? null)
  }

  appended(i: number): Entry | null {
    return recentEntries.get(this.engine.log)?.get(i) ?? null
  }

  hashKV(): number | null {
    const { store } = this.engine
    if (store.restoring) return null
    const job = store.hashKV(0)
    // Hashing flushes the store, and that flush must be atomic.
    return withoutFaults(this.sql, () => {
      for (;;) {
        const response = job.step(1_000_000, Number.MAX_SAFE_INTEGER)
        if (response !== null) return response.hash ^ authHash(store.auth.revision, this.sql)
      }
    })
  }

  history(key: Uint8Array, rangeEnd: Uint8Array): HistoryPage[] {
    const pages: HistoryPage[] = []
    withoutFaults(this.sql, () => {
      for (let maxRevision = 0; pages.length === 0 || maxRevision > 0; ) {
        const request = { key, rangeEnd, maxRevision, limit: 0, keysOnly: false }
        const job = this.engine.store.changes(request)
        let page: HistoryPage | null = null
        while (page === null) page = job.step(1000, Number.MAX_SAFE_INTEGER)
        pages.push(page)
        maxRevision = page.next
      }
    })
    return pages
  }

  dataBytes(): number | null {
    return this.engine.store.hasTwoStates ? null : new Reserve(this.sql).dataBytes
  }

  flush(): void {
    this.engine.store.flush()
  }

  get alarms() {
    return this.engine.flags.alarms.map((a) => `${a.member}:${a.type}`)
  }
  get safeModeIndex() {
    return this.engine.safeMode.failure?.index ?? null
  }
  get checkingCorruption() {
    return this.engine.corruption.wakeReason() !== null
  }
  get isWarm() {
    return this.engine.deadlines.get('keepWarm') !== null
  }
  get shortLeases() {
    const { store } = this.engine
    return store.restoring ? 0 : store.leases(null, 100_000).filter((l) => l.ttl < 60).length
  }
  get holdsMessages() {
    return this.engine.watches.holdsMessages
  }
  get watchesSynced() {
    const { store, watches } = this.engine
    return !store.restoring && !watches.hub.behind && watches.hub.syncedRevision === store.revision
  }
  get longWork() {
    const { store } = this.engine
    if (store.restoring || store.importing !== null) return 'snapshot being received'
    if (store.pendingJob !== null) return 'sliced write'
    if (!store.physicalDone(store.compactRevision)) return 'compaction'
    return null
  }
}

const inspections = new WeakMap<Engine, Inspection>()

function inspect(member: Member, ports: Ports): Inspection {
  const { engine } = member
  // Check the version first: creating an error is slow, and this runs after every event.
  if (engine === null)
    return member.membersVersion > 0 && member.rejection?.message === STOPPED
      ? REMOVED
      : UNINITIALIZED
  let cached = inspections.get(engine)
  if (cached === undefined) {
    cached = new LiveInspection(engine, ports.sql)
    inspections.set(engine, cached)
  }
  return cached
}
