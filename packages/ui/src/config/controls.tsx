/** The controls of a form. Each shows and reports a value as JSON text. */
import { indentJson } from '@quorate/client/internal'
import { Plus, X } from 'lucide'
import { useRef } from 'preact/hooks'
import type { SchemaObject } from '../../../../src/schema/index.ts'
import { Icon } from '../parts/icon.tsx'
import { lazy } from '../parts/lazy.tsx'
import { compact } from './fields.ts'
import {
  choicesOf,
  defaultOf,
  fromInput,
  initialOf,
  joinGroup,
  kindOf,
  objectOf,
  split,
  toInput,
} from './json-text.ts'

const CodeEditor = lazy(async () => (await import('../keys/code-editor.tsx')).CodeEditor)

export interface ControlProps {
  readonly schema: SchemaObject
  /** Null if there is no value. */
  readonly text: string | null
  /** The accessible name. */
  readonly label: string
  /** The location of the error within this value, or undefined if it has none. */
  readonly errorAt: readonly string[] | undefined
  /** The ID of the field's hints and error. */
  readonly notesId: string
  readonly onChange: (text: string) => void
}

export function Control(props: ControlProps) {
  const { schema, text, label, errorAt, notesId, onChange } = props
  const kind = kindOf(schema)
  const aria = {
    'aria-label': label,
    'aria-invalid': errorAt !== undefined,
    'aria-describedby': notesId,
  }
  if (kind === 'list') return <List {...props} />
  if (kind === 'group') return <Group {...props} />
  const value = text === null ? '' : compact(text)
  if (kind === 'switch')
    return (
      <button
        {...aria}
        type="button"
        class="key-switch"
        role="switch"
        aria-checked={value === 'true'}
        onClick={() => onChange(String(value !== 'true'))}
      >
        {value === 'true' ? 'On' : value === 'false' ? 'Off' : 'Not set'}
      </button>
    )
  if (kind === 'choice') {
    const choices = choicesOf(schema) ?? []
    return (
      <select {...aria} value={value} onChange={(event) => onChange(event.currentTarget.value)}>
        {!choices.includes(value) && (
          <option disabled value={value}>
            {text ?? 'Not set'}
          </option>
        )}
        {choices.map((choice) => (
          <option key={choice} value={choice}>
            {toInput(choice)}
          </option>
        ))}
      </select>
    )
  }
  const input = {
    ...aria,
    value: toInput(text ?? ''),
    placeholder: text === null ? 'Not set' : undefined,
    onInput: (event: { currentTarget: { value: string } }) =>
      onChange(fromInput(kind, event.currentTarget.value)),
  }
  // An <input> would drop the line breaks of a stored string.
  if (kind === 'text') return <textarea {...input} rows={1} />
  // A phone's numeric keyboard has no minus sign.
  return <input {...input} inputMode={(schema.minimum ?? -1) < 0 ? 'text' : 'decimal'} />
}

const within = (path: ControlProps['errorAt'], part: string) =>
  path?.[0] === part ? path.slice(1) : undefined

function List(props: ControlProps) {
  const { schema, text, label, errorAt, onChange } = props
  const items = [...(split(text ?? '[]', 'list')?.values() ?? [])]
  const itemSchema = objectOf(schema.items)
  const list = useRef<HTMLDivElement>(null)
  const set = (next: readonly string[]) => onChange(`[${next.join()}]`)
  const resize = (next: readonly string[], focused: string) => {
    set(next)
    setTimeout(() => list.current?.querySelector<HTMLElement>(`:scope > ${focused}`)?.focus())
  }
  const lastItem = 'div:last-of-type :is(input, textarea, select, button)'
  return (
    <div class="list-control" ref={list}>
      {items.map((item, i) => (
        <div key={i}>
          <Control
            {...props}
            schema={itemSchema}
            text={item}
            label={`${label}, item ${i + 1}`}
            errorAt={within(errorAt, String(i))}
            onChange={(next) => set(items.with(i, next))}
          />
          <button
            type="button"
            class="ghost square"
            aria-label={`Remove item ${i + 1} from ${label}`}
            onClick={() => resize(items.toSpliced(i, 1), 'button')}
          >
            <Icon of={X} />
          </button>
        </div>
      ))}
      <button
        type="button"
        class="small"
        aria-label={`Add item to ${label}`}
        disabled={items.length >= (schema.maxItems ?? Number.POSITIVE_INFINITY)}
        onClick={() => resize([...items, initialOf(itemSchema)], lastItem)}
      >
        <Icon of={Plus} /> Add item
      </button>
    </div>
  )
}

function Group(props: ControlProps) {
  const { schema, text, label, errorAt, onChange } = props
  const parts = split(text ?? initialOf(schema), 'group') ?? new Map<string, string>()
  return (
    <div class="group-control">
      {Object.entries(schema.properties ?? {}).map(([name, property]) => {
        const own = objectOf(property)
        return (
          <div key={name}>
            <span class="hint">{own.title || name}</span>
            <Control
              {...props}
              schema={own}
              text={parts.get(name) ?? defaultOf(own)}
              label={`${label}, ${own.title || name}`}
              errorAt={within(errorAt, name)}
              onChange={(next) => onChange(joinGroup(new Map(parts).set(name, next)))}
            />
            {own.description && <small class="hint">{own.description}</small>}
          </div>
        )
      })}
    </div>
  )
}

export function JsonControl({ text, label, onChange }: ControlProps) {
  // The editor reads its text only once, so replace it if the value changes in another way.
  const shown = useRef({ json: '', key: 0 }).current
  const json = compact(text ?? '')
  if (json !== shown.json) Object.assign(shown, { json, key: shown.key + 1 })
  return (
    <CodeEditor
      key={shown.key}
      as="json"
      label={label}
      text={indentJson(json) ?? json}
      takesFocus={false}
      onChange={(typed) => {
        shown.json = compact(typed)
        onChange(shown.json)
      }}
    />
  )
}
