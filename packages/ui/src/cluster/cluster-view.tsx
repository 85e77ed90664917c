/** The Cluster tab: member health and membership. */

import { Failure } from '../parts/dialog.tsx'
import { Facts } from '../parts/facts.tsx'
import { PageHeader } from '../parts/layout.tsx'
import type { Session } from '../session.ts'
import { Alarms } from './alarms.tsx'
import { Chart, writeRates } from './chart.tsx'
import { LeaderChanges } from './leader-changes.tsx'
import { Members } from './members.tsx'
import { type ClusterInfo, useCluster } from './poll.ts'

export function ClusterView({ session }: { readonly session: Session }) {
  const { polls, error, refresh } = useCluster()
  const cluster = polls.at(-1)
  return (
    <div class="page">
      <PageHeader title="Cluster" />
      {error !== null && <Failure>{error}</Failure>}
      {cluster === undefined ? (
        error === null && <p class="hint">Loading cluster status…</p>
      ) : (
        <>
          <Summary polls={polls} cluster={cluster} />
          <Alarms session={session} cluster={cluster} onDone={refresh} />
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
        <figure>
          <figcaption class="hint">
            Writes per second (peak {Math.max(0, ...rates).toFixed(1)})
          </figcaption>
          <Chart rates={rates} />
        </figure>
      </div>
      {warning !== null && <Failure>{warning}</Failure>}
    </section>
  )
}
