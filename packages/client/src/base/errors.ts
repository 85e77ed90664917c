import { reasonOfEtcdText } from './etcd-texts.ts'
import { jsonOfFields } from './stringify.ts'

/** The gRPC status codes, indexed by number. */
const CODES = [
  'OK',
  'CANCELLED',
  'UNKNOWN',
  'INVALID_ARGUMENT',
  'DEADLINE_EXCEEDED',
  'NOT_FOUND',
  'ALREADY_EXISTS',
  'PERMISSION_DENIED',
  'RESOURCE_EXHAUSTED',
  'FAILED_PRECONDITION',
  'ABORTED',
  'OUT_OF_RANGE',
  'UNIMPLEMENTED',
  'INTERNAL',
  'UNAVAILABLE',
  'DATA_LOSS',
  'UNAUTHENTICATED',
] as const

/** The name of a gRPC status code, such as `NOT_FOUND` or `UNAVAILABLE`. */
export type Code = Exclude<(typeof CODES)[number], 'OK'>

/**
 * The outcome of a failed call: `'not done'` if it had no effect, `'unknown'` if a write may have
 * been applied, or `'done'` if it was, as for a `SettleError`.
 */
export type ErrorOutcome = 'not done' | 'unknown' | 'done'

interface Details {
  readonly reason?: string | undefined
  readonly outcome?: ErrorOutcome
  readonly retryable?: boolean
  readonly retryAfter?: number | undefined
  readonly compactRevision?: bigint | undefined
  readonly cause?: unknown
}

/**
 * The error for a failed call. If the server rejected the call, `message` is the server's text.
 * Invalid arguments cause a `TypeError` instead.
 *
 * ```ts
 * try {
 *   await q.put('jobs/7', 'done')
 * } catch (error) {
 *   if (error instanceof QuorateError && error.outcome === 'unknown') console.log('maybe applied')
 *   else throw error
 * }
 * ```
 */
export class QuorateError extends Error {
  override readonly name: string = 'QuorateError'
  /** The gRPC status code, such as `'UNAVAILABLE'`. */
  readonly code: Code
  /**
   * A stable identifier for the error, such as `'leaseNotFound'`. Match on this instead of
   * `message`. Undefined for most errors that did not come from a server, and for most errors from
   * etcd, which does not send reasons.
   */
  readonly reason: string | undefined
  /**
   * `'not done'` if the call had no effect, `'unknown'` if a write may have been applied, or
   * `'done'` if it was, as for a `SettleError`.
   */
  readonly outcome: ErrorOutcome
  /**
   * Whether the same call may succeed later. If retrying was safe, the client has already retried
   * the call until its deadline, or until its retry budget ran out.
   */
  readonly retryable: boolean
  /** The milliseconds to wait before a retry, if an overloaded cluster has named a delay. */
  readonly retryAfter: number | undefined
  /**
   * The oldest available revision, if a watch failed because of compaction. Otherwise undefined.
   */
  readonly compactRevision: bigint | undefined

  constructor(code: Code, message: string, details: Details = {}) {
    super(message, details.cause === undefined ? {} : { cause: details.cause })
    this.code = code
    this.reason = details.reason
    this.outcome = details.outcome ?? 'not done'
    this.retryable = details.retryable ?? code === 'UNAVAILABLE'
    this.retryAfter = details.retryAfter
    this.compactRevision = details.compactRevision
  }

  /**
   * Returns the error's properties and message for `JSON.stringify`, without its stack or cause.
   *
   * ```ts
   * await q.put('jobs/7', 'done').catch((error) => console.log(JSON.stringify(error)))
   * ```
   */
  toJSON(): Record<string, unknown> {
    return jsonOfFields({ ...this, message: this.message })
  }
}

/**
 * The error for a revision that could not be settled. The write is committed and is not undone, so
 * settle it again instead of repeating it.
 *
 * ```ts
 * try {
 *   await q.put('flags/checkout', 'false', { settle: true })
 * } catch (error) {
 *   if (!(error instanceof SettleError)) throw error
 *   console.warn(error.message)
 *   await q.settle(error.revision)
 * }
 * ```
 */
export class SettleError extends QuorateError {
  override readonly name = 'SettleError'
  /** The revision to pass to `q.settle`. */
  declare readonly revision: bigint
  /** What the write would have resolved to. Undefined for `q.settle`. */
  declare readonly result: unknown
}

