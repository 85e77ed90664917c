/**
 * Reads the file that a cluster is restored from. It is either an upload, which the initial member
 * stores temporarily in blocks, or an object in a bucket.
 */

import { concat, equalBytes } from '../../base/bytes.ts'
import { isDatabase, type ReadAt } from '../../bbolt/index.ts'
import { Code, Errors, EtcdError, invalidArgument } from '../../errors/index.ts'
import { RESTORE_BLOCK_BYTES, RESTORE_CACHE_BLOCKS } from '../../limits.ts'
import { Sha256 } from '../service/sha256.ts'

const SHA_BYTES = 32
/**
 * The sector size. A database is always a multiple of this size, so etcd uses the remainder to
 * detect a trailing hash.
 */
const SECTOR = 512

/**
 * Returns a reader that fetches fixed-size blocks and keeps them in an LRU cache. Reads must not
 * run concurrently. The cache reuses its buffers, because long-lived buffers are slow to be garbage
 * collected and would fill the isolate's memory.
 */
export function cachedBlockReader(block: (number: number) => Promise<Uint8Array>): ReadAt {
  const blocks = new Map<number, { readonly buffer: Uint8Array; readonly length: number }>()
  const blockAt = async (number: number): Promise<Uint8Array> => {
    let cached = blocks.get(number)
    if (cached === undefined) {
      const bytes = await block(number)
      const { buffer } = evictOldest(blocks) ?? { buffer: new Uint8Array(RESTORE_BLOCK_BYTES) }
      buffer.set(bytes)
      cached = { buffer, length: bytes.length }
    } else blocks.delete(number)
    blocks.set(number, cached)
    return cached.buffer.subarray(0, cached.length)
  }
  return async (offset, length) => {
    const bytes = new Uint8Array(length)
    let filled = 0
    while (filled < length) {
      const at = offset + filled
      const number = Math.floor(at / RESTORE_BLOCK_BYTES)
      const start = at - number * RESTORE_BLOCK_BYTES
      const part = (await blockAt(number)).subarray(start, start + length - filled)
      if (part.length === 0) break
      bytes.set(part, filled)
      filled += part.length
    }
    return bytes.subarray(0, filled)
  }
}

/** Removes and returns the least recently used block, or returns null if the cache is not full. */
function evictOldest<B>(blocks: Map<number, B>): B | null {
  if (blocks.size < RESTORE_CACHE_BLOCKS) return null
  for (const [number, block] of blocks) {
    blocks.delete(number)
    return block
  }
  return null
}

/** A body whose first bytes have been inspected. `all` still includes them. */
export interface PeekedBody {
  /** The requested number of leading bytes, or the whole body if it is shorter. */
  readonly head: Uint8Array
  readonly all: AsyncIterable<Uint8Array>
  /** Discards the rest of the body. */
  cancel(): void
}

/** Reads the first `bytes` bytes of a body. Reads throw an EtcdError if the client disconnects. */
export async function peekBody(
  file: ReadableStream<Uint8Array>,
  bytes: number,
): Promise<PeekedBody> {
  const reader = file.getReader()
  const read = () =>
    reader.read().catch(() => {
      throw Errors.unexpectedEOF()
    })
  const chunks: Uint8Array[] = []
  for (let length = 0; length < bytes; ) {
    const { done, value } = await read()
    if (done) break
    chunks.push(value)
    length += value.length
  }
  async function* all(): AsyncGenerator<Uint8Array> {
    yield* chunks.splice(0)
    for (;;) {
      const { done, value } = await read()
      if (done) return
      yield value
    }
  }
  const cancel = (): void => void reader.cancel().catch(() => {})
  return { head: concat(chunks).slice(0, bytes), all: all(), cancel }
}

/**
 * Throws an EtcdError if a file with these first bytes cannot be a snapshot. `length` is the file's
 * size in bytes, or null if unknown.
 */
export function checkSnapshotHeader(
  head: Uint8Array,
  length: number | null,
  skipHashCheck: boolean,
): void {
  if (!isDatabase(head)) throw notASnapshot('it is not an etcd (bbolt) database')
  if (length !== null) checkSnapshotLength(length, skipHashCheck)
}

/** Reports whether a file of this length ends with a hash. */
export function hasTrailingHash(length: number): boolean {
  return length % SECTOR === SHA_BYTES
}

function checkSnapshotLength(length: number, skipHashCheck: boolean): void {
  if (skipHashCheck || hasTrailingHash(length)) return
  if (length % SECTOR !== 0) throw notASnapshot('it is truncated')
  throw invalidArgument('the snapshot has no hash. Set skip-hash-check=true to restore it anyway')
}

function notASnapshot(problem: string): EtcdError {
  return invalidArgument(`invalid snapshot: ${problem}`)
}

/**
 * Passes a file to `onBlock` in blocks and verifies its trailing hash. Returns the size and hash of
 * the database. Throws an EtcdError if the file is too large, or its hash is missing or wrong.
 */
export async function checkUpload(
  file: AsyncIterable<Uint8Array>,
  options: { readonly maxBytes: number; readonly skipHashCheck: boolean },
  onBlock: (number: number, block: Uint8Array) => Promise<void>,
): Promise<{ readonly size: number; readonly sum: Uint8Array }> {
  const sha = new Sha256()
  let [block, filled, number, total] = [new Uint8Array(RESTORE_BLOCK_BYTES), 0, 0, 0]
  /** The last bytes read so far, which are the hash if the file ends here. */
  let tail: Uint8Array = new Uint8Array(0)
  for await (const chunk of file) {
    total += chunk.length
    if (total > options.maxBytes)
      throw invalidArgument(`the file is larger than ${options.maxBytes} bytes`)
    for (let at = 0; at < chunk.length; ) {
      const part = chunk.subarray(at, at + block.length - filled)
      block.set(part, filled)
      filled += part.length
      at += part.length
      if (filled < block.length) continue
      tail = await hashAllButTail(sha, tail, block)
      await onBlock(number++, block)
      block = new Uint8Array(RESTORE_BLOCK_BYTES)
      filled = 0
    }
  }
  if (filled > 0) {
    const rest = block.subarray(0, filled)
    tail = await hashAllButTail(sha, tail, rest)
    await onBlock(number, rest)
  }
  const hasHash = hasTrailingHash(total)
  if (!hasHash) await sha.update(tail)
  const sum = await sha.digest()
  checkSnapshotLength(total, options.skipHashCheck)
  if (hasHash && !options.skipHashCheck && !equalBytes(sum, tail))
    throw new EtcdError(
      Code.DataLoss,
      'quorate: snapshot hash mismatch: the file is corrupt or truncated',
    )
  return { size: hasHash ? total - SHA_BYTES : total, sum }
}

/**
 * Hashes everything except the last SHA_BYTES bytes. Returns those bytes, which may turn out to be
 * the trailing hash.
 */
async function hashAllButTail(
  sha: Sha256,
  tail: Uint8Array,
  block: Uint8Array,
): Promise<Uint8Array> {
  const all = concat([tail, block])
  const end = Math.max(0, all.length - SHA_BYTES)
  await sha.update(all.subarray(0, end))
  return all.slice(end)
}
