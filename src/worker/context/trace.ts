/**
 * A request's trace ID, which identifies it in the logs of the edge and the members, and its
 * timings.
 *
 * The ID comes from the caller's `traceparent` header if there is one. Otherwise a write uses the
 * request ID that the edge generated, which the log entry carries to every member, and any other
 * request gets a sequence number from this isolate. The idempotency key in Quorate-Request-Id is
 * never logged.
 */
import { hexOf } from '../../base/hex.ts'
import type { CallResponse } from './contract.ts'

const TRACEPARENT = /^[0-9a-f]{2}-(?!0{32})([0-9a-f]{32})-[0-9a-f]{16}-[0-9a-f]{2}/
const HALF = 16

/**
 * This isolate's random ID prefix. It is generated on first use, because Workers does not allow
 * random numbers during startup.
 */
let prefix = ''
let counter = 0

function generateTraceId(): string {
  prefix ||= hexOf(crypto.getRandomValues(new Uint8Array(HALF / 2)))
  return prefix + (++counter).toString(16).padStart(HALF, '0')
}

function formatTimings({ commitMs, readIndexMs, applyMs, minRevisionMs }: CallResponse): string {
  let text = ''
  if (commitMs) text += `, commit;dur=${commitMs}`
  if (readIndexMs) text += `, readindex;dur=${readIndexMs}`
  if (applyMs) text += `, apply;dur=${applyMs}`
  if (minRevisionMs) text += `, minrevision;dur=${minRevisionMs}`
  return text
}

/** The trace ID and timings of one request. */
export class Trace {
  /** The value of the `Quorate-Hint` header, if the request's JSON has a likely mistake. */
  hint: string | null = null
  readonly #callerId: string | null
  #id: string | null
  #member = ''
  #edgeMs = 0
  #memberMs = 0
  /** The member's timings for the last call, as a suffix for `Server-Timing`. */
  #memberTimings = ''
  #redactsErrors = false

  /** `traceparent` is the caller's W3C Trace Context header. An invalid header is ignored. */
  constructor(traceparent: string | null) {
    this.#callerId = traceparent === null ? null : (TRACEPARENT.exec(traceparent)?.[1] ?? null)
    this.#id = this.#callerId
  }

  /** 32 hexadecimal digits. */
  get id(): string {
    this.#id ??= generateTraceId()
    return this.#id
  }

  /**
   * Returns the trace ID to send with a call, or an empty string if it equals the request ID.
   * `requestId` is the ID that the edge generated. It is undefined if there is none or the client
   * chose it.
   */
  idForCall(requestId: Uint8Array | undefined): string {
    if (requestId === undefined || requestId.length === 0 || this.#callerId !== null) return this.id
    const hex = hexOf(requestId)
    this.#id ??= hex
    return this.#id === hex ? '' : this.#id
  }

  /**
   * Records a call to a member. `edgeMs` is the time that it spent queued at the edge, and
   * `memberMs` is the time spent waiting for the response.
   */
  recordCall(member: string, edgeMs: number, memberMs: number, response: CallResponse): void {
    this.#member = member
    this.#edgeMs += edgeMs
    this.#memberMs += memberMs
    // Do not keep the response. A trace lives as long as its request, and the body may be large.
    this.#memberTimings = formatTimings(response)
  }

  /**
   * Omits the member name and timings from errors. Call this if authentication is required, because
   * the caller of a failed request may be unauthenticated.
   */
  redactErrors(): void {
    this.#redactsErrors = true
  }

  /**
   * The `Server-Timing` value: the trace ID, and the timings if a member was called. The member's
   * internal timings are those of the last call.
   */
  get timing(): string {
    if (this.#member === '') return `trace;desc=${this.id}`
    return `trace;desc=${this.id}, edge;dur=${this.#edgeMs}, member;dur=${this.#memberMs};desc=${this.#member}${this.#memberTimings}`
  }

  /** Returns the `Server-Timing` value for the caller. See {@link redactErrors}. */
  timingFor(isError: boolean): string {
    return isError && this.#redactsErrors ? `trace;desc=${this.id}` : this.timing
  }

  /**
   * Adds the trace ID and timings to a response. Both go in one header, because setting a header
   * costs half as much as building the rest of the response. Error responses also get a separate
   * trace ID header.
   */
  stamp(response: Response): Response {
    const { status } = response
    response.headers.set('server-timing', this.timingFor(status >= 400))
    if (status >= 400) response.headers.set('quorate-trace-id', this.id)
    if (this.hint !== null) response.headers.set('quorate-hint', this.hint)
    return response
  }
}
