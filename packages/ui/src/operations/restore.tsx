/** The restore dialog: asks for the new cluster's name and shows progress. */
import { useEffect, useState } from 'preact/hooks'
import { formatBytes } from '../keys/value.ts'
import { Failure, Question } from '../parts/dialog.tsx'
import { explain } from '../parts/explain.ts'
import { clusterName, type Session } from '../session.ts'
import {
  type Backup,
  type Makers,
  makersOf,
  ownersAuthorization,
  type Progress,
  restore,
} from './bucket.ts'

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

export function RestoreQuestion({ session, source, onDone, onClose }: RestoreProps) {
  const [makers, setMakers] = useState<Makers | null>(null)
  const [error, setError] = useState<string | null>(null)
  const [name, setName] = useState(`${clusterName}-restored`)
  const [password, setPassword] = useState('')
  /** Null unless a restore is running. */
  const [progress, setProgress] = useState<Progress | null>(null)
  const [controller] = useState(() => new AbortController())
  useEffect(() => {
    makersOf(session.authorization).then(setMakers, (thrown) => setError(explain(thrown)))
    return () => controller.abort()
  }, [session])
  const isTaken = makers?.kind === 'allowed' && makers.taken.includes(name)
  const run = async () => {
    let { authorization } = session
    if (makers?.kind === 'owner') {
      authorization = ownersAuthorization(password)
      if ((await makersOf(authorization)).kind === 'owner')
        throw new Error('Incorrect root password for this deployment.')
    }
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
    <Question
      title={source instanceof File ? `Restore ${source.name}?` : 'Restore this backup?'}
      action="Restore"
      isReady={makers !== null && !isTaken && /^[a-z\d-]{1,63}$/.test(name)}
      onResponse={run}
      onClose={onClose}
    >
      <p>
        This creates a new cluster from the backup
        {!(source instanceof File) &&
          ` of ${source.madeAt.toLocaleString()}, at revision ${source.revision}`}
        , including keys with their history, leases, users and roles. The cluster {clusterName} is
        not changed, and apps keep using it until you point them to the new one.
      </p>
      {error !== null && <Failure>{error}</Failure>}
      <label>
        New cluster name (a–z, 0–9 and -)
        <input
          value={name}
          spellcheck={false}
          onInput={(event) => setName(event.currentTarget.value)}
        />
      </label>
      {isTaken && <p role="status">A cluster with this name already exists.</p>}
      {makers?.kind === 'owner' && (
        <label>
          Root password of the deployment (required to create clusters)
          <input
            type="password"
            autocomplete="off"
            value={password}
            onInput={(event) => setPassword(event.currentTarget.value)}
          />
        </label>
      )}
      {progress !== null && <HowFar {...progress} />}
    </Question>
  )
}

/** Shows restore progress. A small backup completes without reporting any. */
function HowFar({ step, done, total }: Progress) {
  const isKnown = done < total
  const part = `${formatBytes(done)} of ${formatBytes(total)} ${step === 'send' ? 'uploaded' : 'restored'}.`
  return (
    <div role="status">
      <progress aria-label="Restore progress" {...(isKnown && { value: done, max: total })} />
      <p class="hint">{isKnown ? part : 'Restoring the backup…'} Click Cancel to stop.</p>
    </div>
  )
}
