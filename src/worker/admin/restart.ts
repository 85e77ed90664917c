/**
 * `POST /members/<name>/restart`: discards one member's memory and connections, as an eviction or a
 * deploy does. `quorate verify` uses it to test a failover.
 */

import { EMPTY } from '../../base/bytes.ts'
import { Code, invalidArgument } from '../../errors/index.ts'
import { PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { Method } from '../context/contract.ts'
import { readBody } from '../http/body.ts'
import type { RequestContext } from '../http/request-context.ts'
import { jsonResponse, pageNotFound } from '../http/response.ts'
import type { GateEnv } from '../identity/access-mode.ts'
import type { IdentityEnv } from '../identity/identity.ts'
import { type AuthMethod, auditOperation, describeChange } from '../logging/audit.ts'
import { bodyOrThrow, callMember } from '../service/members.ts'
import { authorizeAdmin } from './authorize.ts'

/** Responds once the member's next incarnation has started. */
export async function restart<E extends GateEnv & IdentityEnv>(
  context: RequestContext<E>,
): Promise<Response> {
  const { cluster, member } = context.target
  if (member === null) return pageNotFound()
  const admin = await authorizeAdmin('POST /restart', context)
  if (admin instanceof Response) return admin
  const text = new TextDecoder().decode(await readBody(context)).trim()
  if (text !== '' && text !== '{}') throw invalidArgument('the body must be empty or {}')
  await restartMember(context, admin.proof)
  return jsonResponse({ cluster, member })
}

/** Restarts the member that the context targets. Throws an EtcdError if that fails. */
export async function restartMember<E>(
  context: RequestContext<E>,
  proof: AuthMethod,
): Promise<void> {
  const details = { ...describeChange(Method.RESTART, EMPTY), name: context.target.member ?? '' }
  await auditOperation(context, details, proof, async (auditFields) => {
    const client = context.ports.client(context.target, context)
    const call = { method: Method.RESTART, timeoutMs: PROPOSAL_TIMEOUT_MS, minRevision: 0 }
    const incarnation = bodyOrThrow(await callMember(client, { ...call, body: EMPTY }, false))
    // The first attempt ends the incarnation and gets no response. The retry reaches the next one.
    const response = await callMember(client, { ...call, ...auditFields, body: incarnation }, false)
    bodyOrThrow(response.code === Code.Unavailable ? { ...response, unknown: true } : response)
  })
}
