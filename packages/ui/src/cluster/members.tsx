/** The members as a table, with what can be done for each. */
import { MemberAdd, MemberPromote, MemberRemove, MoveLeader } from '@quorate/client/rpc'
import { useState } from 'preact/hooks'
import { sizeOf } from '../keys/value.ts'
import { Question } from '../parts/dialog.tsx'
import { type Column, Table } from '../parts/table.tsx'
import type { Session } from '../session.ts'
import type { Look, MemberLook } from './look.ts'
import { distance, statesOf } from './map.tsx'
import { REGIONS } from './regions.ts'

export interface MembersProps {
  readonly session: Session
  readonly look: Look
  readonly onDone: () => void
}

const TASKS = { lead: 'Make leader', promote: 'Promote', remove: 'Remove' } as const
type Task = keyof typeof TASKS

export function Members({ session, look, onDone }: MembersProps) {
  const [chosen, setChosen] = useState<{ task: Task; member: MemberLook } | 'add' | null>(null)
  const close = () => setChosen(null)
  return (
    <section>
      <header class="bar">
        <h2>Members</h2>
        <span class="space" />
        {session.isRoot && (
          <button type="button" onClick={() => setChosen('add')}>
            Add member
          </button>
        )}
      </header>
      <Table
        items={look.members}
        keyOf={({ id }) => id}
        empty="There are no members."
        columns={columnsFor(look)}
        tasks={
          session.isRoot
            ? (member) =>
                tasksFor(member, look).map((task) => ({
                  title: TASKS[task],
                  label: `${TASKS[task]}: ${member.name}`,
                  isDangerous: task === 'remove',
                  onClick: () => setChosen({ task, member }),
                }))
            : null
        }
      />
      {chosen === 'add' && (
        <AddMember session={session} look={look} onDone={onDone} onClose={close} />
      )}
      {chosen !== null && chosen !== 'add' && (
        <TaskQuestion {...chosen} session={session} look={look} onDone={onDone} onClose={close} />
      )}
    </section>
  )
}

function tasksFor(member: MemberLook, { members, leader }: Look): readonly Task[] {
  const tasks: Task[] = []
  if (member.state === 'learner') tasks.push('promote')
  if (member.state === 'follower' && leader !== null) tasks.push('lead')
  if (members.length > 1) tasks.push('remove')
  return tasks
}

function columnsFor({ leader }: Look): readonly Column<MemberLook>[] {
  const applied = leader?.status?.raftAppliedIndex ?? 0n
  const ms = (time: number | undefined) => (time === undefined ? '' : `${Math.round(time)} ms`)
  return [
    { title: 'Name', cell: ({ name }) => name },
    {
      title: 'Region',
      cell: ({ region }) => region,
      whole: ({ region }) => REGIONS[region]?.title,
    },
    {
      title: 'State',
      cell: (member) => (
        <span class={`state ${statesOf(member).join(' ')}`}>{statesOf(member).join(', ')}</span>
      ),
    },
    {
      title: 'Behind',
      look: 'number',
      cell: ({ status }) => {
        if (status === null) return ''
        // They were not asked in the same moment.
        const behind = applied - status.raftAppliedIndex
        return behind > 0n ? `${behind} entries` : '0'
      },
    },
    {
      title: 'From here',
      look: 'number',
      cell: ({ status, tookMs }) => (status === null ? '' : ms(tookMs)),
    },
    ...(leader?.vitals == null
      ? []
      : [
          {
            title: 'From the leader',
            look: 'number',
            cell: (member: MemberLook) => (member === leader ? '' : ms(distance(member, leader))),
          },
        ]),
    {
      title: 'Database',
      cell: ({ status }) =>
        status !== null && <Database size={status.dbSize} quota={status.dbSizeQuota} />,
    },
  ]
}

function Database({ size, quota }: { readonly size: bigint; readonly quota: bigint }) {
  if (quota === 0n) return <>{sizeOf(Number(size))}</>
  const share = Number(size) / Number(quota)
  return (
    <span class="database">
      <meter value={share} high={0.8} optimum={0} aria-label="Share of the quota" />
      {sizeOf(Number(size))} of {sizeOf(Number(quota))}
    </span>
  )
}

interface TaskProps extends MembersProps {
  readonly task: Task
  readonly member: MemberLook
  readonly onClose: () => void
}

