/** The reference page for one API endpoint: its request fields and a form to try it. */
import { useState } from 'preact/hooks'
import { Badge, Card } from '../parts/layout.tsx'
import { type Call, messageName, type OpenAPI, resolveSchema, type Schema } from './document.ts'
import { TryIt } from './try-it.tsx'

export function CallPanel({ call, document }: { call: Call; document: OpenAPI }) {
  const hasFields = Object.keys(resolveSchema(call.request, document).properties ?? {}).length > 0
  return (
    <article class="call">
      <h1>{call.summary}</h1>
      <p class="mono break">
        <Badge tone="accent">POST</Badge> {call.path}
      </p>
      {call.description && <Prose text={call.description} />}
      {hasFields && (
        <Card title="Request fields">
          <Fields schema={call.request} document={document} />
        </Card>
      )}
      <TryIt call={call} document={document} />
    </article>
  )
}

/** Lists the fields of a message. Nested messages can be expanded. */
function Fields({ schema, document }: { schema: Schema; document: OpenAPI }) {
  const { description, properties = {} } = resolveSchema(schema, document)
  const fields = Object.entries(properties)
  if (fields.length === 0) return null
  return (
    <>
      {description && <p class="hint">{description}</p>}
      <dl class="fields">
        {fields.map(([name, field]) => (
          <Field key={name} name={name} field={field} document={document} />
        ))}
      </dl>
    </>
  )
}

function Field(props: { name: string; field: Schema; document: OpenAPI }) {
  const { name, field, document } = props
  const [isOpen, setOpen] = useState(false)
  const element = field.items ?? field
  const message = messageName(element)
  const type =
    message ||
    element.enum?.join(' | ') ||
    element.contentEncoding ||
    element.format ||
    element.type
  return (
    <>
      <dt class="mono">{name}</dt>
      <dd>
        <span class="hint">
          {field.items && 'list of '}
          {type}
        </span>
        {field.description && <Prose text={field.description} />}
        {message && (
          <details onToggle={(event) => setOpen(event.currentTarget.open)}>
            <summary>Show fields</summary>
            {isOpen && <Fields schema={element} document={document} />}
          </details>
        )}
      </dd>
    </>
  )
}

/** Renders text in backticks as code. */
function Prose({ text }: { text: string }) {
  return (
    <p>
      {text
        .split('`')
        .map((part, i) => (i % 2 === 1 ? <code key={`${i} ${part}`}>{part}</code> : part))}
    </p>
  )
}
