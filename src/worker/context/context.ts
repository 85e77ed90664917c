/**
 * The call context holds all the information about a call other than its messages. An adapter
 * builds it from an HTTP request, a session or a binding, and passes it to the service layer.
 */

import type { ClusterRecord } from '../../cluster/list.ts'
import { PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import type { Account, Memory } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import { authRevision } from '../../types.ts'
import type {
  CallResponse,
  MemberClient,
  MemberSocket,
  Target,
  VerifiedBy,
  VerifiedUser,
  WatchCall,
} from './contract.ts'
import type { SharedTimers } from './shared-timers.ts'
import type { Subrequests } from './subrequests.ts'
import type { Trace } from './trace.ts'

/** The caller's credentials. Both fields are null for an anonymous caller. */
export interface CallerIdentity {
  /** A token that only the members can check. */
  readonly token: string | null
  /** A user that the edge has verified itself (identity/identity.ts). */
  readonly verified: (VerifiedUser & { readonly by: VerifiedBy }) | null
}

/** What the caller sent with a call: HTTP headers, fields of a session's call, or arguments. */
export interface CallOptions extends CallerIdentity {
  /** The timeout in milliseconds. It applies to a stream or a lock only if `ownTimeout` is set. */
  readonly timeoutMs: number
  /**
   * Whether the caller set the timeout. If so, a call that times out fails with DeadlineExceeded.
   */
  readonly ownTimeout: boolean
  /** The earliest revision that a read may be served at, or 0 for any. */
  readonly minRevision: number
  /** The caller's idempotency key. If null, the edge generates one for each write. */
  readonly requestId: Uint8Array | null
  /** How long ago the caller first sent this request, in milliseconds. */
  readonly ageMs: number
  /** Whether members must reject an anonymous caller, even if auth is disabled. */
  readonly authRequired: boolean
  /** etcd's `hasleader` metadata. */
  readonly requireLeader: boolean
  /** The last KeyValue that the caller received, encoded. Observe resumes after it. */
  readonly resumeAfter?: Uint8Array
}

/** The default options for an anonymous caller. */
export const DEFAULT_OPTIONS: CallOptions = {
  timeoutMs: PROPOSAL_TIMEOUT_MS,
  ownTimeout: false,
  minRevision: 0,
  requestId: null,
  ageMs: 0,
  token: null,
  verified: null,
  authRequired: false,
  requireLeader: false,
}

/** Options for a call that the edge makes as root, on behalf of the deployment's admin. */
export const AS_ADMIN: CallOptions = {
  ...DEFAULT_OPTIONS,
  verified: { user: 'root', revision: authRevision(0), cluster: null, by: 'schedule' },
}

/** The part of the context that is known before the caller is identified. */
export interface RequestScope<E = unknown> {
  readonly env: E
  /** When the request or session started, in epoch milliseconds. `env` dates from that time. */
  readonly startedAt: number
  readonly ports: EdgePorts<E>
  readonly target: Target
  /** Whether this entry point rejects anonymous callers and hides which clusters exist. */
  readonly authRequired: boolean
  /** Whether a call creates the default cluster if it is missing, as in local development. */
  readonly autoCreate: boolean
  /** The client's IP address, or null if it is unknown. */
  readonly address: string | null
  /** The network that contains `address`. Per-client limits are applied per network. */
  readonly network: string | null
  /** Whether the request was sent to a loopback host name. */
  readonly isLoopback: boolean
  /** The caller's location, in the shape of `request.cf`. The nearest member is tried first. */
  readonly cf: unknown
  readonly trace: Trace
  /** Aborted when the caller disconnects or cancels. Undefined if that is not reported. */
  readonly signal: AbortSignal | undefined
  /** Lets work continue after the response has been sent. */
  readonly waitUntil: (promise: Promise<unknown>) => void
  readonly subrequests: Subrequests
  /** Set by a session, whose many calls share one platform timer. */
  readonly timers: SharedTimers | undefined
  /** The isolate's memory budget. `account` is charged for the memory that this caller uses. */
  readonly memory: Memory
  readonly account: Account
  /** Set if the caller is a binding. It has this one account, whatever credentials it sends. */
  readonly bindingAccount?: Account
}

export interface CallContext<E = unknown> extends RequestScope<E> {
  readonly options: CallOptions
}

/**
 * The interface that the edge uses to reach members, implemented by `ports` in edge.ts. A binding
 * wraps it to enforce its user and prefix (binding/bound-ports.ts).
 */
export interface EdgePorts<E> {
  /** Returns a client for unary calls. See `clusterClient` in routing/cluster-client.ts. */
  client(target: Target, scope: RequestScope<E>): MemberClient
  /**
   * Opens a watch socket (see routing/watch-client.ts). Rejects with an EtcdError if no member
   * accepts it.
   */
  watch(target: Target, scope: RequestScope<E>, call: WatchCall): Promise<MemberSocket>
  /** Whether the sockets from `watch` check each request. A client must not get such a socket. */
  readonly checksWatches?: boolean
  /**
   * Asks the first initial member to bootstrap a cluster, from `restored` if a snapshot was
   * uploaded to it. Existing members are left unchanged.
   */
  create(
    record: ClusterRecord,
    scope: RequestScope<E>,
    restored?: quorate.member.IRestored,
  ): Promise<CallResponse>
  /** Returns a client for a cluster's first initial member, even before the cluster exists. */
  initialMember(record: ClusterRecord, scope: RequestScope<E>): MemberClient
  /** Drops the cached location of a deleted cluster. */
  forget(cluster: string): void
}
