/** A folder's header, with the actions on all of its keys. */

import { useState } from 'preact/hooks'
import { History, Plus, Trash2 } from '../../vendor/lucide/icons.ts'
import { covers } from '../changes/scope.ts'
import { FormLink, formFor, formOf } from '../config/prefixes.tsx'
import { describeError } from '../parts/describe-error.ts'
import { ConfirmDialog, Failure } from '../parts/dialog.tsx'
import { Icon } from '../parts/icon.tsx'
import { Menu } from '../parts/menu.tsx'
import { TextField } from '../parts/text-field.tsx'
import { hrefOf, navigate } from '../router.ts'
import type { Session } from '../session.ts'
import { Heading } from './heading.tsx'
import { formatKey, formatKeyCount, prefixEnd, type Raw, type Span } from './raw.ts'
import { countKeys } from './read.ts'
import { deleteFolder } from './write.ts'

export interface FolderHeaderProps {
  readonly session: Session
  readonly raw: Raw
  /** The prefixes with a form in this folder, or null while they are loading. */
  readonly forms: readonly Raw[] | null
}

export function FolderHeader({ session, raw, forms }: FolderHeaderProps) {
  const [error, setError] = useState<string | null>(null)
  /** The number of keys to delete, or null if the confirmation is closed. */
  const [total, setTotal] = useState<number | null>(null)
  const confirmDelete = async () => {
    setError(null)
    try {
      setTotal((await countKeys(session, { from: raw, to: prefixEnd(raw) })).count)
    } catch (thrown) {
      setError(describeError(thrown))
    }
  }
  const to = prefixEnd(raw)
  const overlaps = (span: Span) =>
    (span.to === null || raw < span.to) && (to === null || span.from < to)
  const hasForm = forms?.includes(raw)
  // The top level also holds all other folders.
  const mayCreate = (raw === '' || !hasForm) && session.writable.some(overlaps)
  // The confirmation counts the keys, so the user must be able to read all of them.
  const mayDelete =
    raw !== '' &&
    [session.writable, session.readable].every((spans) => covers(spans, { prefix: raw })) &&
    forms !== null &&
    !formFor(forms, { prefix: raw })
  return (
    <>
      <Heading raw={raw}>
        <a class="button" href={hrefOf({ page: 'changes', prefix: raw })}>
          <Icon of={History} />
          History
        </a>
        {mayCreate && (
          <button
            type="button"
            class="primary"
            onClick={() => navigate({ page: 'keys', prefix: raw, isCreating: true })}
          >
            <Icon of={Plus} />
            New key
          </button>
        )}
        {mayDelete && (
          <Menu
            label="Folder actions"
            items={[
              { title: 'Delete folder', icon: Trash2, isDangerous: true, onSelect: confirmDelete },
            ]}
          />
        )}
      </Heading>
      {hasForm && <FormLink to={formOf(raw)} />}
      {error !== null && <Failure>{error}</Failure>}
      {total !== null && (
        <DeleteAll
          session={session}
          raw={raw}
          many={formatKeyCount(total)}
          onClose={() => setTotal(null)}
        />
      )}
    </>
  )
}

interface DeleteAllProps extends Omit<FolderHeaderProps, 'forms'> {
  readonly many: string
  readonly onClose: () => void
}

function DeleteAll({ session, raw, many, onClose }: DeleteAllProps) {
  const [typed, setTyped] = useState('')
  const name = formatKey(raw)
  return (
    <ConfirmDialog
      title={`Delete ${many}?`}
      action="Delete all"
      isDangerous
      isReady={typed === name}
      onConfirm={() => deleteFolder(session, raw)}
      onClose={onClose}
    >
      <p>
        All keys that start with <b class="mono break">{name}</b> will be deleted atomically,
        including any that were added since this count. Watchers are notified immediately.
      </p>
      <TextField label="Type the prefix to confirm" value={typed} onChange={setTyped} />
    </ConfirmDialog>
  )
}
