/** Previews a rollback, and makes only the changes that the preview listed. */
import type { RollbackResult } from '@quorate/client'
import { useEffect, useState } from 'preact/hooks'
import { rawOf } from '../keys/raw.ts'
import { describeError } from '../parts/describe-error.ts'
import { ConfirmDialog, Failure } from '../parts/dialog.tsx'
import { hasReason } from '../reason.ts'
import type { Session } from '../session.ts'
import { ChangeList, kindOf } from './change-list.tsx'
import { describeScope, type Scope, toClientKeys } from './scope.ts'
import { describeSkipped, Skipped } from './skipped.tsx'
import { trackChange } from './track-change.tsx'

export interface RollbackTarget {
  readonly keys: Scope
  /** The revision to restore. To undo a change, pass the revision before it. */
  readonly revision: bigint
  /** Presents the rollback as undoing the revision after `revision`. */
  readonly isUndo?: boolean
}

export interface RollbackDialogProps extends RollbackTarget {
  readonly session: Session
  readonly onClose: () => void
}

interface Preview extends RollbackResult {
  /** The last revision that changed one of the keys. */
  readonly newest: bigint
}

export function RollbackDialog({ session, keys, revision, isUndo, onClose }: RollbackDialogProps) {
  const [preview, setPreview] = useState<Preview | null>(null)
  const [error, setError] = useState<string | null>(null)
  const [message, setMessage] = useState('')
  const { client } = session
  const range = toClientKeys(keys)
  const undone = revision + 1n
  const load = async () => {
    try {
      const result = await client.rollback(range, revision, { dryRun: true })
      const options = { limit: 1, keysOnly: true, maxRevision: result.revision }
      const { revisions } = await client.history(range, options)
      setPreview({ ...result, newest: revisions[0]?.revision ?? 0n })
    } catch (thrown) {
      setError(explain(thrown))
    }
  }
  useEffect(() => void load(), [])
  const restore = async () => {
    if (preview === null) return
    try {
      const options = { ifUnchangedSince: preview.revision, message }
      const result = await client.rollback(range, revision, options)
      const title = isUndo ? `Undid revision ${undone}` : `Restored revision ${revision}`
      const skipped = describeSkipped(result.skipped.length)
      const outcome = result.changed ? title : 'Nothing was restored'
      trackChange(session, result.revision, skipped ? `${outcome}.${skipped}` : outcome)
    } catch (thrown) {
      if (!hasReason(thrown, 'rollbackConflict')) throw new Error(explain(thrown))
      setPreview(null)
      await load()
      throw new Error('Nothing was restored, because a key has changed. Review the new preview.')
    }
  }
  const hasChanges = preview !== null && preview.changes.length > 0
  return (
    <ConfirmDialog
      title={isUndo ? `Undo revision ${undone}` : `Restore revision ${revision}`}
      action={isUndo ? 'Undo' : 'Restore'}
      isReady={hasChanges}
      onConfirm={restore}
      onClose={onClose}
    >
      <div class="rollback-preview">
        <p>
          This restores <strong>{describeScope(keys)}</strong> to the state{' '}
          {isUndo ? `just before revision ${undone}` : `just after revision ${revision}`}. It
          creates a new revision, so the history is kept.
        </p>
        {hasChanges && isUndo && preview.newest > undone && (
          <p class="caution">
            This also undoes the later changes to {'key' in keys ? 'this key' : 'all of these keys'}
            , up to revision {String(preview.newest)}.
          </p>
        )}
        {error !== null && <Failure>{error}</Failure>}
        {preview === null && error === null && <p class="hint">Loading the preview…</p>}
        {preview && <Skipped keys={preview.skipped.map(rawOf)} />}
        {preview && !hasChanges && (
          <p class="note">
            There is nothing to restore
            {preview.skipped.length === 0 && ', because that is the current state'}.
          </p>
        )}
        {hasChanges && (
          <>
            <h3>{countChanges(preview)}</h3>
            <div class="planned">
              <ChangeList changes={preview.changes} first={20} />
            </div>
          </>
        )}
      </div>
      {hasChanges && (
        <label>
          Message (optional)
          <input value={message} onInput={(event) => setMessage(event.currentTarget.value)} />
        </label>
      )}
    </ConfirmDialog>
  )
}

function countChanges({ changes }: RollbackResult): string {
  const counts = ['create', 'update', 'delete'].flatMap((kind) => {
    const { length } = changes.filter((change) => kindOf(change) === kind)
    return length === 0 ? [] : `${length.toLocaleString('en')} to ${kind}`
  })
  return `Preview: ${counts.join(', ')}`
}

function explain(error: unknown): string {
  if (hasReason(error, 'rollbackTooLarge'))
    return 'Too much has changed to restore it in one step. Restore a smaller folder.'
  return describeError(error)
}
