/** The cluster at a glance: health, regions and recent changes. */
import { Range } from '@quorate/client/rpc'
import { useEffect, useState } from 'preact/hooks'
import { covers } from '../changes/scope.ts'
import { WorldMap } from '../cluster/map.tsx'
import { type ClusterInfo, useCluster } from '../cluster/poll.ts'
import { REGIONS } from '../cluster/regions.ts'
import { Badge, Card, PageHeader } from '../parts/layout.tsx'
import { lazy } from '../parts/lazy.tsx'
import { hrefOf } from '../router.ts'
import { clusterName, clusterURL, deploymentURL, type Session } from '../session.ts'
import { findProblems } from '../shell/problems.ts'

const Timeline = lazy(async () => (await import('../changes/timeline.tsx')).Timeline)
const RECENT_REVISIONS = 5

export function Overview({ session }: { readonly session: Session }) {
  const { polls, error } = useCluster()
  const cluster = polls.at(-1)
  const [isEmpty, setEmpty] = useState(false)
  useEffect(() => {
    if (!covers(session.readable, { prefix: '' })) return
    // A serializable read does not wake the cluster. If it fails, the banners report the outage.
    const all = { key: new Uint8Array(1), range_end: new Uint8Array(1) }
    const first = { limit: 1n, keys_only: true, quorate_no_count: true }
    session.client.call(Range, { ...all, ...first, serializable: true }).then(
      ({ kvs }) => setEmpty(kvs.length === 0),
      () => {},
    )
  }, [session, isEmpty && cluster?.revision])
  const [problem] = findProblems(polls, session.isRoot)
  const reachable = cluster?.members.filter(({ status }) => status !== null).length
  const isHealthy = cluster?.leader != null && reachable === cluster.members.length
  return (
    <div class="page">
      <PageHeader
        title="Overview"
        description={`The health and activity of the ${clusterName} cluster.`}
      >
        {problem !== undefined && <Badge tone={problem.tone}>Needs attention</Badge>}
        {problem === undefined && error === null && isHealthy && <Badge tone="good">Healthy</Badge>}
      </PageHeader>
      {isEmpty && <FirstStep user={session.user} />}
      {cluster === undefined && error === null && <p class="loading">Loading…</p>}
      {cluster !== undefined && (
        <div class="overview">
          <Regions cluster={cluster} />
          <Card
            title="Recent changes"
            actions={
              <a class="button small" href={hrefOf({ page: 'changes', prefix: '' })}>
                View all
              </a>
            }
          >
            <Timeline session={session} keys={{ prefix: '' }} limit={RECENT_REVISIONS} compact />
          </Card>
        </div>
      )}
    </div>
  )
}

function Regions({ cluster }: { readonly cluster: ClusterInfo }) {
  return (
    <Card
      title="Regions"
      actions={
        <a class="button small" href={hrefOf({ page: 'cluster' })}>
          View members
        </a>
      }
    >
      <WorldMap cluster={cluster} />
      <ul class="regions">
        {cluster.members.map((member) => (
          <li key={member.id}>
            <span class={`state ${member.state}`}>
              {REGIONS[member.region]?.title ?? 'Automatic placement'}
            </span>
            <span class="hint">
              {member.status === null
                ? 'Not reachable'
                : member.isReplica
                  ? 'Read replica'
                  : 'Online'}
            </span>
          </li>
        ))}
      </ul>
    </Card>
  )
}

function FirstStep({ user }: { readonly user: string | null }) {
  const credentials = user === null ? '' : ', username, password'
  const command = [
    'quorate put flags/dark-mode true',
    `--endpoints ${deploymentURL}`,
    ...(clusterName === 'default' ? [] : [`--cluster-name ${clusterName}`]),
    ...(user === null ? [] : ['--user <name>']),
  ].join(' \\\n  ')
  const client = `import { connect } from '@quorate/client'

const q = connect({ url: '${clusterURL}'${credentials} })
await q.put('flags/dark-mode', 'true')`
  return (
    <Card
      title="This cluster has no keys yet"
      description="Create the first one here, from your app, or from a terminal."
      actions={
        <a class="button primary" href={hrefOf({ page: 'keys', prefix: '', isCreating: true })}>
          Create a key
        </a>
      }
    >
      <div class="first-step">
        <div class="stack">
          <h3>Client</h3>
          <pre>{client}</pre>
        </div>
        <div class="stack">
          <h3>CLI</h3>
          <pre>{command}</pre>
        </div>
      </div>
    </Card>
  )
}