/** Creates the error for a call that the server rejected. `serverReason` is optional. */
export function serverError(
  code: Code,
  message: string,
  serverReason?: string | null,
  { outcome = 'not done', retryAfter = 0 }: Pick<Details, 'outcome' | 'retryAfter'> = {},
): QuorateError {
  const reason = serverReason || reasonOfEtcdText(message)
  // Check the reason, because rate limit errors have the same code as size and quota errors.
  const isRateLimit = reason === 'tooManyRequests' || reason === 'tooManyAttempts'
  const retryable = code === 'UNAVAILABLE' || isRateLimit
  // The wire format keeps etcd's text, which does not explain the problem.
  const hint = reason === 'userEmpty' ? ' (the cluster requires a login)' : ''
  // A delay without a reason comes from a proxy.
  const delay = reason !== undefined && retryAfter > 0 ? { retryAfter } : {}
  return new QuorateError(code, message + hint, { reason, retryable, outcome, ...delay })
}

/** Returns the error for a response that did not come from a cluster, such as a proxy's page. */
export function foreignResponseError(status: number, body = ''): QuorateError {
  const start = body
    .slice(0, 120)
    .replace(/[^!-~]+/g, ' ')
    .trim()
  const message = `unexpected HTTP ${status} response${start && `: ${start}`}`
  return new QuorateError('UNAVAILABLE', message, { reason: 'unexpectedResponse' })
}

/** Returns the error for a response that no working cluster sends. */
export function malformedResponseError(problem: string): QuorateError {
  return new QuorateError('INTERNAL', `the response ${problem}`, { outcome: 'unknown' })
}

/** The codes with which a cluster rejects a caller or its request, rather than failing. */
const REJECTIONS =
  /^(PERMISSION_DENIED|UNAUTHENTICATED|INVALID_ARGUMENT|NOT_FOUND|FAILED_PRECONDITION)$/

/**
 * Reports whether the cluster rejected a call. Any other error is an outage, through which watches,
 * mirrors, leases, locks, elections and caches keep retrying.
 */
export function isRejection({ code, reason, message }: QuorateError): boolean {
  // A proxy can send any status and any JSON. Quorate sends a reason, and etcd prefixes its texts.
  const isFromCluster = reason !== undefined || /^(etcdserver|auth|mvcc|quorate): /.test(message)
  return isFromCluster && REJECTIONS.test(code)
}

/** Reports whether the cluster returned `error` in order to reduce its load. */
export function isLoadShedding(error: QuorateError | undefined): boolean {
  return error?.reason === 'overloaded' || error?.reason === 'writeRateLimited'
}

/** Like `isLoadShedding`, but includes full queues, for which ordinary calls retry quickly. */
export function isOverload(error: QuorateError): boolean {
  return isLoadShedding(error) || error.reason === 'tooManyRequests'
}

/** Returns the name of a numeric status code. */
export function codeOf(status: unknown): Code {
  const name = CODES[Number(status)]
  return name === undefined || name === 'OK' ? 'UNKNOWN' : name
}

/** Converts Go's name for a status code, such as `PermissionDenied`, to a `Code`. */
export function codeFromGoName(name: string): Code {
  return codeOf(CODES.findIndex((code) => code.replace('_', '') === name.toUpperCase()))
}

/** Returns the error for an aborted call. `cause` is the abort reason. */
export function cancellationError(cause: unknown): QuorateError {
  if (cause instanceof QuorateError) return cause
  return new QuorateError('CANCELLED', 'the call was canceled', { cause })
}

/** Returns `cause` if it is a QuorateError, and otherwise wraps it in one. */
export function toError(cause: unknown, outcome: ErrorOutcome = 'not done'): QuorateError {
  if (cause instanceof QuorateError) return cause
  return new QuorateError('UNAVAILABLE', describe(cause), { cause, outcome })
}

/**
 * Joins the messages of an error and its causes. Without its cause, the message of a fetch error is
 * just "fetch failed".
 */
export function describe(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  const { message, cause, code } = error as Error & { readonly code?: unknown }
  const text = message || String(code)
  return cause === undefined ? text : `${text}: ${describe(cause)}`
}
