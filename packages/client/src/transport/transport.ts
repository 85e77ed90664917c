/**
 * The interface between the client and its transports. Messages are typed objects with bytes and
 * bigints, so a binary transport does not have to go through JSON.
 */
import type { QuorateError } from '../base/errors.ts'
import type { Input, Rpc } from '../base/wire.ts'

/** The metadata of a call. */
export interface CallContext {
  /** The auth token. Undefined if the call is anonymous or the transport supplies the identity. */
  readonly token: string | undefined
  /** A write's 16-byte idempotency key, the same for every attempt. Undefined for other calls. */
  readonly requestId?: Uint8Array | undefined
  /** Set only on a retry: the time since the first attempt was sent, in milliseconds. */
  readonly ageMs?: number | undefined
  /** Makes a read wait until the member has applied this revision. */
  readonly minRevision?: bigint | undefined
  /** Aborted when the attempt is abandoned. Any error from the attempt after that is ignored. */
  readonly signal: AbortSignal
  /** Called when the response starts to arrive, if the transport can detect that. */
  readonly onBegin?: () => void
}

export interface StreamContext extends Pick<CallContext, 'token'> {
  /** How long a WebSocket may take to open before the stream uses a POST, in milliseconds. */
  readonly openMs: number
}

/** Receives the messages of a stream. No method is called after `onEnd`. */
export interface Listener<Response> {
  /** Called when part of a message has arrived. */
  readonly onBegin?: (() => void) | undefined
  onMessage(message: Response): void
  onEnd(error: QuorateError): void
}

export interface Stream<Request> {
  /** Sends another request. Undefined if the transport can carry only the first request. */
  readonly send: ((request: Input<Request>) => void) | undefined
  /** Closes the stream. The listener is not called again, not even `onEnd`. */
  close(): void
}

/** A connection to one endpoint of a cluster. Transports never retry. */
export interface Transport {
  /**
   * Makes a unary call. On failure, rejects with a QuorateError. The transport may set its
   * `outcome` to `'not done'` only if the write definitely has not been applied and cannot be
   * applied later.
   */
  call<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    context: CallContext,
  ): Promise<Response>

  /** Opens a stream without waiting for the server. Reports the stream's errors to the listener. */
  open<Request, Response>(
    rpc: Rpc<Request, Response>,
    first: Input<Request>,
    context: StreamContext,
    listener: Listener<Response>,
  ): Stream<Request>

  /**
   * Reports whether the server deduplicates writes by request ID, which makes them safe to retry.
   * Rejects if the server is unreachable.
   */
  supportsRequestIds(signal: AbortSignal): Promise<boolean>

  close(): void
}

/** A service binding to the `QuorateBinding` entrypoint. */
export interface Binding {
  /** Calls the HTTP API with the binding's user, cluster and prefix. */
  fetch(input: string | URL | Request, init?: RequestInit): Promise<Response>
}

/** The location fields of `request.cf`. */
export interface RequestLocation {
  readonly latitude?: unknown
  readonly longitude?: unknown
  readonly continent?: unknown
}
