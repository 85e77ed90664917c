/**
 * Derives a request ID from a client's idempotency key (`Quorate-Request-Id`). Knowing a key must
 * not give access to someone else's request, so the same key counts as a different request if the
 * user or the content differs. The ID in the log is a digest of the key, the identity and the
 * request. This way, a client cannot produce the ID of another user's request.
 */
import { quorate } from '../../proto/generated/member.js'
import { REQUEST_ID_BYTES } from '../../types.ts'
import { requireRequestId } from '../turn/ids.ts'
import { contentDigest } from './content-digest.ts'
import { requestContent } from './request-content.ts'

const { Method } = quorate.member

/**
 * Returns the 16-byte ID of a request that has an idempotency key. It is the same for every attempt
 * on every member, however the request was encoded. `user` is empty for an anonymous call and null
 * if auth is disabled. If the edge sets `onBehalfOf`, that identity is used instead. Throws an
 * EtcdError if the key is invalid.
 */
export function scopedRequestId(call: quorate.member.ICall, user: string | null): Uint8Array {
  const method = call.method ?? Method.METHOD_UNSPECIFIED
  const content = requestContent(method, call.body ?? new Uint8Array(0))
  const { onBehalfOf, extraParams } = call
  const identity = onBehalfOf ? [onBehalfOf.cluster ?? '', onBehalfOf.user ?? ''] : user
  const digest = contentDigest([
    requireRequestId(call),
    identity,
    method,
    content,
    extraParams ?? '',
  ])
  return digest.subarray(0, REQUEST_ID_BYTES)
}
