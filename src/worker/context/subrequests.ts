/**
 * Tracks usage of Cloudflare's per-request subrequest limit. A WebSocket or a streamed response
 * counts as a single request for as long as it is open, and every call batch or watch socket uses
 * one subrequest. To stay under the limit, a stream ends early with a retryable error, and its
 * client reconnects.
 */
import { MIN_SUBREQUEST_LIMIT, SUBREQUEST_LIMIT } from '../../limits.ts'

export interface SubrequestEnv {
  /** The subrequests that the platform allows per request. The default fits every plan. */
  readonly QUORATE_SUBREQUEST_LIMIT?: string
}

/** Counts the subrequests of one platform request. */
export class Subrequests {
  readonly #limit: number
  readonly #onAdd: (() => void) | undefined
  #used = 0

  /** `onAdd` is called after each subrequest is counted. */
  constructor(env: SubrequestEnv, onAdd?: () => void) {
    const limit = Number(env.QUORATE_SUBREQUEST_LIMIT)
    this.#limit = limit >= MIN_SUBREQUEST_LIMIT ? limit : SUBREQUEST_LIMIT
    this.#onAdd = onAdd
  }

  add(): void {
    this.#used++
    this.#onAdd?.()
  }

  /**
   * Whether the limit is close. If so, keepalive streams end and sessions stop accepting new calls,
   * because both are cheap to reopen.
   */
  get isLow(): boolean {
    return this.#used >= 0.9 * this.#limit
  }

  /**
   * Whether all streams must end. The remaining subrequests are reserved for in-flight batches and
   * cleanup.
   */
  get isExhausted(): boolean {
    return this.#used >= 0.95 * this.#limit
  }
}
