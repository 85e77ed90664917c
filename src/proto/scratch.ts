/**
 * A growable buffer that is reused between messages, so that a small message costs one allocation.
 */
const MAX_RETAINED_BYTES = 256 * 1024

export class Scratch {
  buf = new Uint8Array(4096)
  pos = 0

  /** Ensures capacity for `n` more bytes. */
  reserve(n: number): void {
    if (this.pos + n <= this.buf.length) return
    const grown = new Uint8Array(Math.max(this.buf.length * 2, this.pos + n))
    grown.set(this.buf.subarray(0, this.pos))
    this.buf = grown
  }

  /** Returns the written bytes in a buffer that the caller owns, and resets the scratch buffer. */
  take(): Uint8Array<ArrayBuffer> {
    // If the buffer is large and nearly full, return it without copying. `reset` would drop it
    // anyway.
    const isFull = this.buf.length > MAX_RETAINED_BYTES && this.pos > 0.9 * this.buf.length
    const bytes = isFull ? this.buf.subarray(0, this.pos) : this.buf.slice(0, this.pos)
    this.reset()
    return bytes
  }

  reset(): void {
    this.pos = 0
    if (this.buf.length > MAX_RETAINED_BYTES) this.buf = new Uint8Array(4096)
  }

  copy(bytes: Uint8Array): void {
    this.reserve(bytes.length)
    const { buf } = this
    let { pos } = this
    if (bytes.length > 64) {
      buf.set(bytes, pos)
      this.pos = pos + bytes.length
      return
    }
    for (let i = 0; i < bytes.length; i++) buf[pos++] = bytes[i] as number
    this.pos = pos
  }

  /** Writes a varint below 2^53. */
  varint(n: number): void {
    this.reserve(10)
    const { buf } = this
    let { pos } = this
    while (n > 0x7fffffff) {
      buf[pos++] = (n % 128) | 0x80
      n = Math.floor(n / 128)
    }
    while (n > 127) {
      buf[pos++] = (n & 0x7f) | 0x80
      n >>>= 7
    }
    buf[pos++] = n
    this.pos = pos
  }

  /** Writes an unsigned varint of up to 64 bits. */
  varint64(u: bigint): void {
    this.reserve(10)
    for (; u > 127n; u >>= 7n) this.buf[this.pos++] = Number(u & 0x7fn) | 0x80
    this.buf[this.pos++] = Number(u)
  }

  /** Reserves one byte for a length prefix. Pass the result to `close`. */
  open(): number {
    this.reserve(1)
    return this.pos++
  }

  /**
   * Fills in the length prefix that `open` reserved. If the length needs more than one byte, the
   * contents are shifted to make space.
   */
  close(opened: number): void {
    const length = this.pos - opened - 1
    if (length < 128) {
      this.buf[opened] = length
      return
    }
    let size = 1
    for (let m = length; m >= 128; m = Math.floor(m / 128)) size++
    this.reserve(size - 1)
    this.buf.copyWithin(opened + size, opened + 1, this.pos)
    const end = this.pos + size - 1
    this.pos = opened
    this.varint(length)
    this.pos = end
  }
}
