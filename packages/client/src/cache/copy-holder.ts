/** Holds the copy behind `q.cached`, and updates it from the shared cache or the cluster. */

import { isRejection, QuorateError, toError } from '../base/errors.ts'
import { jitteredHalf, pause, stopwatch, timeoutError } from '../base/time.ts'
import type { LastWrite } from '../transport/caller.ts'
import { LATE_MS } from './policy.ts'
import { CLAIM_MS, ROUNDING_MS, randomlyEarly, SharedCache } from './shared-cache.ts'
import {
  type CachedOptions,
  type CacheTarget,
  type Content,
  type Copy,
  lifetimeOf,
  mergeCopies,
  mergeStaleCopy,
  type Rejection,
  readCopy,
} from './snapshot.ts'

/**
 * The bounds of the interval at which an isolate looks for another's result, in milliseconds. The
 * lookups count toward the subrequests of one request.
 */
const MIN_LOOKUP_INTERVAL_MS = 50
const MAX_LOOKUP_INTERVAL_MS = 400
/** If a lookup takes this many milliseconds, another isolate's result would arrive too late. */
const SLOW_LOOKUP_MS = 250

export class CopyHolder {
  readonly #target: CacheTarget
  readonly #options: CachedOptions
  readonly #lastWrite: () => LastWrite
  #shared: SharedCache | undefined
  #copy: Copy | undefined
  /** See `RefreshRequest.base`. */
  #base: Content | undefined
  /** The age at which the copy is due for a refresh, in milliseconds. */
  #dueAge = 0
  #rejection: Rejection | undefined

  constructor(target: CacheTarget, options: CachedOptions, lastWrite: () => LastWrite) {
    this.#target = target
    this.#options = options
    this.#lastWrite = lastWrite
  }

  /** The content of the copy, however old. */
  get content(): Content | undefined {
    return this.#copy?.content
  }

  get rejection(): QuorateError | undefined {
    return this.#rejection?.error
  }

  get lifetime(): number {
    return lifetimeOf(this.#copy, this.#options)
  }

  get isDue(): boolean {
    return this.#copy === undefined || this.#copy.age() >= this.#dueAge
  }

  /** Reports whether the copy is unexpired and includes the client's writes up to `writeId`. */
  isValid(writeId: number): boolean {
    const copy = this.#copy
    return copy !== undefined && copy.writeId >= writeId && copy.age() < this.lifetime
  }

  /**
   * Renews the copy from the shared cache. If another isolate is calling the cluster, it waits for
   * the result, and throws if that is late. Returns false if this isolate should make the call.
   * If `mayCall` is false, it checks the shared cache once, and claims nothing.
   */
  async renewFromShared(mayCall: boolean, timeout: number): Promise<boolean> {
    const waited = stopwatch()
    this.#shared ??= await SharedCache.open(this.#target, this.#options, timeout / 3)
    const shared = this.#shared
    while (shared !== undefined) {
      const lookupAge = stopwatch()
      if (!(await this.#loadShared(shared))) break
      if (!this.isDue && !this.#rejection) return true
      // With a short lifetime, the copy would expire before the waiting isolates got it.
      const canWait = this.lifetime >= 2 * CLAIM_MS && lookupAge() < SLOW_LOOKUP_MS
      if (!mayCall || !canWait || (await shared.claimRefresh(this.#copy))) break
      if (this.#rejection || waited() >= LATE_MS) throw this.rejection ?? timeoutError()
      await pause(Math.min(MAX_LOOKUP_INTERVAL_MS, MIN_LOOKUP_INTERVAL_MS + waited()))
    }
    return false
  }

  /** Takes what is new in the shared cache. Returns false if this isolate needs its own call. */
  async #loadShared(shared: SharedCache): Promise<boolean> {
    const found = await shared.load()
    if (found === undefined) return false
    const own = this.#copy
    if (found !== null && 'error' in found) {
      if (own === undefined || found.age() < own.age()) this.#rejection = found
    } else if (found !== null) {
      const { cluster, revision } = own?.content ?? found.content
      const isBehind = found.content.cluster !== cluster || found.content.revision < revision
      // This isolate must not go back to older data. The others consider that entry valid, so
      // waiting for them would not help.
      if (isBehind && found.age() < this.lifetime) return false
      const isNewer =
        !own || found.content.revision > revision || found.age() + ROUNDING_MS < own.age()
      if (isNewer && !isBehind && !this.#predatesRejection(found)) this.#store(found)
    }
    // Another isolate's copy may lack this client's latest write.
    return this.#lastWrite().id <= (this.#copy?.writeId ?? 0)
  }

  /** Renews the copy with a call to the cluster, or throws. */
  async renewFromCluster(timeout: number): Promise<void> {
    const age = stopwatch()
    const { id, revision, unknownId } = this.#lastWrite()
    const { content: previous, writeId = 0 } = this.#copy ?? {}
    const write = id > writeId ? { revision, isUnknown: unknownId > writeId } : undefined
    const needsQuorum = this.#options.maxStale !== undefined
    const request = { previous, base: this.#base, write, needsQuorum, timeout }
    const received = await readCopy(this.#target, request).catch((thrown: unknown) => {
      const error = toError(thrown)
      if (!isRejection(error)) throw error
      this.#rejection = { error, age }
      this.#shared?.save(this.#rejection)
      throw error
    })
    const before = this.#copy
    if (received.isStale) this.#copy = mergeStaleCopy(before, received)
    else this.#store(received)
    const copy = this.#copy as Copy
    if (!copy.content.isShared) this.#base = copy.content
    if (copy !== before && !copy.content.isShared && !this.#rejection) this.#shared?.save(copy)
    if (received.isStale)
      throw new QuorateError('UNAVAILABLE', 'no member can confirm that its data is up to date')
  }

  #store(received: Copy): void {
    this.#copy = mergeCopies(this.#copy, received)
    this.#dueAge = this.#shared ? randomlyEarly(0.75 * this.lifetime) : jitteredHalf(this.lifetime)
    if (!this.#predatesRejection(received)) this.#rejection = undefined
  }

  /** A copy that was requested later shows that the cluster accepts these credentials again. */
  #predatesRejection(copy: Copy): boolean {
    return this.#rejection !== undefined && copy.age() > this.#rejection.age()
  }
}
