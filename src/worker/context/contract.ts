import type { WatchEncoding } from '../../etcd/watch.ts'
import { quorate } from '../../proto/generated/member.js'
import type { AuthRevision } from '../../types.ts'

export const Method = quorate.member.Method
export type Method = quorate.member.Method

/** A member's response. An absent field is empty, zero or false. */
export type CallResponse = quorate.member.ICallResponse

/** The cluster, and optionally the member, that a call is addressed to. */
export interface Target {
  readonly cluster: string
  /** The name of the member that must serve the call, or null for the nearest available member. */
  readonly member: string | null
}

/** How the edge established the caller's identity. `schedule` is the edge's own cron trigger. */
export type VerifiedBy = 'jwt' | 'certificate' | 'access' | 'binding' | 'schedule'

/** A user whose identity the edge has verified. */
export interface VerifiedUser {
  readonly user: string
  readonly by?: VerifiedBy
  /**
   * The auth revision when the user logged in. It is 0 if there was no login, as with a
   * certificate.
   */
  readonly revision: AuthRevision
  /** When the credential expires, in milliseconds since the epoch. Absent if it never expires. */
  readonly expires?: number
  /**
   * The internal name of the cluster that accepts this identity (cluster/names.ts). Null means any
   * cluster.
   */
  readonly cluster: string | null
}

/** The caller on whose behalf the edge makes a call. */
export interface OriginalCaller {
  /**
   * The internal name of the user's cluster (cluster/names.ts). Empty for the deployment's admin
   * and for anonymous callers.
   */
  readonly cluster: string
  /** Empty for an anonymous caller. */
  readonly user: string
}

export interface ClientCall {
  readonly method: Method
  /** The encoded etcd request, already validated. */
  readonly body: Uint8Array
  /** The 16-byte request ID. Every write has one, and it stays the same across retries. */
  readonly requestId?: Uint8Array
  /**
   * Whether the client chose the request ID. If so, the ID is only unique for that client, and the
   * request may have been sent before.
   */
  readonly clientAssignedId?: boolean
  /** See `Call.is_admission` in member.proto. */
  readonly isAdmission?: boolean
  /** See `Call.min_format` in member.proto. */
  readonly minFormat?: number
  /** Whether an earlier call may have sent the same request ID. */
  readonly retry?: boolean
  /**
   * The earliest time that the request could have been sent, in milliseconds since the epoch on
   * this machine's clock. Defaults to now.
   */
  readonly firstSentAt?: number
  /** How long the caller waits for a response, in milliseconds. */
  readonly timeoutMs: number
  /** The earliest revision that a read may be served at, or 0 for any. */
  readonly minRevision: number
  /** The caller's token, without `Bearer`. */
  readonly token?: string
  /** The verified user, instead of a token. */
  readonly verified?: VerifiedUser
  /** Whether the deployment rejects unauthenticated clients. */
  readonly authRequired?: boolean
  /** The caller's network. Set for calls that check a password. */
  readonly network?: string
  /** Asks the member to return the token's user, for the audit log. */
  readonly audited?: boolean
  /** The audit log's description of this change, which the member records. */
  readonly change?: string
  /** The caller that chose the request ID, if the call is sent without a token. */
  readonly onBehalfOf?: OriginalCaller
  /** Any parameters of the original caller's request that are not in the body. */
  readonly extraParams?: string
  /** Whether to fail immediately if the member has no leader (etcd's `hasleader` metadata). */
  readonly requireLeader?: boolean
  /** Sends the call to every member of the target and discards the responses. */
  readonly forAll?: boolean
}

/**
 * A client for one target, implemented by `clusterClient` in routing/cluster-client.ts.
 *
 * `call` resolves whenever a member responds, even with an error. If no member responds, it
 * rejects: with an EtcdError if the cause is known, and otherwise with any other error, in which
 * case the outcome of a write is unknown. A NEXT call goes first to the member that sent the
 * previous part of the response.
 */
export interface MemberClient {
  call(call: ClientCall): Promise<CallResponse>
}

/** The options for opening a watch stream. */
export interface WatchCall {
  /** Whether the stream ends when the member has no leader (etcd's `hasleader` metadata). */
  readonly requireLeader: boolean
  /** JSON in text messages, or protobuf in binary messages (proto/frames.ts). */
  readonly encoding: WatchEncoding
  /**
   * If true, the edge acknowledges data as its client reads it, by sending the total byte count as
   * a decimal text message. If false, the member monitors the socket's buffer instead.
   */
  readonly acks: boolean
  /** The caller's token, without `Bearer`. */
  readonly token: string | null
  /** The verified user, instead of a token. */
  readonly verified: VerifiedUser | null
  /** Whether the deployment rejects unauthenticated clients. */
  readonly authRequired: boolean
  /** Whether the caller is a read-only binding, which has its own account. */
  readonly readOnly?: boolean
}

/**
 * A WebSocket whose other end is in a member. It carries one watch stream.
 */
export interface MemberSocket {
  binaryType: string
  accept(): void
  send(data: string | Uint8Array): void
  close(code: number, reason: string): void
  /** Absent if the platform does not report it. */
  readonly bufferedAmount?: number | undefined
  addEventListener(type: 'message', listener: (event: { readonly data: unknown }) => void): void
  addEventListener(type: 'close' | 'error', listener: () => void): void
}
