/**
 * Takes snapshots during a run, the same way as the edge. The member pins its current state and
 * serves every chunk from that state, in two passes: first the sizes, then the bytes. The requests
 * and responses are recorded, so that the checker can build and verify the file once the final log
 * is available.
 */
import { concat } from '../../src/base/bytes.ts'
import { MAX_HOLD_MS, PIN_MS } from '../../src/limits.ts'
import { BACKUP_FORMAT, BACKUP_START, decodeBackupCursor } from '../../src/mvcc/index.ts'
import { quorate } from '../../src/proto/generated/member.js'
import { quorate as stored } from '../../src/proto/generated/storage.js'
import { violated } from '../harness/faults.ts'
import type { SimNode } from '../harness/node.ts'
import type { Prng } from '../harness/prng.ts'
import type { ICall, ICallResponse } from '../harness/sim-member.ts'
import { etcd } from '../proto/generated/etcd.js'
import { Client, type ClientWorld, send } from './client.ts'
import { num } from './codec.ts'
import type { VirtualTime } from './deployment/virtual-time.ts'
import { COMPACTED, type ModelOp } from './model.ts'

const { Method } = quorate.member
const { storage } = stored
const EMPTY = new Uint8Array(0)
const TIMEOUT_MS = 2000
/** The maximum number of attempts per chunk. */
const MAX_ATTEMPTS = 5
const MAX_SNAPSHOTS = 5
/** A client ID higher than any that the workload uses. */
const CLIENT = 90

/**
 * Leases granted during a snapshot get IDs from here on, higher than any that the workload uses.
 */
const LEASE_ID_BASE = 1_000_000

/** A completed snapshot. */
export interface RecordedSnapshot {
  readonly member: string
  readonly index: number
  readonly revision: number
  /** The compacted revision, or -1 if there has been no compaction. */
  readonly compacted: number
  /** Whether an alarm was active. */
  readonly alarmed: boolean
  /** The requests and their responses, in the same order as the edge sends them. */
  readonly exchanges: readonly { readonly body: Uint8Array; readonly response: ICallResponse }[]
  /** The HashKV at the snapshot's revision, or null if the member could no longer compute it. */
  hash: number | null
}

interface SnapshotInProgress {
  readonly node: SimNode
  /** The member's incarnation when the snapshot started. */
  incarnation: number
  /** The start time, in virtual milliseconds. */
  readonly at: number
  /** The index of the last log entry in the snapshot. */
  index: number
  readonly exchanges: { readonly body: Uint8Array; readonly response: ICallResponse }[]
  /** The mean delay between chunks in milliseconds, to simulate a slow reader. */
  readonly paceMs: number
  /** Whether to inject interfering writes, evictions and repeated requests. */
  readonly disruptive: boolean
  readonly done: (snapshot: RecordedSnapshot | null) => void
  survivedRestart: boolean
}

/** Takes snapshots and keeps them for the checker. */
export class Backups {
  readonly snapshots: RecordedSnapshot[] = []
  private readonly world: ClientWorld
  private readonly prng: Prng
  private readonly client: Client
  private readonly enabled: boolean
  private readonly meanMs: number
  private stopped = true

  constructor(world: ClientWorld, prng: Prng) {
    this.world = world
    this.prng = prng
    this.client = new Client(CLIENT, world)
    this.enabled = prng.chance(0.6)
    this.meanMs = prng.pick([2000, 6000])
  }

  start(): void {
    this.stopped = false
    if (this.enabled) this.scheduleNext()
  }

  stop(): void {
    this.stopped = true
  }

  private scheduleNext(): void {
    const { world, prng } = this
    world.loop.after(prng.exponential(this.meanMs), () => {
      const nodes = world.nodes.filter((n) => n.usable)
      if (this.stopped || nodes.length === 0 || this.snapshots.length >= MAX_SNAPSHOTS) return
      this.take(prng.pick(nodes), prng.pick([0, 20, 200]), true, () => this.scheduleNext())
    })
  }

  /** Takes a snapshot from a healed cluster, which must succeed. */
  takeWhenHealed(node: SimNode): RecordedSnapshot {
    const { loop } = this.world
    let snapshot: RecordedSnapshot | null | undefined
    this.take(node, 0, false, (t) => {
      snapshot = t
    })
    loop.run(loop.now + 60_000, () => snapshot !== undefined)
    if (!snapshot) violated(`${node.object} failed to provide a snapshot after the cluster healed`)
    return snapshot
  }

  /** Takes a snapshot from a member in safe mode, which must succeed. */
  async takeInSafeMode(node: SimNode, time: VirtualTime): Promise<RecordedSnapshot> {
    let snapshot: RecordedSnapshot | null | undefined
    const done = (taken: RecordedSnapshot | null): void => {
      snapshot = taken
    }
    this.take(node, 0, false, done, true)
    while (snapshot === undefined) await time.run(100)
    return snapshot ?? violated(`${node.object} failed to provide a snapshot in safe mode`)
  }

