/** Reads a request's body within the size limit, the timeout and the caller's share of memory. */

import { UNVERIFIED_POOL } from '../../base/accounts.ts'
import { EMPTY } from '../../base/bytes.ts'
import { Errors, EtcdError } from '../../errors/index.ts'
import { BODY_TIMEOUT_MS, MAX_JSON_BYTES } from '../../limits.ts'
import type { RequestContext } from './request-context.ts'

/** A body up to this size is not charged to the memory budget. */
const SMALL_BODY_BYTES = 4096

/** etcd's error for an oversized message. It reports the size of the JSON, which was not parsed. */
export function jsonTooLarge(bytes: number): EtcdError {
  return Errors.messageTooLarge(bytes, MAX_JSON_BYTES)
}

/** Reports whether the request declares a body that may be read before its caller is verified. */
export function hasSmallBody({ headers }: RequestContext): boolean {
  return Number(headers.get('content-length') ?? Number.NaN) <= SMALL_BODY_BYTES
}

/** Throws an EtcdError if the caller may not send a body of this size. */
function checkSize(bytes: number, { account }: RequestContext): void {
  if (bytes > MAX_JSON_BYTES) throw jsonTooLarge(bytes)
  // Only a login can be this large and be read before its caller is verified. No valid one is.
  if (bytes > SMALL_BODY_BYTES && account.pool === UNVERIFIED_POOL) throw Errors.authFailed()
}

/** Rejects with DeadlineExceeded if `reading` takes longer than BODY_TIMEOUT_MS. */
export async function withBodyTimeout<T>(reading: Promise<T>): Promise<T> {
  const timeout = Promise.withResolvers<never>()
  const timer = setTimeout(() => timeout.reject(Errors.deadlineExceeded()), BODY_TIMEOUT_MS)
  try {
    return await Promise.race([reading, timeout.promise])
  } finally {
    clearTimeout(timer)
  }
}

/**
 * Returns the whole body, which is charged to the request's account while it arrives. Throws an
 * EtcdError if it is too large, too slow, truncated, or over the account's share.
 */
export async function readBody(http: RequestContext): Promise<Uint8Array> {
  const { request, headers } = http
  const declared = headers.get('content-length')
  const length = declared === null ? Number.NaN : Number(declared)
  checkSize(length, http)
  try {
    if (length <= SMALL_BODY_BYTES) return new Uint8Array(await request.arrayBuffer())
    if (request.body === null) return EMPTY
    return await readLarge(request.body.getReader(), length || MAX_JSON_BYTES, http)
  } catch (e) {
    if (e instanceof EtcdError) throw e
    throw Errors.unexpectedEOF()
  }
}

/**
 * Reads the body into a single buffer that doubles in size, up to `expected` bytes. This way, a
 * caller is not charged for a length that it has only declared. Copying also avoids retaining tiny
 * chunks, which are views into larger buffers.
 */
async function readLarge(
  reader: ReadableStreamDefaultReader<Uint8Array>,
  expected: number,
  http: RequestContext,
): Promise<Uint8Array> {
  const { memory, account, request } = http
  /** Null after eviction or a disconnect. */
  let buffer: Uint8Array | null = EMPTY
  const drop = (): void => {
    buffer = null
    reservation.release()
  }
  const reservation = memory.open(account, drop)
  request.signal?.addEventListener('abort', drop, { once: true })
  const readAll = async (): Promise<Uint8Array> => {
    for (let length = 0; ; ) {
      const { done, value } = await reader.read()
      if (buffer === null) throw Errors.tooManyRequests()
      if (done) return buffer.subarray(0, length)
      const needed = length + value.length
      checkSize(needed, http)
      reservation.touch()
      if (needed > buffer.length) {
        const capacity = Math.max(needed, Math.min(2 * buffer.length, expected))
        if (capacity > SMALL_BODY_BYTES && !reservation.tryResize(capacity))
          throw Errors.tooManyRequests()
        const grown = new Uint8Array(capacity)
        grown.set(buffer)
        buffer = grown
      }
      buffer.set(value, length)
      length = needed
    }
  }
  try {
    return await withBodyTimeout(readAll())
  } catch (e) {
    reader.cancel().catch(() => {})
    throw e
  } finally {
    request.signal?.removeEventListener('abort', drop)
    drop()
  }
}
