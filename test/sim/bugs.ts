/**
 * Bugs to plant, one at a time, each to be found within a stated number of seeds. Not here: nonces
 * that restart with each term or boot. An answer carries its leader's term, a member never leads
 * one term in two lives, and the core drops what is of an older term before it looks at the nonce:
 * test/raft/reads.test.ts holds that second line alone.
 */
import type { Mutation } from './mutate.ts'

export interface Bug {
  readonly name: string
  readonly mutations: readonly Mutation[]
  /** Seeds within which it must be found. */
  readonly within: number
}

function bug(name: string, within: number, file: string, find: string, replace: string): Bug {
  return { name, within, mutations: [{ file, find, replace }] }
}

/** What a caller names goes into the log as it is. */
const UNBOUND: Mutation = {
  file: 'member/api/dispatch.ts',
  find: 'if (!call.named) return call',
  replace: 'if (call) return call',
}

/** Lets denied writes into the log. The check before proposing hides most bugs of the one at apply. */
const NO_EARLY_DENIAL: Mutation = {
  file: 'member/api/dispatch.ts',
  find: 'const denial = this.#denialOf(call, id, who, request)',
  replace: 'const denial = null',
}

export const BUGS: readonly Bug[] = [
  bug(
    'commit an old term’s entry by counting',
    400,
    'raft/log.ts',
    'if (index <= this.committed || this.term(index) !== at) return false',
    'if (index <= this.committed || at < 0) return false',
  ),
  bug(
    'vote for a candidate whose log is behind',
    100,
    'raft/election.ts',
    'if (mayVote && r.log.isUpToDate({ term: m.logTerm, index: m.index })) {',
    'if (mayVote) {',
  ),
  bug(
    'skip persisting the vote',
    100,
    'member/replica/consensus.ts',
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
    name: 'an acknowledgement that is sent before its entries are written',
    within: 20,
    mutations: [
      {
        file: 'member/replica/consensus.ts',
        find: '    const { term, vote, commit } = ready.hardState ?? this.#hardState',
        replace: `    for (const m of ready.messages) if (m.type !== MessageType.Snap) this.#host.peers.send(m)
    this.#host.peers.flush()
    ready = { ...ready, messages: ready.messages.filter((m) => m.type === MessageType.Snap) }
    const { term, vote, commit } = ready.hardState ?? this.#hardState`,
      },
      {
        file: 'member/replica/wiring.ts',
        find: '    onElected: () => replica.proposals.onElected(),\n',
        replace: `    onElected: () => replica.proposals.onElected(),
    get peers() {
      return replica.peers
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
    'if (isConfirmedBy(r, m.from, m.logTerm)) {',
    'if (!isConfirmedBy(r, NO_MEMBER, m.logTerm)) {',
  ),
  {
    name: 'reuse a ReadIndex nonce at the leader',
    within: 1000,
    mutations: [
      {
        file: 'raft/readonly.ts',
        find: 'this.#boot.length,\n      this.#confirmed + this.#waiting.length,\n',
        replace: 'this.#boot.length,\n      0,\n',
      },
      {
        file: 'raft/readonly.ts',
        find: 'const number = new DataView(nonce.buffer, nonce.byteOffset, nonce.byteLength).getFloat64(\n      n,\n      true,\n    )',
        replace: 'const number = this.#confirmed + this.#waiting.length',
      },
    ],
  },
  bug(
    'reuse a ReadIndex nonce at the asker',
    200,
    'member/proposal/pending-reads.ts',
    '    this.#waiting = round.reads.concat(this.#waiting)\n',
    '    this.#waiting = round.reads.concat(this.#waiting)\n    this.#sequence--\n',
  ),
  bug(
    'serve reads before an entry of the own term is committed',
    1500,
    'raft/reads.ts',
    'r.log.term(r.log.committed) === r.term',
    'r.log.term(r.log.committed) <= r.term',
  ),
  bug(
    'write down as committed whatever a row brings',
    100,
    'member/replica/consensus.ts',
    'higher(commit, ready.committable ?? commit)',
    'ready.entries.at(-1)?.index ?? commit',
  ),
  bug(
    'answer a put before it is applied',
    20,
    'member/api/dispatch.ts',
    '    const request = this.#timed(decodeWrite(method, body))\n',
    `    const request = this.#timed(decodeWrite(method, body))
    if (method === Method.PUT) {
      const at = revision(replica.store.revision + 1)
      reply({ body: convert.encodePutResponse(this.#header(at), { kind: 'put', prevKv: null }) })
      reply = () => {}
    }
`,
  ),
  bug(
    'apply a second try again',
    100,
    'member/apply/applier.ts',
    '? null : this.#store.recent(id)',
    '? null : this.#store.recent(id.slice(1) as RequestId)',
  ),
  bug(
    'apply an entry twice after a restart',
    20,
    'mvcc/state/store-state.ts',
    '    this.appliedIndex = row.idx\n',
    '    this.appliedIndex = Math.max(1, row.idx - 1)\n',
  ),
  {
    name: 'let a wiped member take part again',
    within: 200,
    mutations: [
      {
        file: 'member/bootstrap/bootstrap.ts',
        find: '      return\n    }\n    if (!replica.identity.creator || peer.incarnation !== 0n || this.#introducing.has(peer.id))\n',
        replace: '    }\n    if (this.#introducing.has(peer.id))\n',
      },
      { file: 'member/bootstrap/bootstrap.ts', find: 'if (named !== own)', replace: 'if (false)' },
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
    'forget at a restart that a sliced write was under way',
    250,
    'mvcc/write/batch.ts',
    '      writeJob(sql, job)\n',
    '      if (job.index % 2 === 0) writeJob(sql, job)\n',
  ),
  bug(
    'lose request ids in a snapshot',
    400,
    'mvcc/snapshot/export.ts',
    'revisionBefore(first), entries, keys)',
    'revisionBefore(first), entries.map((e) => ({ ...e, requestId: NOTHING })), keys)',
  ),
  bug(
    'resume a snapshot a row too far on',
    100,
    'mvcc/snapshot/export.ts',
    '      row: row.key,\n',
    '      row: { ...row.key, rev: (row.key.rev + 1) as Revision },\n',
  ),
  bug(
    'write the applied index in another transaction than the data',
    200,
    'mvcc/write/batch.ts',
    'const flushes = store.wroteRows || store.unwrittenMuch',
    'const flushes = (store.wroteRows && store.appliedIndex % 8 !== 3) || store.unwrittenMuch',
  ),
  bug(
    'ignore the minimal revision of a read',
    50,
    'member/api/reads.ts',
    'if (store.revision >= minRevision) {',
    'if (store.revision >= 0) {',
  ),
  bug(
    'end leases by what their grants say, whoever kept them alive before',
    200,
    'lease/lessor.ts',
    'return Math.max(lease.due + this.#slack, this.#options.start + lease.ttl * 1000)',
    'return lease.due',
  ),
  bug(
    'keep leases alive without a quorum round',
    400,
    'member/lease/leader-leases.ts',
    '    host.reads.add({',
    '    if (requests.length > 0) this.#confirmed.push(...requests)\n    else host.reads.add({',
  ),
  bug(
    'append without comparing the entry before',
    200,
    'raft/log.ts',
    'if (!this.matches(prev)) return null',
    'if (prev.index > this.lastIndex_) return null',
  ),
  bug(
    'lose a wake-up',
    80,
    'member/proposal/pending-writes.ts',
    "return this.#pending.size > 0 ? 'write' : null",
    "return this.#pending.size > 1 ? 'write' : null",
  ),
  {
    name: 'tick on while asleep',
    within: 20,
    mutations: [
      {
        file: 'member/sleep/sleep-protocol.ts',
        find: '    this.stop()\n    this.#owner.beforeSleep(why)',
        replace: '    this.#owner.beforeSleep(why)',
      },
      {
        file: 'member/sleep/sleep-protocol.ts',
        find: "if (this.#state !== 'asleep' && this.#ticker === null) this.#tickLater()",
        replace: 'if (this.#ticker === null) this.#tickLater()',
      },
    ],
  },
  bug(
    'wait for the end of a stream that nobody answers',
    300,
    'member/peer/channel.ts',
    'if (this.#isWithin(STREAM_SILENCE_MS, this.#unheardSince)) return stream',
    'if (now > 0) return stream',
  ),
  bug(
    'keep a stream while asleep',
    20,
    'member/sleep/sleeper.ts',
    '    this.#mustLetGo = true\n',
    '',
  ),
  bug(
    'forget a watcher’s last revision between behind and synced',
    20,
    'mvcc/watch/watch-hub.ts',
    'if (watcher.next > store.revision) this.#sync(watcher)',
    'if (watcher.next >= store.revision) this.#sync(watcher)',
  ),
  bug(
    'leave synced watchers out where a batch does not tell its events',
    50,
    'mvcc/watch/watch-hub.ts',
    'if (batch.first !== this.#syncedRevision + 1 || batch.events === null) this.#fallBehind()',
    'if (batch.events === null) {\n    } else if (batch.first !== this.#syncedRevision + 1) this.#fallBehind()',
  ),
  bug(
    'go on behind the revision at which a client took no more',
    20,
    'mvcc/watch/watch-hub.ts',
    'this.#stall(watcher, modRevision)',
    'this.#stall(watcher, following(modRevision))',
  ),
  bug(
    'put half a revision into a response',
    20,
    'mvcc/watch/watch-hub.ts',
    'modRevision !== before.last && isLarge(before)',
    'isLarge(before)',
  ),
  bug(
    'have a watcher share a scan from the middle of a revision on',
    150,
    'mvcc/watch/watch-hub.ts',
    'watcher.next < scan.unread',
    'watcher.next < scan.at',
  ),
  bug(
    'attach what a stream was sent first, and not what it is sent later',
    20,
    'member/watch/stream.ts',
    '    this.#sent = this.#owner.hub.syncedRevision\n',
    '    if (this.#sent === 0) this.#sent = this.#owner.hub.syncedRevision\n',
  ),
  bug(
    'forget the place of a watch that is behind',
    50,
    'member/watch/stream.ts',
    "this.record.set({ spec, gone: state === 'gone', next })",
    "this.record.set({ spec, gone: state === 'gone', next: 0 })",
  ),
  bug(
    'forget a watch that does not fit the attachment',
    150,
    'member/watch/stream-record.ts',
    '      this.#appendRows(tail)\n',
    '',
  ),
  bug(
    'answer a progress request while a watch is behind',
    50,
    'member/watch/stream.ts',
    '      if (!this.#isSynced(watcher)) return\n',
    '',
  ),
  bug(
    'wake without looking at the sockets',
    20,
    'member/replica/turn-order.ts',
    '  replica.watches.wake()\n',
    '',
  ),
  bug(
    'arm the alarm once and never again',
    20,
    'member/turn/deadlines.ts',
    '    this.#armed = null\n    for',
    '    for',
  ),
  bug(
    'tell of an event before it',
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
    'compare no hashes',
    10,
    'member/background/hash-verdict.ts',
    'else groups.set(hash, [...(groups.get(hash) ?? []), id])',
    'else groups.set(0, [...(groups.get(0) ?? []), id])',
  ),
  bug(
    'answer with the hash of an earlier look',
    20,
    'member/background/corruption-check.ts',
    'this.#run?.revision !== at ||',
    'this.#run === null ||',
  ),
  bug(
    'forget with the memory that hashes are to be compared',
    50,
    'member/background/corruption-check.ts',
    "if (due > 0) host.deadlines.set('corruption', due)",
    "if (due < 0) host.deadlines.set('corruption', due)",
  ),
  bug(
    'show the staged auth and forget what was in memory',
    40,
    'mvcc/state/store-state.ts',
    '    this.auth.reload()\n',
    '',
  ),
  bug(
    'count a newcomer before it has its state',
    200,
    'member/storage/conf-entry.ts',
    'return singleChange(\n        ConfChangeType.AddLearner,',
    'return singleChange(\n        change.member.learner ? ConfChangeType.AddLearner : ConfChangeType.AddNode,',
  ),
  bug(
    'a newcomer is silent until its own log holds its record',
    300,
    'raft/step.ts',
    'if (vote && (m.incarnation ?? 0n) !== (r.config.incarnation ?? 0n)) return null',
    'if (vote && r.config.mayCampaign?.() === false) return null',
  ),
  bug(
    'go on counting who was removed',
    40,
    'raft/changer.ts',
    '  draft.incoming.delete(id)\n  draft.learners',
    '  draft.learners',
  ),
  bug(
    'apply a change and write it with a later one',
    60,
    'member/apply/roster.ts',
    '    saveMembership(this.#sql, membership, conf)\n',
    '    if (membership.version % 2 === 0) saveMembership(this.#sql, membership, conf)\n',
  ),
  bug(
    'leave the members out of a snapshot',
    60,
    'member/peer/catch-up.ts',
    '    roster.set(membership, snapshot.conf)\n',
    '',
  ),
  bug(
    'check a change on those who follow alone',
    60,
    'member/apply/roster.ts',
    'const error = before === null ? checkChange(this.#membership, change, index) : null',
    'const error = before === null && raft.status().role !== 2 ? checkChange(this.#membership, change, index) : null',
  ),
  bug(
    'forget that one was removed',
    60,
    'member/bootstrap/removed-member.ts',
    'why: RemovalReason,\n): void {',
    "why: RemovalReason,\n): void {\n  if (why !== 'deleted' && why.index !== undefined) return",
  ),
  bug(
    'acknowledge a change that was refused',
    60,
    'member/membership/conf-changes.ts',
    'for (const one of this.#take(id)) one.done(refusalOf(reason), false)',
    'for (const one of this.#take(id)) one.done(reason < 0 ? refusalOf(reason) : null, false)',
  ),
  {
    name: 'answer a second try from another’s entry, whoever asks and for what',
    within: 10,
    mutations: [
      UNBOUND,
      NO_EARLY_DENIAL,
      {
        file: 'member/apply/applier.ts',
        find: 'const may = isStateRequest(request) ? AuthResult.Ok : permitsWrite(this.#store, who, request)',
        replace: 'const may = AuthResult.Ok',
      },
    ],
  },
  {
    name: 'apply what waits under an id at this member, not what the log says',
    within: 10,
    mutations: [
      UNBOUND,
      {
        file: 'member/apply/applier.ts',
        find: 'const { id, who, request, since } = logged',
        replace:
          'const { id, who, request: said, since } = logged; const mine = this.#state.writes.get(id)?.request; ' +
          "const request = mine === undefined || ['auth', 'leaseGrant'].includes(mine.kind) ? said : mine",
      },
    ],
  },
  {
    name: 'let a second try through without asking for permission',
    within: 600,
    mutations: [
      NO_EARLY_DENIAL,
      {
        file: 'member/apply/applier.ts',
        find: 'const may = isStateRequest(request) ? AuthResult.Ok : permitsWrite(this.#store, who, request)',
        replace: 'const may = AuthResult.Ok',
      },
    ],
  },
  bug(
    'note a refusal under its id that says nothing against the write',
    100,
    'member/apply/applier.ts',
    'may === AuthResult.OldRevision ? null : id',
    'id',
  ),
  bug(
    'bind a request id to what is asked, not to who asks',
    20,
    'member/api/request-id.ts',
    '[idOfWrite(call), who, method, content,',
    '[idOfWrite(call), method, content,',
  ),
  bug(
    'bind a request id to who asks, not to what',
    20,
    'member/api/request-id.ts',
    '[idOfWrite(call), who, method, content,',
    '[idOfWrite(call), who, method,',
  ),
  bug(
    'bind request ids at one member only',
    20,
    'member/api/dispatch.ts',
    'if (!call.named) return call',
    "if (!call.named || this.#replica.nameOf(this.#replica.identity.id) !== 'm1') return call",
  ),
  bug(
    'bind a request id to the member that is asked',
    20,
    'member/api/dispatch.ts',
    'this.#replica.access.nameIn(call)',
    '[this.#replica.access.nameIn(call), this.#replica.identity.id].join()',
  ),
  bug(
    'let compaction take what a backup is of',
    50,
    'mvcc/snapshot/backup.ts',
    '    store.pins.add(this.#pin)\n',
    '',
  ),
  bug(
    'step over the version that a revision saw',
    100,
    'mvcc/tables/versions.ts',
    'from = jump === null || seen(jump) ? prev : jump',
    'from = jump ?? prev',
  ),
  bug(
    'compact a version that the compacted revision still sees',
    50,
    'mvcc/compaction/superseded.ts',
    '      if (rev > this.#upTo) break\n',
    '',
  ),
  bug(
    'leave a change out between two pieces of a backup',
    60,
    'mvcc/snapshot/backup.ts',
    'let { main, sub } = from',
    'let { main, sub } = { ...from, sub: from.sub < 0 ? -1 : from.sub + 1 }',
  ),
  bug(
    'forget a lease that ends while a backup is read',
    150,
    'mvcc/snapshot/backup.ts',
    '    this.#revoked.push(lease)\n',
    '',
  ),
  bug(
    'show a lease in a backup that is older',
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
    'read auth for a backup when it is asked for',
    150,
    'mvcc/snapshot/backup.ts',
    'const row = this.#auth[auth] as AuthRow',
    'const row = (readRows(this.#store.sql).filter(isLasting)[auth] ?? this.#auth[auth]) as AuthRow',
  ),
  bug(
    'go on with a backup of another state after a restart',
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
    'be a member from the first piece of a restore on',
    60,
    'member/bootstrap/bootstrap.ts',
    '    return this.#staging.step(body)\n',
    `    const answer = this.#staging.step(body)
    const founders = [{ name: 'm1', object: this.#config.object }]
    if (decodeMessage(quorate.member.RestoreStep, body).header.length > 0)
      initRestoredStorage(this.#ports, drawIdentities(this.#ports, { cluster: 'again', founders }, 1), {})
    return answer
`,
  ),
  bug(
    'have a say in a restored cluster without its state',
    60,
    'member/bootstrap/founding.ts',
    'if (identity.incarnation !== 0n || (identity.restored && !identity.creator)) store.awaitSnapshot()',
    'if (identity.incarnation !== 0n) store.awaitSnapshot()',
  ),
  {
    name: 'go on with what another restore left',
    within: 200,
    mutations: [
      {
        file: 'member/bootstrap/restore-staging.ts',
        find: '      if (this.#is(id)) return false\n',
        replace:
          "      sql.run('UPDATE restore SET id = ?', id)\n      if (this.#is(id)) return false\n",
      },
      {
        file: 'member/bootstrap/restore-staging.ts',
        find: 'if (store.importing === null || hexOf(store.importing.id) !== hexOf(id)) {\n',
        replace: 'if (store.importing === null) {\n',
      },
    ],
  },
  bug(
    'begin a restore anew when its first step comes late',
    150,
    'member/bootstrap/restore-staging.ts',
    'if (this.#is(id)) return false\n      others = [',
    'if (!this.#is(id) && this.#id.length > 0) others = [',
  ),
  bug(
    'keep what nobody goes on to restore',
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
    '      if (call.isOver) return\n',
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
    'worker/session/open-call.ts',
    'unknown: error instanceof UnknownOutcome',
    'unknown: false',
  ),
  bug(
    'read at the leader’s commit index, though followers know of later ones',
    1500,
    'raft/reads.ts',
    'return r.config.oneRound ? r.log.lastIndex : r.log.committed',
    'return r.log.committed',
  ),
  bug(
    'count a learner’s copy for a voter’s',
    100,
    'raft/one-round.ts',
    'id === to || id === r.id ? last : progress.get(id)?.match',
    'id === to || id === r.id || progress.get(to)?.isLearner ? last : progress.get(id)?.match',
  ),
  bug(
    'take an entry for committed that a follower alone has',
    50,
    'raft/one-round.ts',
    'id === to || id === r.id ? last : progress.get(id)?.match',
    'last',
  ),
  bug(
    'drop the state where a full snapshot begins',
    60,
    'mvcc/store/active-state.ts',
    'if (header.fromRevision === 0 && !this.state.restoring) {',
    'if (header.fromRevision < 0) {',
  ),
  bug(
    'back up what a member has that is behind',
    300,
    'member/api/dispatch.ts',
    'if (isLinearizable(body)) this',
    'if (!isLinearizable(body)) this',
  ),
  bug(
    'keep one backup less than is asked for',
    300,
    'worker/owner/backups.ts',
    'all.slice(0, Math.max(0, all.length - keep))',
    'all.slice(0, Math.max(0, all.length - keep + 1))',
  ),
  bug(
    'leave a table of a cluster that is deleted',
    60,
    'member/bootstrap/removed-member.ts',
    'for (const table of tables) sql.run(',
    'for (const table of tables.slice(1)) sql.run(',
  ),
  bug(
    'take members for told of a deletion that could not be reached',
    300,
    'cluster/list.ts',
    'wiped.includes(o.object) ? { ...o, wiped: true } : o',
    '({ ...o, wiped: true })',
  ),
  bug(
    'make members where their first caller is',
    60,
    'member/bootstrap/founding.ts',
    "const address = { object: founder.object ?? '', region: founder.region ?? '' }",
    "const address = { object: founder.object ?? '', region: '' }",
  ),
  bug(
    'begin anew and tell nobody who is left behind',
    150,
    'member/bootstrap/force-new-cluster.ts',
    'const former = withUnnotified(identity, others)',
    'const former = withUnnotified(identity, [])',
  ),
  bug(
    'do a second try again where the first is forgotten',
    100,
    'member/apply/applier.ts',
    'if (!goesOn && since > 0 && !this.#store.remembers(since)) {',
    'if (!goesOn && since < 0) {',
  ),
  bug(
    'take a second try for as young as its arrival',
    100,
    'member/api/dispatch.ts',
    '(call.ageMs ?? 0) + this.#transitMs(call)',
    'this.#transitMs(call)',
  ),
  bug(
    'ignore how long a write was delayed between the edge and its member',
    100,
    'member/api/dispatch.ts',
    '(call.ageMs ?? 0) + this.#transitMs(call)',
    '(call.ageMs ?? 0)',
  ),
  bug(
    'write where there is no room',
    100,
    'member/apply/flags.ts',
    'put: { corrupt: true, noSpace: true }',
    'put: { corrupt: true, noSpace: false }',
  ),
  bug(
    'forget an alarm with the memory',
    200,
    'member/apply/flags.ts',
    "    saveFlags(this.#sql, this.toWire())\n    this.#logLine('warn', event, fields)",
    "    if (this.#alarms.length === 0) saveFlags(this.#sql, this.toWire())\n    this.#logLine('warn', event, fields)",
  ),
  bug(
    'introduce a newcomer once, whatever becomes of its storage',
    150,
    'member/membership/joining.ts',
    '    const end = (): void => {\n      this.#introducing.delete(id)\n    }',
    '    const end = (): void => {}',
  ),
]

export function bugNamed(name: string): Bug {
  const found = BUGS.find((b) => b.name === name)
  if (found === undefined)
    throw new Error(`no bug is named ${name}; there are: ${BUGS.map((b) => b.name).join(', ')}`)
  return found
}
