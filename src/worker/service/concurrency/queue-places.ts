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

interface Standing {
  calls: number
  /** The number of calls that have joined the queue with this key. Rejected calls do not count. */
  stood: number
  /** The key's create revisions that were delivered to a client, and those that were abandoned. */
  readonly told: Set<bigint>
  readonly left: Set<bigint>
  /** The number of deletions in progress, and their deadline in milliseconds since the epoch. */
  clearing: number
  clearedBy: number
}

/** By cluster and key. An entry exists while a call uses the key or its deletion is in progress. */
const standings = new Map<string, Standing>()

/**
 * Returns how many keys have an entry. Tests use it to detect leaks.
 * @internal
 */
export function standingCount(): number {
  return standings.size
}

/** One call's claim on its key. */
export class Place {
  readonly key: Uint8Array
  readonly #name: string
  readonly #standing: Standing
  /** This call's sequence number among those that have joined with the key. */
  #number: number
  #revision: bigint | null = null
  #owed = false
  #over = false

  private constructor(name: string, key: Uint8Array, standing: Standing) {
    this.#name = name
    this.key = key
    this.#standing = standing
    this.#number = standing.stood
  }

  /**
   * Claims a key, after waiting for any deletion in progress. If `signal` is aborted, it rejects
   * and drops the claim.
   */
  static async come(cluster: string, key: Uint8Array, signal: AbortSignal): Promise<Place> {
    const name = `${cluster}/${hexOf(key)}`
    const known = standings.get(name)
    const standing = known ?? {
      calls: 0,
      stood: 0,
      told: new Set(),
      left: new Set(),
      clearing: 0,
      clearedBy: 0,
    }
    if (known === undefined) standings.set(name, standing)
    standing.calls++
    const place = new Place(name, key, standing)
    try {
      // Poll instead of awaiting the other call's promise, because that request may end first.
      while (standing.clearing > 0 && Date.now() < standing.clearedBy)
        await pause(WATCH_RETRY_MS, signal)
    } catch (e) {
      place.settle(false)
      throw e
    }
    return place
  }

  /**
   * Records the key's create revision. With `needsRelease`, it is deleted if the caller
   * disconnects.
   */
  stand(revision: bigint, owed: boolean): void {
    if (this.#revision === null) this.#number = ++this.#standing.stood
    this.#revision = revision
    this.#owed = owed
  }

  /** Keeps the key even if the response is not delivered. */
  keep(): void {
    this.#owed = false
  }

  /** Whether the key must be deleted unless the response is delivered. */
  get owed(): boolean {
    return this.#owed && !this.#over
  }

  /**
   * Whether so many later calls have used the same key that this call's client must have
   * disconnected unnoticed.
   */
  get isOvertaken(): boolean {
    return this.#standing.stood - this.#number >= MAX_LOCK_CALLS_PER_LEASE
  }

  /**
   * Ends the call. Only the first invocation has an effect. Returns the create revisions at which
   * the key must now be deleted. If there are any, call `onReleased` after deleting it.
   */
  settle(told: boolean): readonly bigint[] {
    if (this.#over) return []
    this.#over = true
    const standing = this.#standing
    if (this.#revision !== null && told) standing.told.add(this.#revision)
    else if (this.#revision !== null && this.#owed) standing.left.add(this.#revision)
    standing.calls--
    if (standing.calls > 0) return []
    const gone = [...standing.left].filter((revision) => !standing.told.has(revision))
    standing.told.clear()
    standing.left.clear()
    if (gone.length > 0) {
      standing.clearing++
      standing.clearedBy = Date.now() + LOCK_RELEASE_WAIT_MS
    }
    this.#forget()
    return gone
  }

  cleared(): void {
    this.#standing.clearing--
    this.#forget()
  }

  #forget(): void {
    if (this.#standing.calls === 0 && this.#standing.clearing === 0) standings.delete(this.#name)
  }
}
