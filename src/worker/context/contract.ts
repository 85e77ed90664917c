import type { WatchEncoding } from '../../etcd/watch.ts'
import { quorate } from '../../proto/generated/member.js'
import type { AuthRevision } from '../../types.ts'

export const Method = quorate.member.Method
export type Method = quorate.member.Method

/** What a member answers; a field that is absent is empty, zero or false. */
export type CallResponse = quorate.member.ICallResponse

/** The cluster, and perhaps the member, that a call is for. */
export interface Target {
  readonly cluster: string
  /** The name of the very member that must answer; null: the nearest that can. */
  readonly member: string | null
}

/** A user, as the edge has verified it. */
export interface Verified {
  readonly user: string
  /** Revision of auth at which the user was named; 0: none, as with a certificate. */
  readonly revision: AuthRevision
  /** When the verification ends, milliseconds since the epoch; absent: never. */
  readonly expires?: number
  /** The cluster that it is good in, as its members call it (cluster/names.ts); null: any. */
  readonly cluster: string | null
}

/** The caller for whom the edge makes a call of its own. */
export interface Asker {
  /**
   * The cluster whose user it is, as the members call that cluster (cluster/names.ts); empty: it is
   * the deployment's owner, or nobody.
   */
  readonly cluster: string
  /** Empty: nobody. */
  readonly user: string
}

export interface ClientCall {
  readonly method: Method
  /** The etcd request, encoded and valid. */
  readonly body: Uint8Array
  /** 16 bytes, on every write, the same on every try. */
  readonly requestId?: Uint8Array
  /**
   * The caller named the request: the name is unique only among this caller's own requests, and the
   * request may have been sent before.
   */
  readonly clientAssignedId?: boolean
  /** The call may have been sent before, by an earlier call with the same id. */
  readonly retry?: boolean
  /**
   * When the request may first have been sent, milliseconds since the epoch on this machine's
   * clock; absent: now.
   */
  readonly firstSentAt?: number
  /** For how many milliseconds an answer is of use. */
  readonly timeoutMs: number
  /** The earliest revision to read at; 0: any. */
  readonly minRevision: number
  /** The caller's token, without `Bearer`. */
  readonly token?: string
  /** The verified user, instead of a token. */
  readonly verified?: Verified
  /** Strangers may not call this deployment. */
  readonly authRequired?: boolean
  /** For a call that checks a password: the caller's network. */
  readonly network?: string
  /** The answer is to say whose token it was. */
  readonly audited?: boolean
  /** What the audit log says of this change, for the member to remember. */
  readonly change?: string
  /** The caller that named the request, if the call goes without a token. */
  readonly onBehalfOf?: Asker
  /** What that caller asks for that is not in the body. */
  readonly extraParams?: string
  /** Refuse at once where no leader is known (etcd's `hasleader` metadata). */
  readonly requireLeader?: boolean
  /** The call goes to each member that the target means, and their answers are dropped. */
  readonly forAll?: boolean
}

/**
 * Calls one target; `clusterClient` in routing/cluster-client.ts implements it. `call` resolves
 * with an answer even when the member refuses. If there is no answer, it rejects: with an EtcdError
 * where the reason is known, with any other error where it is not. Then the outcome of a write is
 * unknown. A call for the rest of an answer (NEXT) goes first to the member that gave the part
 * before.
 */
export interface MemberClient {
  call(call: ClientCall): Promise<CallResponse>
}

/** How a stream of watches is opened. */
export interface WatchCall {
  /** The stream ends when no leader is known (etcd's `hasleader` metadata). */
  readonly requireLeader: boolean
  /** JSON in text messages, or protobuf in binary messages (proto/frames.ts). */
  readonly encoding: WatchEncoding
  /**
   * The opener acknowledges what its own reader has consumed, in text messages with the decimal
   * total of bytes. Otherwise the member watches the socket's buffer.
   */
  readonly acks: boolean
  /** The caller's token, without `Bearer`. */
  readonly token: string | null
  /** The verified user, instead of a token. */
  readonly verified: Verified | null
  /** Strangers may not call this deployment. */
  readonly authRequired: boolean
}

/**
 * A WebSocket whose other end is in a member. It carries one watch stream.
 */
export interface MemberSocket {
  binaryType: string
  accept(): void
  send(data: string | Uint8Array): void
  close(code: number, reason: string): void
  /** Absent where the platform does not tell it. */
  readonly bufferedAmount?: number | undefined
  addEventListener(type: 'message', listener: (event: { readonly data: unknown }) => void): void
  addEventListener(type: 'close' | 'error', listener: () => void): void
}
