/**
 * The errors that a client can receive. Errors that etcd also has use etcd's code and message (see
 * api/v3rpc/rpctypes/error.go in etcd). Every error has a reason, a stable name that identifies it.
 * Reasons are public API and are listed in docs/reference/errors.md.
 */
import { Code } from './codes.ts'
import { FIXED } from './fixed.ts'

export { Code }

/** The reasons of errors whose message varies. */
const VARIABLE = [
  'clusterCreating',
  'clusterDeleted',
  'clusterExists',
  'clusterLost',
  'clusterNotCreated',
  'clusterReplacing',
  'invalidSchema',
  'invalidValue',
  'jurisdictionChanged',
  'noJurisdictionSupport',
  'majorityAlive',
  'messageTooLarge',
  'noBackupBucket',
  'notSettled',
  'replaceUnsafe',
  'responseTooLarge',
  'restoreSuperseded',
  'safeMode',
  'uninitialized',
  'upgradeIncomplete',
] as const

/**
 * The fallback reason for each code. These never overlap with the specific reasons:
 * `permissionDenied`, for example, implies that the member has authenticated the caller.
 */
const GENERAL = {
  [Code.OK]: 'unknown',
  [Code.Canceled]: 'canceled',
  [Code.Unknown]: 'unknown',
  [Code.InvalidArgument]: 'invalidArgument',
  [Code.DeadlineExceeded]: 'deadlineExceeded',
  [Code.NotFound]: 'notFound',
  [Code.AlreadyExists]: 'alreadyExists',
  [Code.PermissionDenied]: 'forbidden',
  [Code.ResourceExhausted]: 'resourceExhausted',
  [Code.FailedPrecondition]: 'failedPrecondition',
  [Code.Aborted]: 'aborted',
  [Code.OutOfRange]: 'outOfRange',
  [Code.Unimplemented]: 'unimplemented',
  [Code.Internal]: 'internal',
  [Code.Unavailable]: 'unavailable',
  [Code.DataLoss]: 'dataLoss',
  [Code.Unauthenticated]: 'unauthenticated',
} as const

export type Reason = keyof typeof FIXED | (typeof VARIABLE)[number] | (typeof GENERAL)[Code]

export const REASONS: ReadonlySet<string> = new Set([
  ...Object.keys(FIXED),
  ...VARIABLE,
  ...Object.values(GENERAL),
])

/** Returns `name` as a reason, or null if this version does not recognize it. */
export function parseReason(name: string | null | undefined): Reason | null {
  return name && REASONS.has(name) ? (name as Reason) : null
}

/** Reports whether the error sheds load. The edge never retries it, and sends `Retry-After`. */
export function isLoadShedding(reason: Reason | null): boolean {
  return reason === 'overloaded' || reason === 'writeRateLimited'
}

/** The serialized form of an error in a member's response. */
export interface ErrorFields {
  readonly code: Code
  readonly message: string
  readonly reason: Reason
  readonly retryAfterMs?: number
}

/** An error that is returned to a client. Match on `code` and `reason`, never on `message`. */
export class EtcdError extends Error {
  readonly code: Code
  readonly reason: Reason
  /** How long the caller must wait before a retry, or 0 if the member named no delay. */
  readonly retryAfterMs: number

  /** `reason` defaults to the general reason for `code`. */
  constructor(code: Code, message: string, reason: Reason | null = null, retryAfterMs = 0) {
    super(message)
    this.name = 'EtcdError'
    this.code = code
    this.reason = reason ?? GENERAL[code] ?? 'unknown'
    this.retryAfterMs = retryAfterMs
  }

  get fields(): ErrorFields {
    const { code, message, reason, retryAfterMs } = this
    return { code, message, reason, ...(retryAfterMs > 0 && { retryAfterMs }) }
  }

  /**
   * Whether the message starts with the prefix that etcd's Go client uses to recognize server
   * errors.
   */
  get hasEtcdPrefix(): boolean {
    return this.message.startsWith('etcdserver: ')
  }
}

/** An error that is known to have one of these reasons. */
export type ErrorFor<R extends Reason> = EtcdError & { readonly reason: R }

/** An error that leaves the outcome of a write unknown: it may or may not have been applied. */
export class UnknownOutcome extends EtcdError {}

