/** Codecs for the membership changes of etcd's Cluster service. */

import { BYTES, ReverseWriter, VARINT, WireReader } from '../proto/wire.ts'
import { type MemberId, memberId } from '../types.ts'
import { type EtcdMember, type Header, writeHeader, writeMember } from './responses.ts'

/** The combined fields of the requests that add, update, remove or promote a member. */
export interface MemberCall {
  readonly id: MemberId
  readonly peerURLs: readonly string[]
  readonly learner: boolean
}

/** Decodes a MemberAddRequest. */
export function decodeMemberAdd(message: Uint8Array): MemberCall {
  const peerURLs: string[] = []
  let learner = false
  const r = new WireReader(message)
  while (!r.done) {
    const tag = r.tag()
    if (tag === ((1 << 3) | BYTES)) peerURLs.push(r.string())
    else if (tag === ((2 << 3) | VARINT)) learner = r.bool()
    else r.skip(tag & 7)
  }
  return { id: memberId(0n), peerURLs, learner }
}

/** Decodes a MemberUpdateRequest, or a remove or promote request, which has only the ID. */
export function decodeMemberChange(message: Uint8Array): MemberCall {
  const peerURLs: string[] = []
  let id = 0n
  const r = new WireReader(message)
  while (!r.done) {
    const tag = r.tag()
    if (tag === ((1 << 3) | VARINT)) id = r.uint64()
    else if (tag === ((2 << 3) | BYTES)) peerURLs.push(r.string())
    else r.skip(tag & 7)
  }
  return { id: memberId(id), peerURLs, learner: false }
}

/** Encodes the response to a membership change. `added` is set only for MemberAdd. */
export function encodeMemberChangeResponse(
  h: Header,
  members: readonly EtcdMember[],
  added: EtcdMember | null,
): Uint8Array {
  const w = new ReverseWriter(512)
  for (let i = members.length - 1; i >= 0; i--)
    writeMember(w, added === null ? 2 : 3, members[i] as EtcdMember)
  if (added !== null) writeMember(w, 2, added)
  writeHeader(w, h)
  return w.finish()
}
