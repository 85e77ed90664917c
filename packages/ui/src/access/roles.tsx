/** The roles table and the role editor. */
import { RoleDelete } from '@quorate/client/rpc'
import { useState } from 'preact/hooks'
import { ConfirmDialog } from '../parts/dialog.tsx'
import { Card } from '../parts/layout.tsx'
import { Table } from '../parts/table.tsx'
import { TextField } from '../parts/text-field.tsx'
import { isSameRange, permissionRange, RANGES, type RangeKind, saveRole } from './change.ts'
import { Grants } from './grants.tsx'
import type { PartProps } from './read.ts'
import { describeRange, type Grant, type Role, rightsText } from './read.ts'
import { rowActions, type Task } from './tasks.ts'

export function Roles(props: PartProps) {
  const { session, access } = props
  const { roles, users } = access
  const [task, setTask] = useState<Task<Role> | null>(null)
  const close = () => setTask(null)
  const holders = (name: string) =>
    users.filter((user) => user.roles.includes(name)).map((user) => user.name)
  return (
    <Card
      title={session.isRoot ? 'Roles' : 'Your roles'}
      isFlush
      actions={
        session.isRoot && (
          <button type="button" onClick={() => setTask('new')}>
            Add role
          </button>
        )
      }
    >
      <Table
        items={roles}
        keyOf={({ name }) => name}
        empty="No roles yet."
        columns={[
          { title: 'Name', cell: ({ name }) => name },
          { title: 'Permissions', cell: ({ name }) => <Grants names={[name]} roles={roles} /> },
          { title: 'Users', cell: ({ name }) => holders(name).join(', ') || 'none' },
        ]}
        tasks={session.isRoot ? rowActions('role', setTask) : null}
      />
      {task !== null && (task === 'new' || task.kind === 'edit') && (
        <RoleForm {...props} before={task === 'new' ? null : task.item} onClose={close} />
      )}
      {task !== null && task !== 'new' && task.kind === 'delete' && (
        <ConfirmDialog
          title={`Delete role ${task.item.name}?`}
          action="Delete"
          isDangerous
          onConfirm={async () => {
            await session.client.call(RoleDelete, { role: task.item.name })
            props.onDone()
          }}
          onClose={close}
        >
          <p>
            {holders(task.item.name).length === 0
              ? 'No users have this role.'
              : `${holders(task.item.name).join(', ')} will lose the permissions that only this role grants.`}
          </p>
        </ConfirmDialog>
      )}
    </Card>
  )
}

const RIGHTS = [
  { reads: true, writes: false },
  { reads: false, writes: true },
  { reads: true, writes: true },
] as const

interface RightsProps {
  readonly label: string
  readonly rights: Pick<Grant, 'reads' | 'writes'>
  readonly onChange: (rights: Pick<Grant, 'reads' | 'writes'>) => void
}

function Rights({ label, rights, onChange }: RightsProps) {
  return (
    <select
      aria-label={label}
      value={rightsText(rights)}
      onChange={({ currentTarget: { selectedIndex } }) =>
        onChange(RIGHTS[selectedIndex] ?? RIGHTS[0])
      }
    >
      {RIGHTS.map((item) => (
        <option key={rightsText(item)}>{rightsText(item)}</option>
      ))}
    </select>
  )
}

interface RoleFormProps extends PartProps {
  /** Null when adding a role. */
  readonly before: Role | null
  readonly onClose: () => void
}

const EMPTY_DRAFT = { kind: 'prefix' as RangeKind, from: '', to: '', reads: true, writes: false }

function RoleForm({ session, before, onDone, onClose }: RoleFormProps) {
  const [name, setName] = useState(before?.name ?? '')
  const [grants, setGrants] = useState<readonly Grant[]>(before?.grants ?? [])
  const [draft, setDraft] = useState(EMPTY_DRAFT)
  const { kind, from, to, reads, writes } = draft
  const range = permissionRange(kind, from, to)
  /** Includes the permission being typed, so that the user can save without adding it first. */
  const all =
    range === null
      ? grants
      : [...grants.filter((item) => !isSameRange(item, range)), { ...range, reads, writes }]
  return (
    <ConfirmDialog
      title={before === null ? 'Add role' : `Edit role ${before.name}`}
      action={before === null ? 'Add' : 'Save'}
      isReady={name !== '' && (range !== null || from === '')}
      onConfirm={async () => {
        await saveRole(session.client, before, { name, grants: all }).finally(onDone)
      }}
      onClose={onClose}
    >
      {before === null && <TextField label="Name" value={name} onChange={setName} />}
      {grants.map((grant, i) => (
        <div key={`${grant.key} ${grant.end}`} class="grant">
          <span class="mono break">{describeRange(grant)}</span>
          <Rights
            label={`Access to ${describeRange(grant)}`}
            rights={grant}
            onChange={(rights) => setGrants(grants.with(i, { ...grant, ...rights }))}
          />
          <button
            type="button"
            class="danger"
            aria-label={`Revoke ${describeRange(grant)}`}
            onClick={() => setGrants(grants.toSpliced(i, 1))}
          >
            Revoke
          </button>
        </div>
      ))}
      <fieldset class="draft">
        <legend>New permission</legend>
        <select
          aria-label="Range type"
          value={kind}
          onChange={(event) => setDraft({ ...draft, kind: event.currentTarget.value as RangeKind })}
        >
          {Object.entries(RANGES).map(([value, title]) => (
            <option key={value} value={value}>
              {title}
            </option>
          ))}
        </select>
        {kind !== 'all' && (
          <input
            class="mono"
            aria-label={RANGES[kind]}
            placeholder="config/"
            spellcheck={false}
            value={from}
            onInput={(event) => setDraft({ ...draft, from: event.currentTarget.value })}
          />
        )}
        {kind === 'between' && (
          <input
            class="mono"
            aria-label="Range end (exclusive)"
            placeholder="range end (exclusive)"
            spellcheck={false}
            value={to}
            onInput={(event) => setDraft({ ...draft, to: event.currentTarget.value })}
          />
        )}
        <Rights
          label="Access level"
          rights={draft}
          onChange={(rights) => setDraft({ ...draft, ...rights })}
        />
        <button
          type="button"
          disabled={range === null}
          onClick={() => {
            setGrants(all)
            setDraft(EMPTY_DRAFT)
          }}
        >
          Add another
        </button>
      </fieldset>
    </ConfirmDialog>
  )
}
