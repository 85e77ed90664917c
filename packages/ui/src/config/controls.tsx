/** The controls of a form. Each shows and reports a value as JSON text. */
import { indentJson } from '@quorate/client/internal'
import { useRef, useState } from 'preact/hooks'
import type { SchemaObject } from '../../../../src/schema/index.ts'
import { Plus, X } from '../../vendor/lucide/icons.ts'
import { Icon } from '../parts/icon.tsx'
import { lazy } from '../parts/lazy.tsx'
import { compact } from './fields.ts'
import { Choice, type ControlProps, Input } from './inputs.tsx'
import {
  defaultOf,
  describeNone,
  hintOf,
  initialOf,
  isLocked,
  joinGroup,
  kindOf,
  objectOf,
  split,
  withoutNull,
} from './json-text.ts'

const CodeEditor = lazy(async () => (await import('../keys/code-editor.tsx')).CodeEditor)

const CONTROLS = {
  switch: Choice,
  choice: Choice,
  number: Input,
  text: Input,
  list: List,
  group: Group,
  map: Entries,
  json: JsonControl,
}

export function Control(props: ControlProps) {
  const OfKind = CONTROLS[kindOf(props.schema)]
  return <OfKind {...props} schema={withoutNull(props.schema)} />
}

/** Offers null if the schema allows it. A list of choices includes it already. */
export function SetNull({ schema, text, label, onChange }: ControlProps) {
  if (text === 'null' || withoutNull(schema) === schema) return null
  return (
    <button
      type="button"
      class="link"
      aria-label={`Set to none: ${label}`}
      onClick={() => onChange('null')}
    >
      Set to none
    </button>
  )
}

/** A property or an item, with its hints. `isSet` is false if `text` is only a default. */
function Part({ isSet, ...props }: ControlProps & { readonly isSet?: boolean }) {
  const { schema, label, isOptional, onChange } = props
  const hint = hintOf(schema)
  const clear = defaultOf(schema) === null ? 'Clear' : 'Reset'
  return (
    <fieldset disabled={isLocked(schema)}>
      <Control {...props} />
      <div class="field-notes">
        {hint && <span>{hint}</span>}
        <SetNull {...props} />
        {isOptional && isSet && (
          <button
            type="button"
            class="link"
            aria-label={`${clear} ${label}`}
            onClick={() => onChange(null)}
          >
            {clear}
          </button>
        )}
      </div>
    </fieldset>
  )
}

/** Tells an absent or null container from an empty one. */
function None({ text }: Pick<ControlProps, 'text'>) {
  const words = describeNone(text)
  return words && <p class="hint none">{words}</p>
}

/** An item cannot be absent, so it starts as empty text, which only a string's schema accepts. */
const blankItem = (schema: SchemaObject): string => initialOf(schema) ?? '""'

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
      <None text={text} />
      {items.map((item, i) => (
        <div key={i}>
          <Part
            {...props}
            isOptional={false}
            schema={itemSchema}
            text={item}
            label={`${label}, item ${i + 1}`}
            errorAt={within(errorAt, String(i))}
            onChange={(next) => set(items.with(i, next ?? blankItem(itemSchema)))}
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
        onClick={() => resize([...items, blankItem(itemSchema)], lastItem)}
      >
        <Icon of={Plus} /> Add item
      </button>
    </div>
  )
}

/** An object whose property names the user chooses. */
function Entries(props: ControlProps) {
  const { schema, text, label, errorAt, onChange } = props
  const parts = split(text ?? '', 'map') ?? new Map<string, string>()
  const itemSchema = objectOf(schema.additionalProperties)
  const [typed, setTyped] = useState('')
  const newName = typed.trim()
  const set = (name: string, next: string | null) =>
    onChange(joinGroup(new Map(parts).set(name, next ?? blankItem(itemSchema))))
  const add = (event: Event) => {
    event.preventDefault()
    set(newName, null)
    setTyped('')
  }
  return (
    <div class="list-control">
      <None text={text} />
      {Array.from(parts, ([name, item]) => (
        <div key={name}>
          <span class="hint">{name}</span>
          <Part
            {...props}
            isOptional={false}
            schema={itemSchema}
            text={item}
            label={`${label}, ${name}`}
            errorAt={within(errorAt, name)}
            onChange={(next) => set(name, next)}
          />
          <button
            type="button"
            class="ghost square"
            aria-label={`Remove ${name} from ${label}`}
            onClick={() => onChange(joinGroup([...parts].filter(([other]) => other !== name)))}
          >
            <Icon of={X} />
          </button>
        </div>
      ))}
      <form onSubmit={add}>
        <input
          aria-label={`New name in ${label}`}
          placeholder="New name"
          value={typed}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
        <button
          type="submit"
          aria-label={`Add to ${label}`}
          disabled={!newName || parts.has(newName)}
        >
          <Icon of={Plus} /> Add
        </button>
      </form>
    </div>
  )
}

function Group(props: ControlProps) {
  const { schema, text, label, errorAt, onChange } = props
  const { properties = {}, required = [] } = schema
  // The defaults of properties apply only once the object exists.
  const parts = split(text ?? '', 'group')
  const set = (name: string, part: string | null) => {
    const next = new Map(parts)
    if (part === null) next.delete(name)
    else next.set(name, part)
    const isCleared = next.size === 0 && required.length > 0 && defaultOf(schema) === null
    onChange(isCleared ? null : joinGroup(next))
  }
  return (
    <div class="group-control">
      {text === 'null' && <None text={text} />}
      {Object.entries(properties).map(([name, property]) => {
        const own = objectOf(property)
        return (
          <div key={name}>
            <span class="hint">{own.title || name}</span>
            <Part
              {...props}
              schema={own}
              text={parts && (parts.get(name) ?? defaultOf(own))}
              isSet={parts?.has(name) === true}
              isOptional={!required.includes(name)}
              label={`${label}, ${own.title || name}`}
              errorAt={within(errorAt, name)}
              onChange={(next) => set(name, next)}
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
