/** Lists recent leader changes and their causes. */
import { joinedNames, readLeaderChanges } from '../operations/events.ts'
import { Failure } from '../parts/dialog.tsx'
import { Card } from '../parts/layout.tsx'
import { usePolled } from '../parts/polling.ts'
import { RelativeTime } from '../parts/relative-time.tsx'
import { Table } from '../parts/table.tsx'
import type { Session } from '../session.ts'
import type { ClusterInfo } from './poll.ts'

/** The maximum number of changes shown. */
const MAX_CHANGES = 5
/** The poll interval. Reading events does not wake a member. */
const POLL_MS = 10_000

export interface LeaderChangesProps {
  readonly session: Session
  readonly cluster: ClusterInfo
}

export function LeaderChanges({ session, cluster }: LeaderChangesProps) {
  const names = joinedNames(cluster.members)
  // Reload at once when the term or a member's state changes.
  const states = `${cluster.leader?.status?.raftTerm} ${cluster.members.map(({ state }) => state)}`
  const read = () => readLeaderChanges(session, names)
  const { found, error } = usePolled(read, POLL_MS, [session, names.join(), states])
  const errors = error ? [error] : (found?.errors ?? [])
  return (
    <Card title="Leader changes" isFlush>
      {errors.map((error) => (
        <Failure key={error}>{error}</Failure>
      ))}
      <Table
        items={found?.items.slice(0, MAX_CHANGES) ?? []}
        keyOf={({ at, term }) => `${Number(at)} ${term}`}
        empty="No recent leader changes."
        columns={[
          { title: 'Time', cell: ({ at }) => <RelativeTime time={at} /> },
          { title: 'Term', className: 'number', cell: ({ term }) => term },
          { title: 'Leader', cell: ({ leader }) => leader ?? 'none' },
          { title: 'Reason', cell: ({ reason }) => reason },
        ]}
      />
    </Card>
  )
}
