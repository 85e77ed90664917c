/**
 * Ends the admin requests that outlive a rotation of the root password. A request keeps the secret
 * that it started with, so it cannot notice the change itself. See docs/internals/auth.md.
 */
import { Code, EtcdError } from '../../errors/index.ts'
import { ROOT_LOGIN_AGE_MS } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import type { EdgePorts } from '../context/context.ts'
import type { CallResponse, MemberClient } from '../context/contract.ts'
import type { RequestContext } from '../http/request-context.ts'
import { jsonResponse } from '../http/response.ts'
import { hasRootPassword } from '../identity/access-mode.ts'
import { auditOperation } from '../logging/audit.ts'
import { defaultRecord } from '../routing/cluster-locations.ts'
import type { ClustersEnv } from './cluster-provisioning.ts'
import { sendStep } from './old-generation.ts'

const { INSPECT, RETIRE } = quorate.member.ReplaceStep.Kind

type RotationEnv = ClustersEnv & { readonly QUORATE_MACHINE?: string }
type Context = RequestContext<RotationEnv>

/**
 * Sends a step to each copy of the last rotation's time. A copy is a tombstone whose `successor`,
 * which can only grow, holds that time in epoch seconds. No member's name has an underscore.
 */
function sendToCopies(context: Context, step: quorate.member.IReplaceStep) {
  const record = defaultRecord(context.env)
  return record.initialMembers.map(({ name, region }) =>
    sendStep(context, record, { name: `_rotation_${name}`, region }, step),
  )
}

/** Serves `POST /rotation`. It writes every copy, so that reading any one of them is enough. */
export async function recordRotation(context: Context): Promise<Response> {
  const step = { kind: RETIRE, generation: Math.ceil(Date.now() / 1000) }
  await auditOperation(context, { change: 'rotation' }, 'root password', () =>
    Promise.all(sendToCopies(context, step)),
  )
  return jsonResponse({})
}

/** Returns an error unless the request is known to have started after the last rotation. */
async function checkRotation(context: Context): Promise<EtcdError | null> {
  const copy = await Promise.any(sendToCopies(context, { kind: INSPECT })).catch(() => null)
  if (copy === null)
    return new EtcdError(
      Code.Unavailable,
      'quorate: failed to check that the root password is still valid. Send the request again',
    )
  if (context.startedAt > copy.successor * 1000) return null
  return new EtcdError(
    Code.FailedPrecondition,
    'quorate: the root password was rotated during this request. Send it again with the new password',
  )
}

/** Returns a context whose calls to members fail at most ROOT_LOGIN_AGE_MS after a rotation. */
export function untilRotation<E extends RotationEnv>(
  context: RequestContext<E>,
): RequestContext<E> {
  const { env, ports } = context
  // A self-hosted member gets a new password only by restarting, which ends its requests.
  if (!hasRootPassword(env) || env.QUORATE_MACHINE) return context
  let checkedAt = context.startedAt
  const guard = async (send: () => Promise<CallResponse>): Promise<CallResponse> => {
    const now = Date.now()
    if (now - checkedAt > ROOT_LOGIN_AGE_MS) {
      const error = await checkRotation(context)
      if (error !== null) return error.fields
      checkedAt = now
    }
    return send()
  }
  const guardClient = (client: MemberClient): MemberClient => ({
    call: (call) => guard(() => client.call(call)),
  })
  const guarded: EdgePorts<E> = {
    client: (...args) => guardClient(ports.client(...args)),
    initialMember: (...args) => guardClient(ports.initialMember(...args)),
    create: (...args) => guard(() => ports.create(...args)),
    watch: ports.watch,
    forget: ports.forget,
  }
  return { ...context, ports: guarded }
}
