/**
 * The snapshot transfer protocol: an offer, followed by chunks that the receiver requests one at a
 * time. The transfer uses its own requests rather than the pipeline, so appends and heartbeats
 * never wait behind a chunk. A receiver that restarts resumes from the cursor in its store. A
 * sender that restarts starts a new transfer with only the data that the receiver is missing.
 */

import { hexOf } from '../../base/hex.ts'
import { type Membership, membershipFromWire, membershipToWire } from '../../cluster/membership.ts'
import { EtcdError } from '../../errors/index.ts'
import {
  APPLY_SLICE_ROWS,
  PIN_MS,
  SNAPSHOT_CHUNK_BYTES,
  SNAPSHOT_MAX_RETRIES,
  SNAPSHOT_RETRY_MS,
  SNAPSHOT_TIMEOUT_MS,
} from '../../limits.ts'
import {
  decodeSnapshotHeader,
  type Export,
  encodeSnapshotHeader,
  type Store,
} from '../../mvcc/index.ts'
import type { Clock, Random, Transport } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import type { Message, SnapshotMeta } from '../../raft/index.ts'
import { logIndex, type MemberId, revision } from '../../types.ts'
import {
  decodePeerResponse,
  messageFromWire,
  messageToWire,
  PeerBatch,
} from '../storage/peer-codec.ts'
import type { Peers } from './peers.ts'

/** How long a receiver can be unreachable and still resume its transfer, in milliseconds. */
const EXPORT_PIN_MS = 10 * PIN_MS

type Step = quorate.member.ISnapshotStep
type Progress = quorate.member.ISnapshotProgress

/** The state that a snapshot carries in addition to keys and membership. */
export interface SharedState {
  readonly flags: quorate.member.IFlags
  /** Null if no other cluster was ever created, or if this cluster does not store the list. */
  readonly clusters: quorate.member.IClusters | null
}

export interface SenderParent {
  /** Runs `fn` as one turn. */
  turn(fn: () => void): void
  /** Returns the current metadata for the snapshot's final message. */
  meta(): { meta: SnapshotMeta; membership: Membership } & SharedState
  onStart(to: MemberId): void
  onEnd(to: MemberId, ok: boolean): void
}

interface Transfer {
  readonly to: MemberId
  readonly id: Uint8Array
  readonly raft: Message
  state: Export | null
  message: Message
  membership: Membership | null
  shared: SharedState
  failures: number
}

/** Sends snapshots, with at most one transfer per peer. */
export class SnapshotSender {
  readonly #store: Store
  readonly #transport: Transport
  readonly #clock: Clock
  readonly #random: Random
  readonly #peers: Peers
  readonly #parent: SenderParent
  readonly #transfers = new Map<MemberId, Transfer>()

  constructor(
    store: Store,
    ports: { transport: Transport; clock: Clock; random: Random },
    peers: Peers,
    parent: SenderParent,
  ) {
    this.#store = store
    this.#transport = ports.transport
    this.#clock = ports.clock
    this.#random = ports.random
    this.#peers = peers
    this.#parent = parent
  }

  get active(): number {
    return this.#transfers.size
  }

  sendsTo(id: MemberId): boolean {
    return this.#transfers.has(id)
  }

