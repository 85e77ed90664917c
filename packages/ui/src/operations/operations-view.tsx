/** The Operations tab: maintenance, backups and the audit log. */

import { useCluster } from '../cluster/poll.ts'
import { PageHeader } from '../parts/layout.tsx'
import type { Session } from '../session.ts'
import { Backups } from './backups.tsx'
import { Maintenance } from './maintenance.tsx'
import { RecentChanges } from './recent-changes.tsx'

export function OperationsView({ session }: { readonly session: Session }) {
  return (
    <div class="page">
      <PageHeader title="Operations" description="Maintenance, backups and the audit log." />
      {session.isRoot ? (
        <Operations session={session} />
      ) : (
        <p class="empty">This page requires the root role.</p>
      )}
    </div>
  )
}

function Operations({ session }: { readonly session: Session }) {
  const { polls, refresh } = useCluster()
  const cluster = polls.at(-1)
  return (
    <>
      {cluster !== undefined && (
        <Maintenance session={session} cluster={cluster} onDone={refresh} />
      )}
      <Backups session={session} />
      {cluster !== undefined && <RecentChanges session={session} members={cluster.members} />}
    </>
  )
}
