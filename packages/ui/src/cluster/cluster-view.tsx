/** The Cluster tab: member health, locations and cost. */
import { Failure } from '../parts/dialog.tsx'
import { Facts } from '../parts/facts.tsx'
import type { Session } from '../session.ts'
import { Alarms } from './alarms.tsx'
import { Chart, writeRates } from './chart.tsx'
import { LeaderChanges } from './leader-changes.tsx'
import { WorldMap } from './map.tsx'
import { Members } from './members.tsx'
import { type ClusterInfo, useClusterPolls } from './poll.ts'
import { Spending } from './spending.tsx'

export function ClusterView({ session }: { readonly session: Session }) {
  const { polls, error, refresh } = useClusterPolls(session)
  const cluster = polls.at(-1)
  return (
    <div class="page">
      {error !== null && <Failure>{error}</Failure>}
      {cluster === undefined ? (
        error === null && <p class="hint">Loading cluster status…</p>
      ) : (
        <>
          <Summary polls={polls} cluster={cluster} />
          <Alarms session={session} cluster={cluster} onDone={refresh} />
          <div class="world">
            <section>
              <h2>Member locations</h2>
              <WorldMap cluster={cluster} />
            </section>
            {cluster.members.some(({ vitals }) => vitals !== null) && (
              <section>
                <h2>Estimated cost</h2>
                <Spending bill={cluster.bill} />
              </section>
            )}
          </div>
          <Members session={session} cluster={cluster} onDone={refresh} />
          {session.isRoot && <LeaderChanges session={session} cluster={cluster} />}
        </>
      )}
    </div>
  )
}

function Summary({
  polls,
  cluster,
}: {
  readonly polls: readonly ClusterInfo[]
  readonly cluster: ClusterInfo
}) {
  const { members, leader, revision } = cluster
  const voters = members.filter(({ isLearner }) => !isLearner)
  const reachable = voters.filter(({ status }) => status !== null).length
  const term = members.reduce((max, { status }) => Math.max(max, Number(status?.raftTerm ?? 0)), 0)
  const rates = writeRates(polls)
  const warning =
    reachable * 2 <= voters.length
      ? 'No quorum. Writes are blocked until a majority of the voters is reachable.'
      : leader === null
        ? 'No leader. An election is in progress.'
        : null
  return (
    <section aria-label="Summary">
      <div class="summary">
        <Facts
          facts={[
            ['Leader', leader?.name ?? 'none'],
            ['Reachable voters', `${reachable} of ${voters.length}`],
            ['Term', term],
            ['Revision', revision],
            ['Writes', `${(rates.at(-1) ?? 0).toFixed(1)}/s`],
            ['etcd API version', leader?.status?.version ?? 'unknown'],
          ]}
        />
        <Chart rates={rates} />
      </div>
      {warning !== null && <Failure>{warning}</Failure>}
    </section>
  )
}
