/**
 * `POST /clusters/<name>/reset-root`: makes the deployment's root password the only password of a
 * cluster's root user, and ends that user's tokens, API keys and streams.
 */
import { EMPTY } from '../../base/bytes.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import { PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import { type AuthRevision, authRevision } from '../../types.ts'
import { AS_ADMIN } from '../context/context.ts'
import { Method } from '../context/contract.ts'
import type { RequestContext } from '../http/request-context.ts'
import { jsonResponse } from '../http/response.ts'
import { auditOperation } from '../logging/audit.ts'
import { listApiKeys, revokeApiKeys } from '../service/api-keys.ts'
import {
  clearRootPassword,
  fetchRootRecord,
  isAuthEnabled,
  isReference,
} from '../service/authenticate.ts'
import { bodyOrThrow, buildCall, callMember, callTarget } from '../service/members.ts'
import { pause } from '../transport/pause.ts'
import { type ClustersEnv, setUpAuth } from './cluster-provisioning.ts'
import { restartMember } from './restart.ts'

const CATCH_UP_POLL_MS = 250

type Context = RequestContext<ClustersEnv>

/**
 * Responds with the auth revision of the reset. A change that an old token had already submitted
 * can be applied later, so the caller must check that this is still the current revision.
 */
export function resetRoot(context: Context): Promise<Response> {
  const { cluster } = context.target
  return auditOperation(context, { change: 'reset_root' }, 'root password', async () => {
    if (!context.authRequired && !(await isAuthEnabled(context)))
      return jsonResponse({ cluster, auth_revision: null })
    const revision = await resetPassword(context)
    await restartMembers(context, revision)
    return jsonResponse({ cluster, auth_revision: String(revision) })
  })
}

/** Returns an auth revision at which root has no password of its own and no API key. */
async function resetPassword(context: Context): Promise<AuthRevision> {
  await setUpAuth(context)
  if ((await fetchRootRecord(context)).noPassword) {
    // Only a bootstrap can give this user a password, and it needs auth to be disabled. That would
    // expose the cluster of an open deployment.
    if (!context.authRequired) throw Errors.noPasswordUser()
    const disable = buildCall(Method.AUTH_DISABLE, EMPTY, true, AS_ADMIN)
    bodyOrThrow(await callTarget(context, disable))
    await setUpAuth(context)
  }
  await clearRootPassword(context)
  await revokeApiKeys(context, 'root')
  const { password, revision } = await fetchRootRecord(context)
  if (!isReference(password))
    throw new EtcdError(Code.Aborted, "quorate: root's password was changed during the reset")
  if ((await listApiKeys(context)).some(({ user }) => user === 'root'))
    throw new EtcdError(Code.Aborted, 'quorate: root got a new API key during the reset')
  return authRevision(toNumber(revision))
}

/** Restarts every reachable member. Throws if any member may still serve an old token. */
async function restartMembers(context: Context, revision: AuthRevision): Promise<void> {
  const members = await membersAt(context, revision)
  const failures = new Map<string, string>()
  const onEach = async (step: (scope: Context) => Promise<unknown>): Promise<void> => {
    for (const member of members.filter((name) => !failures.has(name)))
      await step({ ...context, target: { ...context.target, member } }).catch((e: unknown) => {
        if (!(e instanceof EtcdError)) throw e
        failures.set(member, `${member} (${e.message})`)
      })
  }
  // A lagging member would accept a new watch with an old token after its restart. All of them
  // catch up first, because they need the leader for that.
  await onEach((scope) => membersAt(scope, revision))
  await onEach((scope) => restartMember(scope, 'root password'))
  const failed = [...failures.values()].join(', ')
  if (failed !== '') throw new EtcdError(Code.Unavailable, `quorate: failed to restart ${failed}`)
}

/** Waits until the target is at the auth revision, and returns the names of all members. */
async function membersAt(context: Context, revision: AuthRevision): Promise<string[]> {
  const verified = { user: 'root', revision, cluster: null, by: 'schedule' as const }
  const options = { ...AS_ADMIN, verified, authRequired: true }
  const call = buildCall(Method.MEMBER_ADDRESSES, EMPTY, false, options)
  const client = context.ports.client(context.target, context)
  const deadline = Date.now() + PROPOSAL_TIMEOUT_MS
  let response = await callMember(client, call, false)
  // A learner rejects the call instead of waiting.
  while (response.code && Date.now() < deadline) {
    await pause(CATCH_UP_POLL_MS)
    response = await callMember(client, call, false)
  }
  const { members } = quorate.member.MemberAddresses.decode(bodyOrThrow(response))
  return members.map(({ name }) => name ?? '')
}
