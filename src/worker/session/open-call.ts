/** One open call of a session, as the code that carries it out sees it. */
import { Code, Errors, EtcdError, UnknownOutcome } from '../../errors.ts'
import { SESSION_PIECE_BYTES, SESSION_REQUEST_BYTES } from '../../limits.ts'
import type { Answer } from '../../proto/session.ts'
import type { SharedTimers } from '../context/shared-timers.ts'
import type { Outbox } from './outbox.ts'

/** One more request on a stream. */
export interface StreamRequest {
  /** Empty: there is none, and only `last` is said. */
  readonly message: Uint8Array
  /** No more follow. */
  readonly last: boolean
}

const NOTHING = new Uint8Array(0)
const DEADLINE_EXCEEDED = 'context deadline exceeded'

/**
 * Guards what the caller was told, and how much of that it has taken. A call is answered once to
 * the end: whatever is said after that is dropped.
 */
export class OpenCall {
  readonly id: number
  readonly #outbox: Outbox
  readonly #window: number
  readonly #ended: (code: Code) => void
  readonly #toError: (e: unknown) => EtcdError
  #timingOf: ((isRefused: boolean) => string) | null = null
  #untaken = 0
  #isOver = false
  #abort: AbortController | null = null
  /** Shared by all senders that wait for the window; null: none waits. */
  #windowOpen: PromiseWithResolvers<void> | null = null
  #requests: StreamRequest[] = []
  #waiting = 0
  #forgetTimer: (() => void) | null = null
  #take: ((request: StreamRequest) => void) | null = null

  /**
   * `window`: the most unacknowledged bytes, or 0 for no limit. `ended` gets the final code, once.
   * `toError` converts an exception into the error that the caller receives.
   */
  constructor(
    id: number,
    outbox: Outbox,
    window: number,
    ended: (code: Code) => void,
    toError: (e: unknown) => EtcdError,
  ) {
    this.id = id
    this.#outbox = outbox
    this.#window = window
    this.#ended = ended
    this.#toError = toError
  }

  /** The last answer was given, or nobody waits for it. */
  get isOver(): boolean {
    return this.#isOver
  }

  /** Aborted, with an EtcdError as its reason, when nobody waits for the call any more. */
  get signal(): AbortSignal {
    if (this.#abort === null) {
      this.#abort = new AbortController()
      if (this.#isOver) this.#abort.abort(canceled())
    }
    return this.#abort.signal
  }

  /** The first part of the answer, or a refusal, tells what this says at that moment. */
  tellTiming(timingOf: (isRefused: boolean) => string): void {
    this.#timingOf = timingOf
  }

  #timing(isRefused: boolean): Pick<Answer, 'timing'> | undefined {
    const timingOf = this.#timingOf
    this.#timingOf = null
    return timingOf === null ? undefined : { timing: timingOf(isRefused) }
  }

  /** The whole answer. */
  answer(message: Uint8Array): void {
    if (this.#isOver) return
    this.#outbox.add({ call: this.id, message, ...this.#timing(false) })
    this.#end(Code.OK)
  }

  /** The end of a stream. */
  finish(): void {
    this.answer(NOTHING)
  }

  /** `unknown`: the write may have been done. */
  refuse(error: EtcdError, unknown = error instanceof UnknownOutcome): void {
    if (this.#isOver) return
    const { code, message, reason } = error
    const answer = { call: this.id, code, text: message, reason, ...this.#timing(true) }
    this.#outbox.add(unknown ? { ...answer, unknown } : answer)
    this.#end(code)
  }

  /**
   * One message of several, in pieces, as the caller takes them. `partial`: the next message goes
   * on with this one. Resolves when all of it is on its way.
   */
  async say(message: Uint8Array, partial = false): Promise<void> {
    for (let at = 0; !this.#isOver; ) {
      if (this.#outbox.isFull || this.#isAhead) await this.#room()
      if (this.#isOver) return
      const piece = message.subarray(at, at + SESSION_PIECE_BYTES)
      at += piece.length
      this.#untaken += piece.length
      const isWhole = at >= message.length
      const rest = isWhole && !partial ? { more: true } : { partial: true }
      this.#outbox.add({ call: this.id, message: piece, ...rest, ...this.#timing(false) })
      if (isWhole) return
    }
  }

  get #isAhead(): boolean {
    return this.#window > 0 && this.#untaken >= this.#window
  }

  async #room(): Promise<void> {
    while (!this.#isOver && (this.#outbox.isFull || this.#isAhead)) {
      if (!this.#isAhead) await this.#outbox.room()
      else {
        this.#windowOpen ??= Promise.withResolvers<void>()
        await this.#windowOpen.promise
      }
    }
  }

  #wake(): void {
    this.#windowOpen?.resolve()
    this.#windowOpen = null
  }

  /** Adds credit. Credit beyond the bytes that were sent enlarges the call's window. */
  taken(bytes: number): void {
    this.#untaken -= bytes
    if (!this.#isAhead) this.#wake()
  }

  // ---- requests of a stream ----

  /** One more request came. */
  request(request: StreamRequest): void {
    if (this.#isOver) return
    if (this.#take !== null) {
      try {
        this.#take(request)
      } catch (e) {
        this.fail(e)
      }
      return
    }
    this.#waiting += request.message.length + 1
    this.#requests.push(request)
    if (this.#waiting > SESSION_REQUEST_BYTES) this.leave(Errors.tooManyRequests())
  }

  /** Passes buffered and future requests to `take`. If it throws, the call ends. */
  onRequest(take: (request: StreamRequest) => void): void {
    this.#take = take
    const requests = this.#requests
    this.#requests = []
    for (const request of requests) this.request(request)
  }

  // ---- the end ----

  /** The call is of no use after so many milliseconds. */
  endAfter(ms: number, timers: SharedTimers): void {
    const late = (): void => this.leave(new EtcdError(Code.DeadlineExceeded, DEADLINE_EXCEEDED))
    timers.set(late, ms)
    this.#forgetTimer = () => timers.clear(late)
  }

  /** Ends this call, and no other, because its handler threw `e`. */
  fail(e: unknown): void {
    this.leave(this.#toError(e))
  }

  /** Nobody waits for the call any more, or the session is over. */
  leave(error = canceled()): void {
    if (this.#isOver) return
    this.refuse(error)
    this.#abort?.abort(error)
  }

  #end(code: Code): void {
    this.#isOver = true
    this.#requests = []
    this.#wake()
    this.#forgetTimer?.()
    this.#ended(code)
  }
}

function canceled(): EtcdError {
  return new EtcdError(Code.Canceled, 'context canceled')
}
