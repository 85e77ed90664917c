/**
 * `KV/RangeStream` of etcd 3.7: the answer of `KV/Range`, given in chunks as it is read. Keys come
 * in all of them, the header, `more` and `count` in the last. So a small answer is one message.
 */
import { Reader } from 'protobufjs/minimal.js'
import { Code, type Status } from './status.ts'
import { Fields } from './wire.ts'

/** Tag of RangeResponse.kvs; of RangeStreamResponse.range_response. */
const KVS = (2 << 3) | 2
const RANGE_RESPONSE = (1 << 3) | 2
const NOTHING = new Uint8Array(0)

/** RangeRequest's fields. */
const KEY = 1
const SORT_ORDER = 5
const SORT_TARGET = 6
const FIRST_FILTER = 10
const LAST_FILTER = 13
const ASCEND = 1
/** The highest value of SortOrder and of SortTarget. */
const MAX_ORDER = 2
const MAX_TARGET = 4

/**
 * Why a RangeRequest is not for a stream, in etcd's words; null: it is, or `KV/Range` refuses it
 * too, and that comes first. Throws a StatusError if the request is malformed.
 */
export function refusalOfStream(request: Uint8Array): Status | null {
  const fields = new Fields(request)
  const of = (field: number): number => Number(fields.number(field))
  if (!fields.bytes(KEY)?.length || of(SORT_ORDER) > MAX_ORDER || of(SORT_TARGET) > MAX_TARGET)
    return null
  // By key, ascending, is how they come.
  const isByKey = of(SORT_TARGET) === 0 && of(SORT_ORDER) === ASCEND
  if (of(SORT_ORDER) !== 0 && !isByKey) return unsupported('custom sort orders')
  for (let field = FIRST_FILTER; field <= LAST_FILTER; field++)
    if (of(field) !== 0) return unsupported('revision filters')
  return null
}

function unsupported(what: string): Status {
  return { code: Code.Unimplemented, text: `RangeStream does not support ${what}` }
}

/** Guards what has come of a RangeResponse and can't be given yet. */
export class RangeChunks {
  /** The rest of a field that has not come whole. */
  #rest: Uint8Array = NOTHING
  /** All fields but keys. */
  readonly #others: Uint8Array[] = []
  /** The newest keys: the last chunk has some, too. */
  #keys: Uint8Array[] = []
  hasBegun = false

  /** The next chunk, with the keys that were whole before these bytes; null: there is none yet. */
  add(bytes: Uint8Array): Uint8Array | null {
    const { keys, end, all } = this.#split(bytes)
    this.#rest = all.subarray(end)
    if (keys.length === 0) return null
    const before = this.#keys
    this.#keys = keys
    if (before.length === 0) return null
    this.hasBegun = true
    return chunkOf(before)
  }

  /** The last chunk. */
  last(): Uint8Array {
    return chunkOf([...this.#others, ...this.#keys, this.#rest])
  }

  #split(bytes: Uint8Array) {
    const all = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes])
    const reader = Reader.create(all)
    const keys: Uint8Array[] = []
    let end = 0
    try {
      while (reader.pos < reader.len) {
        const tag = reader.uint32()
        reader.skipType(tag & 7)
        const field = all.subarray(end, reader.pos)
        if (tag === KVS) keys.push(field)
        else this.#others.push(field)
        end = reader.pos
      }
    } catch (error) {
      // The last field goes on in the next piece.
      if (!(error instanceof RangeError)) throw error
    }
    return { keys, end, all }
  }
}

function chunkOf(fields: readonly Uint8Array[]): Uint8Array {
  const length = fields.reduce((sum, field) => sum + field.length, 0)
  const head: number[] = [RANGE_RESPONSE]
  let left = length
  for (; left > 127; left = Math.floor(left / 128)) head.push((left % 128) + 128)
  head.push(left)
  return Buffer.concat([Uint8Array.from(head), ...fields])
}
