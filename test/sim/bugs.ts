/**
 * Bugs that are planted one at a time. The simulator must find each bug within a given number of
 * seeds.
 *
 * The list has no bug that resets the read nonces on each term or restart, because a second defense
 * would hide it. A response carries its leader's term, a member cannot lead the same term in two
 * incarnations, and Raft drops messages from older terms before it checks the nonce.
 * test/raft/reads.test.ts covers that defense.
 */

import type { SeedKind } from './kinds.ts'
import type { Mutation } from './mutate.ts'

export interface Bug {
  readonly name: string
  readonly mutations: readonly Mutation[]
  /** The simulator must find the bug within this many seeds. */
  readonly within: number
  /** The only kind of seed that can find the bug. The search skips the others. */
  readonly only?: SeedKind
}

function bug(name: string, within: number, file: string, find: string, replace: string): Bug {
  return { name, within, mutations: [{ file, find, replace }] }
}

function bugIn(only: SeedKind, ...rest: Parameters<typeof bug>): Bug {
  return { ...bug(...rest), only }
}

/**
 * Writes the caller's idempotency key to the log without binding it to the caller or the request.
 */
const UNBOUND: Mutation = {
  file: 'member/api/dispatch.ts',
  find: 'if (!call.clientAssignedId) return call',
  replace: 'if (call) return call',
}

/**
 * Lets denied writes reach the log. Otherwise the permission check before proposing would hide most
 * bugs in the second check, which runs when the entry is applied.
 */
const NO_EARLY_DENIAL: Mutation = {
  file: 'member/api/writes.ts',
  find: 'const denial = checkPermission(engine, call, id, principal, request)',
  replace: 'const denial = null',
}

/**
 * Makes the leader apply entries only during every other tick. This is harmless by itself. Without
 * it, the leader would hardly ever apply an entry a whole round trip later than a follower.
 */
const LAGGING_LEADER: readonly Mutation[] = [
  {
    file: 'member/engine/turn-order.ts',
    find: 'if (applier.waiting === 0) return NO_WRITES',
    replace:
      'if (applier.waiting === 0 || (engine.leader === engine.identity.id && engine.ticks % 2 === 1)) return NO_WRITES',
  },
  {
    file: 'member/engine/turn-order.ts',
    find: 'hasWatchWork || canApply ||',
    replace:
      'hasWatchWork || (canApply && (engine.leader !== engine.identity.id || engine.ticks % 2 === 0)) ||',
  },
]

