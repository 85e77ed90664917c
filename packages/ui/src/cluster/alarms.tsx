/** Shows active alarms and how to clear them. */

import { Alarm, type AlarmMember, Compact, Defragment } from '@quorate/client/rpc'
import { useEffect, useState } from 'preact/hooks'
import { describeError } from '../parts/describe-error.ts'
import { ConfirmDialog, Failure } from '../parts/dialog.tsx'
import { hasReason } from '../reason.ts'
import type { Session } from '../session.ts'
import type { ClusterInfo } from './poll.ts'

export interface AlarmsProps {
  readonly session: Session
  readonly cluster: ClusterInfo
  readonly onDone: () => void
}

export function Alarms({ session, cluster, onDone }: AlarmsProps) {
  const [alarms, setAlarms] = useState<readonly AlarmMember[]>([])
  const [error, setError] = useState<string | null>(null)
  const [selected, setSelected] = useState<AlarmMember | null>(null)
  // Every status response lists the alarms as text. Fetch the details only if there are any.
  const errors = cluster.members.flatMap(({ status }) => status?.errors ?? [])
  const alarmKey = errors.filter((text) => text.includes('alarm:')).join()
  useEffect(() => {
    if (alarmKey === '') setAlarms([])
    else
      session.client.call(Alarm, { action: 'GET' }).then(
        (response) => setAlarms(response.alarms),
        (thrown) => setError(describeError(thrown)),
      )
  }, [session, alarmKey])
  const nameOf = (id: bigint) => cluster.members.find((member) => member.id === id)?.name ?? `${id}`
  return (
    <>
      {error !== null && alarmKey !== '' && <Failure>An alarm is active. {error}</Failure>}
      {alarms.map((alarm) => (
        <section key={`${alarm.alarm} ${alarm.memberID}`} class="alarm" role="alert">
          <h2>{alarm.alarm === 'NOSPACE' ? 'The database is full' : 'Data corruption detected'}</h2>
          <p>
            {alarm.alarm === 'NOSPACE'
              ? `${nameOf(alarm.memberID)} has reached its storage quota. Writes that add data are rejected, but reads and deletes still work. Delete unused keys, then free up space.`
              : `${alarm.memberID === 0n ? 'The members have different data, and it is unclear which one is correct' : `${nameOf(alarm.memberID)} has different data from the other members`}. Writes are rejected. Take a snapshot, replace the affected member, then disarm the alarm (see docs/guides/operations.md).`}
          </p>
          {session.isRoot ? (
            <button type="button" onClick={() => setSelected(alarm)}>
              {alarm.alarm === 'NOSPACE' ? 'Free space and disarm' : 'Disarm'}
            </button>
          ) : (
            <p>Only a user with the root role can disarm the alarm.</p>
          )}
        </section>
      ))}
      {selected !== null && (
        <ConfirmDialog
          title={
            selected.alarm === 'NOSPACE' ? 'Free space and disarm the alarm?' : 'Disarm the alarm?'
          }
          action="Confirm"
          isDangerous
          onConfirm={async () => {
            if (selected.alarm === 'NOSPACE') await freeSpace(session, cluster)
            const { memberID, alarm } = selected
            await session.client.call(Alarm, { action: 'DEACTIVATE', memberID, alarm })
            onDone()
          }}
          onClose={() => setSelected(null)}
        >
          <p>
            {selected.alarm === 'NOSPACE'
              ? `This discards all history up to revision ${cluster.revision} on every member and allows writes again. If the database is still over its quota, the next write raises the alarm again.`
              : 'This allows writes again. Do this only after you have replaced the corrupted member.'}
          </p>
        </ConfirmDialog>
      )}
    </>
  )
}

async function freeSpace(session: Session, cluster: ClusterInfo): Promise<void> {
  const { revision } = cluster
  try {
    await session.client.call(Compact, { revision, physical: true })
  } catch (error) {
    // Another client has already compacted this revision.
    if (!hasReason(error, 'compacted')) throw error
  }
  // Each member has removed the compacted data once it responds.
  for (const { name, status } of cluster.members) {
    if (status === null) continue
    const client = session.member(name)
    await client.call(Defragment, {}, { timeout: 60_000 }).finally(() => client.close())
  }
}
