/**
 * `POST /members/<name>/recover`: forms a new cluster from one member's data after a majority has
 * been permanently lost. The path addresses a member because the caller must choose whose data to
 * use. It requires the root password if the deployment requires authentication, and otherwise root
 * if auth is enabled.
 */

import { Code, Errors, EtcdError } from '../../errors.ts'
import { quorate } from '../../proto/generated/member.js'
import { Method } from '../context/contract.ts'
import { readBody } from '../http/body.ts'
import { callOptions } from '../http/headers.ts'
import type { RequestContext } from '../http/request-context.ts'
import { readCallOptions } from '../http/request-context.ts'
import { httpErrorResponse, jsonResponse, pageNotFound } from '../http/response.ts'
import type { GateEnv } from '../identity/access-mode.ts'
import { audit, authMethodOf, describeChange } from '../logging/audit.ts'
import type { AuthEnv } from '../service/authenticate.ts'
import { buildCall, callMember, responseError } from '../service/members.ts'
import { authorizeAdmin } from './authorize.ts'

/** How long a member has to respond before it is considered down, in milliseconds. */
const PROBE_TIMEOUT_MS = 3000

const DATA_LOSS_WARNING =
  'Acknowledged writes that had not reached this member are lost, and higher revisions may be reused. ' +
  'Its unconfirmed entries were applied. The lost members were removed, and will erase their data if they reconnect. ' +
  'Add new members with /v3/cluster/member/add, and restart clients that track revisions.'

export async function recover<E extends GateEnv & AuthEnv>(
  context: RequestContext<E>,
): Promise<Response> {
  const { member: name } = context.target
  if (name === null) return pageNotFound()
  const admin = await authorizeAdmin('POST /recover', context)
  if (admin instanceof Response) return admin
  const { proof } = admin
  const force = readForce(await readBody(context))
  const body = quorate.member.RecoverRequest.encode({ force }).finish()
  // The edge has already verified the root password. The member checks all other callers.
  const options =
    proof === 'root password'
      ? { ...callOptions(new Headers()), authRequired: true }
      : await readCallOptions(context)
  const change = { ...describeChange(Method.RECOVER, body), name }
  const call = buildCall(Method.RECOVER, body, false, options)
  const authMethod = proof === 'open' ? authMethodOf(options) : proof
  const response = await audit(context, change, authMethod, async (auditFields) => {
    // The admin may look up a member that this isolate does not know yet, such as a new one. Other
    // callers must first be admitted by the cluster, in which the admin is not a user.
    const caller = proof === 'root password' ? { ...context, authRequired: false } : context
    const client = context.ports.client(context.target, caller)
    const rejection = force ? null : await checkMajorityLost(name, context)
    if (rejection === null) return callMember(client, { ...call, ...auditFields }, false)
    if (proof === 'root password') return rejection.fields
    // Only a caller that may recover should learn how many members are alive. EVENTS checks for
    // root on the member alone, whereas AUTH_ADMIT would need a quorum.
    const events = buildCall(Method.EVENTS, new Uint8Array(0), false, options)
    const checked = await callMember(client, { ...events, audited: true }, false)
    return responseError(checked) === null
      ? { ...rejection.fields, user: checked.user ?? '' }
      : checked
  })
  const error = responseError(response)
  if (error !== null) return httpErrorResponse(error, response.unknown ?? false)
  const { cluster, member, revision, unconfirmedEntries, lost } = quorate.member.Recovered.decode(
    response.body ?? new Uint8Array(0),
  )
  return jsonResponse({
    cluster_id: String(cluster),
    member_id: String(member),
    revision: String(revision),
    unsure_entries: String(unconfirmedEntries),
    lost_members: lost,
    warning: DATA_LOSS_WARNING,
  })
}

/**
 * Returns an error if a majority of voters is reachable from the edge, or else null.
 *
 * A member that is merely partitioned believes that the others are lost, and recovering it would
 * make them erase their data. So the edge probes them too. Throws an EtcdError if the member does
 * not return the list of voters: it could wake a moment later and recover without this check.
 */
async function checkMajorityLost<E>(
  member: string,
  context: RequestContext<E>,
): Promise<EtcdError | null> {
  const membersAsSeenBy = async (name: string): Promise<readonly string[]> => {
    const call = buildCall(Method.MEMBER_ADDRESSES, new Uint8Array(0), false, {
      ...callOptions(new Headers()),
      timeoutMs: PROBE_TIMEOUT_MS,
    })
    const target = { ...context.target, member: name }
    const response = await callMember(context.ports.client(target, context), call, true)
    const error = responseError(response)
    if (error !== null) throw error
    const { members } = quorate.member.MemberAddresses.decode(response.body ?? new Uint8Array(0))
    return members.filter((m) => !m.learner).map((m) => m.name ?? '')
  }
  const voters = await membersAsSeenBy(member)
  const others = voters.filter((name) => name !== member)
  // A removed member also responds, but is missing from its own list.
  const alive = await Promise.all(
    others.map(async (name) =>
      (await membersAsSeenBy(name).catch((): string[] => [])).includes(name),
    ),
  )
  // An earlier attempt of this call may already have recovered the cluster.
  if (others.length === 0) return null
  const live = alive.filter((isAlive) => isAlive).length + (voters.length - others.length)
  return live * 2 > voters.length ? Errors.majorityAlive(live, voters.length) : null
}

function readForce(body: Uint8Array): boolean {
  const text = new TextDecoder().decode(body).trim()
  if (text === '' || text === '{}') return false
  try {
    const { force, ...rest } = JSON.parse(text) as { readonly force?: unknown }
    if (typeof force === 'boolean' && Object.keys(rest).length === 0) return force
  } catch {
    // Fall through to the error below.
  }
  throw new EtcdError(Code.InvalidArgument, 'quorate: the body must be empty or {"force":true}')
}
