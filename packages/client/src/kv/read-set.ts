import { toError } from '../base/errors.ts'
import type { Input } from '../base/wire.ts'
import type { Compare, KeyValue, RangeResponse, TxnResponse } from '../generated/messages.ts'
import { Range } from '../generated/rpcs.ts'
import type { Caller, CallOptions } from '../transport/caller.ts'
import { type Point, pointOf, ReadTxn, readNearby } from './nearby.ts'

/** The number of comparisons that a cluster accepts in one transaction. */
const MAX_COMPARISONS = 128

/** A key and its value. `kv` is undefined if the key does not exist. */
export interface KeyState {
  readonly key: Uint8Array
  readonly kv: KeyValue | undefined
}

/** What an attempt of `stm` passes on to the next. */
interface Progress {
  /** The oldest snapshot that the attempt may read. */
  floor: Point
  /**
   * Whether a quorum confirmed `floor` during this `stm` call. Every snapshot from there on was
   * current at some time during the call, so a function that writes nothing runs at most twice.
   */
  isConfirmed: boolean
  /** Set once the nearest member has failed, so that the call waits for it only once. */
  needsQuorum: boolean
}

/** The reads of one attempt of `stm`. They come from one snapshot, which may be out of date. */
export class ReadSet {
  /** Indexed by the key's bytes, joined with commas. */
  readonly keys = new Map<string, KeyState>()
  /** Whether a compaction or a restore has removed the snapshot, which voids the attempt. */
  isLost = false
  /** Whether a read has thrown an error. */
  hasFailed = false
  readonly #caller: Caller
  readonly #options: CallOptions
  readonly #progress: Progress
  /** The read that chooses the snapshot. If it fails, the next read takes its place. */
  #first: Promise<RangeResponse> | undefined

  constructor(caller: Caller, options: CallOptions, previous?: ReadSet) {
    this.#caller = caller
    this.#options = options
    const floor = { cluster: caller.cluster, revision: caller.revision }
    this.#progress = previous
      ? { ...previous.#progress }
      : { floor, isConfirmed: false, needsQuorum: false }
  }

  async get(key: Uint8Array): Promise<KeyState> {
    const name = key.join()
    try {
      const state = this.keys.get(name) ?? { key, kv: (await this.#read(key)).kvs[0] }
      this.keys.set(name, state)
      return state
    } catch (thrown) {
      this.hasFailed = true
      throw thrown
    }
  }

  /**
   * Returns the conditions under which the same reads would have the same results. It does not
   * matter if a key was created and deleted in between.
   */
  unchanged(): Input<Compare>[] {
    return Array.from(this.keys.values(), ({ key, kv }) => ({
      key,
      target: 'MOD',
      mod_revision: kv?.mod_revision ?? 0n,
    }))
  }

  /** Makes later attempts read at or after a linearizable response. */
  confirm(response: RangeResponse | TxnResponse): void {
    this.#progress.floor = pointOf(response)
    this.#progress.isConfirmed = true
  }

  /** Reports whether the reads were all current at one time during the `stm` call. */
  async validate(): Promise<boolean> {
    if (this.isLost) return false
    const [read] = this.keys.values()
    if (!read || !this.#first || this.#progress.isConfirmed) return true
    const snapshot = pointOf(await this.#first)
    const fits = this.keys.size <= MAX_COMPARISONS
    // A transaction without a linearizable range would be served without a quorum.
    const success = [{ request_range: { key: read.key, count_only: true } }]
    const request = { compare: fits ? this.unchanged() : [], success }
    const response = await this.#caller.call(ReadTxn, request, this.#options)
    this.confirm(response)
    const { cluster, revision } = pointOf(response)
    const isUnchanged = fits ? response.succeeded : revision === snapshot.revision
    return isUnchanged && cluster === snapshot.cluster
  }

  async #read(key: Uint8Array): Promise<RangeResponse> {
    if (this.#first === undefined) {
      this.#first = this.#range(key, undefined).catch((thrown) => {
        this.#first = undefined
        throw thrown
      })
      return this.#first
    }
    const snapshot = await this.#first.then(pointOf, (thrown) => {
      // These errors concern one key. Any other would recur for every waiting read.
      const { code, reason } = toError(thrown)
      if (code !== 'PERMISSION_DENIED' && reason !== 'emptyKey') throw thrown
    })
    if (!snapshot) return this.#read(key)
    try {
      const response = await this.#range(key, snapshot)
      this.isLost ||= pointOf(response).cluster !== snapshot.cluster
      return response
    } catch (thrown) {
      // The nearest member may not have applied the compaction, and offer the same snapshot again.
      if (toError(thrown).code === 'OUT_OF_RANGE') this.isLost = this.#progress.needsQuorum = true
      throw thrown
    }
  }

  async #range(key: Uint8Array, snapshot: Point | undefined): Promise<RangeResponse> {
    const progress = this.#progress
    const { response, isLinearizable } = await readNearby(
      this.#caller,
      Range,
      (serializable) => ({ key, revision: snapshot?.revision, serializable }),
      snapshot ?? progress.floor,
      { ...this.#options, patienceMs: progress.needsQuorum ? 0 : undefined },
    )
    progress.needsQuorum ||= isLinearizable
    if (isLinearizable && !snapshot) this.confirm(response)
    return response
  }
}