  private take(
    node: SimNode,
    paceMs: number,
    disruptive: boolean,
    done: (snapshot: RecordedSnapshot | null) => void,
    allowSafeMode = false,
  ): void {
    const progress: SnapshotInProgress = {
      node,
      incarnation: 0,
      at: this.world.loop.now,
      index: 0,
      exchanges: [],
      paceMs,
      disruptive,
      done,
      survivedRestart: false,
    }
    const start = (request: quorate.member.IBackupRequest) =>
      quorate.member.BackupRequest.encode({ format: BACKUP_FORMAT, ...request }).finish()
    this.request(progress, start(allowSafeMode ? { allowSafeMode } : {}), (response) => {
      // The edge that replays the exchanges sets `allowSafeMode` only after a rejection.
      progress.exchanges[0] = { body: start({}), response }
      const state = quorate.member.BackupState.decode(response.body ?? EMPTY)
      const { index, revision, compacted } = state
      const snapshot: RecordedSnapshot = {
        member: node.object,
        index: num(index),
        revision: num(revision),
        compacted: num(compacted),
        alarmed: (state.flags?.alarms?.length ?? 0) > 0,
        exchanges: progress.exchanges,
        hash: null,
      }
      progress.incarnation = node.incarnationCount
      progress.index = snapshot.index
      this.hash(snapshot, node)
      if (disruptive && this.prng.chance(0.5)) this.interfere(progress)
      const first = response.next ?? EMPTY
      this.pass(progress, first, true, () =>
        this.pass(progress, first, false, () => {
          this.world.faults.hit('snapshot taken')
          if (progress.survivedRestart) this.world.faults.hit('snapshot survived restart')
          if (this.compactedSince(snapshot)) this.world.faults.hit('snapshot survived compaction')
          this.snapshots.push(snapshot)
          done(snapshot)
        }),
      )
    })
  }

  private compactedSince({ revision }: RecordedSnapshot): boolean {
    return this.world.history.some(({ request, outcome }) => {
      return request.kind === 'compact' && outcome === 'ok' && request.revision > revision
    })
  }

  /**
   * Records the HashKV. It can be compared later only if no compaction has happened since the
   * snapshot started.
   */
  private hash(snapshot: RecordedSnapshot, node: SimNode): void {
    const body = etcd.HashKVRequest.encode({ revision: snapshot.revision }).finish()
    send(this.world, node, { method: Method.HASH_KV, body, timeoutMs: TIMEOUT_MS }, (response) => {
      if (response === null || response.code) return
      const { hash, compactRevision } = etcd.HashKVResponse.decode(response.body ?? EMPTY)
      if (num(compactRevision) === snapshot.compacted) snapshot.hash = hash
    })
  }

  /** Makes one pass over all chunks. */
  private pass(
    progress: SnapshotInProgress,
    cursor: Uint8Array,
    sizes: boolean,
    done: () => void,
  ): void {
    if (cursor.length === 0) {
      done()
      return
    }
    const { prng, world } = this
    if (progress.disruptive && prng.chance(0.1)) this.interfere(progress)
    const request = { cursor, sizes, format: BACKUP_FORMAT }
    const body = quorate.member.BackupRequest.encode(request).finish()
    world.loop.after(prng.exponential(progress.paceMs), () => {
      const { incarnationCount: incarnation } = progress.node
      this.request(progress, body, (response) => {
        if (progress.node.incarnationCount > progress.incarnation) progress.survivedRestart = true
        const next = response.next ?? EMPTY
        // The final chunk releases the snapshot on the member.
        const last = next.length === 0 && !sizes
        if (!progress.disruptive || last || !prng.chance(0.15))
          return this.pass(progress, next, sizes, done)
        const isScanning = decodeBackupCursor(cursor).at.stage === BACKUP_START.stage
        this.repeatRequest(progress, body, response, isScanning ? incarnation : null, (kept) =>
          this.pass(progress, kept.next ?? EMPTY, sizes, done),
        )
      })
    })
  }

  /**
   * Repeats a request, as if its response had been lost. The same cursor must return the same
   * chunk.
   *
   * The exception is the scan for the compacted revision, because its progress depends on in-memory
   * state. If the member restarted in between, the second response may end at a different position,
   * and the snapshot continues from there.
   *
   * During that scan, `incarnation` is the member's incarnation before the first response.
   * Otherwise it is null.
   */
  private repeatRequest(
    progress: SnapshotInProgress,
    body: Uint8Array,
    first: ICallResponse,
    incarnation: number | null,
    done: (kept: ICallResponse) => void,
  ): void {
    const { node, exchanges } = progress
    const { length } = exchanges
    this.request(progress, body, (second) => {
      this.world.faults.hit('snapshot chunk repeated')
      const same = (a: Uint8Array, b: Uint8Array) => Buffer.from(a).equals(b)
      const isSame =
        same(contentOf(first), contentOf(second)) && same(first.next ?? EMPTY, second.next ?? EMPTY)
      if (!isSame && (incarnation === null || node.incarnationCount === incarnation))
        violated(`${node.object} returned two different chunks for the same snapshot cursor`)
      exchanges.length = length
      if (!isSame) exchanges[length - 1] = { body, response: second }
      done(isSame ? first : second)
    })
  }

