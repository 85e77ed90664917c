/** Handles the calls that change the cluster's membership. */

import { parseAddress, parsePeerURLs } from '../../cluster/address.ts'
import type { MemberChange } from '../../cluster/change.ts'
import { clusterJurisdiction, type MemberInfo, type Membership } from '../../cluster/membership.ts'
import { addedObjectName, hexId } from '../../cluster/names.ts'
import { jurisdictionError } from '../../cluster/regions.ts'
import { firstReplicaId, replicaName } from '../../cluster/replicas.ts'
import { Errors, type EtcdError } from '../../errors/index.ts'
import { decode, encode, type Messages } from '../../etcd/codec.ts'
import type { Header } from '../../etcd/convert.ts'
import type { MethodOf } from '../../etcd/methods.ts'
import { MEMBER_CHANGE_BYTES } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import { type MemberId, memberId, type RequestId } from '../../types.ts'
import type { Engine } from '../engine/engine.ts'
import type { PendingChange } from '../membership/conf-changes.ts'
import { deriveMemberId } from '../storage/conf-entry.ts'
import { requireRequestId } from '../turn/ids.ts'
import { errorResponse, type Reply } from '../turn/reply.ts'

const Method = quorate.member.Method

/**
 * Converts a member to etcd's representation, in which a joining member has no name or client URLs.
 */
export function toEtcdMember(m: MemberInfo): Messages['Member'] {
  return {
    ID: m.id,
    name: m.joining ? '' : (m.label ?? m.name),
    peerURLs: m.peerURLs,
    clientURLs: m.joining ? [] : m.clientURLs,
    isLearner: m.learner,
  }
}

/**
 * Proposes a membership change. `reply` is called once it is applied on this member or times out.
 */
export function changeMembers(
  engine: Engine,
  call: quorate.member.ICall,
  method: MethodOf<'members'>,
  body: Uint8Array,
  { since, deadline }: Pick<PendingChange, 'since' | 'deadline'>,
  header: Header,
  reply: Reply,
): void {
  if (engine.isLearner) throw Errors.learnerNotSupported()
  if (body.length > MEMBER_CHANGE_BYTES) throw Errors.requestTooLarge()
  if (!engine.store.canDeduplicate(since)) {
    reply({ ...errorResponse(Errors.writeTooOld()), unknown: true })
    return
  }
  const id = requireRequestId(call)
  const change = parseMemberChange(engine, method, body, id)
  const respond = (): void => {
    const members = engine.membership.members.map(toEtcdMember)
    const response = { header: { ...header, raftTerm: engine.term }, members }
    if (change.kind === 'add') {
      const member = addedMember(engine.membership, change.member, id)
      reply({ body: encode('MemberAddResponse', { ...response, member }) })
    } else reply({ body: encode('MemberUpdateResponse', response) })
  }
  const done = (error: EtcdError | null, unknown: boolean): void => {
    if (error === null) respond()
    else reply(unknown ? { ...errorResponse(error), unknown } : errorResponse(error))
  }
  engine.changes.add({ id, change, since, deadline, done }, call.retry ?? false)
}

/**
 * Returns the member that an applied request added. A replica's ID depends on the membership at the
 * time of the proposal, so the attempt that was applied may have chosen another ID than `proposed`.
 */
function addedMember(
  { members, removed }: Membership,
  proposed: MemberInfo,
  request: RequestId,
): Messages['Member'] {
  const derived = deriveMemberId(request)
  const isDerived =
    !proposed.replica || removed.includes(derived) || members.some(({ id }) => id === derived)
  const id = isDerived ? derived : memberId(firstReplicaId(proposed.region))
  return { ...toEtcdMember(proposed), ID: id, name: '', clientURLs: [] }
}

function parseMemberChange(
  engine: Engine,
  method: MethodOf<'members'>,
  body: Uint8Array,
  request: RequestId,
): MemberChange {
  if (method === Method.MEMBER_ADD) return parseAddition(engine, body, request)
  // The three other changes have the same request and response, except for the URLs.
  const { ID, peerURLs } = decode('MemberUpdateRequest', body)
  const id = memberId(ID)
  switch (method) {
    case Method.MEMBER_PROMOTE:
      return { kind: 'promote', id }
    case Method.MEMBER_UPDATE:
      return { kind: 'update', id, peerURLs }
    case Method.MEMBER_REMOVE:
      return { kind: 'remove', id }
  }
}

function parseAddition(
  { membership, selfHosted, key }: Engine,
  body: Uint8Array,
  request: RequestId,
): MemberChange {
  const { peerURLs: urls, isLearner: learner } = decode('MemberAddRequest', body)
  const randomId = deriveMemberId(request)
  // A self-hosted member is added by its URLs alone, and publishes its name after it joins.
  const { name, region, peerURLs } = selfHosted.enabled
    ? { name: hexId(randomId), region: '', peerURLs: parsePeerURLs(urls) }
    : parseAddress(urls)
  const jurisdiction = clusterJurisdiction(membership)
  const outside = jurisdictionError(jurisdiction, [region])
  if (outside !== null) throw outside
  const isReplica = learner && region !== '' && name === replicaName(region)
  const id = (isReplica ? unusedFirstId(membership, region) : null) ?? randomId
  const member: MemberInfo = {
    id,
    name,
    object: addedObjectName(key, jurisdiction, name, id),
    region,
    peerURLs,
    clientURLs: [],
    learner,
    joining: true,
    incarnation: 0n,
    ...(isReplica && { replica: true }),
  }
  return { kind: 'add', id, member, maxLearners: selfHosted.maxLearners }
}

/**
 * Returns the ID from which the edge derives the object name of a region's replica, or null if an
 * earlier replica may have had it. A recovery can lose the record of such a replica. If this member
 * has missed a removal, the change is rejected when it is applied.
 */
function unusedFirstId({ generation, removed }: Membership, region: string): MemberId | null {
  const id = memberId(firstReplicaId(region))
  return generation > 0 || removed.includes(id) ? null : id
}
