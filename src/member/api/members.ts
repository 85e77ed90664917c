/** Handles the calls that change the cluster's membership. */

import { parseAddress, parsePeerURLs } from '../../cluster/address.ts'
import type { MemberChange } from '../../cluster/change.ts'
import { clusterJurisdiction, type MemberInfo } from '../../cluster/membership.ts'
import { objectName } from '../../cluster/names.ts'
import { jurisdictionError } from '../../cluster/regions.ts'
import { Errors, type EtcdError } from '../../errors.ts'
import {
  decodeMemberAdd,
  decodeMemberChange,
  encodeMemberChangeResponse,
} from '../../etcd/cluster.ts'
import type { EtcdMember, Header } from '../../etcd/convert.ts'
import { MEMBER_CHANGE_BYTES } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import type { MemberId, RequestId } from '../../types.ts'
import type { PendingChange } from '../membership/conf-changes.ts'
import type { Replica } from '../replica/replica.ts'
import { deriveMemberId } from '../storage/conf-entry.ts'
import { requireRequestId } from '../turn/ids.ts'
import { errorResponse, type Reply } from '../turn/reply.ts'

const Method = quorate.member.Method

/**
 * Converts a member to etcd's representation, in which a joining member has no name or client URLs.
 */
export function toEtcdMember(m: MemberInfo): EtcdMember {
  return {
    id: m.id,
    name: m.joining ? '' : (m.label ?? m.name),
    peerUrls: m.peerURLs,
    clientUrls: m.joining ? [] : m.clientURLs,
    isLearner: m.learner,
  }
}

/**
 * Proposes a membership change. `reply` is called once it is applied on this member or times out.
 */
export function changeMembers(
  replica: Replica,
  call: quorate.member.ICall,
  body: Uint8Array,
  { since, deadline }: Pick<PendingChange, 'since' | 'deadline'>,
  header: Header,
  reply: Reply,
): void {
  if (replica.isLearner) throw Errors.learnerNotSupported()
  if (body.length > MEMBER_CHANGE_BYTES) throw Errors.requestTooLarge()
  if (!replica.store.canDeduplicate(since)) {
    reply({ ...errorResponse(Errors.writeTooOld()), unknown: true })
    return
  }
  const id = requireRequestId(call)
  const change = parseMemberChange(replica, call.method ?? Method.METHOD_UNSPECIFIED, body, id)
  const respond = (): void => {
    const members = replica.membership.members.map(toEtcdMember)
    const added =
      change.kind === 'add' ? { ...toEtcdMember(change.member), name: '', clientUrls: [] } : null
    reply({
      body: encodeMemberChangeResponse({ ...header, raftTerm: replica.term }, members, added),
    })
  }
  const done = (error: EtcdError | null, unknown: boolean): void => {
    if (error === null) respond()
    else reply(unknown ? { ...errorResponse(error), unknown } : errorResponse(error))
  }
  replica.changes.add({ id, change, since, deadline, done }, call.retry ?? false)
}

function parseMemberChange(
  replica: Replica,
  method: quorate.member.Method,
  body: Uint8Array,
  request: RequestId,
): MemberChange {
  if (method === Method.MEMBER_ADD) {
    const { peerURLs: urls, learner } = decodeMemberAdd(body)
    const id = deriveMemberId(request)
    // A self-hosted member is added by its URLs alone, and publishes its name after it joins.
    const { name, region, peerURLs } = replica.selfHosted.enabled
      ? { name: hex(id), region: '', peerURLs: parsePeerURLs(urls) }
      : parseAddress(urls)
    const jurisdiction = clusterJurisdiction(replica.membership)
    const outside = jurisdictionError(jurisdiction, [region])
    if (outside !== null) throw outside
    const object = objectName(replica.key, jurisdiction, `${name}.${hex(id)}`)
    const member = {
      id,
      name,
      object,
      region,
      peerURLs,
      clientURLs: [],
      learner,
      joining: true,
      incarnation: 0n,
    }
    return { kind: 'add', id, member }
  }
  const { id, peerURLs } = decodeMemberChange(body)
  switch (method) {
    case Method.MEMBER_PROMOTE:
      return { kind: 'promote', id }
    case Method.MEMBER_UPDATE:
      return { kind: 'update', id, peerURLs }
    default:
      return { kind: 'remove', id }
  }
}

function hex(id: MemberId): string {
  return id.toString(16).padStart(16, '0')
}
