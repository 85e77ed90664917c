/** The card of a prefix's rollout: its progress while it runs, and its result afterwards. */
import { EndRollout, type Rollout } from '@quorate/client/rpc'
import { CircleCheck, LoaderCircle } from 'lucide'
import { useMemo, useState } from 'preact/hooks'
import { Figures, formatReason, formatSummary } from '../changes/rollouts.tsx'
import { formatMessage, type Raw, rawOf, toBytes } from '../keys/raw.ts'
import { mayWrite } from '../keys/read.ts'
import { ConfirmDialog, Failure } from '../parts/dialog.tsx'
import { Icon } from '../parts/icon.tsx'
import { Card } from '../parts/layout.tsx'
import { RelativeTime } from '../parts/relative-time.tsx'
import { useRetrying } from '../parts/retry.ts'
import { hasReason } from '../reason.ts'
import { hrefOf } from '../router.ts'
import { clusterURL, type Session } from '../session.ts'
import { fieldOf } from './fields.ts'
import { FieldDiff, Reason } from './review.tsx'
import type { Configuration } from './stored.ts'
import { trialOf } from './trial.ts'

const TITLES = {
  RUNNING: 'Rollout in progress',
  PROMOTED: 'Rollout promoted',
  ABORTED: 'Rollout aborted',
}

const MAY_NOT_PROMOTE =
  'Nothing was stored, because you or the person who started the rollout may no longer change all of its fields.'

interface Props {
  readonly session: Session
  readonly prefix: Raw
  /** Its ID must not change. */
  readonly rollout: Rollout
  /** Null if it has not loaded, or if the prefix has no schema. */
  readonly config: Configuration | null
  readonly refresh: () => void
}

export function RolloutCard(props: Props) {
  const { session, prefix, rollout } = props
  const { id, state, changes, user, message, reason, revision } = rollout
  const isRunning = state === 'RUNNING'
  const [ending, setEnding] = useState<'abort' | 'promote' | null>(null)
  const storageKey = `quorate dismissed ${clusterURL} ${prefix}`
  const identity = `${id} ${rollout.started_at}`
  const [dismissed, setDismissed] = useState(() => localStorage.getItem(storageKey))
  if (dismissed === identity) return null
  const dismiss = () => {
    localStorage.setItem(storageKey, identity)
    setDismissed(identity)
  }
  const writable = changes.filter(({ field }) => mayWrite(session, prefix + rawOf(field))).length
  const actions = isRunning ? (
    writable > 0 && (
      <>
        {writable === changes.length && (
          <button type="button" onClick={() => setEnding('promote')}>
            Promote…
          </button>
        )}
        <button type="button" class="danger" onClick={() => setEnding('abort')}>
          Abort…
        </button>
      </>
    )
  ) : (
    <button type="button" class="ghost" onClick={dismiss}>
      Dismiss
    </button>
  )
  const started = (
    <>
      Started <RelativeTime time={new Date(Number(rollout.started_at))} />
      {user && ' by '}
      <bdi>{formatMessage(user)}</bdi>
      {message && `: ${formatMessage(message)}`}
    </>
  )
  return (
    <Card title={TITLES[state]} description={started} actions={actions}>
      <div class={`rollout stack break tone-${state === 'ABORTED' ? 'warning' : 'good'}`}>
        <Changes {...props} />
        {isRunning && <Stages rollout={rollout} />}
        <p role="status" class={isRunning ? '' : 'verdict'}>
          <b>{describeState(rollout)}</b> {formatReason(reason)}
        </p>
        <Figures {...rollout} />
        {isRunning ? (
          <p class="hint">
            The cluster runs this rollout, so you can close the page. It undoes the change if it
            breaks most users' requests, or if too few users have tried it by{' '}
            {formatDeadline(rollout)}.
          </p>
        ) : (
          <Settled {...{ session, revision }} />
        )}
      </div>
      {ending && <End {...props} promote={ending === 'promote'} onClose={() => setEnding(null)} />}
    </Card>
  )
}

