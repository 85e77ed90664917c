/**
 * Coordinates the calls in this isolate that share a position in a lock or election queue.
 *
 * A client may time out on a lock and retry with the same lease. The retry uses the same key,
 * possibly before this isolate notices that the first call's client has disconnected. A key is
 * therefore deleted only when its last call has ended, and only if none of its calls delivered it
 * to a client. New calls wait while a key is being deleted.
 */
import { hexOf } from '../../../base/hex.ts'
import { LOCK_RELEASE_WAIT_MS, MAX_LOCK_CALLS_PER_LEASE, WATCH_RETRY_MS } from '../../../limits.ts'
import { pause } from '../../transport/pause.ts'

interface KeyState {
  calls: number
  /** The number of calls that have joined the queue with this key. Rejected calls do not count. */
  joined: number
  /** The key's create revisions that were delivered to a client, and those that were abandoned. */
  readonly delivered: Set<bigint>
  readonly abandoned: Set<bigint>
  /** The number of deletions in progress, and their deadline in milliseconds since the epoch. */
  releasing: number
  releaseDeadline: number
}

/** By cluster and key. An entry exists while a call uses the key or its deletion is in progress. */
const keyStates = new Map<string, KeyState>()

/**
 * Returns how many keys have an entry. Tests use it to detect leaks.
 * @internal
 */
export function trackedKeyCount(): number {
  return keyStates.size
}

/** One call's claim on its key. */
export class QueuePosition {
  readonly key: Uint8Array
  readonly #name: string
  readonly #state: KeyState
  /** This call's sequence number among those that have joined with the key. */
  #number: number
  #revision: bigint | null = null
  #needsRelease = false
  #isSettled = false

  private constructor(name: string, key: Uint8Array, state: KeyState) {
    this.#name = name
    this.key = key
    this.#state = state
    this.#number = state.joined
  }

  /**
   * Claims a key, after waiting for any deletion in progress. If `signal` is aborted, it rejects
   * and drops the claim.
   */
  static async claim(
    cluster: string,
    key: Uint8Array,
    signal: AbortSignal,
  ): Promise<QueuePosition> {
    const name = `${cluster}/${hexOf(key)}`
    const existing = keyStates.get(name)
    const state = existing ?? {
      calls: 0,
      joined: 0,
      delivered: new Set(),
      abandoned: new Set(),
      releasing: 0,
      releaseDeadline: 0,
    }
    if (existing === undefined) keyStates.set(name, state)
    state.calls++
    const position = new QueuePosition(name, key, state)
    try {
      // Poll instead of awaiting the other call's promise, because that request may end first.
      while (state.releasing > 0 && Date.now() < state.releaseDeadline)
        await pause(WATCH_RETRY_MS, signal)
    } catch (e) {
      position.settle(false)
      throw e
    }
    return position
  }

  /**
   * Records the key's create revision. If `needsRelease` is set, the key is deleted when the caller
   * disconnects.
   */
  onJoined(revision: bigint, needsRelease: boolean): void {
    if (this.#revision === null) this.#number = ++this.#state.joined
    this.#revision = revision
    this.#needsRelease = needsRelease
  }

  /** Keeps the key even if the response is not delivered. */
  keep(): void {
    this.#needsRelease = false
  }

  /** Whether the key must be deleted unless the response is delivered. */
  get needsRelease(): boolean {
    return this.#needsRelease && !this.#isSettled
  }

  /**
   * Whether too many later calls have used the same key. If so, this call's client is assumed to
   * have disconnected without the edge noticing.
   */
  get isSuperseded(): boolean {
    return this.#state.joined - this.#number >= MAX_LOCK_CALLS_PER_LEASE
  }

  /**
   * Ends the call, and returns the create revisions of any keys that must now be deleted. If the
   * list is not empty, call `onReleased` after deleting them. Calling this method again has no
   * effect.
   */
  settle(delivered: boolean): readonly bigint[] {
    if (this.#isSettled) return []
    this.#isSettled = true
    const state = this.#state
    if (this.#revision !== null && delivered) state.delivered.add(this.#revision)
    else if (this.#revision !== null && this.#needsRelease) state.abandoned.add(this.#revision)
    state.calls--
    if (state.calls > 0) return []
    const toRelease = [...state.abandoned].filter((revision) => !state.delivered.has(revision))
    state.delivered.clear()
    state.abandoned.clear()
    if (toRelease.length > 0) {
      state.releasing++
      state.releaseDeadline = Date.now() + LOCK_RELEASE_WAIT_MS
    }
    this.#forget()
    return toRelease
  }

  onReleased(): void {
    this.#state.releasing--
    this.#forget()
  }

  #forget(): void {
    if (this.#state.calls === 0 && this.#state.releasing === 0) keyStates.delete(this.#name)
  }
}
