/** The Cluster tab: member health and membership. */

import { PageHeader } from '../parts/layout.tsx'
import type { Session } from '../session.ts'
import { Alarms } from './alarms.tsx'
import { LeaderChanges } from './leader-changes.tsx'
import { Members } from './members.tsx'
import { useCluster } from './poll.ts'
import { Summary } from './summary.tsx'

export function ClusterView({ session }: { readonly session: Session }) {
  const { polls, error, refresh } = useCluster()
  const cluster = polls.at(-1)
  return (
    <div class="page">
      <PageHeader title="Cluster" description="The members that replicate your data." />
      {cluster === undefined ? (
        error === null && <p class="loading">Loading…</p>
      ) : (
        <>
          <Summary cluster={cluster} />
          <Alarms session={session} cluster={cluster} onDone={refresh} />
          <Members session={session} cluster={cluster} onDone={refresh} />
          {session.isRoot && <LeaderChanges session={session} cluster={cluster} />}
          {session.isRoot && (
            <p class="hint">
              To measure the cost of a write, run <span class="mono">quorate verify</span>.
            </p>
          )}
        </>
      )}
    </div>
  )
}