const formatDeadline = ({ deadline }: Rollout) =>
  new Date(Number(deadline)).toLocaleString('en', { dateStyle: 'medium', timeStyle: 'short' })

function describeState({ state, percent }: Rollout): string {
  if (state === 'PROMOTED') return 'The change was stored for everyone.'
  if (state === 'ABORTED') return 'The trial was undone.'
  return percent === 0 ? 'No user has the change yet.' : `${percent}% of users get the change.`
}

function Changes({ rollout, config }: Props) {
  const values = trialOf(rollout)?.values
  const stored = [...(values?.keys() ?? [])].map((name) => config?.values.get(name)?.revision)
  // Every poll returns the same values again. Keep them, and so their diffs.
  const fields = useMemo(
    () =>
      config &&
      values &&
      [...values].map(([name, text]) => ({ ...fieldOf(config, new Map(), name), text })),
    [config, stored.join(), stored.length],
  )
  if (rollout.changes.length === 0)
    return <p class="hint">You may not read all of its fields, so the details are hidden.</p>
  if (!fields) return <p class="mono">{formatSummary(rollout.summary)}</p>
  return (
    <>
      {fields.map((field) => (
        <FieldDiff key={field.name} field={field} />
      ))}
    </>
  )
}

function Stages({ rollout: { stages, percent } }: Pick<Props, 'rollout'>) {
  return (
    <ol aria-label="Stages">
      {[0, ...stages].map((stage) => (
        <li key={stage} aria-current={stage === percent && 'step'}>
          {stage === 0 ? 'Measuring traffic' : `${stage}%`}
        </li>
      ))}
      <li>Everyone</li>
    </ol>
  )
}

/** Apps may serve the trial from their caches until the revision of its end has settled. */
function Settled({ session, revision }: { readonly session: Session; readonly revision: bigint }) {
  const [isSettled, setSettled] = useState(false)
  const failure = useRetrying(
    (signal) => session.client.settle(revision, { signal }).then(() => setSettled(true)),
    [session],
  )
  if (failure && !isSettled)
    return <Failure>Not confirmed: some users may still be in the trial. {failure.message}</Failure>
  return (
    <p class="hint" role="status">
      <Icon of={isSettled ? CircleCheck : LoaderCircle} />{' '}
      {isSettled
        ? 'Confirmed: the trial has ended in every region.'
        : 'Not confirmed yet. Checking that the trial has ended in every region…'}{' '}
      <a href={hrefOf({ page: 'revision', revision })}>View in the history</a>
    </p>
  )
}

function End(props: Props & { readonly promote: boolean; readonly onClose: () => void }) {
  const { session, prefix, rollout, promote, refresh, onClose } = props
  const [message, setMessage] = useState('')
  const request = { prefix: toBytes(prefix), id: rollout.id, promote, message: message.trim() }
  const end = async () => {
    try {
      await session.client.call(EndRollout, request)
    } catch (error) {
      throw promote && hasReason(error, 'permissionDenied') ? new Error(MAY_NOT_PROMOTE) : error
    } finally {
      refresh()
    }
  }
  const users = rollout.trial?.users ?? 0
  return (
    <ConfirmDialog
      title={promote ? 'Promote without enough evidence' : 'Abort the rollout'}
      action={promote ? 'Promote' : 'Abort'}
      isDangerous
      isReady={rollout.state === 'RUNNING'}
      onConfirm={end}
      onClose={onClose}
    >
      {rollout.state !== 'RUNNING' ? (
        <p class="caution">This rollout has ended: it was {rollout.state.toLowerCase()}.</p>
      ) : promote ? (
        <>
          <p>
            Every user gets the change now, and the cluster no longer undoes it if it does harm.
          </p>
          <p class="caution">
            <b>The change is not proven to be safe.</b> This stage has results from{' '}
            {users.toLocaleString('en')} {users === 1 ? 'user' : 'users'} with the change.{' '}
            {formatReason(rollout.reason)}
          </p>
        </>
      ) : (
        <p>Users who have the change return to the stored values. Nothing else changes.</p>
      )}
      <Reason value={message} onChange={setMessage} />
    </ConfirmDialog>
  )
}
