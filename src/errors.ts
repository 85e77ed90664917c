/**
 * The errors that a client can receive. Those that etcd also has use etcd's code and text (etcd
 * api/v3rpc/rpctypes/error.go). Each has a reason: a stable name that identifies it. Reasons are
 * public API and are listed in docs/reference/errors.md.
 */
import { MAX_MEMBERS, MAX_REMOVED_MEMBERS } from './limits.ts'

/** gRPC status codes. */
export const Code = {
  OK: 0,
  Canceled: 1,
  Unknown: 2,
  InvalidArgument: 3,
  DeadlineExceeded: 4,
  NotFound: 5,
  AlreadyExists: 6,
  PermissionDenied: 7,
  ResourceExhausted: 8,
  FailedPrecondition: 9,
  Aborted: 10,
  OutOfRange: 11,
  Unimplemented: 12,
  Internal: 13,
  Unavailable: 14,
  DataLoss: 15,
  Unauthenticated: 16,
} as const
export type Code = (typeof Code)[keyof typeof Code]

/** The errors with a fixed text, by reason. */
const FIXED = {
  emptyKey: [Code.InvalidArgument, 'etcdserver: key is not provided'],
  keyNotFound: [Code.InvalidArgument, 'etcdserver: key not found'],
  valueProvided: [Code.InvalidArgument, 'etcdserver: value is provided'],
  leaseProvided: [Code.InvalidArgument, 'etcdserver: lease is provided'],
  tooManyOps: [Code.InvalidArgument, 'etcdserver: too many operations in txn request'],
  duplicateKey: [Code.InvalidArgument, 'etcdserver: duplicate key given in txn request'],
  invalidSortOption: [Code.InvalidArgument, 'etcdserver: invalid sort option'],
  requestTooLarge: [Code.InvalidArgument, 'etcdserver: request is too large'],
  compacted: [Code.OutOfRange, 'etcdserver: mvcc: required revision has been compacted'],
  futureRevision: [Code.OutOfRange, 'etcdserver: mvcc: required revision is a future revision'],
  noSpace: [Code.ResourceExhausted, 'etcdserver: mvcc: database space exceeded'],
  leaseNotFound: [Code.NotFound, 'etcdserver: requested lease not found'],
  leaseExists: [Code.FailedPrecondition, 'etcdserver: lease already exists'],
  leaseTTLTooLarge: [Code.OutOfRange, 'etcdserver: too large lease TTL'],
  memberExists: [Code.FailedPrecondition, 'etcdserver: member ID already exist'],
  peerURLExists: [Code.FailedPrecondition, 'etcdserver: Peer URLs already exists'],
  // etcd maps this one to a client-side error, so the wire shows Unknown.
  notEnoughStarted: [
    Code.Unknown,
    'etcdserver: re-configuration failed due to not enough started members',
  ],
  badMemberURLs: [Code.InvalidArgument, 'etcdserver: given member URLs are invalid'],
  notLearner: [Code.FailedPrecondition, 'etcdserver: can only promote a learner member'],
  learnerNotReady: [
    Code.FailedPrecondition,
    'etcdserver: can only promote a learner member which is in sync with leader',
  ],
  tooManyLearners: [Code.FailedPrecondition, 'etcdserver: too many learner members in cluster'],
  tooManyMembers: [
    Code.FailedPrecondition,
    `quorate: a cluster has at most ${MAX_MEMBERS} members: remove one first`,
  ],
  tooManyRemoved: [
    Code.FailedPrecondition,
    `quorate: no member can be added after ${MAX_REMOVED_MEMBERS} removals: restore a snapshot into a new cluster`,
  ],
  memberNotFound: [Code.NotFound, 'etcdserver: member not found'],
  badLeaderTransferee: [Code.FailedPrecondition, 'etcdserver: bad leader transferee'],
  timeoutLeaderTransfer: [
    Code.Unknown,
    'etcdserver: request timed out, leader transfer took too long',
  ],
  unknownMethod: [Code.Unknown, 'etcdserver: unknown method'],
  wrongDowngradeFormat: [Code.InvalidArgument, 'etcdserver: wrong downgrade target version format'],
  invalidDowngradeTarget: [Code.InvalidArgument, 'etcdserver: invalid downgrade target version'],
  downgradeInProcess: [
    Code.FailedPrecondition,
    'etcdserver: cluster has a downgrade job in progress',
  ],
  notLeader: [Code.FailedPrecondition, 'etcdserver: not leader'],
  // Temporary overload. etcd's clients retry a read or resume a watch only after Unavailable, and
  // clientv3 would replace the code if the text were etcd's.
  tooManyRequests: [Code.Unavailable, 'quorate: too many requests: retry later'],
  // The write was applied, unlike with other errors of this code.
  writeResponseTooLarge: [
    Code.ResourceExhausted,
    'quorate: it was done, and its answer is too large to be told',
  ],
  noLeader: [Code.Unavailable, 'etcdserver: no leader'],
  catchingUp: [Code.Unavailable, 'quorate: this member has yet to hear from its leader'],
  stopped: [Code.Unavailable, 'etcdserver: server stopped'],
  timeout: [Code.Unavailable, 'etcdserver: request timed out'],
  writeTooOld: [
    Code.DeadlineExceeded,
    'quorate: the write was dropped because it is too old to check for a duplicate. An earlier attempt may have been applied: read the current state before you write again',
  ],
  unhealthy: [Code.Unavailable, 'etcdserver: unhealthy cluster'],
  corrupt: [Code.DataLoss, 'etcdserver: corrupt cluster'],
  watchStalled: [
    Code.Unavailable,
    'quorate: watch closed: the client stopped reading events. Resume from the last revision received',
  ],
  rootUserNotExist: [Code.FailedPrecondition, 'etcdserver: root user does not exist'],
  rootRoleNotExist: [Code.FailedPrecondition, 'etcdserver: root user does not have root role'],
  userExists: [Code.FailedPrecondition, 'etcdserver: user name already exists'],
  userEmpty: [Code.InvalidArgument, 'etcdserver: user name is empty'],
  userNotFound: [Code.FailedPrecondition, 'etcdserver: user name not found'],
  roleExists: [Code.FailedPrecondition, 'etcdserver: role name already exists'],
  roleNotFound: [Code.FailedPrecondition, 'etcdserver: role name not found'],
  roleEmpty: [Code.InvalidArgument, 'etcdserver: role name is empty'],
  authFailed: [
    Code.InvalidArgument,
    'etcdserver: authentication failed, invalid user ID or password',
  ],
  permissionNotGiven: [Code.InvalidArgument, 'etcdserver: permission not given'],
  permissionDenied: [Code.PermissionDenied, 'etcdserver: permission denied'],
  roleNotGranted: [Code.FailedPrecondition, 'etcdserver: role is not granted to the user'],
  permissionNotGranted: [
    Code.FailedPrecondition,
    'etcdserver: permission is not granted to the role',
  ],
  authNotEnabled: [Code.FailedPrecondition, 'etcdserver: authentication is not enabled'],
  invalidAuthToken: [Code.Unauthenticated, 'etcdserver: invalid auth token'],
  invalidAuthManagement: [Code.InvalidArgument, 'etcdserver: invalid auth management'],
  authOldRevision: [Code.InvalidArgument, 'etcdserver: revision of auth store is old'],
  // These two have no code of their own in etcd.
  noPasswordUser: [
    Code.Unknown,
    'auth: authentication failed, password was given for no password user',
  ],
  passwordTooLong: [Code.Unknown, 'bcrypt: password length exceeds 72 bytes'],
  // Only between member and edge, for a paged response: another member may still have the rest.
  continuationExpired: [
    Code.Unavailable,
    'quorate: the rest of the answer is gone from this member',
  ],
  snapshotExpired: [
    Code.Unavailable,
    'quorate: the snapshot is gone from this member: begin again',
  ],
  // During a rolling deployment: a later version sends snapshots in another format.
  versionMismatch: [
    Code.Unavailable,
    'quorate: the Worker and its member have different versions: take the snapshot after the deployment',
  ],
  // Only between member and edge: the edge checks the password again.
  userChanged: [Code.Aborted, 'quorate: the user changed while its password was checked'],
  // Only between member and edge: the edge waits and retries at the same member.
  loginsPending: [Code.ResourceExhausted, 'quorate: too many logins of this user are in progress'],
  requestIdInUse: [Code.Unavailable, 'quorate: another request waits under this request id'],
  tooManyAttempts: [
    Code.ResourceExhausted,
    'quorate: too many tries to authenticate: wait a little',
  ],
  // A truncated body or message. The text is that of Go's encoding/json.
  unexpectedEOF: [Code.InvalidArgument, 'unexpected EOF'],
  learnerNotSupported: [Code.FailedPrecondition, 'etcdserver: rpc not supported for learner'],
  // The stream is close to the platform's limit of subrequests per request.
  streamExpired: [Code.Unavailable, 'quorate: the stream has expired: open a new one to continue'],
  // The client is not the deployment's owner.
  ownerRequired: [
    Code.Unauthenticated,
    'quorate: this is for the owner alone: Authorization: Basic base64(root:<QUORATE_ROOT_PASSWORD>)',
  ],
} as const

