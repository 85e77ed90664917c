/** The form of one prefix. */
import { isFieldName } from '@quorate/client/internal'
import { useLayoutEffect, useState } from 'preact/hooks'
import { Lock } from '../../vendor/lucide/icons.ts'
import { covers, spanOfScope } from '../changes/scope.ts'
import { useDraft } from '../keys/drafts.ts'
import { type Raw, rawOf } from '../keys/raw.ts'
import { mayWrite, readableSpans } from '../keys/read.ts'
import { Failure } from '../parts/dialog.tsx'
import { Icon } from '../parts/icon.tsx'
import { Card } from '../parts/layout.tsx'
import { hrefOf } from '../router.ts'
import type { Session } from '../session.ts'
import { FieldRow } from './field-row.tsx'
import { type Edit, type Edits, type Field, fieldOf, isUnchanged } from './fields.ts'
import { initialOf, isLocked, objectOf } from './json-text.ts'
import { Records } from './records.tsx'
import { countChanges, obstacleOf, Review, type ReviewProps } from './review.tsx'
import { type Configuration, textOf, useConfiguration } from './stored.ts'

export interface FormProps {
  readonly session: Session
  readonly prefix: Raw
  /** The initial search for records. */
  readonly query: string
}

export function Form({ session, prefix, query }: FormProps) {
  const { config, failure, reload, onWritten } = useConfiguration(session, prefix)
  const [draft, setDraft] = useDraft<Edits>(session, 'form', prefix)
  const edits: Edits = draft ?? new Map()
  /** With `expected`, it leaves an edit alone that the user has changed since. */
  const update = (name: Raw, edit: Edit | null, expected?: Edit) =>
    setDraft((latest) => {
      if (expected && latest?.get(name) !== expected) return latest
      const next = new Map(latest)
      if (edit === null) next.delete(name)
      else next.set(name, edit)
      return next.size > 0 ? next : null
    })
  const edited = config ? [...edits.keys()].map((name) => fieldOf(config, edits, name)) : []
  // The user has restored the value, or someone else has made the same change.
  useLayoutEffect(() => {
    for (const field of edited) if (isUnchanged(field)) update(field.name, null)
  })
  const onSaved = (saved: readonly Field[], revision: bigint) => {
    for (const { name, text, edit } of saved) {
      const value = new TextEncoder().encode(text ?? '')
      onWritten(name, revision, text === null ? null : { value })
      update(name, null, edit)
    }
  }
  return (
    <div class="config-form">
      {failure && <Failure>{failure.message}</Failure>}
      {config === null && failure === null && <p class="loading">Loading…</p>}
      {config && (
        <Fields
          session={session}
          prefix={prefix}
          query={query}
          config={config}
          edits={edits}
          update={update}
        />
      )}
      <SaveBar
        session={session}
        prefix={prefix}
        edited={edited}
        onSaved={onSaved}
        onFailed={reload}
        onDiscard={() => setDraft(null)}
      />
    </div>
  )
}

interface FieldsProps extends FormProps {
  readonly config: Configuration
  readonly edits: Edits
  readonly update: (name: Raw, edit: Edit | null) => void
}

function Fields(props: FieldsProps) {
  const { session, prefix, query, config, edits, update } = props
  const { schema } = config
  const declared = [...schema.fields.keys()].filter(isFieldName).map(rawOf)
  const mayEdit = (name: Raw) =>
    mayWrite(session, prefix + name) && covers(session.readable, { key: prefix + name })
  const isReadOnly =
    readableSpans({ ...session, readable: session.writable }, spanOfScope({ prefix })).length === 0
  // The schema that a user of only some fields receives does not say which are required.
  const isRequired = (name: Raw) =>
    schema.required.includes(textOf(name)) ||
    (schema.fields.has(textOf(name)) && !covers(session.readable, { prefix }) ? null : false)
  const rowOf = (name: Raw) => (
    <FieldRow
      key={name}
      field={fieldOf(config, edits, name)}
      prefix={prefix}
      mayEdit={
        mayEdit(name) && !isLocked(objectOf(schema.fields.get(textOf(name)) ?? schema.others))
      }
      isRequired={isRequired(name)}
      onEdit={(edit) => update(name, edit)}
    />
  )
  const add = (typed: string) => {
    const field = fieldOf(config, edits, rawOf(typed))
    if (!isFieldName(typed)) throw new Error('Enter a valid name, without a slash.')
    if (!mayEdit(field.name)) throw new Error('You do not have permission to add this entry.')
    if (field.kind === 'declared' || field.stored.text !== null || field.edit)
      throw new Error('An entry with this name already exists.')
    update(field.name, { base: field.stored, text: initialOf(field.schema) ?? '', origin: null })
  }
  return (
    <>
      {isReadOnly && (
        <p class="note hint">
          <Icon of={Lock} /> You can view this configuration, but not change it.
        </p>
      )}
      {declared.length > 0 && (
        <Card isFlush>
          <h2 class="unseen">Fields</h2>
          {declared.map(rowOf)}
        </Card>
      )}
      {declared.length === 0 && schema.others === null && (
        <p class="empty">This schema has no fields that you may read.</p>
      )}
      <Records
        config={config}
        edits={edits}
        query={query}
        rowOf={rowOf}
        onAdd={isReadOnly ? null : add}
      />
      {config.hasFolders && (
        <p class="hint">
          This prefix also has <a href={hrefOf({ page: 'keys', prefix })}>keys in subfolders</a>.
        </p>
      )}
    </>
  )
}

interface SaveBarProps extends Omit<ReviewProps, 'onClose'> {
  readonly onDiscard: () => void
}

function SaveBar(props: SaveBarProps) {
  const { edited, onDiscard } = props
  const [isReviewing, setReviewing] = useState(false)
  // A write whose response was lost still arrives through the watch, and leaves nothing to save.
  useLayoutEffect(() => setReviewing(false), [edited.length === 0])
  const obstacle = obstacleOf(edited)
  return (
    <>
      {edited.length > 0 && (
        <div class="save-bar bar">
          <p class="space" role="status">
            <b>{countChanges(edited, 'unsaved ')}</b>
            {obstacle && <span class="field-error">{obstacle}</span>}
          </p>
          <div class="actions">
            <button type="button" class="ghost" onClick={onDiscard}>
              Discard
            </button>
            <button
              type="button"
              class="primary"
              disabled={obstacle !== null}
              onClick={() => setReviewing(true)}
            >
              Review and save
            </button>
          </div>
        </div>
      )}
      {isReviewing && <Review {...props} onClose={() => setReviewing(false)} />}
    </>
  )
}
