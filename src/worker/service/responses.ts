/** The response types that the service layer returns to an adapter. */
import { Errors } from '../../errors/index.ts'
import type { RunningCall } from './running-call.ts'

/** The result of a handler with one response. */
export interface UnaryResponse {
  /** The response in protobuf. */
  readonly message: Uint8Array
  /**
   * Set if the response grants a lock or leadership. The adapter must call it once to report
   * whether the client received the response. If the client did not, the grant is released.
   */
  readonly onDelivery?: ((delivered: boolean) => void) | undefined
}

/** A unary response in the adapter's encoding. */
export interface EncodedResponse extends Pick<UnaryResponse, 'onDelivery'> {
  /** A stream if the response is large. It fails if the response cannot be completed. */
  readonly body: Uint8Array | ReadableStream<Uint8Array>
  /** The length of a streamed body in bytes, or null if it is unknown. */
  readonly length: number | null
}

/**
 * A stream of protobuf messages in one direction. Messages that are available at the same time form
 * a batch, which lets them share a member call or a WebSocket message. A producer may empty a batch
 * once the next batch is requested, so that an idle stream does not keep it in memory.
 */
export type MessageStream = AsyncIterable<StreamBatch>
export type StreamBatch = readonly Uint8Array[]

/** The memory that a message uses in addition to its bytes. */
export const MESSAGE_OVERHEAD_BYTES = 160

/** Returns the memory that a batch uses. */
export function sizeOfBatch(batch: StreamBatch): number {
  return batch.reduce((sum, { length }) => sum + length + MESSAGE_OVERHEAD_BYTES, 0)
}

/**
 * The responses of a stream. Unlike a bare async generator, it ends at once when its call is
 * aborted, even while the handler is waiting.
 */
export class ResponseStream implements AsyncIterableIterator<StreamBatch> {
  readonly call: RunningCall
  readonly #batches: AsyncIterator<StreamBatch>
  #rejectNext: ((error: unknown) => void) | null = null

  constructor(batches: MessageStream, call: RunningCall) {
    this.call = call
    this.#batches = batches[Symbol.asyncIterator]()
    call.onAbort((error) => {
      this.#rejectNext?.(error)
      // Runs the handler's `finally` blocks. The stream has failed already.
      this.#batches.return?.().catch(() => {})
    })
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  async next(): Promise<IteratorResult<StreamBatch>> {
    try {
      this.call.signal.throwIfAborted()
      const result = await new Promise<IteratorResult<StreamBatch>>((resolve, reject) => {
        this.#rejectNext = reject
        this.#batches.next().then(resolve, reject)
      })
      if (result.done) this.call.close()
      return result
    } catch (e) {
      this.call.close()
      throw e
    } finally {
      this.#rejectNext = null
    }
  }

  /** Cancels the stream. */
  return(): Promise<IteratorResult<StreamBatch>> {
    this.call.abort(Errors.canceled())
    return Promise.resolve({ done: true, value: undefined })
  }
}

/**
 * Reads the single request of an RPC that does not stream requests, and charges its memory to
 * `call`.
 */
export async function onlyRequest(requests: MessageStream, call: RunningCall): Promise<Uint8Array> {
  for await (const [request] of requests) {
    if (request === undefined) continue
    call.charge('request', request.length)
    return request
  }
  return new Uint8Array(0)
}

/** Returns a stream of one message. */
export async function* streamOfOne(message: Uint8Array): MessageStream {
  yield [message]
}
