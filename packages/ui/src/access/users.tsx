/** The users table and the user editor. */
import { UserDelete } from '@quorate/client/rpc'
import { useState } from 'preact/hooks'
import { rawOf } from '../keys/raw.ts'
import { ConfirmDialog } from '../parts/dialog.tsx'
import { Card } from '../parts/layout.tsx'
import { Table } from '../parts/table.tsx'
import { TextField } from '../parts/text-field.tsx'
import { saveUser } from './change.ts'
import { Grants } from './grants.tsx'
import type { PartProps } from './read.ts'
import { rightsOf, rightsText, type User } from './read.ts'
import { rowActions, type Task } from './tasks.ts'

export function Users(props: PartProps) {
  const { session, access } = props
  const { users, roles } = access
  const [query, setQuery] = useState('')
  const [task, setTask] = useState<Task<User> | null>(null)
  const close = () => setTask(null)
  const rightsForQuery = (user: User) => rightsOf(user, roles, rawOf(query))
  return (
    <Card
      title={session.isRoot ? 'Users' : 'Your user'}
      isFlush
      actions={
        <>
          <input
            type="search"
            aria-label="Check access to a key"
            placeholder="Check access to a key"
            spellcheck={false}
            value={query}
            onInput={(event) => setQuery(event.currentTarget.value)}
          />
          {session.isRoot && (
            <button type="button" onClick={() => setTask('new')}>
              Add user
            </button>
          )}
        </>
      }
    >
      <Table
        items={users}
        keyOf={({ name }) => name}
        empty="No users yet."
        columns={[
          { title: 'Name', cell: ({ name }) => name },
          { title: 'Roles', cell: (user) => user.roles.join(', ') || 'none' },
          {
            title: query === '' ? 'Permissions' : `Access to ${query}`,
            cell: (user) =>
              query === '' ? (
                <Grants names={user.roles} roles={roles} />
              ) : (
                rightsText(rightsForQuery(user))
              ),
          },
        ]}
        isDimmed={(user) => query !== '' && rightsText(rightsForQuery(user)) === 'no access'}
        tasks={session.isRoot ? rowActions('user', setTask) : null}
      />
      {task !== null && (task === 'new' || task.kind === 'edit') && (
        <UserForm {...props} before={task === 'new' ? null : task.item} onClose={close} />
      )}
      {task !== null && task !== 'new' && task.kind === 'delete' && (
        <ConfirmDialog
          title={`Delete user ${task.item.name}?`}
          action="Delete"
          isDangerous
          onConfirm={async () => {
            await session.client.call(UserDelete, { name: task.item.name })
            props.onDone()
          }}
          onClose={close}
        >
          <p>
            Clients logged in as {task.item.name} will lose access. The user's roles are not
            deleted.
          </p>
        </ConfirmDialog>
      )}
    </Card>
  )
}

interface UserFormProps extends PartProps {
  /** Null when adding a user. */
  readonly before: User | null
  readonly onClose: () => void
}

function UserForm({ session, access, before, onDone, onClose }: UserFormProps) {
  const [name, setName] = useState(before?.name ?? '')
  const [password, setPassword] = useState('')
  const [selected, setSelected] = useState<readonly string[]>(before?.roles ?? [])
  // The root role can be granted even if it was never created.
  const all = [...new Set(['root', ...access.roles.map((role) => role.name), ...selected])]
  return (
    <ConfirmDialog
      title={before === null ? 'Add user' : `Edit user ${before.name}`}
      action={before === null ? 'Add' : 'Save'}
      isReady={name !== ''}
      onConfirm={async () => {
        // Reload even after a failure, because some of the changes may have been applied.
        await saveUser(session.client, before, { name, roles: selected }, password).finally(onDone)
      }}
      onClose={onClose}
    >
      {before === null && (
        <TextField label="Name" value={name} autocomplete="off" onChange={setName} />
      )}
      <TextField
        label={
          before === null
            ? 'Password (leave empty to disable password login)'
            : 'New password (leave empty to keep the current one)'
        }
        isPassword
        autocomplete="new-password"
        value={password}
        onChange={setPassword}
      />
      <fieldset class="checks">
        <legend>Roles</legend>
        {all.map((role) => (
          <label key={role} class="check">
            <input
              type="checkbox"
              checked={selected.includes(role)}
              onChange={(event) =>
                setSelected(
                  event.currentTarget.checked
                    ? [...selected, role]
                    : selected.filter((item) => item !== role),
                )
              }
            />
            {role}
          </label>
        ))}
      </fieldset>
      <div>
        <p class="hint">Effective permissions</p>
        <Grants names={selected} roles={access.roles} />
      </div>
    </ConfirmDialog>
  )
}
