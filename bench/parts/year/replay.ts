/**
 * Ages a cluster between the measured days. The app's writes are applied to one real store, without
 * Raft or the network, and each member then gets a copy. Every entry has a request ID and a batch
 * of its own, so the tables get the same rows as in a quiet cluster.
 */
import {
  loadHardState,
  saveHardState,
  savePastCommits,
} from '../../../src/member/storage/member-table.ts'
import { SqlLog } from '../../../src/member/storage/sql-log.ts'
import { openStore, type Store, type WriteRequest } from '../../../src/mvcc/index.ts'
import {
  following,
  type LogIndex,
  leaseId,
  NO_MEMBER,
  requestId,
  term,
} from '../../../src/types.ts'
import { Disk } from '../../../test/harness/disk.ts'
import { EPOCH } from '../../../test/harness/node.ts'
import { Prng } from '../../../test/harness/prng.ts'
import { compaction, del, put, range } from '../../../test/mvcc/requests.ts'
import { finish } from '../../../test/mvcc/test-db.ts'
import { QUIET_MS, USER } from '../config/platform/deployment.ts'
import type { Platform } from '../config/platform/platform.ts'
import { runCronJob, startIsolate } from './app.ts'
import { type AppEvent, DAY_MS, eventsBetween, MINUTE_MS, type Plan, VALUE } from './schedule.ts'

/** Enough for any of the app's writes to finish in one batch. */
const ROW_BUDGET = 100_000
const LOCK_TTL = 30

/**
 * Stops the members, applies the app's writes in [from, to), and resolves at `to`. The members then
 * need an election, as after a deploy under load.
 */
export async function replay(platform: Platform, from: number, to: number, plan: Plan) {
  const { time } = platform
  const objects = [...platform.objects.values()]
  // A change to a lease makes the members flush all earlier writes.
  await runCronJob(startIsolate(platform).q)
  do await time.sleep(QUIET_MS)
  while (time.now < to && !objects.every(({ isIdle }) => isIdle))
  if (time.now >= to) throw new Error('the members did not sleep')
  for (const object of objects) object.stop()

  const disks = objects.map(({ node }) => node.disk)
  const unmetered = new Disk()
  unmetered.losesTurns = false
  unmetered.load((disks[0] as Disk).save())
  const commit = new Writer(unmetered, from, plan).runUntil(to)
  const [image, next] = [unmetered.save(), term(loadHardState(unmetered).term + 1)]
  unmetered.dispose()

  for (const disk of disks) {
    const own = [...disk.query('SELECT * FROM member')]
    disk.load(image)
    disk.run('DELETE FROM member')
    for (const row of own) disk.run('INSERT INTO member VALUES (?, ?)', ...row)
    saveHardState(disk, { term: next, vote: NO_MEMBER, commit, lastLeader: NO_MEMBER })
    savePastCommits(disk, [{ time: EPOCH + to - MINUTE_MS, commit }])
    new SqlLog(disk, null, () => undefined as never).reset(commit, next)
  }
  await time.sleep(to - time.now)
}

class Writer {
  readonly #disk: Disk
  readonly #store: Store
  readonly #plan: Plan
  readonly #prng: Prng
  #now: number

  constructor(disk: Disk, now: number, plan: Plan) {
    this.#disk = disk
    this.#store = openStore(disk)
    this.#plan = plan
    this.#prng = new Prng(BigInt(now), 'replay')
    this.#now = now
    // The store maintains its window of request IDs only after the first lookup.
    this.#store.recent(requestId(this.#randomHex(16)))
  }

  /** Applies the app's writes until `to`, and compacts once per day. Returns the last index. */
  runUntil(to: number): LogIndex {
    const store = this.#store
    while (this.#now < to) {
      const end = Math.min(to, this.#now + DAY_MS)
      this.#disk.transaction(() => {
        for (const event of eventsBetween(this.#now, end, this.#plan)) this.#replay(event)
        const oldest = store.revision - this.#plan.retention
        if (oldest > Math.max(0, store.compactRevision)) this.#apply(compaction(oldest))
        while (!store.compactSlice(ROW_BUDGET, EPOCH + end));
        store.flush()
      })
      this.#now = end
    }
    return store.appliedIndex
  }

  #replay({ kind, at, key }: AppEvent): void {
    const store = this.#store
    this.#now = at
    if (kind === 'lock') {
      const lease = this.#grant(LOCK_TTL, false)
      this.#apply(put(`${key}/${lease.toString(16)}`, '', { lease }))
      this.#apply({ kind: 'leaseRevoke', id: lease })
    } else if (kind === 'session') {
      this.#apply(put(key, VALUE, { lease: this.#grant(this.#plan.sessionMs / 1000, true) }))
    } else if (kind === 'expiry') {
      for (const { lease } of finish(store.read(range(key))).kvs)
        this.#apply({ kind: 'leaseRevoke', id: lease })
    } else {
      this.#apply(put(key, VALUE))
      // A range that covers the key would flush it.
      store.flush()
      if (kind === 'job') this.#apply(del(key))
    }
  }

  #grant(ttl: number, fixed: boolean) {
    const id = leaseId(BigInt(`0x${this.#randomHex(8)}`) >> 1n)
    this.#apply({ kind: 'leaseGrant', id, ttl, time: EPOCH + this.#now, fixed })
    return id
  }

  #apply(request: WriteRequest): void {
    const batch = this.#store.beginBatch()
    const [index, id] = [following(this.#store.appliedIndex), requestId(this.#randomHex(16))]
    const stamp = { time: EPOCH + this.#now, user: USER }
    const step = batch.write(index, id, request, ROW_BUDGET, true, stamp)
    if (!step.done || step.outcome.error) throw new Error(`a replayed ${request.kind} failed`)
    batch.finish()
  }

  #randomHex(bytes: number): string {
    return Buffer.from(this.#prng.bytes(bytes)).toString('hex')
  }
}
