/** The RPCs that wait for every member of a cluster. See docs/internals/settle.md. */

import { Errors, invalidArgument } from '../../errors/index.ts'
import { decode, encode, type Messages } from '../../etcd/codec.ts'
import { RPCS } from '../../etcd/generated/rpcs.ts'
import { decodeSetCacheLifetime, missingMemberWaitMs, settleWaitMs } from '../../etcd/settle.ts'
import { MAX_CALL_TIMEOUT_MS } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import { fromU64, toNumber, toU64 } from '../../proto/int64.ts'
import { type CallContext, DEFAULT_OPTIONS } from '../context/context.ts'
import { type MemberClient, Method } from '../context/contract.ts'
import type { PasswordEnv } from '../identity/password.ts'
import { pause } from '../transport/pause.ts'
import { auditAndCall, validate } from './forward.ts'
import { bodyOrThrow, buildCall, callMember } from './members.ts'
import type { UnaryResponse } from './responses.ts'
import type { RunningCall } from './running-call.ts'

const { SettleGoal, SettleStatus } = quorate.member
type Goal = quorate.member.ISettleGoal
type SettleMember = Messages['SettleMember']

/** Waits for the members to serve a revision, and returns how much longer the caller must wait. */
export async function settle(
  message: Uint8Array,
  { context }: RunningCall,
): Promise<UnaryResponse> {
  const request = decode('SettleRequest', message)
  const revision = Number(request.revision)
  if (revision < 1 || !Number.isSafeInteger(revision))
    throw invalidArgument(
      `cannot settle revision ${request.revision}: pass the revision of a write`,
    )
  const goal = { revision, cluster: fromU64(request.clusterId) }
  const response = await awaitMembers(goal, `revision ${revision}`, context, request.timeoutMs)
  return { message: encode('SettleResponse', response) }
}

/**
 * Sets the lifetime that readers get. If it is lower than before, writers keep waiting out the old
 * lifetime until every copy that has it has expired. If the call ends before that, they just keep
 * waiting longer than necessary.
 */
export async function setCacheLifetime(
  request: Uint8Array,
  { context, signal }: RunningCall<PasswordEnv>,
): Promise<UnaryResponse> {
  const rpc = RPCS.SetCacheLifetime
  validate(rpc, request)
  decodeSetCacheLifetime(request)
  const client = anyMember(context)
  const message = bodyOrThrow(
    await auditAndCall(rpc, Method.SET_CACHE_LIFETIME, request, client, context),
  )
  const { header, lifetimeMs, waitMs, version } = decode('CacheLifetimeResponse', message)
  if (waitMs === settleWaitMs(lifetimeMs)) return { message }
  const goal = { cluster: fromU64(header?.clusterId ?? 0n), lifetimeVersion: Number(version) }
  const members = await awaitMembers(goal, 'the new lifetime', context)
  await pause(members.waitMs, signal)
  // The caller's token may have expired by now, so the edge makes this call itself.
  const body = SettleGoal.encode(goal).finish()
  const call = buildCall(Method.SHORTEN_SETTLE_WAIT, body, true, DEFAULT_OPTIONS)
  return { message: bodyOrThrow(await callMember(client, call, false)) }
}

/** Ignores the member that the request was addressed to, since the call concerns all of them. */
function anyMember(context: CallContext): MemberClient {
  return context.ports.client({ ...context.target, member: null }, context)
}

/** Polls the members. Throws if none has reached the goal, which `subject` names. */
async function awaitMembers(goal: Goal, subject: string, context: CallContext, requestedMs = 0) {
  const { options } = context
  const timeoutMs = Math.min(
    requestedMs || options.timeoutMs,
    options.timeoutMs,
    MAX_CALL_TIMEOUT_MS,
  )
  const body = SettleGoal.encode({ ...goal, timeoutMs }).finish()
  const call = { ...buildCall(Method.SETTLE, body, false, options), minRevision: 0 }
  // The poll ends by itself at the timeout, even if members are missing.
  const status = SettleStatus.decode(bodyOrThrow(await callMember(anyMember(context), call, false)))
  const [expected, cluster] = [toU64(goal.cluster), toU64(status.cluster)]
  if (expected !== 0n && expected !== cluster) throw Errors.clusterChanged()
  const revision = toNumber(status.revision)
  if (!status.reached)
    throw Errors.notSettled(
      `${subject} has not reached any member. The latest known revision is ${revision}`,
    )
  const confirmed = new Set(status.confirmed.map((id) => toU64(id)))
  const describe = (member: quorate.member.IMember, removed: boolean): SettleMember => {
    const ID = toU64(member.id)
    const [name, region] = [member.name ?? '', member.region ?? '']
    return { ID, name, region, reached: confirmed.has(ID), removed }
  }
  const members = [
    ...status.members.map((member) => describe(member, false)),
    ...status.departing.map((member) => describe(member, true)),
  ].sort((a, b) => (a.name < b.name ? -1 : 1))
  const header = {
    clusterId: cluster,
    memberId: toU64(status.member),
    revision,
    raftTerm: toNumber(status.term),
  }
  const complete = members.every(({ reached }) => reached)
  const waitMs = status.waitMs + (complete ? 0 : missingMemberWaitMs())
  return { header, members, complete, waitMs }
}
