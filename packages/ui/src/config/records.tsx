/** The keys that a schema does not list by name: its records, or else keys that do not belong. */

import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { Plus, Search } from '../../vendor/lucide/icons.ts'
import { type Raw, rawOf } from '../keys/raw.ts'
import { ConfirmDialog } from '../parts/dialog.tsx'
import { Icon } from '../parts/icon.tsx'
import { Card } from '../parts/layout.tsx'
import { TextField } from '../parts/text-field.tsx'
import type { Edits } from './fields.ts'
import { objectOf } from './json-text.ts'
import { type Configuration, textOf } from './stored.ts'

const PAGE_ROWS = 20

export interface RecordsProps {
  readonly config: Configuration
  readonly edits: Edits
  /** The initial search. */
  readonly query: string
  readonly rowOf: (name: Raw) => ComponentChildren
  /** Throws if the name cannot be used. Null if the user may not add records. */
  readonly onAdd: ((name: string) => void) | null
}

export function Records({
  config: { schema, values },
  edits,
  rowOf,
  onAdd,
  ...props
}: RecordsProps) {
  const [query, setQuery] = useState(schema.fields.has(props.query) ? '' : props.query)
  const [limit, setLimit] = useState(PAGE_ROWS)
  const [newName, setNewName] = useState<string | null>(null)
  const declared = new Set([...schema.fields.keys()].map(rawOf))
  const exists = (name: Raw) => (values.get(name)?.text ?? null) !== null
  // New records come first, then invalid ones.
  const rank = (name: Raw) => (!exists(name) ? 0 : values.get(name)?.issue ? 1 : 2)
  const names = [...new Set([...values.keys(), ...edits.keys()])]
    .filter((name) => !declared.has(name) && (exists(name) || edits.has(name)))
    .sort()
    .sort((a, b) => rank(a) - rank(b))
  if (schema.others === null && names.length === 0) return null
  const wanted = query.trim().toLowerCase()
  const matches = names.filter(
    (name) => wanted === '' || textOf(name).toLowerCase().includes(wanted),
  )
  const page = new Set(matches.slice(0, limit))
  const { title, description } = objectOf(schema.others)
  const count = `${names.length.toLocaleString('en')} ${names.length === 1 ? 'entry' : 'entries'}`
  const actions = (
    <>
      <div class="key-search">
        <Icon of={Search} />
        <input
          type="search"
          aria-label="Search entries"
          placeholder={`Search ${count}`}
          value={query}
          onInput={(event) => setQuery(event.currentTarget.value)}
        />
      </div>
      {onAdd && (
        <button type="button" onClick={() => setNewName('')}>
          <Icon of={Plus} /> Add entry
        </button>
      )}
    </>
  )
  const heading =
    schema.others === null
      ? { title: 'Not in the schema', description: 'Remove these keys once no app reads them.' }
      : { title: title || 'Entries', description, actions }
  return (
    <Card {...heading} isFlush>
      {/* An edit stays in view, because it may need attention before it can be saved. */}
      {names.filter((name) => page.has(name) || edits.has(name)).map(rowOf)}
      {matches.length === 0 && <p class="empty">No entries {wanted ? 'match' : 'yet'}.</p>}
      {matches.length > limit && (
        <button type="button" class="small" onClick={() => setLimit(limit + PAGE_ROWS)}>
          Show more ({(matches.length - limit).toLocaleString('en')} left)
        </button>
      )}
      {newName !== null && onAdd && (
        <ConfirmDialog
          title="Add an entry"
          action="Add"
          onConfirm={async () => onAdd(newName.trim())}
          onClose={() => setNewName(null)}
        >
          <TextField label="Name" value={newName} onChange={setNewName} />
          <p class="hint">You can set its value next. Nothing is saved until you review it.</p>
        </ConfirmDialog>
      )}
    </Card>
  )
}
