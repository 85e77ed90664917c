/** Users, and what each may do. */
import { UserDelete } from '@quorate/client/rpc'
import { useState } from 'preact/hooks'
import { rawOf } from '../keys/raw.ts'
import { Question } from '../parts/dialog.tsx'
import { Table } from '../parts/table.tsx'
import { saveUser } from './change.ts'
import { Grants } from './grants.tsx'
import type { PartProps } from './read.ts'
import { rightsOf, rightsText, type User } from './read.ts'
import { changesOf, type Task } from './tasks.ts'

export function Users(props: PartProps) {
  const { session, access } = props
  const { users, roles } = access
  const [wanted, setWanted] = useState('')
  const [task, setTask] = useState<Task<User> | null>(null)
  const close = () => setTask(null)
  const rightsToWanted = (user: User) => rightsOf(user, roles, rawOf(wanted))
  return (
    <section>
      <header class="bar">
        <h2>{session.isRoot ? 'Users' : 'Your user'}</h2>
        <span class="space" />
        <input
          type="search"
          aria-label="Who may touch the key"
          placeholder="Who may touch the key…"
          spellcheck={false}
          value={wanted}
          onInput={(event) => setWanted(event.currentTarget.value)}
        />
        {session.isRoot && (
          <button type="button" onClick={() => setTask('new')}>
            Add user
          </button>
        )}
      </header>
      <Table
        items={users}
        keyOf={({ name }) => name}
        empty="There are no users."
        columns={[
          { title: 'Name', cell: ({ name }) => name },
          { title: 'Roles', cell: (user) => user.roles.join(', ') || 'none' },
          {
            title: wanted === '' ? 'May do' : `May do with ${wanted}`,
            cell: (user) =>
              wanted === '' ? (
                <Grants names={user.roles} roles={roles} />
              ) : (
                rightsText(rightsToWanted(user))
              ),
          },
        ]}
        isFaint={(user) => wanted !== '' && rightsText(rightsToWanted(user)) === 'nothing'}
        tasks={session.isRoot ? changesOf('user', setTask) : null}
      />
      {task !== null && (task === 'new' || task.kind === 'edit') && (
        <UserForm {...props} before={task === 'new' ? null : task.item} onClose={close} />
      )}
      {task !== null && task !== 'new' && task.kind === 'delete' && (
        <Question
          title={`Delete the user ${task.item.name}?`}
          action="Delete"
          isDangerous
          onResponse={async () => {
            await session.client.call(UserDelete, { name: task.item.name })
            props.onDone()
          }}
          onClose={close}
        >
          <p>Whoever is logged in as {task.item.name} is refused from then on. Its roles stay.</p>
        </Question>
      )}
    </section>
  )
}

interface UserFormProps extends PartProps {
  /** Null: a new one. */
  readonly before: User | null
  readonly onClose: () => void
}

function UserForm({ session, access, before, onDone, onClose }: UserFormProps) {
  const [name, setName] = useState(before?.name ?? '')
  const [password, setPassword] = useState('')
  const [chosen, setChosen] = useState<readonly string[]>(before?.roles ?? [])
  // The role root is there without having been made.
  const all = [...new Set(['root', ...access.roles.map((role) => role.name), ...chosen])]
  return (
    <Question
      title={before === null ? 'Add a user' : `User ${before.name}`}
      action={before === null ? 'Add' : 'Save'}
      isReady={name !== ''}
      onResponse={async () => {
        // Where it fails half way, what has been done is shown.
        await saveUser(session.client, before, { name, roles: chosen }, password).finally(onDone)
      }}
      onClose={onClose}
    >
      {before === null && (
        <label>
          Name
          <input
            value={name}
            autocomplete="off"
            spellcheck={false}
            onInput={(event) => setName(event.currentTarget.value)}
          />
        </label>
      )}
      <label>
        {before === null
          ? 'Password (without one only a certificate lets it in)'
          : 'New password (empty: stays as it is)'}
        <input
          type="password"
          autocomplete="new-password"
          value={password}
          onInput={(event) => setPassword(event.currentTarget.value)}
        />
      </label>
      <fieldset class="checks">
        <legend>Roles</legend>
        {all.map((role) => (
          <label key={role} class="check">
            <input
              type="checkbox"
              checked={chosen.includes(role)}
              onChange={(event) =>
                setChosen(
                  event.currentTarget.checked
                    ? [...chosen, role]
                    : chosen.filter((one) => one !== role),
                )
              }
            />
            {role}
          </label>
        ))}
      </fieldset>
      <div>
        <p class="hint">May then do</p>
        <Grants names={chosen} roles={access.roles} />
      </div>
    </Question>
  )
}
