/** The lifetime of a call that the edge implements itself, such as a stream or a lock. */

import { Errors, EtcdError } from '../../errors/index.ts'
import { RESERVATION_TOUCH_MS, RUNNING_CALL_BYTES } from '../../limits.ts'
import type { Reservation } from '../../ports.ts'
import type { CallContext } from '../context/context.ts'
import { checkCaller } from './accounts.ts'
import { inOwnRequest } from './in-own-request.ts'

/** A handler derives keys and requests from a message, so it holds several copies of it. */
const COPIES = 4

/**
 * Combines everything that can end a call early into one signal: a disconnect, the deadline, and
 * eviction from the memory budget. It also holds the call's reservation.
 */
export class RunningCall<E = unknown> {
  /** The caller's context, with `signal` as its signal. */
  readonly context: CallContext<E>
  /** Aborted with an EtcdError as its reason. */
  readonly signal: AbortSignal
  /** In milliseconds since the epoch. Infinity if the caller set no timeout. */
  readonly deadline: number
  /** The number of open watch sockets to members. */
  memberSockets = 0
  readonly #controller = new AbortController()
  readonly #callerSignal: AbortSignal | undefined
  readonly #reservation: Reservation
  readonly #charged = { request: 0, response: 0 }
  #isClosed = false
  #timer: ReturnType<typeof setTimeout> | null = null

  /** Throws an EtcdError if the caller is over its memory budget. */
  constructor(context: CallContext<E>, requestBytes = 0) {
    const onEvict = inOwnRequest(() => this.abort(Errors.tooManyRequests()))
    this.#reservation = context.memory.open(context.account, onEvict, true)
    const { ownTimeout, timeoutMs, resumeAfter } = context.options
    this.#charged.response = resumeAfter?.length ?? 0
    this.charge('request', requestBytes)
    this.deadline = ownTimeout ? Date.now() + timeoutMs : Number.POSITIVE_INFINITY
    this.signal = this.#controller.signal
    this.context = { ...context, signal: this.signal }
    this.#callerSignal = context.signal
    this.#startTimer()
    if (context.signal?.aborted) this.#onCallerAbort()
    else context.signal?.addEventListener('abort', this.#onCallerAbort)
  }

  /**
   * Charges the call for its request, or for the latest member response that it keeps. Throws an
   * EtcdError if the caller is over its memory budget.
   */
  charge(kind: 'request' | 'response', bytes: number): void {
    if (this.#isClosed) return
    this.#charged[kind] = bytes
    const { request, response } = this.#charged
    if (!this.#reservation.tryResize(RUNNING_CALL_BYTES + COPIES * (request + response)))
      throw Errors.tooManyRequests()
  }

  /** Ends the call early. Only the first error counts. */
  abort(error: EtcdError): void {
    this.close()
    this.#controller.abort(error)
  }

  /** Calls `listener` when the call is aborted, or now if it has been. */
  onAbort(listener: (error: EtcdError) => void): void {
    const { signal } = this
    if (signal.aborted) listener(signal.reason)
    else signal.addEventListener('abort', () => listener(signal.reason), { once: true })
  }

  /** Frees the call's timer and its share of the memory budget. */
  close(): void {
    this.#isClosed = true
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#callerSignal?.removeEventListener('abort', this.#onCallerAbort)
    this.#reservation.release()
  }

  readonly #onCallerAbort = (): void => {
    const reason: unknown = this.#callerSignal?.reason
    this.abort(reason instanceof EtcdError ? reason : Errors.canceled())
  }

  /**
   * Starts a timer that enforces the deadline, keeps the memory reservation from going idle, and
   * notices if the caller's user or API key is gone.
   */
  #startTimer(): void {
    const left = this.deadline - Date.now()
    const onTimer = (): void => {
      if (left <= RESERVATION_TOUCH_MS) this.abort(Errors.deadlineExceeded())
      else {
        this.#reservation.touch()
        if (this.memberSockets === 0)
          checkCaller(this.context, this.context.options.token, () =>
            this.abort(Errors.invalidAuthToken()),
          )
        this.#startTimer()
      }
    }
    this.#timer = setTimeout(onTimer, Math.min(left, RESERVATION_TOUCH_MS))
  }
}