/** The reasons of errors whose text varies. */
const VARIABLE = [
  'clusterCreating',
  'clusterDeleted',
  'clusterExists',
  'clusterLost',
  'clusterNotCreated',
  'majorityAlive',
  'messageTooLarge',
  'noBackupBucket',
  'responseTooLarge',
  'uninitialized',
] as const

/**
 * The reason of an error that has no specific one, by code. None of these is also a specific
 * reason: `permissionDenied`, for example, implies that the member has authenticated the caller.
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

/** Returns the reason with this name, or null if this version does not know it. */
export function reasonNamed(name: string | null | undefined): Reason | null {
  return name && REASONS.has(name) ? (name as Reason) : null
}

/** An error as a member's response carries it. */
export interface ErrorFields {
  readonly code: Code
  readonly message: string
  readonly reason: Reason
}

/** An error for a client. `message` is for people. Code must use `code` and `reason` instead. */
export class EtcdError extends Error {
  readonly code: Code
  readonly reason: Reason

  /** Without a `reason`, the error gets the general one for its code. */
  constructor(code: Code, message: string, reason: Reason | null = null) {
    super(message)
    this.name = 'EtcdError'
    this.code = code
    this.reason = reason ?? GENERAL[code] ?? 'unknown'
  }

  get fields(): ErrorFields {
    const { code, message, reason } = this
    return { code, message, reason }
  }

