import { reasonOfEtcdText } from './etcd-texts.ts'

/** gRPC's status codes, by which etcd tells errors apart, in the order of their numbers. */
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

/** Why a call failed: `NOT_FOUND`, `UNAVAILABLE`, … */
export type Code = Exclude<(typeof CODES)[number], 'OK'>

/** Whether what was asked for may have happened all the same. */
export type Outcome = 'not done' | 'unknown'

interface Details {
  readonly reason?: string | undefined
  readonly outcome?: Outcome
  readonly retryable?: boolean
  readonly compactRevision?: bigint | undefined
  readonly cause?: unknown
}

/**
 * The error of a failed call; an invalid argument is a TypeError instead. `message` is etcd's own
 * text if the server rejected the call.
 *
 * ```ts
 * try {
 *   await q.put('jobs/7', 'done')
 * } catch (error) {
 *   if (error instanceof QuorateError && error.outcome === 'unknown') console.log('done, perhaps')
 *   else throw error
 * }
 * ```
 */
export class QuorateError extends Error {
  override readonly name = 'QuorateError'
  readonly code: Code
  /**
   * The error's stable name, such as `'leaseNotFound'`: match on this, not on `message`. Undefined
   * if no server rejected the call, and for most errors from etcd, which sends no reasons.
   */
  readonly reason: string | undefined
  /** `'not done'`: nothing has changed. `'unknown'`: a write that may have been done. */
  readonly outcome: Outcome
  /** The same call may succeed later. The client has tried again by itself, until its deadline. */
  readonly retryable: boolean
  /** Where history begins, if it was compacted beyond what was asked for; else undefined. */
  readonly compactRevision: bigint | undefined

  constructor(code: Code, message: string, details: Details = {}) {
    super(message, details.cause === undefined ? {} : { cause: details.cause })
    this.code = code
    this.reason = details.reason
    this.outcome = details.outcome ?? 'not done'
    this.retryable = details.retryable ?? code === 'UNAVAILABLE'
    this.compactRevision = details.compactRevision
  }
}

/** Returns the error for a server's rejection. `sent` is its reason, if it came with one. */
export function serverError(
  code: Code,
  message: string,
  sent?: string | null,
  outcome: Outcome = 'not done',
): QuorateError {
  const reason = sent || reasonOfEtcdText(message)
  // The code cannot tell: a rate limit shares it with errors about size and space.
  const isRateLimit = reason === 'tooManyRequests' || reason === 'tooManyAttempts'
  const retryable = code === 'UNAVAILABLE' || isRateLimit
  return new QuorateError(code, message, { reason, retryable, outcome })
}

/** The name of a status code's number. */
export function codeOf(status: unknown): Code {
  const name = CODES[Number(status)]
  return name === undefined || name === 'OK' ? 'UNKNOWN' : name
}

/** The code that Go's words for it name: `PermissionDenied`. */
export function codeNamed(name: string): Code {
  return codeOf(CODES.findIndex((code) => code.replace('_', '') === name.toUpperCase()))
}

/** The error of what was given up, from the reason of the signal that said so. */
export function cancelled(cause: unknown): QuorateError {
  if (cause instanceof QuorateError) return cause
  return new QuorateError('CANCELLED', 'the call was cancelled', { cause })
}

/** An error as it is, or, if it is none of ours, as the cause of one that is. */
export function toError(cause: unknown, outcome: Outcome = 'not done'): QuorateError {
  if (cause instanceof QuorateError) return cause
  return new QuorateError('UNAVAILABLE', describe(cause), { cause, outcome })
}

/** What an error and its causes say: fetch itself says no more than that it has failed. */
export function describe(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  const { message, cause, code } = error as Error & { readonly code?: unknown }
  const own = message || String(code)
  return cause === undefined ? own : `${own}: ${describe(cause)}`
}
