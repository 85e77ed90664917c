/**
 * `/health`, `/livez` and `/readyz`, with etcd's checks, messages and status codes. The member runs
 * each check by name.
 */

import { Code, type EtcdError } from '../../errors/index.ts'
import { alarmTypeName } from '../../etcd/maintenance.ts'
import { quorate } from '../../proto/generated/member.js'
import {
  type CallResponse,
  type ClientCall,
  type MemberClient,
  Method,
} from '../context/contract.ts'
import type { RequestContext } from '../http/request-context.ts'
import { healthResponse, textResponse } from '../http/response.ts'
import { parseQuery } from '../http/target.ts'
import { callMember, edgeCall, responseError } from '../service/members.ts'

/** The checks of each endpoint, in response order. */
export const CHECKS = {
  livez: ['serializable_read'],
  readyz: ['data_corruption', 'serializable_read', 'linearizable_read', 'non_learner'],
} as const

const encoder = new TextEncoder()

function checkCall(name: string): ClientCall {
  const body = encoder.encode(name)
  return edgeCall(Method.CHECK, body)
}

async function check(client: MemberClient, name: string): Promise<EtcdError | null> {
  try {
    return responseError(await callMember(client, checkCall(name), false))
  } catch (e) {
    return e as EtcdError
  }
}

/** Returns the names of the active alarms, or an empty list if no member responds. */
async function activeAlarms(client: MemberClient): Promise<readonly string[]> {
  const noResponse = (): CallResponse => ({})
  const { code, body } = await callMember(client, checkCall('alarms'), false).catch(noResponse)
  if (code !== Code.FailedPrecondition || !body) return []
  return quorate.member.Flags.decode(body).alarms.map(({ type }) => alarmTypeName(type ?? 0))
}

/** Returns the message that etcd reports for a failed check. */
function failureMessage(name: string, error: EtcdError): string {
  if (name === 'non_learner' && error.code === Code.FailedPrecondition)
    return 'not supported for learner'
  return error.message
}

/**
 * Serves the legacy `/health` endpoint. It checks that no alarm is active except the excluded ones,
 * that there is a leader, and that a read succeeds. The read is linearizable by default.
 */
export async function health<E>(context: RequestContext<E>): Promise<Response> {
  const query = parseQuery(context.request.url)
  const serializable = query.get('serializable') === 'true'
  const client = context.ports.client(context.target, context)
  const alarms = activeAlarms(client)
  const read = check(client, serializable ? 'serializable_read' : 'linearizable_read')
  const leader = serializable ? null : check(client, 'leader')
  const excluded = query.getAll('exclude')
  const alarm = (await alarms).find((name) => !excluded.includes(name))
  if (alarm !== undefined) return healthResponse(`ALARM ${alarm}`)
  // For any other error, such as an unreachable member, the read's error is more informative.
  if ((await leader)?.reason === 'noLeader') return healthResponse('RAFT NO LEADER')
  const error = await read
  return healthResponse(error === null ? '' : `RANGE ERROR:${error.message}`)
}

/**
 * Serves `/livez` or `/readyz`. If `only` is set, it runs just that check. Otherwise it runs every
 * check that is not excluded.
 */
export async function checks<E>(
  context: RequestContext<E>,
  kind: keyof typeof CHECKS,
  only: string | null,
): Promise<Response> {
  const query = parseQuery(context.request.url)
  const excluded = only === null ? query.getAll('exclude') : []
  const names = only === null ? CHECKS[kind].filter((name) => !excluded.includes(name)) : [only]
  const client = context.ports.client(context.target, context)
  const errors = await Promise.all(names.map((name) => check(client, name)))
  const lines = names.map((name, i) => {
    const error = errors[i]
    return error ? `[-]${name} failed: ${failureMessage(name, error)}\n` : `[+]${name} ok\n`
  })
  if (errors.some((error) => error !== null)) return textResponse(`${lines.join('')}\n`, 503)
  return textResponse(query.has('verbose') ? `${lines.join('')}ok\n` : 'ok\n')
}
