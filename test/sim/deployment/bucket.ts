/**
 * A bucket as R2 has it: an object is there once all of it has come, or not at all. It may be slow,
 * refuse, break off, or do what it was asked and say that it has not.
 */
import type { FaultCounts } from '../../harness/faults.ts'
import type { Prng } from '../../harness/prng.ts'
import type { Clockwork } from './clockwork.ts'

/** Keys that one list has, so that lists go on. */
const LISTED = 3

/** Guards what is in it. */
export class SimBucket {
  readonly files = new Map<string, Uint8Array>()
  /** All that was ever whole in it. */
  readonly ever = new Map<string, Uint8Array>()
  /** Chance that a call fails; 0 when all is well. */
  trouble: number
  /** Told before an object goes. */
  onDelete: (key: string) => void = () => {}
  private readonly time: Clockwork
  private readonly prng: Prng
  private readonly faults: FaultCounts
  private readonly meanMs: number

  constructor(time: Clockwork, prng: Prng, faults: FaultCounts) {
    this.time = time
    this.prng = prng
    this.faults = faults
    this.trouble = prng.pick([0, 0.03, 0.1])
    this.meanMs = prng.pick([1, 10, 100])
  }

  private async step(): Promise<void> {
    await this.time.sleep(this.prng.exponential(this.meanMs))
    if (!this.prng.chance(this.trouble)) return
    this.faults.hit('bucket failed')
    throw new Error('we encountered an internal error')
  }

  async put(key: string, stream: ReadableStream<Uint8Array>): Promise<void> {
    const chunks: Uint8Array[] = []
    for await (const chunk of stream) {
      chunks.push(chunk)
      await this.step()
    }
    const bytes = new Uint8Array(Buffer.concat(chunks))
    this.files.set(key, bytes)
    this.ever.set(key, bytes)
    // It is there, whatever its writer hears.
    await this.step()
  }

  async list({ prefix, cursor }: { readonly prefix: string; readonly cursor?: string }) {
    await this.step()
    const keys = [...this.files.keys()]
      .filter((key) => key.startsWith(prefix) && key > (cursor ?? ''))
      .sort()
    const objects = keys.slice(0, LISTED).map((key) => ({ key }))
    return { objects, truncated: keys.length > LISTED, cursor: objects.at(-1)?.key }
  }

  async head(key: string): Promise<{ readonly size: number } | null> {
    await this.step()
    const bytes = this.files.get(key)
    return bytes === undefined ? null : { size: bytes.length }
  }

  async get(
    key: string,
    { range }: { readonly range?: { readonly offset: number; readonly length: number } } = {},
  ): Promise<Response | null> {
    await this.step()
    const bytes = this.files.get(key)
    if (bytes === undefined) return null
    const part = range ? bytes.subarray(range.offset, range.offset + range.length) : bytes
    return new Response(part as Uint8Array<ArrayBuffer>)
  }

  async delete(key: string): Promise<void> {
    await this.step()
    this.onDelete(key)
    this.files.delete(key)
  }
}
