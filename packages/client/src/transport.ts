/**
 * How calls reach a cluster. This is all that the client knows of the way there: messages are typed
 * objects with bytes and bigints, so that a way which carries objects needs no JSON in between.
 */
import type { QuorateError } from './errors.ts'
import type { Input, Rpc } from './wire.ts'

/** What goes with a call beside its request. */
export interface CallContext {
  /** Who asks; undefined: nobody, or whoever the transport itself speaks for. */
  readonly token: string | undefined
  /** 16 bytes that name a write, the same on every try; undefined for all else. */
  readonly requestId?: Uint8Array | undefined
  /** Of a write that may have been sent before: milliseconds since the first try. */
  readonly ageMs?: number | undefined
  /** A read waits until its member has applied this revision. */
  readonly minRevision?: bigint | undefined
  /** Nobody waits for the call any more. What it throws then is of no interest. */
  readonly signal: AbortSignal
  /** To be called when the answer has begun, where that shows before it is whole. */
  readonly onBegin?: () => void
}

/** What a stream hears. After `onEnd` it hears nothing more. */
export interface Listener<Response> {
  /** A message has begun that is not whole yet. */
  readonly onBegin?: (() => void) | undefined
  onMessage(message: Response): void
  onEnd(why: QuorateError): void
}

export interface Stream<Request> {
  /** One more request; undefined: this way there takes the first request alone. */
  readonly send: ((request: Input<Request>) => void) | undefined
  /** Ends the stream. Its listener hears nothing more, not even the end. */
  close(): void
}

/** One way to a cluster. None of its methods tries anything twice. */
export interface Transport {
  /**
   * One call with one answer. Throws a QuorateError whose `outcome` is right: `'not done'` only
   * where a write was certainly not carried out, and never will be.
   */
  call<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    context: CallContext,
  ): Promise<Response>

  /** A stream of answers. It returns at once; what goes wrong is told to the listener. */
  open<Request, Response>(
    rpc: Rpc<Request, Response>,
    first: Input<Request>,
    context: Pick<CallContext, 'token'>,
    listener: Listener<Response>,
  ): Stream<Request>

  /**
   * Whether the cluster knows request ids, so that a write may be sent again under the same one.
   * Throws where nobody answers.
   */
  takesRequestIds(signal: AbortSignal): Promise<boolean>

  close(): void
}

/**
 * A service binding whose entrypoint is `QuorateBinding`, or Quorate in one's own Worker
 * (`createQuorate`).
 */
export interface Binding {
  fetch(url: string, init?: { readonly headers: Record<string, string> }): Promise<Response>
}

/** What is used of `request.cf`. */
export interface Place {
  readonly latitude?: unknown
  readonly longitude?: unknown
  readonly continent?: unknown
}
