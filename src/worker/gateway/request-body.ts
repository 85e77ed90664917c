/** Reads the requests of a stream from an HTTP body that may never end. */

import { EMPTY } from '../../base/bytes.ts'
import { Errors, EtcdError } from '../../errors/index.ts'
import type { Rpc } from '../../etcd/generated/rpcs.ts'
import { RPCS } from '../../etcd/generated/rpcs.ts'
import { MAX_JSON_BYTES } from '../../limits.ts'
import type { Reservation } from '../../ports.ts'
import { JsonSplitter } from '../../proto/json/documents.ts'
import { requestFromJSON } from '../../proto/json/protojson.ts'
import type { RequestScope } from '../context/context.ts'
import type { Trace } from '../context/trace.ts'
import { jsonTooLarge, withBodyTimeout } from '../http/body.ts'
import { inOwnRequest } from '../service/in-own-request.ts'
import type { MessageStream, StreamBatch } from '../service/responses.ts'
import { sizeOfBatch } from '../service/responses.ts'

/** How many bytes to parse at a time. This limits the batch size even if the documents are tiny. */
const SLICE_BYTES = 4096

/**
 * Reads JSON documents from a request body and converts them to protobuf. The first document must
 * arrive within BODY_TIMEOUT_MS. Each later document has the same timeout, starting from its first
 * byte. Buffered data is charged to the memory budget.
 */
export class RequestBody implements MessageStream {
  readonly #rpc: Rpc
  readonly #trace: Trace
  readonly #reader: ReadableStreamDefaultReader<Uint8Array> | null
  readonly #reservation: Reservation
  readonly #documents = new JsonSplitter(MAX_JSON_BYTES, jsonTooLarge)
  /** The part of the last chunk that has not been parsed, and that chunk's size. */
  #unparsed: Uint8Array = EMPTY
  #chunkBytes = 0
  #isEvicted = false

  constructor(
    rpc: Rpc,
    body: ReadableStream<Uint8Array> | null,
    { memory, account, trace }: RequestScope,
  ) {
    this.#trace = trace
    this.#rpc = rpc
    this.#reader = body?.getReader() ?? null
    const onEvict = inOwnRequest(() => {
      this.#isEvicted = true
      this.cancel()
    })
    this.#reservation = memory.open(account, onEvict, true)
  }

  /** Throws an EtcdError if the body is invalid, too large, too slow or cut off. */
  async *[Symbol.asyncIterator](): AsyncGenerator<StreamBatch> {
    for (let isFirst = true; ; isFirst = false) {
      const documents = await (isFirst
        ? withBodyTimeout(this.#readDocuments())
        : this.#waitForDocuments())
      if (documents === null) return
      const { requests, error } = this.#parse(documents)
      documents.length = 0
      const isEmpty = requests.length === 0
      this.#charge(sizeOfBatch(requests))
      if (!isEmpty) yield requests
      requests.length = 0
      this.#charge(0)
      if (error === null) continue
      if (this.#rpc !== RPCS.Watch || (isFirst && isEmpty)) throw error
      // As in etcd, watches continue after an invalid request, and later requests are ignored. The
      // body is still read, because that is how the edge notices a disconnect.
      this.#unparsed = EMPTY
      this.#reservation.release()
      while ((await this.#readChunk()) !== null);
      return
    }
  }

  /** Stops reading the body. */
  cancel(): void {
    this.#reservation.release()
    this.#reader?.cancel().catch(() => {})
  }

  /** Converts documents up to the first invalid one. */
  #parse(documents: readonly Uint8Array[]): { requests: Uint8Array[]; error: EtcdError | null } {
    const requests: Uint8Array[] = []
    try {
      for (const json of documents)
        requests.push(requestFromJSON(this.#rpc.request, json, this.#trace))
      return { requests, error: null }
    } catch (e) {
      if (e instanceof EtcdError) return { requests, error: e }
      throw e
    }
  }

  /** Like `#readDocuments`, but the timeout does not start until part of a document has arrived. */
  async #waitForDocuments(): Promise<Uint8Array[] | null> {
    while (this.#documents.waiting === 0) {
      const documents = await this.#readOnce()
      if (documents?.length !== 0) return documents
    }
    return withBodyTimeout(this.#readDocuments())
  }

  /** Returns at least one document, or null at the end of the body. */
  async #readDocuments(): Promise<Uint8Array[] | null> {
    for (;;) {
      const documents = await this.#readOnce()
      if (documents?.length !== 0) return documents
    }
  }

  /** Returns the documents that the next slice completes, or null at the end of the body. */
  async #readOnce(): Promise<Uint8Array[] | null> {
    if (this.#unparsed.length === 0) {
      const chunk = await this.#readChunk()
      if (this.#isEvicted) throw Errors.tooManyRequests()
      // If the body ends in the middle of a document, pass the fragment to the parser, which
      // reports the error.
      if (chunk === null) return this.#documents.waiting === 0 ? null : [this.#documents.takeRest()]
      this.#unparsed = chunk
      this.#chunkBytes = chunk.length
    }
    const unparsed = this.#unparsed
    this.#unparsed = unparsed.length > SLICE_BYTES ? unparsed.subarray(SLICE_BYTES) : EMPTY
    const documents = this.#documents.push(unparsed.subarray(0, SLICE_BYTES))
    this.#charge(0)
    return documents
  }

  #charge(batchBytes: number): void {
    const chunkBytes = this.#unparsed.length > 0 ? this.#chunkBytes : 0
    if (!this.#reservation.tryResize(chunkBytes + this.#documents.waiting + batchBytes))
      throw Errors.tooManyRequests()
    this.#reservation.touch()
  }

  async #readChunk(): Promise<Uint8Array | null> {
    try {
      return (await this.#reader?.read())?.value ?? null
    } catch {
      throw Errors.unexpectedEOF()
    }
  }
}
