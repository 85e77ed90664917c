/** One field or record of a form. */

import type { ComponentChildren } from 'preact'
import { useId, useRef, useState } from 'preact/hooks'
import { Braces, History, Trash2, Undo2 } from '../../vendor/lucide/icons.ts'
import { type Raw, shortName } from '../keys/raw.ts'
import { Icon } from '../parts/icon.tsx'
import { Badge } from '../parts/layout.tsx'
import { Menu } from '../parts/menu.tsx'
import { Preformatted } from '../parts/preformatted.tsx'
import { navigate } from '../router.ts'
import { Control, JsonControl, SetNull } from './controls.tsx'
import { compact, type Edit, type Field } from './fields.ts'
import {
  capitalize,
  choicesOf,
  convert,
  hasControls,
  hintOf,
  kindOf,
  toInput,
} from './json-text.ts'

const MAX_QUOTED_CHARS = 60

export interface FieldRowProps {
  readonly field: Field
  readonly prefix: Raw
  readonly mayEdit: boolean
  /** Whether the field needs a key, because it has no default. Null if that is not known. */
  readonly isRequired: boolean | null
  /** Null discards the edit. */
  readonly onEdit: (edit: Edit | null) => void
}

/** Describes a value in a few words, as its control shows it. */
export function describeValue({ schema }: Field, text: string): string {
  const json = compact(text)
  const words = kindOf(schema) === 'switch' ? { true: 'On', false: 'Off' } : {}
  const word = Object.entries({ ...words, '""': 'empty', '[]': 'empty' }).find(
    ([of]) => of === json,
  )
  const title = choicesOf(schema)?.get(json)
  const full = title && title !== toInput(json) ? title : (word?.[1] ?? json)
  return full.length > MAX_QUOTED_CHARS ? `${full.slice(0, MAX_QUOTED_CHARS)}…` : full
}

/** Says what apps do about a stored value that is invalid, or a required one that is absent. */
function describeEffect({
  field: { kind, stored, fallback },
  isRequired,
}: FieldRowProps): string | null {
  if (kind === 'stray') return null
  const otherwise = kind === 'record' ? 'leave this entry out' : 'their fallback'
  if (stored.issue)
    return `Apps use a recent valid value, or else ${otherwise}. An app that fails closed gets an error.`
  return stored.text === null && fallback === null && isRequired
    ? 'Apps use their fallback. An app that fails closed gets an error.'
    : null
}

export function FieldRow(props: FieldRowProps) {
  const { field, prefix, mayEdit, isRequired, onEdit } = props
  const { name, title, kind, schema, stored, edit, text, fallback, issue } = field
  const notesId = useId()
  const [wantsJson, setWantsJson] = useState(false)
  const shown = compact(text ?? fallback ?? '') || null
  const fits = hasControls(schema, shown)
  // The JSON editor stays while the user types, even once the value fits the other controls.
  const typed = useRef<string | null>(null)
  const isJson = wantsJson || !fits || typed.current === (shown ?? '')
  const set = (next: string | null) =>
    onEdit({ base: stored, origin: stored.text ?? fallback, ...edit, text: next })
  const isOptional =
    kind === 'declared' && (isRequired === false || fallback !== null || stored.text === null)
  const onChange = (next: string | null) => set(next ?? (isOptional ? null : ''))
  const hasTitle = title.toLowerCase() !== shortName(name).toLowerCase()
  const label = title !== shortName(name) ? `${title} (${shortName(name)})` : title
  const control = {
    schema,
    text: shown,
    isOptional,
    label,
    errorAt: issue?.path,
    notesId,
    onChange,
  }
  const isRemoved = kind !== 'declared' && text === null
  const onTyped = (next: string | null) => {
    typed.current = next
    set(next)
  }
  const toggleJson = () => {
    typed.current = null
    setWantsJson(!isJson)
  }
  const showHistory = () => navigate({ page: 'key', key: prefix + name })
  const mayRemove = mayEdit && text !== null && fallback === null && isRequired === false
  const remove = {
    title: kind === 'declared' ? 'Clear' : 'Remove',
    icon: Trash2,
    isDangerous: true,
  }
  const items = [
    { title: 'View history', icon: History, onSelect: showHistory },
    mayEdit &&
      fits && {
        title: `Edit as ${isJson ? 'a form' : 'JSON'}`,
        icon: Braces,
        onSelect: toggleJson,
      },
    mayRemove && { ...remove, onSelect: () => set(null) },
  ].filter((item) => item !== false)
  return (
    // biome-ignore lint/a11y/useSemanticElements: a fieldset would disable the menu as well.
    <div class={`field ${kind}${edit ? ' edited' : ''}`} role="group" aria-label={title}>
      <div class="field-name">
        <h3>
          {title} {hasTitle && <code class="hint">{shortName(name)}</code>} <Status {...props} />
        </h3>
        {kind === 'declared' && schema.description && <p class="hint">{schema.description}</p>}
      </div>
      <fieldset disabled={!mayEdit}>
        {isRemoved ? null : kind === 'stray' || (isJson && !mayEdit) ? (
          <Preformatted>{text ?? fallback ?? 'Not set'}</Preformatted>
        ) : isJson ? (
          <JsonControl {...control} onChange={onTyped} />
        ) : (
          <Control {...control} />
        )}
        <Notes {...props} id={notesId} set={set}>
          {!isRemoved && <SetNull {...control} />}
        </Notes>
      </fieldset>
      <div class="field-actions">
        {edit && (
          <button
            type="button"
            class="ghost square"
            title="Undo this edit"
            onClick={() => onEdit(null)}
          >
            <Icon of={Undo2} />
          </button>
        )}
        <Menu label={`Actions for ${title}`} items={items} />
      </div>
      {edit && field.hasConflict && <Conflict {...props} edit={edit} />}
    </div>
  )
}

