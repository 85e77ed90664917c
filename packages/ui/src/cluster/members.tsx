/** The members table and its actions. */
import { MemberAdd, MemberPromote, MemberRemove, MoveLeader } from '@quorate/client/rpc'
import { useState } from 'preact/hooks'
import { formatBytes } from '../keys/raw.ts'
import { ConfirmDialog, Failure } from '../parts/dialog.tsx'
import { Card } from '../parts/layout.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { TextField } from '../parts/text-field.tsx'
import type { Session } from '../session.ts'
import { leaderRtt, stateLabels } from './map.tsx'
import type { ClusterInfo, MemberInfo } from './poll.ts'
import { REGIONS } from './regions.ts'

export interface MembersProps {
  readonly session: Session
  readonly cluster: ClusterInfo
  readonly onDone: () => void
}

const TASKS = { lead: 'Make leader', promote: 'Promote', remove: 'Remove' } as const
type Task = keyof typeof TASKS

export function Members({ session, cluster, onDone }: MembersProps) {
  const [selected, setSelected] = useState<{ task: Task; member: MemberInfo } | 'add' | null>(null)
  const close = () => setSelected(null)
  return (
    <Card
      title="Members"
      isFlush
      actions={
        session.isRoot && (
          <button type="button" onClick={() => setSelected('add')}>
            Add member
          </button>
        )
      }
    >
      <Table
        items={cluster.members}
        keyOf={({ id }) => id}
        empty="No members."
        columns={columnsFor(cluster)}
        tasks={
          session.isRoot
            ? (member) =>
                tasksFor(member, cluster).map((task) => ({
                  title: TASKS[task],
                  label: `${TASKS[task]}: ${member.name}`,
                  isDangerous: task === 'remove',
                  onClick: () => setSelected({ task, member }),
                }))
            : null
        }
      />
      {cluster.members.map(({ id, error }) => error && <Failure key={id}>{error}</Failure>)}
      {selected === 'add' && (
        <AddMember session={session} cluster={cluster} onDone={onDone} onClose={close} />
      )}
      {selected !== null && selected !== 'add' && (
        <TaskDialog
          {...selected}
          session={session}
          cluster={cluster}
          onDone={onDone}
          onClose={close}
        />
      )}
    </Card>
  )
}

function tasksFor(member: MemberInfo, { members, leader }: ClusterInfo): readonly Task[] {
  const tasks: Task[] = []
  if (member.state === 'learner') tasks.push('promote')
  if (member.state === 'follower' && leader !== null) tasks.push('lead')
  if (members.length > 1) tasks.push('remove')
  return tasks
}

