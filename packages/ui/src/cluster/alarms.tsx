/** Alarms, with the way out of each. */

import { Alarm, type AlarmMember, Compact } from '@quorate/client/rpc'
import { useEffect, useState } from 'preact/hooks'
import { defragment } from '../operations/maintenance.tsx'
import { Failure, Question } from '../parts/dialog.tsx'
import { explain } from '../parts/explain.ts'
import { hasReason } from '../reason.ts'
import type { Session } from '../session.ts'
import type { Look } from './look.ts'

export interface AlarmsProps {
  readonly session: Session
  readonly look: Look
  readonly onDone: () => void
}

export function Alarms({ session, look, onDone }: AlarmsProps) {
  const [alarms, setAlarms] = useState<readonly AlarmMember[]>([])
  const [error, setError] = useState<string | null>(null)
  const [chosen, setChosen] = useState<AlarmMember | null>(null)
  // The members name alarms in each look. They are asked for more only where there are any.
  const named = look.members.flatMap(({ status }) => status?.errors ?? [])
  const sign = named.filter((text) => text.includes('alarm:')).join()
  useEffect(() => {
    if (sign === '') setAlarms([])
    else
      session.client.call(Alarm, { action: 'GET' }).then(
        (response) => setAlarms(response.alarms),
        (thrown) => setError(explain(thrown)),
      )
  }, [session, sign])
  const nameOf = (id: bigint) => look.members.find((member) => member.id === id)?.name ?? `${id}`
  return (
    <>
      {error !== null && sign !== '' && <Failure>An alarm is raised. {error}</Failure>}
      {alarms.map((alarm) => (
        <section key={`${alarm.alarm} ${alarm.memberID}`} class="alarm" role="alert">
          <h2>{alarm.alarm === 'NOSPACE' ? 'The database is full' : 'Members differ'}</h2>
          <p>
            {alarm.alarm === 'NOSPACE'
              ? `${nameOf(alarm.memberID)} has reached its quota. What would add bytes is refused; reads and deletes go on. Delete what nobody needs, then make room.`
              : `${alarm.memberID === 0n ? 'Nobody can say which member is right' : `${nameOf(alarm.memberID)} holds other data than the rest`}. Writes are refused. Take a snapshot, replace that member, then disarm (docs/guides/operations.md).`}
          </p>
          <button type="button" onClick={() => setChosen(alarm)}>
            {alarm.alarm === 'NOSPACE' ? 'Make room and disarm' : 'Disarm'}
          </button>
        </section>
      ))}
      {chosen !== null && (
        <Question
          title={chosen.alarm === 'NOSPACE' ? 'Make room and disarm?' : 'Disarm the alarm?'}
          action="Do it"
          isDangerous
          onResponse={async () => {
            if (chosen.alarm === 'NOSPACE') await makeRoom(session, look)
            const { memberID, alarm } = chosen
            await session.client.call(Alarm, { action: 'DEACTIVATE', memberID, alarm })
            onDone()
          }}
          onClose={() => setChosen(null)}
        >
          <p>
            {chosen.alarm === 'NOSPACE'
              ? `All history up to revision ${look.revision} is dropped on every member, then writes are let in again. If the database is still too large, the next write raises the alarm anew.`
              : 'Writes are let in again. Do it only when the member that differs has been replaced.'}
          </p>
        </Question>
      )}
    </>
  )
}

async function makeRoom(session: Session, look: Look): Promise<void> {
  const { revision } = look
  try {
    await session.client.call(Compact, { revision, physical: true })
  } catch (error) {
    // Somebody has done it already.
    if (!hasReason(error, 'compacted')) throw error
  }
  await defragment(session, look)
}
