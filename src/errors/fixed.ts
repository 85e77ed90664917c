/** The errors with a fixed message, keyed by reason. Use them through `Errors` in errors.ts. */

import * as limits from '../limits.ts'
import { Code } from './codes.ts'

export const FIXED = {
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
  // etcd maps this to a client-side error, so its code on the wire is Unknown.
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
    `quorate: a cluster can have at most ${limits.MAX_MEMBERS} members: remove one first`,
  ],
  tooManyRemoved: [
    Code.FailedPrecondition,
    `quorate: cannot add a member after ${limits.MAX_REMOVED_MEMBERS} removals: restore a snapshot into a new cluster`,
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
  // Signals temporary overload. The code is Unavailable because etcd's clients retry a read or
  // resume a watch only on that code. The message differs from etcd's, because clientv3 would
  // otherwise replace the code.
  tooManyRequests: [Code.Unavailable, 'quorate: too many requests: retry later'],
  // The platform failed a request to a member with its `overloaded` flag.
  overloaded: [
    Code.Unavailable,
    'quorate: a member is overloaded: send fewer requests and retry later',
  ],
  writeRateLimited: [
    Code.Unavailable,
    'quorate: the cluster has reached its limit of writes per second (QUORATE_MAX_WRITES_PER_SECOND): retry later',
  ],
  // Unlike with other ResourceExhausted errors, the write was applied.
  writeResponseTooLarge: [
    Code.ResourceExhausted,
    'quorate: the write was applied, but its response exceeds the size limit. Do not retry it',
  ],
  noLeader: [Code.Unavailable, 'etcdserver: no leader'],
  catchingUp: [
    Code.Unavailable,
    'quorate: this member is still catching up with the leader: retry later',
  ],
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
  // Internal to paged responses. The edge retries on another member, which may have the revision.
  continuationExpired: [
    Code.Unavailable,
    'quorate: this member can no longer serve the next page of the response: retry the request',
  ],
  snapshotExpired: [
    Code.Unavailable,
    'quorate: the snapshot has expired on this member: start a new one',
  ],
  // Occurs during a rolling deployment if the newer version uses a different snapshot format.
  versionMismatch: [
    Code.Unavailable,
    'quorate: the Worker and the member run different versions: retry the snapshot after the deployment finishes',
  ],
  downgradeUnsupported: [
    Code.FailedPrecondition,
    'quorate: downgrading to another etcd version is not supported: to undo an upgrade of Quorate, deploy the previous release before you finalize',
  ],
  invalidMessage: [
    Code.InvalidArgument,
    `quorate: a message must be valid UTF-8 of at most ${limits.MAX_REVISION_MESSAGE_BYTES} bytes, and cannot be set on an operation inside a transaction`,
  ],
  revisionRequired: [
    Code.InvalidArgument,
    'quorate: a rollback needs the revision to restore, which must be at least 1',
  ],
  keyTooLong: [
    Code.InvalidArgument,
    `quorate: only root can put a key of more than ${limits.MAX_USER_KEY_BYTES} bytes: use a shorter key`,
  ],
  scanTooLarge: [
    Code.FailedPrecondition,
    `quorate: the write would scan more than ${limits.MAX_SCAN_ROWS} keys or KiB, which delays all other writes: use smaller ranges, or one request for each range delete`,
  ],
  rollbackTooLarge: [
    Code.FailedPrecondition,
    `quorate: cannot roll back more than ${limits.MAX_ROLLBACK_KEYS} changed keys or ${limits.MAX_ROLLBACK_BYTES} bytes at once: roll back a smaller range`,
  ],
  rollbackConflict: [
    Code.FailedPrecondition,
    'quorate: the rollback would undo a change that is newer than if_unchanged_since: preview it again',
  ],
  counterOutOfBounds: [
    Code.FailedPrecondition,
    'quorate: the increment would take the counter below its min or above its max, so nothing was written',
  ],
  counterOverflow: [
    Code.FailedPrecondition,
    'quorate: the increment would overflow a signed 64-bit integer, so nothing was written',
  ],
  notAnInteger: [
    Code.FailedPrecondition,
    'quorate: cannot increment a value that is not a decimal 64-bit integer: delete the key, or use another one',
  ],
  apiKeyExists: [
    Code.FailedPrecondition,
    'quorate: an API key with this name already exists: revoke it, or choose another name',
  ],
  apiKeyNotFound: [Code.FailedPrecondition, 'quorate: no API key matches this name or user'],
  invalidApiKeyName: [
    Code.InvalidArgument,
    'quorate: the name of an API key must have 1 to 64 letters, digits, dots, hyphens or underscores',
  ],
  tooManyApiKeys: [
    Code.FailedPrecondition,
    `quorate: a cluster can have at most ${limits.MAX_API_KEYS} API keys: revoke one first`,
  ],
  readOnlyBinding: [
    Code.PermissionDenied,
    'quorate: this binding can only read and watch, because its props have readOnly',
  ],
  apiKeyForbidden: [
    Code.PermissionDenied,
    'quorate: an API key cannot change users, roles or API keys, or restore a backup: log in with a password',
  ],
  // Internal to API keys. The edge reports an invalid key once a majority of the voters agree.
  apiKeyNotInLog: [Code.Unavailable, 'quorate: this member has not received the API key'],
  obsoleteData: [
    Code.FailedPrecondition,
    'quorate: the data was written by Quorate 0.4.0 or earlier, which this version cannot read. It is unchanged. To start again, point your apps at a new Worker, and create it with "quorate deploy --name <new name>". Under "wrangler dev", pass a new directory to --persist-to',
  ],
  upgradeNotFinalized: [
    Code.FailedPrecondition,
    'quorate: this feature needs a newer cluster format, which would prevent a rollback: run "quorate upgrade finalize" first',
  ],
  // Internal to logins. The edge verifies the password again.
  userChanged: [Code.Aborted, 'quorate: the user was modified during authentication: retry'],
  // Internal to logins. The edge waits and retries on the same member.
  loginsPending: [
    Code.ResourceExhausted,
    'quorate: too many concurrent logins for this user: retry later',
  ],
  requestIdInUse: [
    Code.Unavailable,
    'quorate: a different request with the same request ID is in progress: retry later',
  ],
  tooManyAttempts: [
    Code.ResourceExhausted,
    'quorate: too many authentication attempts: retry later',
  ],
  tooManyPasswordChanges: [
    Code.ResourceExhausted,
    `quorate: you have changed your password too often: retry in ${limits.OWN_PASSWORD_INTERVAL_MS / 60_000} minutes`,
  ],
  // A truncated body or message. The text comes from Go's encoding/json.
  unexpectedEOF: [Code.InvalidArgument, 'unexpected EOF'],
  learnerNotSupported: [Code.FailedPrecondition, 'etcdserver: rpc not supported for learner'],
  // The stream is close to the platform's limit of subrequests per request.
  streamExpired: [Code.Unavailable, 'quorate: the stream has expired: open a new one to continue'],
  clusterChanged: [
    Code.FailedPrecondition,
    'quorate: the cluster was recovered or replaced after the write, which may be lost: read the current state and write again',
  ],
  // An admin API call without the root password.
  ownerRequired: [
    Code.Unauthenticated,
    'quorate: this call requires the root password: send Authorization: Basic base64(root:<QUORATE_ROOT_PASSWORD>)',
  ],
} as const