  /**
   * Interferes with the snapshot by compacting, deleting keys, ending leases or evicting the
   * member.
   */
  private interfere({ node }: SnapshotInProgress): void {
    const { prng, world } = this
    const write = (request: ModelOp, done: (revision: number) => void = () => {}) => {
      const nodes = world.nodes.filter((n) => n.usable)
      // Only the checker writes once the cluster has healed.
      if (nodes.length === 0 || this.stopped) return
      this.client.invoke(
        { request, serializable: false, minRevision: 0 },
        prng.pick(nodes),
        2,
        2500,
        (op) => {
          if (op.outcome === 'ok') done(op.revision)
        },
      )
    }
    const put = {
      kind: 'put',
      key: 'snapshot',
      value: `${world.order}`,
      lease: '0',
      prevKv: false,
    } as const
    switch (prng.int(6)) {
      case 0:
        if (node.alive && !node.running && !this.stopped && prng.chance(0.5))
          node.terminate('eviction')
        return
      case 1:
        write({ kind: 'delete', key: 'k', end: 'l', prevKv: false })
        return
      case 2:
        for (const { id } of world.renewals.slice(-3)) write({ kind: 'revoke', id })
        return
      case 3: {
        const id = String(LEASE_ID_BASE + world.order)
        write({ kind: 'grant', id, ttl: prng.pick([5, 20]) }, () =>
          write({ ...put, key: 'leased', lease: id }),
        )
        return
      }
      default:
        // Usually compact at the revision of a delete. This is a special case, because compaction
        // keeps a tombstone at exactly the compacted revision.
        write(put, (revision) => {
          if (prng.chance(0.3))
            return write({ kind: 'compact', revision, physical: prng.chance(0.2) })
          write({ kind: 'delete', key: put.key, end: '', prevKv: false }, (deleted) =>
            write({ kind: 'compact', revision: deleted, physical: false }),
          )
        })
    }
  }

  private request(
    progress: SnapshotInProgress,
    body: Uint8Array,
    done: (response: ICallResponse) => void,
  ): void {
    const { world, prng } = this
    const { node } = progress
    const call: ICall = { method: Method.SNAPSHOT, body, timeoutMs: TIMEOUT_MS }
    const attempt = (count: number): void => {
      let settled = false
      const failed = (): void => {
        if (settled) return
        settled = true
        if (count >= MAX_ATTEMPTS) this.abort(progress, 'no response')
        else world.loop.after(prng.exponential(50 * 2 ** count), () => attempt(count + 1))
      }
      world.loop.after(TIMEOUT_MS + 500, failed)
      send(world, node, call, (response) => {
        if (settled) return
        if (response === null) return failed()
        settled = true
        if (response.code) return this.abort(progress, response.message ?? '')
        progress.exchanges.push({ body, response })
        done(response)
      })
    }
    attempt(1)
  }

  private abort({ node, at, index, done }: SnapshotInProgress, reason: string): void {
    const { world } = this
    // The member must not compact a revision that a snapshot reader has pinned. There are three
    // exceptions: a forward clock jump makes the reader look idle, a backward jump invalidates the
    // hold on compaction, or the member installs a Raft snapshot that replaces its state.
    const received = (node.incarnation?.member?.inspect().firstIndex ?? 0) > index + 1
    const { forwards, backwards } = node.clockShiftSince(at)
    if (
      reason === COMPACTED &&
      !received &&
      forwards < PIN_MS / 2 &&
      backwards < MAX_HOLD_MS - PIN_MS
    )
      violated(`${node.object} compacted the revision of a snapshot that was still being read`)
    world.trace.event(world.loop.now, 'snapshot aborted', node.object, reason)
    world.faults.hit('snapshot aborted')
    done(null)
  }
}

/**
 * Encodes a chunk for comparison. Its versions are concatenated, because the boundaries between
 * them depend on the row layout. A member may correct a fixed lease's deadline at any time.
 */
function contentOf({ body }: ICallResponse): Uint8Array {
  const chunk = storage.BackupChunk.decode(body ?? EMPTY)
  const leases = chunk.leases.map(({ due, ...lease }) => lease)
  return storage.BackupChunk.encode({
    ...chunk,
    leases,
    versions: [concat(chunk.versions)],
  }).finish()
}

/** Returns a fake member that replays the recorded responses. */
export function createReplay({
  exchanges,
  member,
}: RecordedSnapshot): (call: ICall) => Promise<ICallResponse> {
  let at = 0
  return async ({ body }) => {
    const next = exchanges[at++]
    if (next === undefined || !Buffer.from(next.body).equals(body ?? EMPTY))
      violated(`the edge requested different snapshot chunks from ${member} than were recorded`)
    return next.response
  }
}
