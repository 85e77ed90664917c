/** Shows a form's edits as one diff, and applies them in one transaction. */
import { MAX_CHANGED_FIELDS } from '@quorate/client/internal'
import { useMemo, useState } from 'preact/hooks'
import { ArrowRight } from '../../vendor/lucide/icons.ts'
import { Diff } from '../changes/diff.tsx'
import { trackChange } from '../changes/track-change.tsx'
import { type Raw, shortName, toBytes } from '../keys/raw.ts'
import { ConfirmDialog } from '../parts/dialog.tsx'
import { Icon } from '../parts/icon.tsx'
import type { Session } from '../session.ts'
import { describeValue } from './field-row.tsx'
import { type Field, modRevision } from './fields.ts'
import { saveFields } from './save.ts'
import { textOf } from './stored.ts'

/** A message has at most 1,024 bytes, and a character up to three. */
const MAX_REASON_CHARS = 330

export const countChanges = ({ length }: readonly Field[], adjective = ''): string =>
  `${length} ${adjective}${length === 1 ? 'change' : 'changes'}`

/** Returns why the edits cannot be saved, or null if they can. */
export function obstacleOf(edited: readonly Field[]): string | null {
  const conflict = edited.find(({ hasConflict }) => hasConflict)
  if (conflict) return `Someone else has changed ${conflict.title}. Choose which value to keep.`
  const invalid = edited.find(({ issue }) => issue)
  if (invalid) return `Fix ${invalid.title} before you save.`
  return edited.length > MAX_CHANGED_FIELDS
    ? `You can save up to ${MAX_CHANGED_FIELDS} changes at once.`
    : null
}

export interface ReviewProps {
  readonly session: Session
  readonly prefix: Raw
  readonly edited: readonly Field[]
  readonly onSaved: (saved: readonly Field[], revision: bigint) => void
  /** The form's values or schema may be out of date. */
  readonly onFailed: () => void
  readonly onClose: () => void
}

export function Review(props: ReviewProps) {
  const { session, prefix, onSaved, onFailed, onClose } = props
  // Live changes must not alter what the user is reviewing. The cluster detects them.
  const [edited] = useState(props.edited)
  const [message, setMessage] = useState('')
  const changes = edited.map(({ name, text, stored }) => ({
    name: textOf(name),
    text,
    revision: modRevision(stored),
  }))
  const fail = (error: unknown) => {
    onFailed()
    throw error
  }
  const apply = async () => {
    const revision = await saveFields(session.client, toBytes(prefix), changes, message).catch(fail)
    onSaved(edited, revision)
    const saved = edited.map(({ name, text, stored }) => ({
      key: prefix + name,
      before: stored.text === null ? null : { value: stored.text },
      isDeleted: text === null,
    }))
    trackChange(session, revision, `Saved ${countChanges(edited)}`, saved)
  }
  return (
    <ConfirmDialog
      title={`Review ${countChanges(edited)}`}
      action="Apply now"
      onConfirm={apply}
      onClose={onClose}
    >
      <div class="rollback-preview">
        <p class="hint">
          {edited.length > 1 ? 'These changes take effect together' : 'This change takes effect'}
          {prefix !== '' && (
            <>
              {' '}
              in <code>{shortName(prefix)}</code>
            </>
          )}
          .
        </p>
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users need to scroll it. */}
        <div class="planned" tabIndex={0}>
          {edited.map((field) => (
            <FieldDiff key={field.name} field={field} />
          ))}
        </div>
      </div>
      <label>
        Reason (optional)
        <input
          autofocus
          value={message}
          maxLength={MAX_REASON_CHARS}
          placeholder="Shown in the history"
          onInput={(event) => setMessage(event.currentTarget.value)}
        />
      </label>
    </ConfirmDialog>
  )
}

function FieldDiff({ field }: { readonly field: Field }) {
  const { title, stored, text, fallback } = field
  const sides = [stored.text ?? fallback, text ?? fallback]
  const [from = null, to = null] = useMemo(
    () => sides.map((side) => (side === null ? null : new TextEncoder().encode(side))),
    [field],
  )
  const isInline = sides.every((side) => /^(?![[{])[^\p{C}]{0,40}$/u.test(side ?? ''))
  const describe = (own: string | null) =>
    own !== null
      ? describeValue(field, own)
      : fallback === null
        ? 'not set'
        : `${describeValue(field, fallback)} (default)`
  return (
    <div class="key-change">
      <div class="bar field-diff">
        <b>{title}</b>
        {isInline ? (
          <span class="inline-diff">
            <del>{describe(stored.text)}</del>
            <Icon of={ArrowRight} />
            <ins>{describe(text)}</ins>
          </span>
        ) : (
          text === null && <span class="hint">{to ? 'Reset to default' : 'Removed'}</span>
        )}
      </div>
      {!isInline && <Diff from={from} to={to} />}
    </div>
  )
}