function TaskQuestion({ session, look, task, member, onDone, onClose }: TaskProps) {
  const { id: ID, name } = member
  const { client } = session
  const { leader } = look
  const voters = look.members.filter(({ isLearner }) => !isLearner).length
  if (task === 'lead')
    return (
      <Question
        title={`Make ${name} the leader?`}
        action="Move the leader"
        onResponse={async () => {
          if (leader === null) throw new Error('Nobody leads now. Try again in a moment.')
          const at = session.member(leader.name)
          await at.call(MoveLeader, { targetID: ID }).finally(() => at.close())
          onDone()
        }}
        onClose={onClose}
      >
        <p>
          {leader?.name ?? 'The leader'} hands over to {name} as soon as {name} has all that it has.
          Writes wait for that moment. Where the cluster moves its leader by itself, it may move on
          later.
        </p>
      </Question>
    )
  if (task === 'promote')
    return (
      <Question
        title={`Give ${name} a vote?`}
        action="Promote"
        onResponse={async () => {
          await client.call(MemberPromote, { ID })
          onDone()
        }}
        onClose={onClose}
      >
        <p>
          From then on {name} counts in every majority. {bears(voters + 1)}
        </p>
      </Question>
    )
  return (
    <Question
      title={`Remove ${name}?`}
      action="Remove"
      isDangerous
      onResponse={async () => {
        await client.call(MemberRemove, { ID })
        onDone()
      }}
      onClose={onClose}
    >
      <p>
        {name} forgets all its data; the others keep theirs.
        {member === leader && ' It leads now: writes wait about a second until another does.'}
      </p>
      {!member.isLearner && <p>{bears(voters - 1)}</p>}
    </Question>
  )
}

/** What so many voters can stand. */
function bears(voters: number): string {
  const lost = Math.floor((voters - 1) / 2)
  const many = `With ${voters} ${voters === 1 ? 'voter' : 'voters'}`
  if (lost === 0)
    return `${many} nothing can be written while ${voters === 1 ? 'it' : 'one'} is away.`
  const isEven = voters % 2 === 0
  return `${many} the cluster goes on when ${lost} ${lost === 1 ? 'is' : 'are'} lost${isEven ? `, as with ${voters - 1}` : ''}.`
}

interface AddProps extends MembersProps {
  readonly onClose: () => void
}

function AddMember({ session, look, onDone, onClose }: AddProps) {
  const { members } = look
  const [name, setName] = useState(() => nextName(members))
  const [region, setRegion] = useState('auto')
  const [isLearner, setLearner] = useState(false)
  const voters = members.filter((member) => !member.isLearner).length
  return (
    <Question
      title="Add a member"
      action="Add"
      isReady={/^[a-z\d-]{1,63}$/.test(name)}
      onResponse={async () => {
        const peerURLs = [`http://${name}.${region}:2380`]
        await session.client.call(MemberAdd, { peerURLs, isLearner })
        onDone()
      }}
      onClose={onClose}
    >
      <label>
        Name, of a–z, 0–9 and -
        <input
          value={name}
          spellcheck={false}
          onInput={(event) => setName(event.currentTarget.value)}
        />
      </label>
      <label>
        Region
        <select value={region} onChange={(event) => setRegion(event.currentTarget.value)}>
          <option value="auto">Near whoever calls</option>
          {Object.entries(REGIONS).map(([code, { title }]) => (
            <option key={code} value={code}>
              {title} ({code})
            </option>
          ))}
        </select>
      </label>
      <label class="check">
        <input
          type="checkbox"
          checked={isLearner}
          onChange={(event) => setLearner(event.currentTarget.checked)}
        />
        As a learner: it has no vote until you promote it
      </label>
      <p>
        The cluster makes the member and gives it all the data.{' '}
        {isLearner
          ? 'It answers reads that need not be the newest, and counts in no majority.'
          : `As soon as it has them, it votes. ${bears(voters + 1)}`}
      </p>
    </Question>
  )
}

/** m4 after m1, m2 and m3. */
function nextName(members: readonly MemberLook[]): string {
  const taken = members.map(({ name }) => Number(/^m(\d+)$/.exec(name)?.[1] ?? 0))
  return `m${Math.max(0, ...taken) + 1}`
}
