/**
 * Reads WebSocket messages as one stream of requests, as etcd's gateway does. A request may span
 * messages. A newline is inserted between messages, so a request that is split inside a string is
 * invalid.
 */
import { concat } from '../../base/bytes.ts'
import { EtcdError } from '../../errors.ts'
import { Documents } from './documents.ts'
import { type MessageName, readJSON } from './protojson.ts'

const NEWLINE = new Uint8Array([0x0a])

/** Parses requests from WebSocket messages, and buffers any incomplete request. */
export class Joined {
  readonly #name: MessageName
  readonly #most: number
  readonly #tooLarge: (bytes: number) => EtcdError
  #begun: Documents | null = null

  /** `maxBytes` is the size limit for an incomplete request. */
  constructor(name: MessageName, most: number, tooLarge: (bytes: number) => EtcdError) {
    this.#name = name
    this.#most = most
    this.#tooLarge = tooLarge
  }

  /** The size of the incomplete request. */
  get waiting(): number {
    return this.#begun?.waiting ?? 0
  }

  /** The size of the buffer for the incomplete request. */
  get capacity(): number {
    return this.#begun?.capacity ?? 0
  }

  /**
   * Yields the requests that a message completes, encoded as protobuf. Throws an EtcdError on
   * reaching an invalid request.
   */
  *take(message: Uint8Array): Generator<Uint8Array> {
    if (this.#begun !== null) {
      yield* this.#goOn(this.#begun, message)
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
    this.#begun = null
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
    readWhatCanBe(() => readJSON(this.#name, concat([rest, NEWLINE])))
    yield* this.#goOn(new Documents(this.#most, this.#tooLarge), rest)
  }

  *#goOn(begun: Documents, message: Uint8Array): Generator<Uint8Array> {
    this.#begun = begun
    for (const chunk of [message, NEWLINE]) {
      for (const json of begun.split(chunk)) {
        const read = readJSON(this.#name, json)
        if (read !== null) yield read.message
      }
    }
    if (begun.waiting === 0) this.#begun = null
  }
}

/** Runs `read` and rethrows any error other than an unexpected end of input. */
function readWhatCanBe(read: () => unknown): void {
  try {
    read()
  } catch (e) {
    if (!(e instanceof EtcdError) || e.reason !== 'unexpectedEOF') throw e
  }
}
