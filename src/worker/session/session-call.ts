/** One call of a session, from its first request to its last response. */

import { EMPTY } from '../../base/bytes.ts'
import { Code, type EtcdError, UnknownOutcome } from '../../errors/index.ts'
import type { Rpc } from '../../etcd/generated/rpcs.ts'
import { SESSION_CHUNK_BYTES } from '../../limits.ts'
import { requestFromJSON } from '../../proto/json/protojson.ts'
import type { SessionRequest, SessionResponse } from '../../proto/session.ts'
import { Trace } from '../context/trace.ts'
import { toEtcdError } from '../logging/log.ts'
import type { MessageQueue } from '../service/message-queue.ts'
import type { StreamBatch } from '../service/responses.ts'
import type { Outbox } from './outbox.ts'
import { checkRequestMessage } from './protobuf.ts'

/** A response of this size takes about as much memory as the error that would replace it. */
const TINY_RESPONSE_BYTES = 256

/** The part of a session that a call uses. */
export interface SessionCallHost {
  readonly outbox: Outbox
  /** The maximum number of unacknowledged bytes per call, or 0 for no limit. */
  readonly window: number
  /** Called once, with the call's final status. */
  onCallEnd(call: SessionCall, code: Code): void
}

/**
 * Frames the responses of one call and applies the client's flow control. Anything sent after the
 * call has ended is dropped.
 */
export class SessionCall {
  readonly id: number
  /** Undefined if this version does not know the method. */
  readonly rpc: Rpc | undefined
  readonly isJSON: boolean
  readonly trace = new Trace(null)
  /** The requests of a stream. Null for an RPC with a single request. */
  requests: MessageQueue | null = null
  readonly #session: SessionCallHost
  #request: Uint8Array
  /** A JSON call reports Server-Timing and any hint with its first response. */
  #needsTiming: boolean
  #unacknowledged = 0
  #onAcknowledged: (() => void) | null = null
  #abort: AbortController | null = null
  #error: EtcdError | null = null
  #isEnded = false

  constructor(
    { id, json, request }: SessionRequest,
    rpc: Rpc | undefined,
    session: SessionCallHost,
  ) {
    this.id = id
    this.rpc = rpc
    this.isJSON = json
    this.#request = request
    this.#needsTiming = json
    this.#session = session
  }

  /**
   * Returns the first request as protobuf and drops this object's reference to it. Otherwise the
   * request would stay in memory without being charged, because the service layer only charges for
   * the data that it keeps. Throws an EtcdError if the request is malformed.
   */
  takeRequest(rpc: Rpc): Uint8Array {
    const request = this.#request
    this.#request = EMPTY
    if (this.isJSON) return requestFromJSON(rpc.request, request, this.trace)
    return checkRequestMessage(rpc, request)
  }

  /**
   * Reports whether a response can be sent without waiting. If the outbox is over budget, only tiny
   * responses can be sent.
   */
  canBuffer(response: Uint8Array): boolean {
    return response.length <= TINY_RESPONSE_BYTES || !this.#session.outbox.isOverBudget
  }

  get isEnded(): boolean {
    return this.#isEnded
  }

  /** Aborted, with an EtcdError as its reason, when the call fails or is canceled. */
  get signal(): AbortSignal {
    this.#abort ??= new AbortController()
    if (this.#error !== null) this.#abort.abort(this.#error)
    return this.#abort.signal
  }

  /** Adds a request to a stream. Empty messages are ignored. */
  onRequest(message: Uint8Array, isLast: boolean): void {
    const { rpc, requests } = this
    if (rpc === undefined || requests === null) return
    try {
      const request = checkRequestMessage(rpc, message)
      // A copy, because a view would keep the whole WebSocket message in memory.
      if (message.length > 0) requests.push(request.slice())
      if (isLast) requests.end()
    } catch (e) {
      this.fail(e)
    }
  }

  /**
   * Adds flow control credit. Acknowledging more bytes than were sent enlarges the call's window.
   */
  acknowledge(bytes: number): void {
    this.#unacknowledged -= bytes
    this.#onAcknowledged?.()
  }

  /**
   * Sends messages in chunks, waiting whenever the window or the socket is full. If `continues` is
   * true, the last message is incomplete and the next `send` continues it. Do not call this method
   * concurrently.
   */
  async send(messages: StreamBatch, continues = false): Promise<void> {
    for (const message of messages) {
      let at = 0
      do {
        while (!this.#isEnded && this.#isBlocked) await this.#unblocked()
        if (this.#isEnded) return
        const chunk = message.subarray(at, at + SESSION_CHUNK_BYTES)
        at += chunk.length
        this.#unacknowledged += chunk.length
        const isComplete = at === message.length && !continues
        this.#add({ call: this.id, message: chunk, more: isComplete, partial: !isComplete })
      } while (at < message.length)
    }
  }

  /** Ends the call with a last message, which is empty for a stream. */
  finish(message: Uint8Array = EMPTY): void {
    if (this.#isEnded) return
    this.#add({ call: this.id, message })
    this.#end(Code.OK)
  }

  /** Ends this call with an error. The session stays open. */
  fail(cause: unknown): void {
    if (this.#isEnded) return
    const error = toEtcdError(cause, this.trace)
    const { message: text, ...fields } = error.fields
    this.#add({ call: this.id, ...fields, text, unknown: error instanceof UnknownOutcome })
    this.#error = error
    this.#end(error.code)
    this.#abort?.abort(error)
  }

  get #isBlocked(): boolean {
    const { outbox, window } = this.#session
    return outbox.isFull || (window > 0 && this.#unacknowledged >= window)
  }

  /** Resolves when the client has made progress, or the call has ended. */
  #unblocked(): Promise<void> {
    return new Promise((resolve) => {
      this.#onAcknowledged = resolve
      if (this.#session.outbox.isFull) this.#session.outbox.onDrained(resolve)
    })
  }

  #add(response: SessionResponse): void {
    const timing = this.#needsTiming ? this.trace.timingFor(Boolean(response.code)) : null
    this.#needsTiming = false
    this.#session.outbox.add(
      timing === null ? response : { ...response, timing, hint: this.trace.hint },
    )
  }

  #end(code: Code): void {
    this.#isEnded = true
    this.requests?.abort(this.#error)
    this.#onAcknowledged?.()
    this.#session.onCallEnd(this, code)
  }
}