  /** Handles Raft's Snap message for a peer. Starts a transfer unless one is in progress. */
  start(m: Message): void {
    if (this.#transfers.has(m.to)) return
    const transfer: Transfer = {
      to: m.to,
      id: this.#random.bytes(16),
      raft: m,
      state: null,
      message: m,
      membership: null,
      shared: { flags: {}, clusters: null },
      failures: 0,
    }
    this.#transfers.set(m.to, transfer)
    this.#parent.onStart(m.to)
    this.#send(transfer, {})
  }

  /** Aborts all transfers after losing leadership. The next leader sends whatever is missing. */
  stop(): void {
    for (const transfer of this.#transfers.values()) transfer.state?.close()
    this.#transfers.clear()
  }

  #send(transfer: Transfer, step: Step): void {
    const address = this.#peers.address(transfer.to)
    if (address === undefined) {
      this.#end(transfer, false)
      return
    }
    const batch = PeerBatch.encode({
      ...this.#peers.envelope(transfer.to),
      snapshot: { ...step, transfer: transfer.id },
    }).finish()
    const counts = this.#peers.countsOf(transfer.to)
    counts?.onSent(batch.length)
    this.#peers.sent.snapshotChunks++
    this.#transport.request(address, batch, SNAPSHOT_TIMEOUT_MS, (result) =>
      this.#parent.turn(() => {
        if (result.ok) counts?.onReceived(result.body.length)
        else counts?.onFailure()
        if (this.#transfers.get(transfer.to) !== transfer) return
        const response = result.ok ? decodePeerResponse(result.body) : null
        if (response === null || response.rejection || !response.snapshot) {
          transfer.failures++
          if (response !== null || transfer.failures > SNAPSHOT_MAX_RETRIES)
            this.#end(transfer, false)
          else this.#sendLater(transfer)
          return
        }
        transfer.failures = 0
        this.#next(transfer, response.snapshot)
      }),
    )
  }

  /**
   * Sends a chunk after a pause. If `chunk` is omitted, the request only polls the receiver's
   * progress.
   */
  #sendLater(transfer: Transfer, pauseMs = SNAPSHOT_RETRY_MS, chunk: Step = {}): void {
    this.#clock.setTimer(pauseMs, () =>
      this.#parent.turn(() => {
        if (this.#transfers.get(transfer.to) === transfer)
          this.#send(transfer, { ...this.#envelope(transfer), ...chunk })
      }),
    )
  }

  #envelope(transfer: Transfer): Step {
    if (transfer.state === null || transfer.membership === null) return {}
    return {
      header: encodeSnapshotHeader(transfer.state.header),
      message: messageToWire(transfer.message),
      membership: membershipToWire(transfer.membership),
      ...transfer.shared,
    }
  }

  #next(transfer: Transfer, progress: Progress): void {
    if (progress.done) {
      this.#end(transfer, true)
      return
    }
    if (transfer.state === null) {
      const { meta, membership, ...shared } = this.#parent.meta()
      const from = progress.empty
        ? null
        : {
            revision: revision(toNumber(progress.revision)),
            index: logIndex(toNumber(progress.index)),
          }
      transfer.state = this.#store.beginExport(from, this.#clock.now() + EXPORT_PIN_MS)
      transfer.message = { ...transfer.raft, snapshot: meta }
      transfer.membership = membership
      transfer.shared = shared
      this.#send(transfer, this.#envelope(transfer))
      return
    }
    // Keep the exported data pinned as long as the receiver keeps requesting chunks, however large
    // or slow the transfer is.
    transfer.state.renew(this.#clock.now() + EXPORT_PIN_MS)
    if (progress.clearing) {
      this.#sendLater(transfer)
      return
    }
    const cursor = progress.cursor ?? new Uint8Array(0)
    try {
      const { data } = transfer.state.chunk(cursor, APPLY_SLICE_ROWS, SNAPSHOT_CHUNK_BYTES)
      // Yield between chunks. If members share a thread, the sender and receiver would otherwise
      // monopolize it until the transfer ends.
      this.#sendLater(transfer, 0, { cursor, data })
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      this.#end(transfer, false)
    }
  }

  #end(transfer: Transfer, ok: boolean): void {
    transfer.state?.close()
    this.#transfers.delete(transfer.to)
    this.#parent.onEnd(transfer.to, ok)
  }
}

export interface ReceiverParent {
  /** Called when a new import starts. */
  onStart(from: MemberId): void
  /**
   * Called when the store holds the complete snapshot. The log and Raft must be updated to match.
   */
  onReceived(message: Message, membership: Membership, shared: SharedState): void
}

/** Receives a snapshot. Progress is kept in the store so that it survives a restart. */
export class SnapshotReceiver {
  readonly #store: Store
  readonly #parent: ReceiverParent
  #last: { id: string; done: boolean } | null = null
  /**
   * True if a step has arrived since the last tick. A stalled transfer is aborted or requested
   * again.
   */
  receivedStep = false

  constructor(store: Store, parent: ReceiverParent) {
    this.#store = store
    this.#parent = parent
  }

  /** Handles one step of a transfer in the caller's turn. */
  step(step: Step): Progress {
    this.receivedStep = true
    const store = this.#store
    const id = step.transfer ?? new Uint8Array(0)
    const name = hexOf(id)
    if (!step.header?.length || !step.message) {
      return store.restoring
        ? { empty: true }
        : { revision: store.revision, index: store.appliedIndex }
    }
    if (this.#last?.id === name && this.#last.done) return { done: true }
    const header = decodeSnapshotHeader(step.header)
    // Log replication may have overtaken the snapshot. The partial import is aborted once it
    // stalls.
    if (!store.restoring && header.index <= store.appliedIndex) return { done: true }
    if (store.importing === null || hexOf(store.importing.id) !== name) {
      if (
        header.fromRevision > 0 &&
        (header.fromRevision !== store.revision || header.fromIndex !== store.appliedIndex)
      ) {
        // The state has changed since the offer, through the log or another transfer, so the delta
        // no longer applies.
        throw new SnapshotRejectedError("the snapshot delta does not match this member's state")
      }
      store.beginImport(id, header)
      this.#parent.onStart(messageFromWire(step.message).from)
    }
    const importing = store.importing
    if (importing === null) throw new SnapshotRejectedError('no snapshot transfer is in progress')
    if (importing.clearing && !store.importSlice(APPLY_SLICE_ROWS)) return { clearing: true }
    const data = step.data
    if (
      data &&
      data.length > 0 &&
      hexOf(step.cursor ?? new Uint8Array(0)) === hexOf(store.importing?.cursor ?? id)
    ) {
      if (store.importChunk(data)) {
        this.#last = { id: name, done: true }
        this.#parent.onReceived(
          messageFromWire(step.message),
          membershipFromWire(step.membership ?? {}),
          { flags: step.flags ?? {}, clusters: step.clusters ?? null },
        )
        return { done: true }
      }
    }
    return { cursor: store.importing?.cursor ?? new Uint8Array(0) }
  }
}

/** Thrown for a step that does not match the receiver's state. The sender starts over. */
export class SnapshotRejectedError extends Error {}
