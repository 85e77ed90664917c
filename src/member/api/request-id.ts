/**
 * Makes a request's id from the `Quorate-Request-Id` of its caller. That is a name among the
 * caller's own requests, and no capability: the same name from another caller, or for something
 * else, names another request. So the id in the log is a digest of the name, of who asks and of
 * what is asked. To make the id of another user's request, one would have to be that user and ask
 * for the same.
 */
import { decodeMemberAdd, decodeMemberChange } from '../../etcd/cluster.ts'
import { quorate } from '../../proto/generated/member.js'
import { REQUEST_ID_BYTES } from '../../types.ts'
import { decodeIfWrite } from '../storage/log-entry.ts'
import { idOfWrite } from '../turn/ids.ts'
import { contentDigest } from './content-digest.ts'

const { Method } = quorate.member

/**
 * The id of a request that its caller named: 16 bytes, the same on every try, at every member.
 * `user`: who asks; empty: the call names nobody; null: auth is off. If the edge asks for somebody
 * (`asker`), that is the caller. The content counts as decoded, however it was encoded. Throws the
 * EtcdError of an invalid name.
 */
export function idOfNamed(call: quorate.member.ICall, user: string | null): Uint8Array {
  const method = call.method ?? Method.METHOD_UNSPECIFIED
  const content = contentOf(method, call.body ?? new Uint8Array(0))
  const { onBehalfOf: asker, extraParams: beside } = call
  const who = asker ? [asker.cluster ?? '', asker.user ?? ''] : user
  const digest = contentDigest([idOfWrite(call), who, method, content, beside ?? ''])
  return digest.subarray(0, REQUEST_ID_BYTES)
}

function contentOf(method: quorate.member.Method, body: Uint8Array): unknown {
  switch (method) {
    case Method.MEMBER_ADD:
      return decodeMemberAdd(body)
    case Method.MEMBER_PROMOTE:
    case Method.MEMBER_UPDATE:
    case Method.MEMBER_REMOVE:
      return decodeMemberChange(body)
    default:
      return decodeIfWrite(method, body)
  }
}
