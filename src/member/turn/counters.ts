/** A member's metric counters. They are kept in memory and reset on every restart. */
import { exponential, Histogram } from '../../base/exposition.ts'
import {
  type ApplyOutcome,
  leafOps,
  type OpResponse,
  type WriteRequest,
  type WriteResponse,
} from '../../mvcc/index.ts'
import type { quorate } from '../../proto/generated/member.js'
import type { MemberId } from '../../types.ts'

type Method = quorate.member.Method

/** The same buckets as in etcd. */
const APPLY_SECONDS = exponential(0.0001, 2, 20)
const REQUEST_SECONDS = exponential(0.001, 2, 14)
const TTL_SECONDS = exponential(1, 2, 24)
const COMPACTION_MS = exponential(100, 2, 14)
/** Covers latencies from within one data center to twice around the world. */
const WAIT_SECONDS = exponential(0.001, 2, 14)

/** The stages that a call can wait for. */
export type Wait = 'commit' | 'read_index' | 'apply' | 'min_revision'

/** The maximum number of distinct path and status pairs. Further pairs are not counted. */
const MAX_EDGE_KEYS = 1000

/** The metrics of one method. */
export class CallCounts {
  calls = 0
  /** Response counts by gRPC code. */
  readonly codes = new Map<number, number>()
  /** The latency of successful calls and of failed calls. */
  readonly succeeded = new Histogram(REQUEST_SECONDS)
  readonly failed = new Histogram(REQUEST_SECONDS)

  onResponse(code: number, ms: number): void {
    this.codes.set(code, (this.codes.get(code) ?? 0) + 1)
    const seconds = code === 0 ? this.succeeded : this.failed
    seconds.observe(ms / 1000)
  }
}

export class Counters {
  /** Calls from the edge, by method. */
  readonly calls = new Map<Method, CallCounts>()
  readonly waitSeconds: Readonly<Record<Wait, Histogram>> = {
    commit: new Histogram(WAIT_SECONDS),
    read_index: new Histogram(WAIT_SECONDS),
    apply: new Histogram(WAIT_SECONDS),
    min_revision: new Histogram(WAIT_SECONDS),
  }
  /** The latency from commit to apply, by operation. */
  readonly applySeconds = new Map<string, readonly [succeeded: Histogram, failed: Histogram]>()
  slowApplies = 0
  /** The total size of request and response bodies. */
  receivedBytes = 0
  sentBytes = 0
  /** Calls rejected by a limit, keyed by the limit's name. */
  readonly limited = new Map<string, number>()
  /** Requests handled by the edge, keyed by "<path> <status>". */
  readonly edge = new Map<string, number>()
  edgeLimited = 0
  /** The members that are known to have lost their data and must be replaced. */
  readonly lost = new Set<MemberId>()
  leaderChanges = 0
  elections = 0
  /** Leader ticks that came too late to send heartbeats on time. */
  lateTicks = 0
  learnersPromoted = 0
  leasesGranted = 0
  leasesRevoked = 0
  leasesRenewed = 0
  /** Leases that this member expired as the leader. */
  leasesExpired = 0
  readonly leaseTTL = new Histogram(TTL_SECONDS)
  ranges = 0
  puts = 0
  deletes = 0
  txns = 0
  putBytes = 0
  readonly compactionMs = new Histogram(COMPACTION_MS)
  /** When the last physical compaction finished, in epoch milliseconds, or 0. */
  compactedAt = 0

  countCall(method: Method, bytes: number): CallCounts {
    let counts = this.calls.get(method)
    if (counts === undefined) {
      counts = new CallCounts()
      this.calls.set(method, counts)
    }
    counts.calls++
    this.receivedBytes += bytes
    return counts
  }

  countApplied(op: string, succeeded: boolean, ms: number): void {
    let pair = this.applySeconds.get(op)
    if (pair === undefined) {
      pair = [new Histogram(APPLY_SECONDS), new Histogram(APPLY_SECONDS)]
      this.applySeconds.set(op, pair)
    }
    pair[succeeded ? 0 : 1].observe(ms / 1000)
  }

  countRejection(limit: string): void {
    this.limited.set(limit, (this.limited.get(limit) ?? 0) + 1)
  }

  /** Adds the counters that the edge has reported. */
  countAtEdge(counts: readonly quorate.member.IEdgeCount[], limited: number): void {
    this.edgeLimited += limited
    for (const { path, status, count } of counts) {
      const key = `${path} ${status}`
      const known = this.edge.get(key)
      if (known === undefined && this.edge.size >= MAX_EDGE_KEYS) continue
      this.edge.set(key, (known ?? 0) + (count ?? 0))
    }
  }

  /**
   * Counts a write the way etcd does: once per operation regardless of how many keys it affects,
   * except that a lease revoke counts once per key.
   */
  countWrite(request: WriteRequest, outcome: ApplyOutcome): void {
    if (outcome.error !== null) return
    switch (request.kind) {
      case 'put':
        this.#put(request)
        return
      case 'deleteRange':
        this.deletes++
        return
      case 'rollback':
        this.txns++
        return
      case 'leaseGrant':
        this.leaseTTL.observe(request.ttl)
        return
      case 'leaseRevoke': {
        const keys = outcome.ops[0]?.changed ?? 0
        this.deletes += keys
        if (keys > 1) this.txns++
        return
      }
      case 'txn': {
        const leaves = leafOps(request, outcome.branches)
        for (const [i, op] of leaves.entries()) {
          if (op.kind === 'put') this.#put(op)
          else if (op.kind === 'range') this.ranges++
          else if (op.kind === 'deleteRange') this.deletes++
          else this.#put({ key: op.key, value: String(outcome.ops[i]?.value) })
        }
        if (leaves.length > 1) this.txns++
      }
    }
  }

  /** Counts the ranges of a read-only transaction. */
  countRead(response: WriteResponse): void {
    const count = (a: OpResponse | WriteResponse): number =>
      a.kind === 'txn'
        ? a.responses.reduce((sum, op) => sum + count(op), 0)
        : a.kind === 'range'
          ? 1
          : 0
    const ranges = count(response)
    this.ranges += ranges
    if (ranges > 1) this.txns++
  }

  #put({ key, value }: { readonly key: Uint8Array; readonly value: Uint8Array | string }): void {
    this.puts++
    this.putBytes += key.length + value.length
  }
}
