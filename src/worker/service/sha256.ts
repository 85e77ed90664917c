/**
 * Incremental SHA-256. It uses the platform's DigestStream, because Web Crypto's `digest` needs all
 * of the input at once.
 */

export class Sha256 {
  readonly #stream = new crypto.DigestStream('SHA-256')
  readonly #writer = this.#stream.getWriter()

  async update(chunk: Uint8Array): Promise<void> {
    await this.#writer.write(chunk)
  }

  /** Returns the hash. Call it once, after the last update. */
  async digest(): Promise<Uint8Array> {
    await this.#writer.close()
    return new Uint8Array(await this.#stream.digest)
  }
}
