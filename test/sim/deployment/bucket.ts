/**
 * A simulated R2 bucket. Puts are atomic. A call may be slow, fail partway, or take effect and
 * still report an error.
 */
import type { FaultCounts } from '../../harness/faults.ts'
import type { Prng } from '../../harness/prng.ts'
import type { VirtualTime } from './virtual-time.ts'

/** A small page size for listings, to exercise pagination. */
const PAGE_SIZE = 3

export class SimBucket {
  readonly files = new Map<string, Uint8Array>()
  /** Every object that was ever stored, including deleted ones. */
  readonly allFiles = new Map<string, Uint8Array>()
  /** The probability that a call fails. Set to 0 after healing. */
  failureRate: number
  /** Called before an object is deleted. */
  onDelete: (key: string) => void = () => {}
  private readonly time: VirtualTime
  private readonly prng: Prng
  private readonly faults: FaultCounts
  private readonly meanMs: number

  constructor(time: VirtualTime, prng: Prng, faults: FaultCounts) {
    this.time = time
    this.prng = prng
    this.faults = faults
    this.failureRate = prng.pick([0, 0.03, 0.1])
    this.meanMs = prng.pick([1, 10, 100])
  }

  /** The keys of the snapshots, without the lists of clusters that are stored next to them. */
  get backups(): string[] {
    return [...this.files.keys()].filter((key) => key.endsWith('.db'))
  }

  private async step(): Promise<void> {
    await this.time.sleep(this.prng.exponential(this.meanMs))
    if (!this.prng.chance(this.failureRate)) return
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
    this.allFiles.set(key, bytes)
    // The object is stored even if this step fails.
    await this.step()
  }

  async list({ prefix, cursor }: { readonly prefix: string; readonly cursor?: string }) {
    await this.step()
    const keys = [...this.files.keys()]
      .filter((key) => key.startsWith(prefix) && key > (cursor ?? ''))
      .sort()
    const objects = keys.slice(0, PAGE_SIZE).map((key) => ({ key }))
    return { objects, truncated: keys.length > PAGE_SIZE, cursor: objects.at(-1)?.key }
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
