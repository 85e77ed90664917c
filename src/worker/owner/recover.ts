/**
 * `POST /members/<name>/recover`: a majority is lost for good, and the cluster begins anew with
 * that member's data. The path is a member's and not the cluster's, because the caller must say
 * whose data to use. Whoever may make a cluster may recover one: the owner of a closed deployment,
 * else root where auth is on.
 */

import { Code, Errors, EtcdError } from '../../errors.ts'
import { quorate } from '../../proto/generated/member.js'
import { Method } from '../context/contract.ts'
import { readBody } from '../http/body.ts'
import { callOptions } from '../http/headers.ts'
import type { RequestContext } from '../http/request-context.ts'
import { readCallOptions } from '../http/request-context.ts'
import { errorResponse, jsonResponse, pageNotFound } from '../http/response.ts'
import type { GateEnv } from '../identity/access-mode.ts'
import { audit, authMethodOf, describeChange } from '../logging/audit.ts'
import type { AuthEnv } from '../service/authenticate.ts'
import { callMember, callOf, errorOf } from '../service/members.ts'
import { ownerOf } from './proof.ts'

/** Milliseconds within which a member that lives says so. */
const RESPONSE_MS = 3000

const LOST =
  'whatever the lost members had acknowledged and this one did not hold is lost, and revisions above this one may be given again; ' +
  'entries it was not sure of are done. The lost members are none any more: they forget their data once they hear of this. ' +
  'Add new ones by /v3/cluster/member/add; restart what keeps state by revision'

export async function recover<E extends GateEnv & AuthEnv>(
  context: RequestContext<E>,
): Promise<Response> {
  const { member: name } = context.target
  if (name === null) return pageNotFound()
  const owner = await ownerOf('POST /recover', context)
  if (owner instanceof Response) return owner
  const { proof } = owner
  const force = readForce(await readBody(context))
  const body = quorate.member.RecoverRequest.encode({ force }).finish()
  // The edge accepts the owner here. The member checks everybody else.
  const who =
    proof === 'root password'
      ? { ...callOptions(new Headers()), authRequired: true }
      : await readCallOptions(context)
  const change = { ...describeChange(Method.RECOVER, body), name }
  const call = callOf(Method.RECOVER, body, false, who)
  const by = proof === 'open' ? authMethodOf(who) : proof
  const response = await audit(context, change, by, async (told) => {
    // The owner may look up a member that this isolate does not know yet, such as an added one.
    // Other callers must first be admitted by the cluster, where the owner is not a user.
    const caller = proof === 'root password' ? { ...context, authRequired: false } : context
    const client = context.ports.client(context.target, caller)
    const rejection = force ? null : await majorityLives(name, context)
    if (rejection === null) return callMember(client, { ...call, ...told }, false)
    if (proof === 'root password') return rejection.fields
    // Only who may recover hears how many live. Root alone may read the member's events, and the
    // member checks that by itself; AUTH_ADMIT would need a quorum.
    const events = callOf(Method.EVENTS, new Uint8Array(0), false, who)
    const checked = await callMember(client, { ...events, audited: true }, false)
    return errorOf(checked) === null ? { ...rejection.fields, user: checked.user ?? '' } : checked
  })
  const error = errorOf(response)
  if (error !== null) return errorResponse(error, response.unknown ?? false)
  const {
    cluster,
    member,
    revision,
    unconfirmedEntries: unsure,
    lost,
  } = quorate.member.Recovered.decode(response.body ?? new Uint8Array(0))
  return jsonResponse({
    cluster_id: String(cluster),
    member_id: String(member),
    revision: String(revision),
    unsure_entries: String(unsure),
    lost_members: lost,
    warning: LOST,
  })
}

/**
 * A member that is only cut off from the others takes them for lost. They would forget their data
 * when they hear of it again, so the edge looks for them as well. Returns the refusal where a
 * majority of voters answers it; else null. Throws an EtcdError where the member does not say who
 * the voters are: it may wake a moment later, and begin anew with nobody looked for.
 */
async function majorityLives<E>(
  member: string,
  context: RequestContext<E>,
): Promise<EtcdError | null> {
  const membersAsSeenBy = async (name: string): Promise<readonly string[]> => {
    const call = callOf(Method.MEMBER_ADDRESSES, new Uint8Array(0), false, {
      ...callOptions(new Headers()),
      timeoutMs: RESPONSE_MS,
    })
    const target = { ...context.target, member: name }
    const response = await callMember(context.ports.client(target, context), call, true)
    const error = errorOf(response)
    if (error !== null) throw error
    const { members } = quorate.member.MemberAddresses.decode(response.body ?? new Uint8Array(0))
    return members.filter((m) => !m.learner).map((m) => m.name ?? '')
  }
  const voters = await membersAsSeenBy(member)
  const others = voters.filter((name) => name !== member)
  // Who was removed answers too, and is not on his own list.
  const lives = await Promise.all(
    others.map(async (name) =>
      (await membersAsSeenBy(name).catch((): string[] => [])).includes(name),
    ),
  )
  // The cluster may have begun anew at an earlier try of this call.
  if (others.length === 0) return null
  const live = lives.filter((one) => one).length + (voters.length - others.length)
  return live * 2 > voters.length ? Errors.majorityAlive(live, voters.length) : null
}

function readForce(body: Uint8Array): boolean {
  const text = new TextDecoder().decode(body).trim()
  if (text === '' || text === '{}') return false
  try {
    const { force, ...rest } = JSON.parse(text) as { readonly force?: unknown }
    if (typeof force === 'boolean' && Object.keys(rest).length === 0) return force
  } catch {
    // Refused below.
  }
  throw new EtcdError(Code.InvalidArgument, 'quorate: the body is empty, or {"force":true}')
}