/** Returns the same error, marked as an unknown outcome. */
export function unknownOutcome({ code, message, reason }: EtcdError): UnknownOutcome {
  return new UnknownOutcome(code, message, reason)
}

/** Returns one of Quorate's own errors for a request that can never succeed. */
export function invalidArgument(problem: string): EtcdError {
  return new EtcdError(Code.InvalidArgument, `quorate: ${problem}`)
}

function errorFactory(code: Code, message: string, reason: Reason): () => EtcdError {
  return () => new EtcdError(code, message, reason)
}

function timeoutFactory(detail: string): () => EtcdError {
  return errorFactory(Code.Unavailable, `etcdserver: request timed out, ${detail}`, 'timeout')
}

const fixed = Object.fromEntries(
  Object.entries(FIXED).map(([name, [code, text]]) => [
    name,
    errorFactory(code, text, name as Reason),
  ]),
) as { readonly [R in keyof typeof FIXED]: () => ErrorFor<R> }

/**
 * Returns an error's fields without creating it. Use this for constants: to capture the stack of an
 * error that is created while the Worker loads, V8 parses the whole bundle a second time.
 */
export function errorFields(reason: keyof typeof FIXED): ErrorFields {
  const [code, message] = FIXED[reason]
  return { code, message, reason }
}

/** How the `safeMode` error starts. Status lists errors as text only. */
export const SAFE_MODE = 'quorate: this member is in safe mode'

