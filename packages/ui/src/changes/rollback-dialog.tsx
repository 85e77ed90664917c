/** Previews a rollback, and makes only the changes that the preview listed. */
import type { RollbackResult } from '@quorate/client'
import { useEffect, useState } from 'preact/hooks'
import { describeError } from '../parts/describe-error.ts'
import { ConfirmDialog, Failure } from '../parts/dialog.tsx'
import { hasReason } from '../reason.ts'
import type { Session } from '../session.ts'
import { ChangeList, kindOf } from './change-list.tsx'
import { describeScope, type Scope, toClientKeys } from './scope.ts'
import { trackChange } from './track-change.tsx'

export interface RollbackDialogProps {
  readonly session: Session
  readonly keys: Scope
  /** The revision to restore. To undo a change, pass the revision before it. */
  readonly revision: bigint
  readonly onClose: () => void
}

export function RollbackDialog({ session, keys, revision, onClose }: RollbackDialogProps) {
  const [preview, setPreview] = useState<RollbackResult | null>(null)
  const [error, setError] = useState<string | null>(null)
  const [message, setMessage] = useState('')
  const range = toClientKeys(keys)
  const load = () =>
    session.client
      .rollback(range, revision, { dryRun: true })
      .then(setPreview, (thrown) => setError(describeError(thrown)))
  useEffect(() => void load(), [])
  const restore = async () => {
    if (preview === null) return
    try {
      const options = { ifUnchangedSince: preview.revision, message }
      const result = await session.client.rollback(range, revision, options)
      trackChange(session, result.revision, `Restored revision ${revision}`)
    } catch (thrown) {
      if (!hasReason(thrown, 'rollbackConflict')) throw thrown
      setPreview(null)
      await load()
      throw new Error('Nothing was restored, because a key has changed. Review the new preview.')
    }
  }
  const count = (kind: string) => preview?.changes.filter((c) => kindOf(c) === kind).length
  return (
    <ConfirmDialog
      title={`Restore revision ${revision}`}
      action="Restore"
      isReady={preview?.changed === true}
      onConfirm={restore}
      onClose={onClose}
    >
      <div class="rollback-preview">
        <p>
          This restores <strong>{describeScope(keys)}</strong> to the state at revision{' '}
          {String(revision)}. It undoes every change from revision {String(revision + 1n)} on.
        </p>
        {error !== null && <Failure>{error}</Failure>}
        {preview === null && error === null && <p class="hint">Loading the preview…</p>}
        {preview && (
          <p class="hint">
            {preview.changed
              ? `${count('create')} to create, ${count('update')} to update, ${count('delete')} to delete.`
              : 'There is nothing to restore, because the state is the same now.'}
          </p>
        )}
        {preview && <ChangeList changes={preview.changes} first={20} hasDiffs />}
      </div>
      <label>
        Message (optional)
        <input value={message} onInput={(event) => setMessage(event.currentTarget.value)} />
      </label>
    </ConfirmDialog>
  )
}
