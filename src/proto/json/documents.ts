/**
 * Splits an unbounded stream of chunks, such as a request body or WebSocket messages, into JSON
 * documents.
 */
import type { EtcdError } from '../../errors/index.ts'
import { isSpace } from './syntax.ts'

const BUFFER_SLACK_BYTES = 1024
const QUOTE = 0x22
const BACKSLASH = 0x5c
const OPEN_BRACE = 0x7b
const OPEN_BRACKET = 0x5b
const CLOSE_BRACE = 0x7d
const CLOSE_BRACKET = 0x5d

/** Buffers the incomplete document and tracks how much of it has been scanned. */
export class JsonSplitter {
  #bytes = new Uint8Array(256)
  #end = 0
  #at = 0
  #depth = 0
  #quoted = false
  #escaped = false
  readonly #maxBytes: number
  readonly #tooLarge: (bytes: number) => EtcdError

  /** `maxBytes` is the size limit for an incomplete document. */
  constructor(maxBytes: number, tooLarge: (bytes: number) => EtcdError) {
    this.#maxBytes = maxBytes
    this.#tooLarge = tooLarge
  }

  /** The size of the incomplete document. */
  get waiting(): number {
    return this.#end
  }

  /** The size of the buffer. */
  get capacity(): number {
    return this.#bytes.length
  }

  /**
   * Adds a chunk and returns any documents that are now complete. Bytes that cannot start an object
   * are passed through so that the parser can report the error. Throws an EtcdError if a document
   * is too large.
   */
  push(chunk: Uint8Array): Uint8Array[] {
    return [...this.split(chunk)]
  }

  /** Like `push`, but yields the documents one at a time. The caller must consume all of them. */
  *split(chunk: Uint8Array): Generator<Uint8Array> {
    this.#append(chunk)
    let from = 0
    for (; this.#at < this.#end; this.#at++) {
      const c = this.#bytes[this.#at] as number
      if (this.#depth === 0) {
        if (isSpace(c)) from = this.#at + 1
        else if (c === OPEN_BRACE) {
          from = this.#at
          this.#depth = 1
        } else {
          yield this.#bytes.slice(this.#at, this.#end)
          this.#at = this.#end
          from = this.#end
          break
        }
      } else if (this.#ends(c)) {
        yield this.#bytes.slice(from, this.#at + 1)
        from = this.#at + 1
      }
    }
    if (from > 0) this.#bytes.copyWithin(0, from, this.#end)
    this.#end -= from
    this.#at -= from
    // Shrink the buffer so that one large document does not keep it large forever.
    if (this.#bytes.length > 4 * this.#end + BUFFER_SLACK_BYTES)
      this.#bytes = this.#bytes.slice(0, this.#end)
    if (this.#end > this.#maxBytes) throw this.#tooLarge(this.#end)
  }

  /** Removes and returns the incomplete document. Call this only at the end of the input. */
  takeRest(): Uint8Array {
    const rest = this.#bytes.subarray(0, this.#end)
    this.#end = 0
    return rest
  }

  /** Consumes `c` and reports whether it ends the current document. */
  #ends(c: number): boolean {
    if (this.#quoted) {
      if (this.#escaped) this.#escaped = false
      else if (c === BACKSLASH) this.#escaped = true
      else if (c === QUOTE) this.#quoted = false
    } else if (c === QUOTE) this.#quoted = true
    else if (c === OPEN_BRACE || c === OPEN_BRACKET) this.#depth++
    else if (c === CLOSE_BRACE || c === CLOSE_BRACKET) this.#depth--
    return this.#depth === 0
  }

  #append(chunk: Uint8Array): void {
    const size = this.#end + chunk.length
    if (size > this.#bytes.length) {
      const larger = new Uint8Array(Math.max(size, this.#bytes.length * 2))
      larger.set(this.#bytes.subarray(0, this.#end))
      this.#bytes = larger
    }
    this.#bytes.set(chunk, this.#end)
    this.#end = size
  }
}
