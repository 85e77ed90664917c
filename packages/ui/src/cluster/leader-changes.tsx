/** Lists recent leader changes and their causes. */
import { useEffect, useState } from 'preact/hooks'
import { type LeaderChange, readLeaderChanges } from '../operations/events.ts'
import { Card } from '../parts/layout.tsx'
import { RelativeTime } from '../parts/relative-time.tsx'
import { Table } from '../parts/table.tsx'
import type { Session } from '../session.ts'
import type { ClusterInfo } from './poll.ts'

/** The maximum number of changes shown. */
const MAX_CHANGES = 5

export interface LeaderChangesProps {
  readonly session: Session
  readonly cluster: ClusterInfo
}

export function LeaderChanges({ session, cluster }: LeaderChangesProps) {
  const [changes, setChanges] = useState<readonly LeaderChange[]>([])
  const names = cluster.members.map(({ name }) => name).join()
  // Reload only when the leader or the term changes.
  const leader = `${cluster.leader?.name} ${cluster.leader?.status?.raftTerm}`
  useEffect(() => {
    void readLeaderChanges(session, names.split(',')).then(setChanges)
  }, [session, names, leader])
  return (
    <Card title="Leader changes" isFlush>
      <Table
        items={changes.slice(0, MAX_CHANGES)}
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
