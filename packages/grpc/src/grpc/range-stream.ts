/**
 * Handles `KV/RangeStream`, added in etcd 3.7. It works like Range, but sends the response in
 * chunks as it is read. Every chunk contains keys. Only the last chunk has the header, `more` and
 * `count`.
 */
import { Reader, Writer } from 'protobufjs/minimal.js'
import { etcd } from '../generated/etcd.js'
import { RPCS } from '../generated/rpcs.ts'
import { Code, StatusError } from '../status.ts'
import { Attempts } from '../upstream/attempts.ts'
import type { Cluster } from '../upstream/cluster.ts'
import { SessionLost } from '../upstream/session.ts'
import type { GrpcCall } from './call.ts'
import { decodeRequest, totalBytes, withPrefix } from './messages.ts'

const { SortOrder, SortTarget } = etcd.RangeRequest
/** The tags of RangeResponse.kvs and RangeStreamResponse.range_response. */
const [KVS, RANGE_RESPONSE] = [(2 << 3) | 2, (1 << 3) | 2]

export async function rangeStream(call: GrpcCall, { sessions }: Cluster): Promise<void> {
  const request = await call.receiveOnly()
  checkSupported(decodeRequest(etcd.RangeRequest, request))
  const { requireLeader, timeoutMs } = call
  const start = {
    method: RPCS.Range.id,
    request,
    requireLeader,
    timeoutMs: Math.ceil(timeoutMs ?? 0),
  }
  let hasSent = false
  for (const attempts = new Attempts(timeoutMs); ; ) {
    const upstream = await sessions.start(start, call, attempts)
    const chunks = new RangeChunks()
    try {
      while (!upstream.isDone) {
        const chunk = chunks.add(await upstream.receiveChunk())
        if (chunk === null) continue
        hasSent = true
        await call.sendFrames(Buffer.concat(withPrefix(chunk)))
      }
      return call.respond(Buffer.concat(chunks.last()))
    } catch (error) {
      if (!(error instanceof SessionLost) || hasSent) throw error
      await attempts.onSessionLost(error, call.signal, sessions.retryBudget)
    }
  }
}

/** Throws etcd's error for a request that is valid for Range but not for RangeStream. */
function checkSupported(request: etcd.RangeRequest): void {
  const { key, sortOrder, sortTarget } = request
  // Let Range reject an invalid request, because its error takes precedence.
  if (key.length === 0 || sortOrder > SortOrder.DESCEND || sortTarget > SortTarget.VALUE) return
  const isByKey = sortTarget === SortTarget.KEY && sortOrder === SortOrder.ASCEND
  if (sortOrder !== SortOrder.NONE && !isByKey) throw unsupported('custom sort orders')
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request
  const filters = [minModRevision, maxModRevision, minCreateRevision, maxCreateRevision]
  if (filters.some((revision) => Number(revision) !== 0)) throw unsupported('revision filters')
}

function unsupported(what: string): StatusError {
  return new StatusError({ code: Code.Unimplemented, text: `RangeStream does not support ${what}` })
}

/**
 * Splits a RangeResponse into RangeStreamResponses at field boundaries. Generated code cannot do
 * this, because it decodes only complete messages.
 */
class RangeChunks {
  /** The start of an incomplete field. Its parts are joined only once, when it is complete. */
  #rest: Uint8Array[] = []
  /** The number of bytes that the incomplete key still needs, if its length is known. */
  #missingBytes = 0
  /** All fields except keys. */
  readonly #others: Uint8Array[] = []
  /**
   * The most recently received keys. They are held back until more keys arrive, because the last
   * chunk must contain keys too.
   */
  #keys: Uint8Array[] = []

  /**
   * Consumes the next bytes of the response. If they complete any keys, returns a chunk with the
   * keys that were previously held back. Returns null if there is nothing to send yet.
   */
  add(bytes: Uint8Array): Uint8Array[] | null {
    this.#rest.push(bytes)
    this.#missingBytes -= bytes.length
    if (this.#missingBytes > 0) return null
    const keys = this.#split(this.#rest.length === 1 ? bytes : Buffer.concat(this.#rest))
    if (keys.length === 0) return null
    const earlier = this.#keys
    this.#keys = keys
    return earlier.length === 0 ? null : chunkOf(earlier)
  }

  last(): Uint8Array[] {
    return chunkOf([...this.#others, ...this.#keys, ...this.#rest])
  }

  /**
   * Returns the complete keys in `bytes`. Other fields and any incomplete field are saved for
   * later.
   */
  #split(bytes: Uint8Array): Uint8Array[] {
    const reader = Reader.create(bytes)
    const keys: Uint8Array[] = []
    let end = 0
    try {
      while (reader.pos < reader.len) {
        const tag = reader.uint32()
        if (tag === KVS) {
          const length = reader.uint32()
          this.#missingBytes = reader.pos + length - reader.len
          if (this.#missingBytes > 0) break
          reader.skip(length)
        } else reader.skipType(tag & 7)
        const field = bytes.subarray(end, reader.pos)
        if (tag === KVS) keys.push(field)
        else this.#others.push(field)
        end = reader.pos
      }
    } catch (error) {
      // A RangeError means that the last field is incomplete.
      if (!(error instanceof RangeError)) throw error
    }
    this.#rest = end < bytes.length ? [bytes.subarray(end)] : []
    return keys
  }
}

/** Returns the parts of a RangeStreamResponse. */
function chunkOf(fields: readonly Uint8Array[]): Uint8Array[] {
  return [Writer.create().uint32(RANGE_RESPONSE).uint32(totalBytes(fields)).finish(), ...fields]
}
