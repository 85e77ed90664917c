/** Shows a form's edits as one diff, and applies them in one transaction or rolls them out. */
import { MAX_CHANGED_FIELDS } from '@quorate/client/internal'
import { ArrowRight } from 'lucide'
import { useMemo, useState } from 'preact/hooks'
import { Diff } from '../changes/diff.tsx'
import { trackChange } from '../changes/track-change.tsx'
import { type Raw, shortName, toBytes } from '../keys/raw.ts'
import { ConfirmDialog } from '../parts/dialog.tsx'
import { Icon } from '../parts/icon.tsx'
import { showToast } from '../parts/toast.tsx'
import type { Session } from '../session.ts'
import { describeValue } from './field-row.tsx'
import { type Field, isUnchanged, modRevision } from './fields.ts'
import { DEFAULT_OPTIONS, RolloutOptions } from './rollout-options.tsx'
import { rollOutFields, saveFields } from './save.ts'
import { textOf } from './stored.ts'
import { mayInclude, type Trial } from './trial.ts'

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
  readonly trial: Trial | undefined
  readonly onSaved: (saved: readonly Field[], revision: bigint) => void
  readonly onRolledOut: (fields: readonly Field[]) => void
  /** The form's values or schema may be out of date. */
  readonly onFailed: () => void
  readonly onClose: () => void
}

export function Review(props: ReviewProps) {
  const { session, prefix, trial, onSaved, onRolledOut, onFailed, onClose } = props
  // Live changes must not alter what the user is reviewing. The cluster detects them.
  const [edited] = useState(props.edited)
  const [message, setMessage] = useState('')
  const [options, setOptions] = useState(DEFAULT_OPTIONS)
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
    const saved = edited
      .filter((field) => !isUnchanged(field))
      .map(({ name, text, stored }) => ({
        key: prefix + name,
        before: stored.text === null ? null : { value: stored.text },
        isDeleted: text === null,
      }))
    trackChange(session, revision, `Saved ${countChanges(edited)}`, saved)
  }
  const rollOut = async () => {
    await rollOutFields(session.client, toBytes(prefix), changes, { ...options, message }).catch(
      fail,
    )
    onRolledOut(edited)
    showToast('Started the rollout. The change is not stored until it is promoted.')
  }
  return (
    <ConfirmDialog
      title={`Review ${countChanges(edited)}`}
      action="Apply now"
      onConfirm={apply}
      other={{ action: 'Roll out', isReady: trial === undefined, onConfirm: rollOut }}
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
        {edited.some(({ name }) => mayInclude(trial, name)) && (
          <p class="caution">
            {trial?.values
              ? 'Applying this ends the rollout that is in progress, even if the value stays the same.'
              : 'If the rollout that is in progress includes one of these fields, applying this ends it.'}{' '}
            None of the rollout's changes are kept.
          </p>
        )}
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users need to scroll it. */}
        <div class="planned" tabIndex={0}>
          {edited.map((field) => (
            <FieldDiff key={field.name} field={field} />
          ))}
        </div>
      </div>
      <Reason value={message} onChange={setMessage} />
      <div class="ways">
        <p>
          <b>Apply now</b> reaches every user within seconds. Use it for anything urgent.
        </p>
        <p>
          <b>Roll out</b>{' '}
          {trial
            ? 'is not available until the rollout that is in progress has ended.'
            : '(experimental) reaches only some users at first. The cluster undoes it if it breaks most of their requests, or if too few users try it.'}
        </p>
        {!trial && <RolloutOptions options={options} onChange={setOptions} />}
      </div>
    </ConfirmDialog>
  )
}

export function Reason(props: { readonly value: string; onChange: (value: string) => void }) {
  return (
    <label>
      Reason (optional)
      <input
        autofocus
        value={props.value}
        maxLength={MAX_REASON_CHARS}
        placeholder="Shown in the history"
        onInput={(event) => props.onChange(event.currentTarget.value)}
      />
    </label>
  )
}

export function FieldDiff({ field }: { readonly field: Field }) {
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
        {isUnchanged(field) ? (
          <span>Stays {isInline ? describe(stored.text) : 'as it is'}</span>
        ) : isInline ? (
          <span class="inline-diff">
            <del>{describe(stored.text)}</del>
            <Icon of={ArrowRight} />
            <ins>{describe(text)}</ins>
          </span>
        ) : (
          text === null && <span class="hint">{to ? 'Reset to default' : 'Removed'}</span>
        )}
      </div>
      {!isInline && !isUnchanged(field) && <Diff from={from} to={to} />}
    </div>
  )
}
