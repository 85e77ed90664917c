/**
 * `GET /members/<name>/events`: returns the recent cluster events that a member has recorded. If
 * auth is enabled, the caller must be root.
 */

import { EMPTY } from '../../base/bytes.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import { Method } from '../context/contract.ts'
import type { RequestContext } from '../http/request-context.ts'
import { readCallOptions } from '../http/request-context.ts'
import { httpErrorResponse, jsonResponse } from '../http/response.ts'
import type { IdentityEnv } from '../identity/identity.ts'
import { buildCall, callTarget, responseError } from '../service/members.ts'

const { Events, LeaderEvent } = quorate.member

export async function events<E extends IdentityEnv>(context: RequestContext<E>): Promise<Response> {
  const call = buildCall(Method.EVENTS, EMPTY, false, await readCallOptions(context))
  const response = await callTarget(context, call)
  const error = responseError(response)
  return error === null
    ? jsonResponse(eventsToJSON(Events.decode(response.body ?? EMPTY)))
    : httpErrorResponse(error)
}

function eventsToJSON({ leaders, changes }: quorate.member.Events): object {
  return {
    leaders: leaders.map(({ time, term, cause, member }) => ({
      time: isoTime(time),
      term: String(term),
      reason: LeaderEvent.Cause[cause ?? 0]?.toLowerCase(),
      ...(member ? { member } : {}),
    })),
    changes: changes.map(({ time, user, change, unknown }) => ({
      time: isoTime(time),
      user,
      ...JSON.parse(change ?? '{}'),
      ...(unknown ? { outcome: 'unknown' } : {}),
    })),
  }
}

function isoTime(time: Parameters<typeof toNumber>[0]): string {
  return new Date(toNumber(time)).toISOString()
}
