/**
 * `POST /members/<name>/recover`: forms a new cluster from one member's data after a majority has
 * been permanently lost. The path names a member because the caller must choose which member's data
 * to use. If the deployment requires authentication, the caller needs the root password. Otherwise
 * the caller must be root if auth is enabled.
 */

import { Errors, type EtcdError, invalidArgument } from '../../errors/index.ts'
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
    // The target member may not be in this isolate's cache yet, for example if it is new. Normally
    // the cluster must admit the caller before such a lookup. Skip that check for the admin, who is
    // not a cluster user.
    const caller = proof === 'root password' ? { ...context, authRequired: false } : context
    const client = context.ports.client(context.target, caller)
    const rejection = force ? null : await checkMajorityLost(name, context)
    if (rejection === null) return callMember(client, { ...call, ...auditFields }, false)
    if (proof === 'root password') return rejection.fields
    // Only reveal how many members are alive if the caller is allowed to recover. Use EVENTS to
    // check for root, because it runs on a single member, whereas AUTH_ADMIT needs a quorum.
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
    unconfirmed_entries: String(unconfirmedEntries),
    lost_members: lost,
    warning: DATA_LOSS_WARNING,
  })
}

/**
 * Returns an error if the edge can reach a majority of voters, or null otherwise.
 *
 * A member cannot tell whether its peers are lost or just partitioned from it. Recovering a
 * partitioned member would make the healthy peers erase their data, so the edge probes them too.
 * Throws an EtcdError if the member does not return its list of voters, because it could wake a
 * moment later and recover without this check.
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
    others.map((name) =>
      membersAsSeenBy(name).then(
        (names) => names.includes(name),
        // An overloaded member still has its data.
        (error: EtcdError) => error.reason === 'overloaded',
      ),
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
  throw invalidArgument('the body must be empty or {"force":true}')
}
