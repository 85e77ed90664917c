/**
 * Reads WebSocket messages as a single stream of requests, as etcd's gateway does. A request may
 * span several messages, but cannot be split inside a string, because a newline is inserted between
 * messages.
 */
import { concat } from '../../base/bytes.ts'
import { EtcdError } from '../../errors/index.ts'
import { JsonSplitter } from './documents.ts'
import { type MessageName, readJSON } from './protojson.ts'

const NEWLINE = new Uint8Array([0x0a])

/** Parses requests from WebSocket messages, and buffers any incomplete request. */
export class JsonRequestStream {
  readonly #name: MessageName
  readonly #maxBytes: number
  readonly #tooLarge: (bytes: number) => EtcdError
  #partial: JsonSplitter | null = null

  /** `maxBytes` is the size limit for an incomplete request. */
  constructor(name: MessageName, maxBytes: number, tooLarge: (bytes: number) => EtcdError) {
    this.#name = name
    this.#maxBytes = maxBytes
    this.#tooLarge = tooLarge
  }

  /** The size of the incomplete request. */
  get waiting(): number {
    return this.#partial?.waiting ?? 0
  }

  /** The size of the buffer for the incomplete request. */
  get capacity(): number {
    return this.#partial?.capacity ?? 0
  }

  /**
   * Adds a message and yields any requests that are now complete, encoded as protobuf. Throws an
   * EtcdError when it reaches an invalid request.
   */
  *take(message: Uint8Array): Generator<Uint8Array> {
    if (this.#partial !== null) {
      yield* this.#resume(this.#partial, message)
      return
    }
    // Fast path: almost every message is a complete request.
    for (let at = 0; ; ) {
      const read = this.#read(message, at)
      if (read === 'incomplete') yield* this.#begin(message.subarray(at))
      if (read === 'incomplete' || read === null) return
      at = read.next
      yield read.message
    }
  }

  /** Discards the incomplete request. */
  clear(): void {
    this.#partial = null
  }

  #read(message: Uint8Array, at: number): ReturnType<typeof readJSON> | 'incomplete' {
    try {
      return readJSON(this.#name, message, at)
    } catch (e) {
      if (e instanceof EtcdError && e.reason === 'unexpectedEOF') return 'incomplete'
      throw e
    }
  }

  *#begin(rest: Uint8Array): Generator<Uint8Array> {
    // The inserted newline may itself make the request invalid.
    checkPartial(() => readJSON(this.#name, concat([rest, NEWLINE])))
    yield* this.#resume(new JsonSplitter(this.#maxBytes, this.#tooLarge), rest)
  }

  *#resume(splitter: JsonSplitter, message: Uint8Array): Generator<Uint8Array> {
    this.#partial = splitter
    for (const chunk of [message, NEWLINE]) {
      for (const json of splitter.split(chunk)) {
        const read = readJSON(this.#name, json)
        if (read !== null) yield read.message
      }
    }
    if (splitter.waiting === 0) this.#partial = null
  }
}

/** Runs `read` and rethrows any error other than an unexpected end of input. */
function checkPartial(read: () => unknown): void {
  try {
    read()
  } catch (e) {
    if (!(e instanceof EtcdError) || e.reason !== 'unexpectedEOF') throw e
  }
}
