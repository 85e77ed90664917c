/** The latest administrative changes, and who made them. */
import { useState } from 'preact/hooks'
import type { MemberInfo } from '../cluster/poll.ts'
import { Failure } from '../parts/dialog.tsx'
import { Card } from '../parts/layout.tsx'
import { usePolled } from '../parts/polling.ts'
import { RelativeTime } from '../parts/relative-time.tsx'
import { Table } from '../parts/table.tsx'
import type { Session } from '../session.ts'
import { type AdminChange, joinedNames, readChanges } from './events.ts'

/** The poll interval, in milliseconds. */
const POLL_MS = 10_000
/** The number of changes shown initially. */
const PAGE_SIZE = 10
/** Fields that have their own column, or are useful only in the log. */
const HIDDEN_FIELDS = ['at', 'time', 'change', 'user', 'proof', 'from', 'trace', 'outcome']

export interface RecentChangesProps {
  readonly session: Session
  readonly members: readonly MemberInfo[]
}

export function RecentChanges({ session, members }: RecentChangesProps) {
  const [limit, setLimit] = useState(PAGE_SIZE)
  const names = joinedNames(members)
  const read = () => readChanges(session, names)
  const { found, error } = usePolled(read, POLL_MS, [session, names.join()])
  const changes = found?.items ?? null
  const errors = error ? [error] : (found?.errors ?? [])
  return (
    <Card
      title="Recent admin changes"
      description="The last 50 changes per member to users, roles, members, alarms, compaction and clusters. The logs have the full history, including rejected requests."
      isFlush
    >
      {errors.map((error) => (
        <Failure key={error}>{error}</Failure>
      ))}
      {changes === null ? (
        <p class="loading">Loading…</p>
      ) : (
        <Table
          items={changes.slice(0, limit)}
          keyOf={({ trace, change }) => `${trace} ${change}`}
          empty="No admin changes yet. Writes to keys are not listed here."
          columns={[
            { title: 'Time', cell: ({ at }) => <RelativeTime time={at} /> },
            { title: 'User', cell: actorName },
            {
              title: 'Change',
              cell: (change) => <ChangeDetails change={change} members={members} />,
            },
            { title: 'Source', cell: ({ from }) => from },
          ]}
        />
      )}
      {changes !== null && changes.length > limit && (
        <button type="button" onClick={() => setLimit(changes.length)}>
          Show all {changes.length}
        </button>
      )}
    </Card>
  )
}

/** Returns who made a change. There is no user if authentication is disabled. */
function actorName({ user, proof }: AdminChange): string {
  return user || (proof === 'root password' ? 'admin' : 'anonymous')
}

interface ChangeDetailsProps {
  readonly change: AdminChange
  readonly members: readonly MemberInfo[]
}

function ChangeDetails({ change, members }: ChangeDetailsProps) {
  const details = Object.entries(change).filter(([name]) => !HIDDEN_FIELDS.includes(name))
  const nameOf = (value: string) =>
    members.find(({ id }) => id.toString(16) === value)?.name ?? value
  return (
    <>
      {change.change?.replaceAll('_', ' ')}
      {change.outcome === 'unknown' && ' (outcome unknown)'}{' '}
      <span class="hint">
        {details.map(([name, value]) => `${name} ${nameOf(String(value))}`).join(', ')}
      </span>
    </>
  )
}
