/** The Changes page, and the page of one revision. */
import { formatKey, type Raw, rawOf } from '../keys/raw.ts'
import { PageHeader } from '../parts/layout.tsx'
import { navigate } from '../router.ts'
import type { Session } from '../session.ts'
import { Timeline } from './timeline.tsx'

export function ChangesPage({ session, prefix }: { session: Session; prefix: Raw }) {
  return (
    <div class="page">
      <PageHeader title="Changes" description="Who changed what and when, newest first.">
        <input
          key={prefix}
          aria-label="Filter by key prefix"
          placeholder="Filter by key prefix"
          defaultValue={formatKey(prefix)}
          onChange={(event) =>
            navigate({ page: 'changes', prefix: rawOf(event.currentTarget.value) })
          }
        />
      </PageHeader>
      <Timeline session={session} keys={{ prefix }} />
    </div>
  )
}

export function RevisionPage({ session, revision }: { session: Session; revision: bigint }) {
  return (
    <div class="page">
      <PageHeader title={`Revision ${revision}`} />
      <Timeline session={session} keys={{ prefix: '' }} limit={1} revision={revision} />
    </div>
  )
}
