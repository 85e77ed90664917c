/** The latest administrative changes, and who made them. */
import { useEffect, useState } from 'preact/hooks'
import type { MemberInfo } from '../cluster/poll.ts'
import { Failure } from '../parts/dialog.tsx'
import { repeat } from '../parts/repeat.ts'
import { Table } from '../parts/table.tsx'
import type { Session } from '../session.ts'
import { type Change, readChanges } from './events.ts'

/** Milliseconds between two looks. */
const EVERY_MS = 10_000
/** Changes that are shown at first. */
const PAGE = 10
/** What has a column of its own, or is of use in the log alone. */
const TOLD = ['at', 'time', 'change', 'user', 'proof', 'from', 'trace', 'outcome']

export interface RecentChangesProps {
  readonly session: Session
  readonly members: readonly MemberInfo[]
}

export function RecentChanges({ session, members }: RecentChangesProps) {
  const [changes, setChanges] = useState<readonly Change[] | null>(null)
  const [error, setError] = useState<string | null>(null)
  const [most, setMost] = useState(PAGE)
  const names = members.map(({ name }) => name).join()
  useEffect(() => {
    const look = async (isOver: () => boolean) => {
      const found = await readChanges(session, names.split(','))
      if (!isOver()) setChanges(found)
    }
    return repeat(look, EVERY_MS, setError)
  }, [session, names])
  return (
    <section>
      <h2>Recent admin changes</h2>
      <p class="hint">
        Users, roles, members, alarms, compactions and clusters: the last 50 that each member has
        made. The log has all, and what was refused.
      </p>
      {error !== null && <Failure>{error}</Failure>}
      {changes === null ? (
        <p class="hint">Reading…</p>
      ) : (
        <Table
          items={changes.slice(0, most)}
          keyOf={({ trace, change }) => `${trace} ${change}`}
          empty="No admin changes yet. Writes to keys are not listed here."
          columns={[
            { title: 'When', cell: ({ at }) => at.toLocaleString() },
            { title: 'Who', cell: whoOf },
            { title: 'What', cell: (change) => <What change={change} members={members} /> },
            { title: 'From', cell: ({ from }) => from },
          ]}
        />
      )}
      {changes !== null && changes.length > most && (
        <button type="button" onClick={() => setMost(changes.length)}>
          Show all {changes.length}
        </button>
      )}
    </section>
  )
}

/** Where auth is off nobody has to say who they are. */
function whoOf({ user, proof }: Change): string {
  return user || (proof === 'root password' ? 'the owner' : 'somebody')
}

interface WhatProps {
  readonly change: Change
  readonly members: readonly MemberInfo[]
}

function What({ change, members }: WhatProps) {
  const details = Object.entries(change).filter(([name]) => !TOLD.includes(name))
  const nameOf = (value: string) =>
    members.find(({ id }) => id.toString(16) === value)?.name ?? value
  return (
    <>
      {change.change?.replaceAll('_', ' ')}
      {change.outcome === 'unknown' && ' (nobody knows whether it was done)'}{' '}
      <span class="hint">
        {details.map(([name, value]) => `${name} ${nameOf(String(value))}`).join(', ')}
      </span>
    </>
  )
}