function Status({ field, isRequired }: FieldRowProps) {
  const { kind, stored, edit, text, fallback, issue } = field
  if (edit && kind !== 'declared' && text === null) return <Badge tone="danger">Removed</Badge>
  if (edit && kind === 'record' && stored.text === null) return <Badge tone="good">New</Badge>
  if (edit) return <Badge tone="accent">Edited</Badge>
  if (issue) return kind === 'stray' ? null : <Badge tone="danger">Invalid</Badge>
  return text === null && fallback === null && isRequired && <Badge tone="warning">Required</Badge>
}

interface NotesProps extends FieldRowProps {
  readonly id: string
  readonly children: ComponentChildren
  readonly set: (text: string | null) => void
}

/** The error or the limits, the default, and the ways back. */
function Notes(props: NotesProps) {
  const { field, mayEdit, id, set, children } = props
  const { kind, schema, text, fallback, issue } = field
  const control = kindOf(schema)
  const hint = hintOf(schema)
  const effect = !field.edit && describeEffect(props)
  const action = (title: string, onClick: () => void, label = title) =>
    mayEdit && (
      <button type="button" class="link" aria-label={label} onClick={onClick}>
        {title}
      </button>
    )
  const converted = issue && text ? convert(control, text) : null
  // The cluster's message asks for quotes, which a text box would store as part of the text.
  const message =
    converted && control === 'text' ? 'the stored value is not a JSON string' : issue?.message
  const location = issue?.path.map((part) =>
    /^\d+$/.test(part) ? `item ${Number(part) + 1}` : part,
  )
  return (
    <div class="field-notes" id={id}>
      <p class="field-error" aria-live="polite">
        {issue && capitalize([location?.join(', '), message].filter(Boolean).join(': '))}
      </p>
      {effect && <p class="field-effect">{effect}</p>}
      {!issue && kind === 'declared' && hint && <span>{hint}</span>}
      {control === 'json' && kind === 'declared' && (text ?? fallback) === null && mayEdit && (
        <span>Not set</span>
      )}
      {fallback !== null && (
        <span>
          {text === null ? 'Using the default' : `Default: ${describeValue(field, fallback)}`}
        </span>
      )}
      {converted &&
        action(`Convert to ${control === 'text' ? 'text' : 'a number'}`, () => set(converted))}
      {fallback !== null && text !== null && action('Reset', () => set(null), 'Reset to default')}
      {children}
      {kind === 'stray' && text !== null && action('Remove', () => set(null))}
    </div>
  )
}

function Conflict({ field, edit, onEdit }: FieldRowProps & { readonly edit: Edit }) {
  const { stored } = field
  return (
    <div class="field-conflict bar" role="alert">
      <p class="space">
        While you were editing, someone{' '}
        {stored.text === null ? (
          'removed this value'
        ) : (
          <>
            set this to <b>{describeValue(field, stored.text)}</b>
          </>
        )}
        .
      </p>
      <button type="button" class="small" onClick={() => onEdit(null)}>
        Use theirs
      </button>
      <button type="button" class="small" onClick={() => onEdit({ ...edit, base: stored })}>
        Keep mine
      </button>
    </div>
  )
}
