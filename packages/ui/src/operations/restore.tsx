/** The restore dialog: asks for the new cluster's name and shows progress. */
import { useEffect, useState } from 'preact/hooks'
import { formatBytes } from '../keys/raw.ts'
import { describeError } from '../parts/describe-error.ts'
import { ConfirmDialog, Failure } from '../parts/dialog.tsx'
import { TextField } from '../parts/text-field.tsx'
import { clusterName, type Session } from '../session.ts'
import { adminAuthorization, type Backup, type Progress, restore, takenNames } from './bucket.ts'

export interface Restored {
  readonly name: string
  readonly revision: string
}

export interface RestoreProps {
  readonly session: Session
  readonly source: Backup | File
  readonly onDone: (restored: Restored) => void
  readonly onClose: () => void
}

export function RestoreDialog({ session, source, onDone, onClose }: RestoreProps) {
  const [taken, setTaken] = useState<readonly string[] | null>(null)
  const [error, setError] = useState<string | null>(null)
  const [name, setName] = useState(`${clusterName}-restored`)
  const [password, setPassword] = useState('')
  /** Null unless a restore is running. */
  const [progress, setProgress] = useState<Progress | null>(null)
  const [controller] = useState(() => new AbortController())
  useEffect(() => {
    // A named cluster's root cannot list the clusters, but may know the root password.
    if (session.isProtected && clusterName !== 'default') setTaken([])
    else takenNames(session.authorization).then(setTaken, (e) => setError(describeError(e)))
    return () => controller.abort()
  }, [session])
  const isTaken = taken?.includes(name)
  const run = async () => {
    const authorization = session.isProtected ? adminAuthorization(password) : session.authorization
    // Check the password first. If the upload got a 401, the browser would show its own prompt.
    if (session.isProtected) await takenNames(authorization)
    const from = source instanceof File ? source : source.key
    const { signal } = controller
    setProgress({ step: 'read', done: 0, total: 0 })
    try {
      const revision = await restore({ name, from, authorization, signal, onProgress: setProgress })
      onDone({ name, revision })
    } finally {
      setProgress(null)
    }
  }
  return (
    <ConfirmDialog
      title={source instanceof File ? `Restore ${source.name}?` : 'Restore this backup?'}
      action="Restore"
      isReady={taken !== null && !isTaken && /^[a-z\d-]{1,63}$/.test(name)}
      onConfirm={run}
      onClose={onClose}
    >
      <p>
        This creates a new cluster from the backup
        {!(source instanceof File) &&
          ` of ${source.createdAt.toLocaleString()}, at revision ${source.revision}`}
        , including keys with their history, leases, users and roles. The cluster {clusterName} is
        not changed, and apps keep using it until you point them to the new one.
      </p>
      {error !== null && <Failure>{error}</Failure>}
      <TextField label="New cluster name (a–z, 0–9 and -)" value={name} onChange={setName} />
      {isTaken && <p role="status">A cluster with this name already exists.</p>}
      {session.isProtected && (
        <TextField
          label="Root password of the deployment (required to create clusters)"
          isPassword
          autocomplete="off"
          value={password}
          onChange={setPassword}
        />
      )}
      {progress !== null && <RestoreProgress {...progress} />}
    </ConfirmDialog>
  )
}

/** Shows restore progress. A small backup completes without reporting any. */
function RestoreProgress({ step, done, total }: Progress) {
  const isKnown = done < total
  const part = `${formatBytes(done)} of ${formatBytes(total)} ${step === 'send' ? 'uploaded' : 'restored'}.`
  return (
    <div role="status">
      <progress aria-label="Restore progress" {...(isKnown && { value: done, max: total })} />
      <p class="hint">{isKnown ? part : 'Restoring the backup…'} Click Cancel to stop.</p>
    </div>
  )
}
