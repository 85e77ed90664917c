/** The RPCs that wait for every member of a cluster. See docs/internals/settle.md. */

import { Code, Errors, EtcdError } from '../../errors.ts'
import { decode, encode, type Messages } from '../../etcd/codec.ts'
import { RPCS } from '../../etcd/generated/rpcs.ts'
import { decodeSetCacheLifetime, settleWaitMs } from '../../etcd/settle.ts'
import { MAX_CALL_TIMEOUT_MS, MAX_MEMBERS } from '../../limits.ts'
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

/** Waits until every member serves a revision. The caller then has to wait for the caches. */
export async function settle(
  message: Uint8Array,
  { context }: RunningCall,
): Promise<UnaryResponse> {
  const request = decode('SettleRequest', message)
  const revision = Number(request.revision)
  if (revision < 1 || !Number.isSafeInteger(revision))
    throw new EtcdError(
      Code.InvalidArgument,
      `quorate: cannot settle revision ${request.revision}: pass the revision of a write`,
    )
  const goal = { revision, cluster: fromU64(request.clusterId) }
  const result = await awaitMembers(goal, `revision ${revision}`, context, request.timeoutMs)
  const { header, members, waitMs, problem } = result
  if (problem === null)
    return { message: encode('SettleResponse', { header, members, complete: true, waitMs }) }
  const error = Errors.notSettled(problem)
  if (!request.allowPartial) throw error
  return { message: encode('SettleResponse', { header, members, problem: error.message }) }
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
  const { problem } = await awaitMembers(goal, 'the new lifetime', context)
  if (problem !== null)
    throw Errors.notSettled(
      `${problem}. The change is committed, but settled writes keep their longer wait until you repeat this call`,
    )
  await pause(waitMs, signal)
  // The caller's token may have expired by now, so the edge makes this call itself.
  const body = SettleGoal.encode(goal).finish()
  const call = buildCall(Method.SHORTEN_SETTLE_WAIT, body, true, DEFAULT_OPTIONS)
  return { message: bodyOrThrow(await callMember(client, call, false)) }
}

/** Ignores the member that the request was addressed to, since the call concerns all of them. */
function anyMember(context: CallContext): MemberClient {
  return context.ports.client({ ...context.target, member: null }, context)
}

/** Polls the members. `problem` is null if all have reached the goal, which `subject` names. */
async function awaitMembers(goal: Goal, subject: string, context: CallContext, requestedMs = 0) {
  const { options } = context
  const timeoutMs = Math.min(
    requestedMs || options.timeoutMs,
    options.timeoutMs,
    MAX_CALL_TIMEOUT_MS,
  )
  const body = SettleGoal.encode({ ...goal, timeoutMs }).finish()
  const call = { ...buildCall(Method.SETTLE, body, false, options), minRevision: 0 }
  // The poll ends by itself at the timeout, and then names the missing members.
  const status = SettleStatus.decode(bodyOrThrow(await callMember(anyMember(context), call, false)))
  const [expected, cluster] = [toU64(goal.cluster), toU64(status.cluster)]
  if (expected !== 0n && expected !== cluster) throw Errors.clusterChanged()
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
    revision: toNumber(status.revision),
    raftTerm: toNumber(status.term),
  }
  const problem = status.reached
    ? describeMissing(subject, members)
    : `${subject} has not reached any member. The latest known revision is ${header.revision}`
  return { header, members, waitMs: status.waitMs, problem }
}

/** Names the members that have not confirmed, or returns null if there are none. */
function describeMissing(subject: string, members: readonly SettleMember[]): string | null {
  const missing = members.filter(({ reached }) => !reached)
  if (missing.length === 0) return null
  const names = missing.slice(0, MAX_MEMBERS).map(({ name }) => name)
  if (missing.length > MAX_MEMBERS) names.push(`and ${missing.length - MAX_MEMBERS} more`)
  const problem = `${subject} has not reached ${names.join(', ')}`
  const removed = missing.find((member) => member.removed)
  if (removed === undefined) return problem
  const command = `quorate member forget ${removed.ID.toString(16)}`
  return `${problem}. ${removed.name} was removed but has not confirmed it. If it is permanently gone, run "${command}"`
}
