/**
 * `GET /upgrade` and `POST /upgrade/finalize`. A new release keeps writing a cluster's old format,
 * so that the owner can roll back. Finalizing switches the cluster to the release's format.
 */

import { Code, Errors, EtcdError, invalidArgument } from '../../errors/index.ts'
import { PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import { CLUSTER_FORMAT, FIRST_RELEASE_BY_FORMAT } from '../../version.ts'
import { Method } from '../context/contract.ts'
import { readBody } from '../http/body.ts'
import type { RequestContext } from '../http/request-context.ts'
import { jsonResponse } from '../http/response.ts'
import type { GateEnv } from '../identity/access-mode.ts'
import type { IdentityEnv } from '../identity/identity.ts'
import { auditOperation, describeChange } from '../logging/audit.ts'
import { bodyOrThrow, callMember } from '../service/members.ts'
import { authorizeAdmin } from './authorize.ts'

const { FormatChange, FormatStatus } = quorate.member
type FormatStatus = quorate.member.FormatStatus

/** How long a member has to respond before it is considered unreachable, in milliseconds. */
const PROBE_TIMEOUT_MS = 5000
const MAX_UINT32 = 2 ** 32 - 1

/** A member's response to FORMAT_STATUS, or the reason why there is none. */
interface MemberReport {
  readonly name: string
  readonly status: FormatStatus | EtcdError
}

interface Upgrade {
  /** The cluster's current format. */
  readonly format: number
  /** The format of the newest code that this Worker or any member runs. */
  readonly target: number
  readonly members: readonly MemberReport[]
}

/** `GET /upgrade`. It needs no quorum and does not wake the cluster. */
export async function upgradeStatus<E>(context: RequestContext<E>): Promise<Response> {
  return jsonResponse(upgradeToJSON(context.target.cluster, await inspectUpgrade(context)))
}

/** `POST /upgrade/finalize`. It succeeds without a change if the upgrade is already finalized. */
export async function finalizeUpgrade<E extends GateEnv & IdentityEnv>(
  context: RequestContext<E>,
): Promise<Response> {
  const admin = await authorizeAdmin('POST /upgrade/finalize', context)
  if (admin instanceof Response) return admin
  const expected = parseExpectedFormat(await readBody(context))
  const upgrade = await inspectUpgrade(context)
  const { cluster } = context.target
  const format = expected ?? upgrade.target
  const body = FormatChange.encode({ format }).finish()
  const details = describeChange(Method.RAISE_FORMAT, body) ?? {}
  await auditOperation(context, details, admin.proof, async (auditFields) => {
    if (format <= upgrade.format) return
    const problems = findProblems(upgrade.members, format)
    if (problems.length > 0) throw Errors.upgradeIncomplete(problems.join('; '))
    const call = { method: Method.RAISE_FORMAT, body, timeoutMs: PROPOSAL_TIMEOUT_MS }
    const client = context.ports.client({ cluster, member: null }, context)
    const response = await callMember(client, { ...call, ...auditFields, minRevision: 0 }, false)
    // The call has no request ID because it is idempotent, but it may still have been applied.
    bodyOrThrow(response.code === Code.Unavailable ? { ...response, unknown: true } : response)
  })
  return jsonResponse(
    upgradeToJSON(cluster, { ...upgrade, format: Math.max(format, upgrade.format) }),
  )
}

/** Queries every member of the cluster, including learners. Throws if no member responds. */
async function inspectUpgrade<E>(context: RequestContext<E>): Promise<Upgrade> {
  let newest = await probe(context, null)
  for (;;) {
    const listed = newest
    const members = await Promise.all(
      (listed.addresses?.members ?? []).map(({ name }) => reportOf(context, name ?? '')),
    )
    const statuses = members.flatMap(({ status }) => (status instanceof EtcdError ? [] : [status]))
    // The first member may have missed a membership change. If so, repeat with the newer list.
    for (const status of statuses) if (versionOf(status) > versionOf(newest)) newest = status
    if (newest !== listed) continue
    return {
      format: Math.max(listed.format, ...statuses.map(({ format }) => format)),
      target: Math.max(CLUSTER_FORMAT, listed.maxFormat, ...statuses.map((s) => s.maxFormat)),
      members: members.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    }
  }
}

function versionOf({ addresses }: FormatStatus): number {
  return toNumber(addresses?.version)
}

async function reportOf<E>(context: RequestContext<E>, name: string): Promise<MemberReport> {
  try {
    return { name, status: await probe(context, name) }
  } catch (e) {
    if (e instanceof EtcdError) return { name, status: e }
    throw e
  }
}

/** Returns the status of the named member, or of any member if `member` is null. */
async function probe<E>(context: RequestContext<E>, member: string | null): Promise<FormatStatus> {
  const client = context.ports.client({ cluster: context.target.cluster, member }, context)
  const timeoutMs = member === null ? PROPOSAL_TIMEOUT_MS : PROBE_TIMEOUT_MS
  const call = { method: Method.FORMAT_STATUS, body: new Uint8Array(0), timeoutMs, minRevision: 0 }
  return FormatStatus.decode(bodyOrThrow(await callMember(client, call, false)))
}

/** Describes each member that prevents a switch to `format`. */
function findProblems(members: readonly MemberReport[], format: number): string[] {
  return members.flatMap(({ name, status }) => {
    if (status instanceof EtcdError) return [`member ${name} is unreachable (${status.message})`]
    const { release, maxFormat, safeMode } = status
    if (safeMode) return [`member ${name} is in safe mode`]
    return maxFormat < format
      ? [`member ${name} runs release ${release}, which supports formats only up to ${maxFormat}`]
      : []
  })
}

function upgradeToJSON(cluster: string, { format, target, members }: Upgrade): object {
  const isPending = format < target
  const problems = isPending ? findProblems(members, target) : []
  return {
    cluster,
    state: !isPending ? 'finalized' : problems.length > 0 ? 'blocked' : 'ready',
    format,
    target_format: target,
    rollback_possible: isPending,
    oldest_release: FIRST_RELEASE_BY_FORMAT.get(format) ?? null,
    problems,
    members: members.map(memberToJSON),
  }
}

function memberToJSON({ name, status }: MemberReport): object {
  if (status instanceof EtcdError) return { name, error: status.message }
  return { name, release: status.release, max_format: status.maxFormat }
}

/**
 * Parses the optional `format` in the body. A caller that has confirmed a format sends it, so that
 * a deploy in the meantime cannot make the call finalize a newer one.
 */
function parseExpectedFormat(body: Uint8Array): number | null {
  const text = new TextDecoder().decode(body).trim()
  if (text === '' || text === '{}') return null
  try {
    const { format, ...rest } = JSON.parse(text) as { readonly format?: unknown }
    const isValid = typeof format === 'number' && Number.isInteger(format)
    if (isValid && format > 0 && format <= MAX_UINT32 && Object.keys(rest).length === 0)
      return format
  } catch {
    // Fall through to the error below.
  }
  throw invalidArgument('the body must be empty or {"format":N}, where N is a positive integer')
}
