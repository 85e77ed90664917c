/** Lists, creates and restores backups in the deployment's bucket. */

import { useEffect, useState } from 'preact/hooks'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import { Card } from '../parts/layout.tsx'
import { Table } from '../parts/table.tsx'
import { clusterName, deploymentURL, type Session } from '../session.ts'
import { type Backup, backUp, listBackups } from './bucket.ts'
import { RestoreDialog, type Restored } from './restore.tsx'

/** The number of backups shown initially. */
const PAGE_SIZE = 10

export function Backups({ session }: { readonly session: Session }) {
  /** Undefined while loading. Null if the deployment has no bucket. */
  const [backups, setBackups] = useState<readonly Backup[] | null | undefined>(undefined)
  const [error, setError] = useState<string | null>(null)
  const [limit, setLimit] = useState(PAGE_SIZE)
  const [source, setSource] = useState<Backup | File | null>(null)
  const [restored, setRestored] = useState<Restored | null>(null)
  const read = () =>
    listBackups(session).then(setBackups, (thrown) => setError(describeError(thrown)))
  useEffect(() => {
    void read()
  }, [session])
  return (
    <Card
      title="Backups"
      isFlush
      actions={
        <label class="button">
          Restore from file
          <input
            type="file"
            accept=".db"
            onChange={({ currentTarget }) => {
              setSource(currentTarget.files?.[0] ?? null)
              // Reset the input so that the same file can be selected again.
              currentTarget.value = ''
            }}
          />
        </label>
      }
    >
      {error !== null && <Failure>{error}</Failure>}
      {restored !== null && (
        <p class="note" role="status">
          Restored cluster {restored.name} at revision {restored.revision}.{' '}
          <a href={`${deploymentURL}/clusters/${restored.name}/ui`}>Open its dashboard</a>
        </p>
      )}
      {backups === undefined && error === null && <p class="loading">Loading…</p>}
      {backups === null && <NoBucket />}
      {backups != null && (
        <>
          <BackupTask session={session} onDone={read} />
          <Table
            items={backups.slice(0, limit)}
            keyOf={({ key }) => key}
            empty={`No backups of ${clusterName} yet.`}
            columns={[
              { title: 'Created', cell: ({ createdAt }) => createdAt.toLocaleString() },
              { title: 'Revision', className: 'number', cell: ({ revision }) => revision },
              { title: 'Requested by', cell: ({ requestedBy }) => requestedBy },
              { title: 'Object key', className: 'mono cut', cell: ({ key }) => key },
            ]}
            tasks={(backup) => [
              {
                title: 'Restore',
                label: `Restore the backup at revision ${backup.revision}`,
                onClick: () => setSource(backup),
              },
            ]}
          />
          {backups.length > limit && (
            <button type="button" onClick={() => setLimit(backups.length)}>
              Show all {backups.length}
            </button>
          )}
        </>
      )}
      {source !== null && (
        <RestoreDialog
          session={session}
          source={source}
          onDone={setRestored}
          onClose={() => setSource(null)}
        />
      )}
    </Card>
  )
}

interface BackupTaskProps {
  readonly session: Session
  readonly onDone: () => void
}

function BackupTask({ session, onDone }: BackupTaskProps) {
  const [isBusy, setBusy] = useState(false)
  const [result, setResult] = useState<string | null>(null)
  const [error, setError] = useState<string | null>(null)
  const run = async () => {
    setBusy(true)
    setError(null)
    try {
      setResult(await backUp(session))
      onDone()
    } catch (thrown) {
      setError(describeError(thrown))
    }
    setBusy(false)
  }
  return (
    <div class="task">
      <p role="status">
        <b>Back up now</b>
        <span class="hint">
          {isBusy
            ? 'Backing up…'
            : (result ??
              'Saves a snapshot to the bucket if anything has changed since the last backup. Backups beyond the retention limit are deleted, oldest first.')}
        </span>
      </p>
      {error !== null && <Failure>{error}</Failure>}
      <button type="button" disabled={isBusy} onClick={run}>
        Back up
      </button>
    </div>
  )
}

const BINDING = `[[r2_buckets]]
binding = "BACKUPS"
bucket_name = "quorate-backups"

[triggers]
crons = ["0 3 * * *"]`

function NoBucket() {
  return (
    <div class="empty">
      <p>
        This deployment has no backup bucket. Create one with{' '}
        <span class="mono">npx wrangler r2 bucket create quorate-backups</span>, add these lines to
        wrangler.toml, and deploy. Backups then run daily at 03:00 UTC.
      </p>
      <pre>{BINDING}</pre>
    </div>
  )
}