  /** Whether etcd's Go client would treat this as one of etcd's errors, which it does by prefix. */
  get isOfEtcd(): boolean {
    return this.message.startsWith('etcdserver: ')
  }
}

/** An error that is known to have one of these reasons. */
export type ErrorFor<R extends Reason> = EtcdError & { readonly reason: R }

/** The outcome is unknown: the write may have been applied. */
export class UnknownOutcome extends EtcdError {}

/** Returns the same error, marked as an unknown outcome. */
export function unknownOutcome({ code, message, reason }: EtcdError): UnknownOutcome {
  return new UnknownOutcome(code, message, reason)
}

function make(code: Code, message: string, reason: Reason): () => EtcdError {
  return () => new EtcdError(code, message, reason)
}

function makeTimeout(detail: string): () => EtcdError {
  return make(Code.Unavailable, `etcdserver: request timed out, ${detail}`, 'timeout')
}

const fixed = Object.fromEntries(
  Object.entries(FIXED).map(([name, [code, text]]) => [name, make(code, text, name as Reason)]),
) as { readonly [R in keyof typeof FIXED]: () => ErrorFor<R> }

/** Constructors by name. Each call returns a new object, so that stack traces are accurate. */
export const Errors = {
  ...fixed,
  // The texts of Go's context package.
  canceled: make(Code.Canceled, 'context canceled', 'canceled'),
  deadlineExceeded: make(Code.DeadlineExceeded, 'context deadline exceeded', 'deadlineExceeded'),
  // etcd maps this one to a client-side error, so the wire shows Unknown. Clients do not retry it.
  etcdTooManyRequests: make(Code.Unknown, 'etcdserver: too many requests', 'tooManyRequests'),
  timeoutLeaderFail: makeTimeout('possibly due to previous leader failure'),
  timeoutConnectionLost: makeTimeout('possibly due to connection lost'),
  timeoutWaitApplied: makeTimeout('waiting for the applied index took too long'),
  // An exception can interrupt a write at any point.
  internal: (): EtcdError => new UnknownOutcome(Code.Internal, 'quorate: internal error'),
  // etcd sends responses of up to gRPC's limit of 2 GiB.
  responseTooLarge: (most: number): EtcdError =>
    new EtcdError(
      Code.ResourceExhausted,
      `etcdserver: the answer is larger than ${most} bytes: ask with a limit`,
      'responseTooLarge',
    ),
  watchResponseTooLarge: (id: bigint, limit: number, fragmentsHelp: boolean): EtcdError => {
    const how = fragmentsHelp ? 'set fragment, or watch fewer keys' : 'watch fewer keys'
    const text = `quorate: one revision has more than ${limit} bytes of events for watch ${id}: ${how}`
    return new EtcdError(Code.ResourceExhausted, text, 'responseTooLarge')
  },
  /** The request exceeds what etcd's gRPC server receives. */
  messageTooLarge: (bytes: number, most: number): EtcdError =>
    new EtcdError(
      Code.ResourceExhausted,
      `grpc: received message larger than max (${bytes} vs. ${most})`,
      'messageTooLarge',
    ),
  majorityAlive: (live: number, of: number): EtcdError =>
    new EtcdError(
      Code.FailedPrecondition,
      `quorate: ${live} of ${of} voters live, a majority: what is dead is removed by /v3/cluster/member/remove; {"force":true} begins anew all the same, and loses what only the others hold`,
      'majorityAlive',
    ),
  clusterDeleted: (cluster: string): EtcdError =>
    new EtcdError(
      Code.NotFound,
      `quorate: deleted cluster: ${cluster} was deleted`,
      'clusterDeleted',
    ),
  /** The member belongs to no cluster. */
  uninitialized: (why: string): EtcdError =>
    new EtcdError(Code.Unavailable, `${UNINITIALIZED}: ${why}`, 'uninitialized'),
} as const

/** The short form of `uninitialized`, for the close reason of a peer stream. */
export const UNINITIALIZED = 'quorate: blank member'