export const BUGS: readonly Bug[] = [
  bug(
    'commit an entry from an earlier term by counting replicas',
    400,
    'raft/leader.ts',
    'log.commitEntry(stored, term)',
    'log.commitEntry(stored, log.termAt(stored) ?? term)',
  ),
  bug(
    'vote for a candidate whose log is behind',
    100,
    'raft/election.ts',
    'if (isBehind) return false',
    '',
  ),
  bug(
    'skip persisting the vote',
    100,
    'member/engine/consensus.ts',
    'saveHardState(this.#sql, { ...this.#hardState, lastLeader })',
    'saveHardState(this.#sql, { ...this.#hardState, vote: NO_MEMBER, lastLeader })',
  ),
  bug(
    'skip persisting some entries',
    50,
    'member/storage/log-slots.ts',
    "    this.#sql.run(\n      'INSERT OR REPLACE INTO log VALUES(?, ?, ?, ?, ?)',\n      slot",
    "    if (last % 16 !== 7) this.#sql.run(\n      'INSERT OR REPLACE INTO log VALUES(?, ?, ?, ?, ?)',\n      slot",
  ),
  {
    name: 'acknowledge entries before persisting them',
    within: 20,
    mutations: [
      {
        file: 'member/engine/consensus.ts',
        find: '    const { term, vote, commit } = ready.hardState ?? this.#hardState',
        replace: `    for (const m of ready.messages) if (m.type !== MessageType.Snap) this.#host.peers.send(m)
    this.#host.peers.flush()
    ready = { ...ready, messages: ready.messages.filter((m) => m.type === MessageType.Snap) }
    const { term, vote, commit } = ready.hardState ?? this.#hardState`,
      },
      {
        file: 'member/engine/wiring.ts',
        find: '    onElected: () => engine.proposer.onElected(),\n',
        replace: `    onElected: () => engine.proposer.onElected(),
    get peers() {
      return engine.peers
    },
`,
      },
    ],
  },
  bug(
    'serve a linearizable read without waiting for apply',
    200,
    'member/proposal/pending-reads.ts',
    'if (first === undefined || first.index > applied) break',
    'if (first === undefined || first.index > applied + 1_000_000) break',
  ),
  bug(
    'serve a linearizable read without a quorum round',
    250,
    'raft/reads.ts',
    'needsNoPeer || isConfirmedBy(node, request.from, request.logTerm)',
    'true',
  ),
  {
    name: 'reuse a ReadIndex nonce at the leader',
    within: 40,
    mutations: [
      {
        file: 'raft/reads.ts',
        find: 'setFloat64(boot.length, number, true)',
        replace: 'setFloat64(boot.length, 0, true)',
      },
      {
        file: 'raft/reads.ts',
        find: 'if (number > (this.#echoed.get(from) ?? 0)) this.#echoed.set(from, number)',
        replace: 'this.#echoed.set(from, lastReadNumber)',
      },
    ],
  },
  bug(
    'reuse a ReadIndex nonce at the requesting member',
    200,
    'member/proposal/pending-reads.ts',
    '    this.#inFlight = []\n',
    '    this.#sequence -= BigInt(this.#inFlight.length)\n    this.#inFlight = []\n' +
      '    this.#unconfirmed = this.#unconfirmed.map((g) => ({ ...g, sequence: this.#sequence + 1n }))\n',
  ),
  bug(
    'serve a read from a round that started before it',
    200,
    'member/proposal/pending-reads.ts',
    'const sequence = this.#sequence + 1n',
    'const sequence = this.#inFlight.at(-1)?.sequence ?? this.#sequence + 1n',
  ),
  bug(
    'confirm the reads of all rounds with the oldest round',
    200,
    'member/proposal/pending-reads.ts',
    'const sequence = view.getBigUint64(8)',
    'const sequence = this.#sequence',
  ),
  {
    name: 'serve reads before an entry of the current term is committed',
    within: 200,
    mutations: [
      // One-round reads use the last index, which makes them safe without this rule.
      { file: 'member/engine/options.ts', find: 'oneRound: true', replace: 'oneRound: false' },
      { file: 'raft/leader.ts', find: '|| node.hasCommittedInTerm', replace: '|| true' },
    ],
  },
  bug(
    'persist the last appended index as the commit index',
    100,
    'member/engine/consensus.ts',
    'higher(commit, ready.committable ?? commit)',
    'ready.entries.at(-1)?.index ?? commit',
  ),
  bug(
    'respond to a put before it is applied',
    20,
    'member/api/dispatch.ts',
    `      case 'write':
`,
    `      case 'write':
    if (method === Method.PUT) {
      const at = revision(this.#engine.store.revision + 1)
      reply({ body: convert.encodePutResponse(this.#header(at), { kind: 'put', prevKv: null }) })
      reply = () => {}
    }
`,
  ),
  bug(
    'apply a retry again',
    100,
    'member/apply/applier.ts',
    '? null : this.#store.recent(id)',
    '? null : this.#store.recent(id.slice(2) as RequestId)',
  ),
  bug(
    'save only the newest request IDs of a segment',
    300,
    'mvcc/state/request-window.ts',
    'this.#records.after(segment.after)',
    'this.#records.after(applied - 1)',
  ),
  bug(
    'overwrite saved request IDs that are still in the window',
    300,
    'mvcc/state/request-window.ts',
    'oldest.upTo <= expired',
    'oldest.upTo <= upTo',
  ),
  bug(
    'apply an entry twice after a restart',
    20,
    'mvcc/state/store-state.ts',
    '    this.appliedIndex = row.idx\n',
    '    this.appliedIndex = Math.max(1, row.idx - 1)\n',
  ),
  {
    name: 'let a wiped member rejoin',
    within: 200,
    mutations: [
      {
        file: 'member/bootstrap/bootstrap.ts',
        find: '      return\n    }\n    if (!engine.identity.creator || peer.incarnation !== 0n || this.#introducing.has(peer.id))\n',
        replace: '    }\n    if (this.#introducing.has(peer.id))\n',
      },
      {
        file: 'member/bootstrap/bootstrap.ts',
        find: 'if (expected !== actual)',
        replace: 'if (false)',
      },
    ],
  },
  bug(
    'drop a key between the slices of a delete',
    150,
    'mvcc/write/execute.ts',
    'remove(x, live, i)',
    'remove(x, scan.ended ? live : live.slice(1), i)',
  ),
  bug(
    'omit the keys that were deleted after the revision of a read',
    150,
    'mvcc/tables/live-keys.ts',
    'if (deleted.length === 0) return page',
    'if (deleted.length >= 0) return page',
  ),
  bug(
    'keep the create revision of a key that is created again',
    150,
    'mvcc/tables/versions.ts',
    'if (newest.version <= 1) this',
    'if (newest.version === 0) this',
  ),
  bug(
    'lose an in-progress sliced write on restart',
    250,
    'mvcc/write/batch.ts',
    '      writeJob(sql, job)\n',
    '      if (job.index % 2 === 0) writeJob(sql, job)\n',
  ),
  bug(
    'lose request IDs in a snapshot',
    400,
    'mvcc/snapshot/export.ts',
    'revisionBefore(first), entries, { keys })',
    'revisionBefore(first), entries.map((e) => ({ ...e, requestId: EMPTY })), { keys })',
  ),
  bug(
    'skip a row when resuming a snapshot',
    100,
    'mvcc/snapshot/export.ts',
    '      row: row.key,\n',
    '      row: { ...row.key, rev: (row.key.rev + 1) as Revision },\n',
  ),
  bug(
    'write the applied index and the data in separate transactions',
    200,
    'mvcc/write/batch.ts',
    'const flushes = store.wroteRows || store.shouldFlush',
    'const flushes = (store.wroteRows && store.appliedIndex % 8 !== 3) || store.shouldFlush',
  ),
  bug(
    'ignore the minimum revision of a read',
    50,
    'member/api/reads.ts',
    'if (store.revision >= minRevision) {',
    'if (store.revision >= 0) {',
  ),
  bug(
    'expire leases without regard to keepalives at the previous leader',
    200,
    'lease/lessor.ts',
    'return Math.max(lease.due + this.#slack, this.#options.start + lease.ttl * 1000)',
    'return lease.due',
  ),
  bug(
    'set no alarm for a fixed lease',
    200,
    'member/lease/fixed-leases.ts',
    'deadline === null ? null : this.#alarmTime(deadline, now)',
    'null',
  ),
  bug(
    'end a fixed lease after half of its TTL',
    200,
    'mvcc/write/batch.ts',
    '.ttl * 1000,',
    '.ttl * (request.fixed ? 500 : 1000),',
  ),
  bugIn(
    'counters',
    'leak a lease when incrementing an existing key',
    50,
    'mvcc/write/execute.ts',
    '!exists && ttl > 0',
    'ttl > 0',
  ),
  bugIn(
    'counters',
    'compute the result of a retried increment from the value that it wrote',
    300,
    'mvcc/write/response.ts',
    'planIncrements(store, leaves, afterRevision(before)',
    'planIncrements(store, leaves, afterRevision(recent.revision)',
  ),
  bugIn(
    'counters',
    'set no alarm for the lease of an increment',
    300,
    'member/lease/leases.ts',
    'if (granted) this.#onGranted(granted, index)',
    'void granted',
  ),
  bugIn(
    'counters',
    'accept an increment before the upgrade is finalized',
    300,
    'member/api/dispatch.ts',
    '(minFormat ?? 0) <= Math.min(format, maxFormat)',
    'true',
  ),
  bug(
    'keep leases alive without a quorum round',
    400,
    'member/lease/leader-leases.ts',
    '    host.reads.add({',
    '    if (requests.length > 0) this.#confirmed.push(...requests.map((r) => ({ ...r, readIndex: host.store.appliedIndex })))\n    else host.reads.add({',
  ),
  {
    name: 'keep a lease alive without waiting for its unapplied revocation',
    within: 100,
    mutations: [
      ...LAGGING_LEADER,
      {
        file: 'member/lease/leader-leases.ts',
        find: '? this.#unapplied.mayAffect(id, readIndex)',
        replace: '? false',
      },
    ],
  },
  bug(
    'append without checking the previous entry',
    200,
    'raft/follower.ts',
    'if (log.termAt(index) !== logTerm) {',
    'if (index > log.lastIndex) {',
  ),
  bug(
    'lose a wake-up',
    80,
    'member/proposal/pending-writes.ts',
    "return this.#pending.size > 0 ? 'write' : null",
    "return this.#pending.size > 1 ? 'write' : null",
  ),
  {
    name: 'keep ticking while asleep',
    within: 20,
    mutations: [
      {
        file: 'member/sleep/sleep-protocol.ts',
        find: `    this.stop()
    this.#parent.beforeSleep(reason)`,
        replace: '    this.#parent.beforeSleep(reason)',
      },
      {
        file: 'member/sleep/sleep-protocol.ts',
        find: "if (this.#state !== 'asleep' && this.#ticker === null) this.#tickLater()",
        replace: 'if (this.#ticker === null) this.#tickLater()',
      },
    ],
  },
  bug(
    'never time out a silent peer stream',
    300,
    'member/peer/channel.ts',
    'if (this.#isWithin(STREAM_SILENCE_MS, this.#silentSince)) return stream',
    'if (now > 0) return stream',
  ),
  bug(
    'let the platform evict an awake member',
    400,
    'member/sleep/eviction-guard.ts',
    'this.#host.deadlines.triggerAlarm(now)',
    '',
  ),
  bug(
    'give a slow member no more time to accept sleep',
    400,
    'member/sleep/sleep-protocol.ts',
    'this.#parent.timeoutMs(peer, SLEEP_TIMEOUT_MS)',
    'SLEEP_TIMEOUT_MS',
  ),
  bug(
    'keep a stream open while asleep',
    20,
    'member/sleep/sleeper.ts',
    `    this.#releasePending = true
`,
    '',
  ),
  bug(
    'skip a revision when a watcher becomes synced',
    20,
    'mvcc/watch/watch-hub.ts',
    'if (watcher.next > store.revision) this.#sync(watcher)',
    'if (watcher.next >= store.revision) this.#sync(watcher)',
  ),
  bug(
    'skip synced watchers when a batch does not include its events',
    50,
    'mvcc/watch/watch-hub.ts',
    'if (batch.first !== this.#syncedRevision + 1 || batch.events === null) this.#fallBehind()',
    'if (batch.events === null) {\n    } else if (batch.first !== this.#syncedRevision + 1) this.#fallBehind()',
  ),
  bug(
    'skip the revision at which a watcher stalled',
    20,
    'mvcc/watch/watch-hub.ts',
    'this.#stall(watcher, modRevision)',
    'this.#stall(watcher, following(modRevision))',
  ),
  bug(
    'split a revision across responses',
    20,
    'mvcc/watch/watch-hub.ts',
    'modRevision !== before.last && isLarge(before)',
    'isLarge(before)',
  ),
  bug(
    'let a watcher join a shared scan in the middle of a revision',
    150,
    'mvcc/watch/watch-hub.ts',
    'watcher.next < scan.unread',
    'watcher.next < scan.at',
  ),
  bug(
    'never update the sent revision in a stream’s attachment',
    20,
    'member/watch/stream.ts',
    '    this.#sent = this.#parent.hub.syncedRevision\n',
    '    if (this.#sent === 0) this.#sent = this.#parent.hub.syncedRevision\n',
  ),
  bug(
    'lose the position of an unsynced watch',
    300,
    'member/watch/stream.ts',
    "this.record.set({ spec, gone: state === 'gone', next })",
    "this.record.set({ spec, gone: state === 'gone', next: 0 })",
  ),
  bug(
    'lose a watch that does not fit in the attachment',
    150,
    'member/watch/stream-record.ts',
    '      this.#appendRows(tail)\n',
    '',
  ),
  bug(
    'respond to a progress request while a watch is unsynced',
    50,
    'member/watch/stream-progress.ts',
    '      if (!this.#isSynced(watcher)) return\n',
    '',
  ),
  bug(
    'assume after a restart that clients know the sent revision',
    100,
    'member/watch/stream.ts',
    'Math.max(numbers.resumeFloor, spec.startRevision)',
    'numbers.sent + 1',
  ),
  bug(
    'wake without restoring watches from the sockets',
    20,
    'member/engine/turn-order.ts',
    '  engine.watches.wake()\n',
    '',
  ),
  bug(
    'set the alarm only once',
    20,
    'member/turn/deadlines.ts',
    '    this.#armed = null\n    for',
    '    for',
  ),
  bug(
    'report the wrong previous value in an event',
    50,
    'mvcc/watch/watcher.ts',
    'return this.#store.before(key, modRevision, this.event.before)',
    'return this.#store.before(key, (modRevision - 1) as Revision)',
  ),
  bug(
    'leave auth out of a snapshot',
    40,
    'mvcc/snapshot/export.ts',
    'chunk.message.auth.push({ ...row })\n',
    'chunk.message.auth.splice(0, 0)\n',
  ),
  bug(
    'skip the hash comparison',
    10,
    'member/background/hash-verdict.ts',
    'else groups.set(hash, [...(groups.get(hash) ?? []), id])',
    'else groups.set(0, [...(groups.get(0) ?? []), id])',
  ),
  bug(
    'return the hash from an earlier corruption check',
    20,
    'member/background/corruption-check.ts',
    'this.#run?.revision !== at ||',
    'this.#run === null ||',
  ),
  bug(
    'lose the scheduled corruption check on restart',
    50,
    'member/background/corruption-check.ts',
    "if (due > 0) host.deadlines.set('corruption', due)",
    "if (due < 0) host.deadlines.set('corruption', due)",
  ),
  bug(
    'keep stale auth in memory after installing a snapshot',
    40,
    'mvcc/state/store-state.ts',
    '    this.auth.reload()\n',
    '',
  ),
  bug(
    'make a new member a voter before it has the state',
    200,
    'member/storage/conf-entry.ts',
    'return singleChange(\n        ConfChangeType.AddLearner,',
    'return singleChange(\n        change.member.learner ? ConfChangeType.AddLearner : ConfChangeType.AddNode,',
  ),
  bug(
    'keep a new member from voting until its log has its own record',
    300,
    'raft/roles.ts',
    'if ((request.incarnation ?? 0n) !== (config.incarnation ?? 0n)) return false',
    'if (config.mayCampaign?.() === false) return false',
  ),
  bug(
    'keep a removed member in the quorum',
    40,
    'raft/membership.ts',
    'voters = voters.filter((other) => other !== id)',
    'if (type !== ConfChangeType.RemoveNode) voters = voters.filter((other) => other !== id)',
  ),
  bug(
    'persist only every other membership change',
    60,
    'member/apply/roster.ts',
    '    saveMembership(this.#sql, membership, conf)\n',
    '    if (membership.version % 2 === 0) saveMembership(this.#sql, membership, conf)\n',
  ),
  bug(
    'leave the membership out of a snapshot',
    60,
    'member/peer/catch-up.ts',
    '    roster.set(membership, snapshot.conf)\n',
    '',
  ),
  bug(
    'validate membership changes only on followers',
    60,
    'member/apply/roster.ts',
    'const error = before === null ? checkChange(this.#membership, change, index) : null',
    'const error = before === null && raft.status().role !== 2 ? checkChange(this.#membership, change, index) : null',
  ),
  bug(
    'do not persist a member’s removal',
    60,
    'member/bootstrap/removed-member.ts',
    `reason: RemovalReason,
): void {`,
    `reason: RemovalReason,
): void {
  if (reason !== 'deleted' && reason.index !== undefined) return`,
  ),
  bug(
    'acknowledge a rejected membership change',
    60,
    'member/membership/conf-changes.ts',
    'for (const attempt of this.#take(id)) attempt.done(changeErrorFromCode(reason), false)',
    'for (const attempt of this.#take(id)) attempt.done(reason < 0 ? changeErrorFromCode(reason) : null, false)',
  ),
  {
    name: 'deduplicate by idempotency key alone, across callers and requests',
    within: 10,
    mutations: [
      UNBOUND,
      NO_EARLY_DENIAL,
      {
        file: 'member/apply/applier.ts',
        find: `const permission = isStateRequest(request)
        ? AuthResult.Ok
        : permitsRequest(this.#store, principal, request)`,
        replace: 'const permission = AuthResult.Ok',
      },
    ],
  },
  {
    name: 'apply the locally pending request instead of the logged one',
    within: 10,
    mutations: [
      UNBOUND,
      {
        file: 'member/apply/applier.ts',
        find: 'const { id, principal, request, since } = logged',
        replace:
          'const { id, principal, request: original, since } = logged; const mine = this.#state.writes.get(id)?.request; ' +
          "const request = mine === undefined || ['auth', 'leaseGrant'].includes(mine.kind) ? original : mine",
      },
    ],
  },
  {
    name: 'skip the permission check for a retry',
    within: 600,
    mutations: [
      NO_EARLY_DENIAL,
      {
        file: 'member/apply/applier.ts',
        find: `const permission = isStateRequest(request)
        ? AuthResult.Ok
        : permitsRequest(this.#store, principal, request)`,
        replace: 'const permission = AuthResult.Ok',
      },
    ],
  },
  bug(
    'mark a rejection before the log as recorded',
    20,
    'member/api/dispatch.ts',
    'send(audited)',
    'send({ ...audited, recorded: true })',
  ),
  bug(
    'record a stale auth revision as the result of a request ID',
    100,
    'member/apply/applier.ts',
    'permission === AuthResult.OldRevision ? null : id',
    'id',
  ),
  bug(
    'bind a request ID to the request but not the caller',
    20,
    'member/api/request-id.ts',
    `[
    requireRequestId(call),
    identity,
    method,
    content,`,
    '[requireRequestId(call), method, content,',
  ),
  bug(
    'bind a request ID to the caller but not the request',
    20,
    'member/api/request-id.ts',
    `[
    requireRequestId(call),
    identity,
    method,
    content,`,
    '[requireRequestId(call), identity, method,',
  ),
  bug(
    'bind request IDs on only one member',
    20,
    'member/api/dispatch.ts',
    'if (!call.clientAssignedId) return call',
    "if (!call.clientAssignedId || engine.nameOf(engine.identity.id) !== 'm1') return call",
  ),
  bug(
    'bind a request ID to the member that receives it',
    20,
    'member/api/dispatch.ts',
    'engine.access.userName(call)',
    '[engine.access.userName(call), engine.identity.id].join()',
  ),
  bug(
    'compact the revision that a backup is reading',
    50,
    'mvcc/snapshot/backup.ts',
    '    store.pins.add(this.#pin)\n',
    '',
  ),
  bug(
    'skip the version that is visible at a revision',
    100,
    'mvcc/tables/versions.ts',
    'from = jump === null || isVisible(jump) ? prev : jump',
    'from = jump ?? prev',
  ),
  bug(
    'compact a version that is visible at the compacted revision',
    50,
    'mvcc/compaction/superseded.ts',
    '      if (rev > this.#upTo) break\n',
    '',
  ),
  bug(
    'skip a change between two chunks of a backup',
    60,
    'mvcc/snapshot/backup.ts',
    'let { main, sub } = from',
    'let { main, sub } = { ...from, sub: from.sub < 0 ? -1 : from.sub + 1 }',
  ),
  bug(
    'omit a lease that ends during a backup',
    150,
    'mvcc/snapshot/backup.ts',
    '    this.#revoked.push(lease)\n',
    '',
  ),
  bug(
    'include a lease that is newer than the backup',
    60,
    'mvcc/snapshot/backup.ts',
    'last, this.header.index, BACKUP_PAGE_LEASES)',
    'last, Number.MAX_SAFE_INTEGER, BACKUP_PAGE_LEASES)',
  ),
  bug(
    'lose the deletes at the compacted revision in a backup',
    50,
    'mvcc/snapshot/backup.ts',
    '(!record.deleted || record.rev === compacted)',
    '!record.deleted',
  ),
  bug(
    'read the current auth state instead of the backup’s',
    150,
    'mvcc/snapshot/backup.ts',
    'const row = this.#auth[auth] as AuthRow',
    'const row = (readAuthRows(this.#store.sql).filter(isPermanentRow)[auth] ?? this.#auth[auth]) as AuthRow',
  ),
  bug(
    'resume a backup from a different state after a restart',
    200,
    'member/api/snapshot.ts',
    'const same = store.appliedIndex === header.index && ',
    'const same = ',
  ),
  bug(
    'restore keys without their leases',
    60,
    'backup/restore.ts',
    'this.#writer.add({ ...v, rev: v.main }, NO_LINKS)',
    'this.#writer.add({ ...v, rev: v.main, lease: 0n }, NO_LINKS)',
  ),
  bug(
    'restore no leases',
    20,
    'backup/restore.ts',
    '      leases: this.#leases,\n',
    '      leases: [],\n',
  ),
  bug(
    'restore without users and roles',
    60,
    'backup/restore.ts',
    '    this.#auth.push(row)\n',
    '    this.#auth.splice(0, 0, row).length = 0\n    this.#auth.pop()\n',
  ),
  bug(
    'initialize a member at the first chunk of a restore',
    60,
    'member/bootstrap/bootstrap.ts',
    '    return this.#staging.step(body)\n',
    `    const response = this.#staging.step(body)
    const initialMembers = [{ name: 'm1', object: this.#config.object }]
    if (decodeMessage(quorate.member.RestoreStep, body).header.length > 0)
      initRestoredStorage(this.#ports, generateIdentities(this.#ports, { cluster: 'again', initialMembers }, 1), {})
    return response
`,
  ),
  bug(
    'let a member of a restored cluster vote before it has the state',
    60,
    'member/bootstrap/initial-state.ts',
    'if (identity.incarnation !== 0n || (identity.restored && !identity.creator)) store.awaitSnapshot()',
    'if (identity.incarnation !== 0n) store.awaitSnapshot()',
  ),
  {
    name: 'reuse the staged data of another restore',
    within: 200,
    mutations: [
      {
        file: 'member/bootstrap/restore-staging.ts',
        find: `      if (this.#isCurrent(id)) return false
`,
        replace: `      sql.run('UPDATE restore SET id = ?', id)
      if (this.#isCurrent(id)) return false
`,
      },
      {
        file: 'member/bootstrap/restore-staging.ts',
        find: 'if (store.importing === null || hexOf(store.importing.id) !== hexOf(id)) {\n',
        replace: 'if (store.importing === null) {\n',
      },
    ],
  },
  bug(
    'restart a restore when its first step arrives late',
    150,
    'member/bootstrap/restore-staging.ts',
    `if (this.#isCurrent(id)) return false
      otherIds = [`,
    'if (!this.#isCurrent(id) && this.#id.length > 0) otherIds = [',
  ),
  bug(
    'never clean up an abandoned restore',
    150,
    'member/bootstrap/restore-staging.ts',
    '    else this.remove(() => {})\n',
    '',
  ),
  bug(
    'ignore the request ID of a write in a session',
    100,
    'worker/session/protobuf.ts',
    'requestId: requestId.length === 0 ? null : requestId,',
    'requestId: null,',
  ),
  bug(
    'send a response to another call of the same session',
    200,
    'worker/session/session.ts',
    'await serveCall(rpc, call, {',
    `const oldest = [...this.#calls.values()].find((open) => open.rpc === rpc && !rpc.requestStream)
    if (oldest !== undefined && oldest !== call) {
      const request = call.takeRequest(rpc)
      oldest.takeRequest = () => request
    }
    await serveCall(rpc, oldest ?? call, {`,
  ),
  bug(
    'keep a watch stream in a session open after its member is lost',
    300,
    'worker/service/watch.ts',
    "    socket.addEventListener('close', () => this.end(Errors.stopped()))\n",
    '',
  ),
  bug(
    'send only the first page of a large response in a session',
    200,
    'worker/session/serve.ts',
    `      if (call.isEnded) return
`,
    '      break\n',
  ),
  bug(
    'respond to a put in a session before it is applied',
    100,
    'worker/session/serve.ts',
    '  const encoding = call.isJSON',
    "  if (rpc.name === 'Put') call.finish()\n  const encoding = call.isJSON",
  ),
  bug(
    'report an unknown outcome in a session as a failure',
    300,
    'worker/session/session-call.ts',
    'unknown: error instanceof UnknownOutcome',
    'unknown: false',
  ),
  bug(
    'read at the leader’s commit index although followers may be ahead',
    100,
    'raft/reads.ts',
    'node.config.oneRound ? node.log.lastIndex : node.log.committed',
    'node.log.committed',
  ),
  bug(
    'count a learner toward the commit quorum',
    100,
    'raft/one-round.ts',
    'id === to || id === node.id ? last : leader.matchOf(id)',
    'id === to || id === node.id || !node.members.isVoter(to) ? last : leader.matchOf(id)',
  ),
  bug(
    'treat an entry as committed without checking the quorum',
    50,
    'raft/one-round.ts',
    'id === to || id === node.id ? last : leader.matchOf(id)',
    'last',
  ),
  bug(
    'drop the current state when a full snapshot starts',
    60,
    'mvcc/store/active-state.ts',
    'if (header.fromRevision === 0 && !this.state.restoring) {',
    'if (header.fromRevision < 0) {',
  ),
  bug(
    'take a backup from a stale member',
    300,
    'member/api/dispatch.ts',
    'if (isLinearizable(body)) this',
    'if (!isLinearizable(body)) this',
  ),
  bugIn(
    'deployment',
    'retain one backup fewer than configured',
    300,
    'worker/admin/backups.ts',
    'all.slice(0, Math.max(0, all.length - keep))',
    'all.slice(0, Math.max(0, all.length - keep + 1))',
  ),
  bug(
    'leave a table behind when deleting a cluster',
    60,
    'member/bootstrap/removed-member.ts',
    'for (const table of tables) sql.run(',
    'for (const table of tables.slice(1)) sql.run(',
  ),
  bugIn(
    'deployment',
    'mark unreachable members of a deleted cluster as wiped',
    300,
    'cluster/list.ts',
    'wiped.includes(o.object) ? { ...o, wiped: true } : o',
    '({ ...o, wiped: true })',
  ),
  bug(
    'create members without a location hint',
    60,
    'member/bootstrap/initial-state.ts',
    "const address = { object: initialMember.object ?? '', region: initialMember.region ?? '' }",
    "const address = { object: initialMember.object ?? '', region: '' }",
  ),
  bug(
    'force a new cluster without notifying the former members',
    150,
    'member/bootstrap/force-new-cluster.ts',
    'const formerClusters = withUnnotified(identity, others)',
    'const formerClusters = withUnnotified(identity, [])',
  ),
  bug(
    'apply a retry after its deduplication record has expired',
    100,
    'member/apply/applier.ts',
    'if (!isContinuation && since > 0 && !this.#store.canDeduplicate(since)) {',
    'if (!isContinuation && since < 0) {',
  ),
  bug(
    'ignore the age of a retry',
    100,
    'member/api/writes.ts',
    '(call.ageMs ?? 0) + this.#transitMs(call)',
    'this.#transitMs(call)',
  ),
  bug(
    'ignore how long a write was delayed between the edge and its member',
    100,
    'member/api/writes.ts',
    '(call.ageMs ?? 0) + this.#transitMs(call)',
    '(call.ageMs ?? 0)',
  ),
  bug(
    'accept puts during a NOSPACE alarm',
    100,
    'member/apply/flags.ts',
    'put: { corrupt: true, noSpace: true }',
    'put: { corrupt: true, noSpace: false }',
  ),
  bug(
    'lose an alarm on restart',
    200,
    'member/apply/flags.ts',
    "    saveFlags(this.#sql, this.toWire())\n    this.#logLine('warn', event, fields)",
    "    if (this.#alarms.length === 0) saveFlags(this.#sql, this.toWire())\n    this.#logLine('warn', event, fields)",
  ),
  bugIn(
    'repeating fault',
    'stay full after raising NOSPACE',
    1000,
    'member/proposal/quota.ts',
    'if (!code && !unknown) this.#ports.crashes.full = 0',
    '',
  ),
  bugIn(
    'repeating fault',
    'never reach safe mode',
    1000,
    'member/apply/safe-mode.ts',
    'apply.count + 1 : 1',
    'apply.count : 1',
  ),
  bug(
    'introduce a new member only once, even if it loses its storage',
    150,
    'member/membership/joining.ts',
    '    const end = (): void => {\n      this.#introducing.delete(id)\n    }',
    '    const end = (): void => {}',
  ),
  bug(
    'stop a range without a count before it finds more keys',
    150,
    'mvcc/read/range.ts',
    'while (found <= r.limit &&',
    'while (found < r.limit &&',
  ),
  bug(
    'scan a range without flushing its keys',
    150,
    'mvcc/state/store-state.ts',
    ' || versions.hasUnwrittenIn(span)',
    '',
  ),
  bugIn(
    'settle',
    'overlook the first write after a cached copy',
    150,
    'mvcc/read/copy.ts',
    'revision(copy.revision)',
    'revision(copy.revision + 1)',
  ),
  bugIn(
    'worst cases',
    "count a cached copy's age from the response",
    50,
    '../packages/client/src/cache/snapshot.ts',
    '      age,\n',
    '      age: stopwatch(),\n',
  ),
  bugIn(
    'worst cases',
    'settle without a learner',
    50,
    'member/api/settle.ts',
    'members: membership.members.map(toAddress),',
    'members: membership.members.filter((m) => !m.learner).map(toAddress),',
  ),
  bugIn(
    'worst cases',
    'settle without a removed member',
    50,
    'member/api/settle.ts',
    'departing: departingMembers(settlement).map(toAddress),',
    'departing: [],',
  ),
  bugIn(
    'worst cases',
    'settle without a margin for clock drift',
    50,
    'etcd/settle.ts',
    'Math.ceil((ms * 102) / 98) + 2',
    'ms',
  ),
  bugIn(
    'worst cases',
    'settle without a margin for clock lag',
    50,
    'etcd/settle.ts',
    'lifetimeMs + CLOCK_LAG_MS',
    'lifetimeMs',
  ),
  bugIn(
    'worst cases',
    'shorten the wait of settled writes before the old lifetime has passed',
    50,
    'worker/service/settle.ts',
    'await pause(members.waitMs, signal)',
    '',
  ),
  bugIn(
    'worst cases',
    'settle without waiting out a missing member',
    50,
    'worker/service/settle.ts',
    '(complete ? 0 : missingMemberWaitMs())',
    '0',
  ),
  bugIn(
    'worst cases',
    'stop counting a removed member while it may still be fresh',
    50,
    'member/membership/removal-notices.ts',
    'Math.ceil(missingMemberWaitMs() / tickMs) + 1',
    '1',
  ),
  bugIn(
    'worst cases',
    'count freshness from the response',
    50,
    'member/peer/freshness.ts',
    'this.#currentAt = check.startedAt',
    'this.#currentAt = now',
  ),
  {
    name: 'stay fresh across a restart',
    within: 50,
    only: 'worst cases',
    mutations: [
      {
        file: 'member/peer/freshness.ts',
        find: '    this.#clock = clock\n',
        replace:
          '    this.#clock = clock\n    this.#currentAt = globalThis.kept?.get(host.identity.id) ?? this.#currentAt\n',
      },
      {
        file: 'member/peer/freshness.ts',
        find: '    this.#checks = []\n',
        replace:
          '    this.#checks = []\n    globalThis.kept = (globalThis.kept ?? new Map()).set(this.#host.identity.id, this.#currentAt)\n',
      },
    ],
  },
  bug(
    'reject an API key that the member has not applied yet',
    60,
    'member/access/access.ts',
    'if (ahead <= 0) return',
    'if (ahead <= 0 || ahead <= lastIndex - appliedIndex) return',
  ),
  bugIn(
    'worst cases',
    'let a removed member confirm its freshness',
    50,
    'member/peer/freshness.ts',
    'else this.#host.inbox.onResponse(from, response)',
    'else logEnds.push(0)',
  ),
  bugIn(
    'worst cases',
    'stay fresh after the clock is set back',
    50,
    'member/peer/freshness.ts',
    'if (reading < this.#lastReading)',
    'if (false)',
  ),
  bugIn(
    'worst cases',
    'confirm freshness with the commit index',
    50,
    'member/peer/freshness.ts',
    'const last = log.lastIndex()',
    'const last = this.#host.commit',
  ),
  bugIn(
    'settle',
    'let hedges keep a member warm',
    600,
    'member/api/reads.ts',
    ' && !call.hedge',
    '',
  ),
  bugIn(
    'availability',
    'never hedge a late refresh',
    600,
    'worker/routing/hedge.ts',
    'Math.max(from + nextMs, this.#pause?.until ?? 0)',
    'Number.POSITIVE_INFINITY',
  ),
  bugIn(
    'availability',
    "never let a reader's memory of an outage expire",
    600,
    '../packages/client/src/cache/refresher.ts',
    ' || refresh.age() >= forgetAt',
    '',
  ),
  bug(
    'retain one revision too few',
    40,
    'member/background/auto-compaction.ts',
    'newest - this.#retention.count',
    'newest - this.#retention.count + 1',
  ),
  bug(
    'compact revisions that are younger than the retention',
    40,
    'member/background/auto-compaction.ts',
    'this.#compact(first.revision)',
    'this.#compact(newest)',
  ),
  bug(
    'compact automatically only once',
    40,
    'member/background/auto-compaction.ts',
    'just as good.\n        this.#inFlight = null',
    'just as good.',
  ),
  bugIn(
    'quota',
    'leave admitted writes out of the quota',
    300,
    'member/proposal/quota.ts',
    'this.#admitted += cost',
    '',
  ),
  bugIn(
    'quota',
    'exceed the quota without raising NOSPACE',
    40,
    'member/proposal/quota.ts',
    'this.#raiseAlarm(() => reply(errorResponse(Errors.noSpace())))',
    'reply(errorResponse(Errors.noSpace()))',
  ),
  bug(
    'keep no member warm for store calls',
    40,
    'member/api/dispatch.ts',
    'this.#engine.keepWarm.onResponse(call, response)',
    '',
  ),
  bug(
    'let members keep each other warm',
    40,
    'member/engine/inbox.ts',
    '...this.#host.keepWarm.fields,',
    '...this.#host.keepWarm.fields, warmMs: 5000,',
  ),
]

export function findBug(name: string): Bug {
  const found = BUGS.find((b) => b.name === name)
  if (found === undefined)
    throw new Error(`unknown bug "${name}". Valid bugs: ${BUGS.map((b) => b.name).join(', ')}`)
  return found
}
