/** The start page: health, regions and cost. */
import { Range } from '@quorate/client/rpc'
import { KeyRound } from 'lucide'
import { useEffect, useState } from 'preact/hooks'
import { WorldMap } from '../cluster/map.tsx'
import { useCluster } from '../cluster/poll.ts'
import { Spending } from '../cluster/spending.tsx'
import { Failure } from '../parts/dialog.tsx'
import { Facts } from '../parts/facts.tsx'
import { Badge, Card, EmptyState, PageHeader } from '../parts/layout.tsx'
import { hrefOf } from '../router.ts'
import { clusterName, type Session } from '../session.ts'
import { findProblems } from '../shell/problems.ts'

export function Overview({ session }: { readonly session: Session }) {
  const { polls, error } = useCluster()
  const cluster = polls.at(-1)
  const [isEmpty, setEmpty] = useState(false)
  useEffect(() => {
    // A serializable read does not wake the cluster. A user who may not read every key is denied.
    const all = { key: new Uint8Array(1), range_end: new Uint8Array(1) }
    session.client.call(Range, { ...all, limit: 1n, keys_only: true, serializable: true }).then(
      ({ kvs }) => setEmpty(kvs.length === 0),
      () => {},
    )
  }, [session, isEmpty && cluster?.revision])
  const [problem] = findProblems(polls)
  const reachable = cluster?.members.filter(({ status }) => status !== null).length
  const isHealthy = cluster?.leader != null && reachable === cluster.members.length
  return (
    <div class="page">
      <PageHeader title="Overview" description={`Cluster ${clusterName}`}>
        {problem !== undefined && <Badge tone={problem.tone}>Needs attention</Badge>}
        {problem === undefined && error === null && isHealthy && <Badge tone="good">Healthy</Badge>}
      </PageHeader>
      {error !== null && <Failure>{error}</Failure>}
      {isEmpty && (
        <Card isFlush>
          <EmptyState icon={KeyRound} title="This cluster has no keys yet">
            <p>Create one here, with the client, or with the CLI.</p>
            <pre>await client.put('flags/dark-mode', 'true')</pre>
            <pre>quorate put flags/dark-mode true</pre>
            <a class="button primary" href={hrefOf({ page: 'keys', prefix: '', isCreating: true })}>
              Create a key
            </a>
          </EmptyState>
        </Card>
      )}
      {cluster !== undefined && (
        <>
          <Card>
            <Facts
              facts={[
                ['Reachable members', `${reachable} of ${cluster.members.length}`],
                ['Leader', cluster.leader?.name ?? 'none'],
                ['Revision', cluster.revision],
              ]}
            />
          </Card>
          <div class="overview">
            <Card title="Regions">
              <WorldMap cluster={cluster} />
            </Card>
            {cluster.members.some(({ vitals }) => vitals !== null) && (
              <Card title="Estimated cost">
                <Spending bill={cluster.bill} />
              </Card>
            )}
          </div>
        </>
      )}
    </div>
  )
}
