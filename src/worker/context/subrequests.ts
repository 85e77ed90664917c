/**
 * Cloudflare limits the subrequests of one request, and a WebSocket or a streamed response is one
 * request for as long as it is open. Each batch of calls and each watch socket is a subrequest. A
 * stream therefore ends with a retryable error before the limit, and its client reconnects.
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

  /** Whether streams that are cheap to reopen should end: keepalives, and a session's new calls. */
  get isLow(): boolean {
    return this.#used >= 0.9 * this.#limit
  }

  /** Whether everything must end. The rest is for batches in flight and for cleanup. */
  get isExhausted(): boolean {
    return this.#used >= 0.95 * this.#limit
  }
}