/** Error factories. Each call returns a new object, so that stack traces are accurate. */
export const Errors = {
  ...fixed,
  // The messages of Go's context package.
  canceled: errorFactory(Code.Canceled, 'context canceled', 'canceled'),
  deadlineExceeded: errorFactory(
    Code.DeadlineExceeded,
    'context deadline exceeded',
    'deadlineExceeded',
  ),
  // etcd maps this to a client-side error, so its code on the wire is Unknown. Clients do not retry
  // it.
  etcdTooManyRequests: errorFactory(
    Code.Unknown,
    'etcdserver: too many requests',
    'tooManyRequests',
  ),
  timeoutConnectionLost: timeoutFactory('possibly due to connection lost'),
  timeoutWaitApplied: timeoutFactory('waiting for the applied index took too long'),
  refreshShed: (retryAfterMs: number): EtcdError =>
    new EtcdError(...FIXED.tooManyRequests, 'tooManyRequests', retryAfterMs),
  tooManyRefreshes: (perSecond: number, retryAfterMs: number): EtcdError =>
    new EtcdError(
      Code.Unavailable,
      `quorate: this user's caches refresh more than ${perSecond} times per second at one member: ` +
        'create the client at module scope, and set the option `shared`',
      'tooManyRequests',
      retryAfterMs,
    ),
  // An exception can interrupt a write at any point.
  internal: (): EtcdError => new UnknownOutcome(Code.Internal, 'quorate: internal error'),
  // etcd has no equivalent: it sends responses up to gRPC's limit of 2 GiB.
  responseTooLarge: (maxBytes: number): EtcdError =>
    new EtcdError(
      Code.ResourceExhausted,
      `etcdserver: the response exceeds ${maxBytes} bytes: set a limit or request fewer keys`,
      'responseTooLarge',
    ),
  watchResponseTooLarge: (id: bigint, limit: number, fragmentsHelp: boolean): EtcdError => {
    const hint = fragmentsHelp ? 'set fragment, or watch fewer keys' : 'watch fewer keys'
    const text = `quorate: the events of one revision exceed ${limit} bytes for watch ${id}: ${hint}`
    return new EtcdError(Code.ResourceExhausted, text, 'responseTooLarge')
  },
  /** The request exceeds the receive limit of etcd's gRPC server. */
  messageTooLarge: (bytes: number, maxBytes: number): EtcdError =>
    new EtcdError(
      Code.ResourceExhausted,
      `grpc: received message larger than max (${bytes} vs. ${maxBytes})`,
      'messageTooLarge',
    ),
  majorityAlive: (live: number, voters: number): EtcdError =>
    new EtcdError(
      Code.FailedPrecondition,
      `quorate: cannot recover: the cluster still has a quorum (${live} of ${voters} voters). Remove dead members with /v3/cluster/member/remove. {"force":true} recovers anyway and may lose writes`,
      'majorityAlive',
    ),
  /** `original` is the default cluster's jurisdiction, which is empty if it has none. */
  jurisdictionChanged: (original: string) =>
    new EtcdError(
      Code.FailedPrecondition,
      original === ''
        ? 'quorate: the default cluster was created without a jurisdiction, which cannot change. Remove QUORATE_JURISDICTION'
        : `quorate: the default cluster was created in the jurisdiction ${original}, which cannot change. Set QUORATE_JURISDICTION to "${original}"`,
      'jurisdictionChanged',
    ),
  noJurisdictionSupport: (jurisdiction: string) =>
    new EtcdError(
      Code.FailedPrecondition,
      `quorate: this runtime does not support the jurisdiction ${jurisdiction}. Jurisdictions work only on Cloudflare. For local development, use the jurisdiction "none" (QUORATE_JURISDICTION=none in .dev.vars)`,
      'noJurisdictionSupport',
    ),
  upgradeIncomplete: (problem: string): EtcdError =>
    new EtcdError(
      Code.FailedPrecondition,
      `quorate: cannot finalize the upgrade: ${problem}. Retry when every member is reachable and runs the new release`,
      'upgradeIncomplete',
    ),
  /** `key` is quoted, and may be followed by a location within its value. */
  invalidValue: (key: string, problem: string): EtcdError =>
    new EtcdError(
      Code.InvalidArgument,
      `quorate: invalid value for ${key}: ${problem}`,
      'invalidValue',
    ),
  invalidSchema: (prefix: string, problem: string): EtcdError =>
    new EtcdError(
      Code.InvalidArgument,
      `quorate: invalid schema for ${prefix}: ${problem}`,
      'invalidSchema',
    ),
  notSettled: (problem: string): EtcdError =>
    new EtcdError(Code.Unavailable, `quorate: ${problem}`, 'notSettled'),
  clusterDeleted: (cluster: string): EtcdError =>
    new EtcdError(Code.NotFound, `quorate: cluster "${cluster}" was deleted`, 'clusterDeleted'),
  /** Ends the watches of a replaced default cluster. They must not resume at their old revision. */
  clusterReplaced: (): EtcdError =>
    new EtcdError(
      Code.NotFound,
      'quorate: the cluster was replaced by a restore: read the current state and watch again',
      'clusterDeleted',
    ),
  clusterReplacing: (): EtcdError =>
    new EtcdError(
      Code.Unavailable,
      'quorate: the default cluster is being replaced by a restore. If the restore was interrupted, run it again',
      'clusterReplacing',
    ),
  alreadyCreated: (): EtcdError =>
    new EtcdError(
      Code.FailedPrecondition,
      'quorate: the cluster already exists. A snapshot can only be restored into a new cluster',
      'clusterExists',
    ),
  replaceUnsafe: (problem: string): EtcdError =>
    new EtcdError(
      Code.FailedPrecondition,
      `quorate: cannot replace the default cluster: ${problem}`,
      'replaceUnsafe',
    ),
  restoreSuperseded: (): EtcdError =>
    new EtcdError(
      Code.Aborted,
      'quorate: another restore replaced the default cluster first',
      'restoreSuperseded',
    ),
  selfHostedReplace: (): EtcdError =>
    new EtcdError(
      Code.Unimplemented,
      'quorate: a self-hosted cluster cannot be replaced in place. Stop its members and restore the snapshot into new data directories',
    ),
  safeMode: (index: number, cause: string | null): EtcdError =>
    new EtcdError(
      Code.Unavailable,
      `${SAFE_MODE} because it cannot apply log entry ${index}${cause === null ? '' : ` (${cause})`}: save a snapshot, then deploy a fix`,
      'safeMode',
    ),
  /** The member does not belong to a cluster. */
  uninitialized: (detail: string): EtcdError =>
    new EtcdError(Code.Unavailable, `${UNINITIALIZED}: ${detail}`, 'uninitialized'),
} as const

/** The short form of `uninitialized`, for the close reason of a peer stream. */
export const UNINITIALIZED = 'quorate: uninitialized member'
