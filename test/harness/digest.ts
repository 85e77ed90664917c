/** A polyfill for `crypto.DigestStream`, which Workers has and Node lacks. SHA-256 only. */
import { createHash } from 'node:crypto'

class DigestStream extends WritableStream<Uint8Array> {
  readonly digest: Promise<ArrayBuffer>

  constructor() {
    const hash = createHash('sha256')
    const { promise, resolve } = Promise.withResolvers<ArrayBuffer>()
    super({
      write: (chunk) => {
        hash.update(chunk)
      },
      close: () => resolve(new Uint8Array(hash.digest()).buffer),
    })
    this.digest = promise
  }
}

Object.assign((globalThis as unknown as { readonly crypto: object }).crypto, { DigestStream })
