/** Alarms that a member raises on its own initiative, for itself or for another member. */

import { encode } from '../../etcd/codec.ts'
import { AlarmAction, type AlarmRequest } from '../../etcd/maintenance.ts'
import { PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import type { Ports } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import type { MemberId, RequestId } from '../../types.ts'
import type { Reply } from '../turn/reply.ts'
import { internalWrite, type PendingWrites } from './pending-writes.ts'

/** Proposes an alarm. `reply` is called once the alarm has been applied or has failed. */
export function raiseAlarm(
  writes: PendingWrites,
  { clock, random }: Pick<Ports, 'clock' | 'random'>,
  member: MemberId,
  type: number,
  reply: Reply,
): RequestId {
  const alarm: AlarmRequest = { kind: 'alarm', action: AlarmAction.Activate, member, alarm: type }
  const write = internalWrite(random, {
    method: quorate.member.Method.ALARM,
    body: encode('AlarmRequest', { ...alarm, memberID: member }),
    request: alarm,
    deadline: clock.now() + PROPOSAL_TIMEOUT_MS,
    reply,
  })
  writes.addInternal(write)
  return write.id
}