function columnsFor({ leader }: ClusterInfo): readonly Column<MemberInfo>[] {
  const applied = leader?.status?.raftAppliedIndex ?? 0n
  const ms = (time: number | undefined) => (time === undefined ? '' : `${Math.round(time)} ms`)
  return [
    { title: 'Name', cell: ({ name }) => name },
    {
      title: 'Region',
      cell: ({ region }) => region,
      tooltip: ({ region }) => REGIONS[region]?.title,
    },
    {
      title: 'State',
      cell: (member) => (
        <span class={`state ${member.state}`}>{stateLabels(member).join(', ')}</span>
      ),
    },
    {
      title: 'Lag',
      className: 'number',
      cell: ({ status }) => {
        if (status === null) return ''
        // The lag can be negative, because the members are not polled at the same instant.
        const lag = applied - status.raftAppliedIndex
        return lag > 0n ? `${lag} entries` : '0'
      },
    },
    {
      title: 'RTT from browser',
      className: 'number',
      cell: ({ status, latencyMs }) => (status === null ? '' : ms(latencyMs)),
    },
    ...(leader?.vitals == null
      ? []
      : [
          {
            title: 'RTT from leader',
            className: 'number',
            cell: (member: MemberInfo) => (member === leader ? '' : ms(leaderRtt(member, leader))),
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
  if (quota === 0n) return <>{formatBytes(Number(size))}</>
  const share = Number(size) / Number(quota)
  return (
    <span class="database" title={`Quota: ${formatBytes(Number(quota))}`}>
      <meter value={share} high={0.8} optimum={0} aria-label="Quota usage" />
      {formatBytes(Number(size))}
    </span>
  )
}

interface TaskProps extends MembersProps {
  readonly task: Task
  readonly member: MemberInfo
  readonly onClose: () => void
}

function TaskDialog({ session, cluster, task, member, onDone, onClose }: TaskProps) {
  const { id: ID, name } = member
  const { client } = session
  const { leader } = cluster
  const voters = cluster.members.filter(({ isLearner }) => !isLearner).length
  if (task === 'lead')
    return (
      <ConfirmDialog
        title={`Make ${name} the leader?`}
        action="Transfer leadership"
        onConfirm={async () => {
          if (leader === null)
            throw new Error('There is no leader right now. Try again in a moment.')
          const at = session.member(leader.name)
          await at.call(MoveLeader, { targetID: ID }).finally(() => at.close())
          onDone()
        }}
        onClose={onClose}
      >
        <p>
          {leader?.name ?? 'The leader'} transfers leadership to {name} once {name} has caught up.
          Writes pause briefly. If automatic leader placement is enabled, leadership may move again
          later.
        </p>
      </ConfirmDialog>
    )
  if (task === 'promote')
    return (
      <ConfirmDialog
        title={`Promote ${name} to a voter?`}
        action="Promote"
        onConfirm={async () => {
          await client.call(MemberPromote, { ID })
          onDone()
        }}
        onClose={onClose}
      >
        <p>
          Once promoted, {name} counts toward the quorum. {describeTolerance(voters + 1)}
        </p>
      </ConfirmDialog>
    )
  return (
    <ConfirmDialog
      title={`Remove ${name}?`}
      action="Remove"
      isDangerous
      onConfirm={async () => {
        await client.call(MemberRemove, { ID })
        onDone()
      }}
      onClose={onClose}
    >
      <p>
        {name} deletes its copy of the data. The other members keep theirs.
        {member === leader &&
          ' It is the current leader, so writes pause for about a second during the election.'}
      </p>
      {!member.isLearner && <p>{describeTolerance(voters - 1)}</p>}
    </ConfirmDialog>
  )
}

/** Describes the fault tolerance of a cluster with this many voters. */
function describeTolerance(voters: number): string {
  const tolerated = Math.floor((voters - 1) / 2)
  const subject = `With ${voters} ${voters === 1 ? 'voter' : 'voters'}`
  if (tolerated === 0)
    return `${subject}, writes stop if ${voters === 1 ? 'it' : 'either one'} is unavailable.`
  const isEven = voters % 2 === 0
  return `${subject}, the cluster tolerates ${tolerated} ${tolerated === 1 ? 'failure' : 'failures'}${isEven ? `, the same as with ${voters - 1}` : ''}.`
}

interface AddProps extends MembersProps {
  readonly onClose: () => void
}

function AddMember({ session, cluster, onDone, onClose }: AddProps) {
  const { members } = cluster
  const [name, setName] = useState(() => nextName(members))
  const [region, setRegion] = useState('auto')
  const [isLearner, setLearner] = useState(false)
  const voters = members.filter((member) => !member.isLearner).length
  return (
    <ConfirmDialog
      title="Add member"
      action="Add"
      isReady={/^[a-z\d-]{1,63}$/.test(name)}
      onConfirm={async () => {
        const peerURLs = [`http://${name}.${region}:2380`]
        await session.client.call(MemberAdd, { peerURLs, isLearner })
        onDone()
      }}
      onClose={onClose}
    >
      <TextField label="Name (a–z, 0–9 and -)" value={name} onChange={setName} />
      <label>
        Region
        <select value={region} onChange={(event) => setRegion(event.currentTarget.value)}>
          <option value="auto">Automatic (near the caller)</option>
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
        Add as a non-voting learner
      </label>
      <p>
        The cluster creates the member and replicates all data to it.{' '}
        {isLearner
          ? 'A learner serves only serializable reads and does not count toward the quorum.'
          : `It starts voting once it has caught up. ${describeTolerance(voters + 1)}`}
      </p>
    </ConfirmDialog>
  )
}

/** Suggests the next member name, such as m4 after m1, m2 and m3. */
function nextName(members: readonly MemberInfo[]): string {
  const numbers = members.map(({ name }) => Number(/^m(\d+)$/.exec(name)?.[1] ?? 0))
  return `m${Math.max(0, ...numbers) + 1}`
}
