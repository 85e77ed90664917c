/** A toast that shows a committed change reaching each region. See docs/internals/settle.md. */
import type { SettleMember, SettleProgress } from '@quorate/client'
import { useEffect, useLayoutEffect, useState } from 'preact/hooks'
import {
  Check,
  CircleCheck,
  LoaderCircle,
  TriangleAlert,
  Undo2,
} from '../../vendor/lucide/icons.ts'
import { REGIONS } from '../cluster/regions.ts'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import { Icon } from '../parts/icon.tsx'
import { showToast } from '../parts/toast.tsx'
import { hrefOf } from '../router.ts'
import type { Session } from '../session.ts'
import { type SavedKey, UndoConflict, undoSave } from './undo.ts'

const DONE_VISIBLE_MS = 5000
/** Leaves time to look at the app before deciding. */
const UNDO_VISIBLE_MS = 30_000

interface Status {
  readonly phase: keyof typeof ICONS
  readonly text: string
}

const ICONS = { waiting: LoaderCircle, done: CircleCheck, failed: TriangleAlert }
const STARTED: Status = { phase: 'waiting', text: 'Reaching each region…' }

let dismissLast = (): void => {}

/**
 * Replaces the previous change's toast, because settling a revision settles all earlier ones. With
 * `saved`, the toast offers to undo the change.
 */
export function trackChange(
  session: Session,
  revision: bigint,
  title: string,
  saved: readonly SavedKey[] = [],
): void {
  dismissLast()
  const content = (
    <Progress
      session={session}
      revision={revision}
      title={title}
      saved={saved}
      onDone={() => dismiss()}
    />
  )
  const dismiss = showToast(content, { durationMs: null })
  dismissLast = dismiss
}

interface ProgressProps {
  readonly session: Session
  readonly revision: bigint
  readonly title: string
  readonly saved: readonly SavedKey[]
  readonly onDone: () => void
}

function Progress({ session, revision, title, saved, onDone }: ProgressProps) {
  const { client, isRoot } = session
  // Only root has the Cluster page, which explains the members' names.
  const nameOf = ({ name, region }: SettleMember) =>
    isRoot ? name : (REGIONS[region]?.title ?? name)
  // Responses can arrive out of order, so the replaced toast may have been for a later write.
  const [goal] = useState(client.revision > revision ? client.revision : revision)
  const [members, setMembers] = useState<readonly SettleMember[]>([])
  const [{ phase, text }, setStatus] = useState(STARTED)
  const [attempt, setAttempt] = useState(0)
  const [isUndoing, setUndoing] = useState(false)
  useLayoutEffect(() => {
    const controller = new AbortController()
    const names = new Map<string, string>()
    const onProgress = (progress: SettleProgress): void => {
      setMembers(progress.members)
      for (const member of progress.members) names.set(member.name, nameOf(member))
      const missing = progress.members.filter(({ confirmed }) => !confirmed).map(nameOf)
      setStatus({ phase: 'waiting', text: describeWait(missing, progress.remainingMs) })
    }
    setStatus(STARTED)
    client
      .settle(goal, { signal: controller.signal, onProgress })
      .then(({ unconfirmed }) =>
        describeSettled(unconfirmed.map((name) => names.get(name) ?? name)),
      )
      .catch(describeFailure)
      .then((status) => controller.signal.aborted || setStatus(status))
    return () => controller.abort()
  }, [attempt])
  useEffect(() => {
    if (phase !== 'done' || isUndoing || members.some(({ confirmed }) => !confirmed))
      return undefined
    const timer = setTimeout(onDone, saved.length > 0 ? UNDO_VISIBLE_MS : DONE_VISIBLE_MS)
    return () => clearTimeout(timer)
  }, [phase, isUndoing])
  return (
    <div class="settle-progress">
      <span class={phase}>
        <Icon of={ICONS[phase]} />
      </span>
      <p>
        <strong>{title}</strong> <a href={hrefOf({ page: 'revision', revision })}>View change</a>
      </p>
      <p class="hint">{text}</p>
      {members.length > 0 && (
        <ul>
          {members.map(({ name, region, confirmed }) => {
            const memberPhase = confirmed ? 'done' : phase === 'waiting' ? phase : 'failed'
            const state = confirmed ? 'reached' : phase === 'waiting' ? 'waiting' : 'not reached'
            return (
              <li key={name}>
                <span class={memberPhase}>
                  <Icon of={confirmed ? Check : ICONS[memberPhase]} />
                </span>
                {regionTitle(region)} {isRoot && <span class="hint">{name}</span>}
                <span class="unseen">: {state}</span>
              </li>
            )
          })}
        </ul>
      )}
      {phase === 'failed' && (
        <button type="button" class="small" onClick={() => setAttempt(attempt + 1)}>
          Check again
        </button>
      )}
      {saved.length > 0 && (
        <Undo
          session={session}
          revision={revision}
          saved={saved}
          onStart={() => setUndoing(true)}
        />
      )}
    </div>
  )
}

interface UndoProps extends Pick<ProgressProps, 'session' | 'revision' | 'saved'> {
  readonly onStart: () => void
}

function Undo({ session, revision, saved, onStart }: UndoProps) {
  const [isBusy, setBusy] = useState(false)
  const [error, setError] = useState<unknown>(null)
  const undo = async () => {
    onStart()
    setBusy(true)
    setError(null)
    try {
      const undone = await undoSave(session, revision, saved)
      trackChange(session, undone, `Undid revision ${revision}`)
    } catch (thrown) {
      setError(thrown)
      setBusy(false)
    }
  }
  return (
    <>
      {error !== null && <Failure>{describeError(error)}</Failure>}
      {!(error instanceof UndoConflict) && (
        <button
          type="button"
          class="small"
          aria-label="Undo this save"
          disabled={isBusy}
          onClick={undo}
        >
          <Icon of={Undo2} /> Undo
        </button>
      )}
    </>
  )
}

function regionTitle(region: string): string {
  return REGIONS[region]?.title ?? region
}

function describeWait(missing: readonly string[], remainingMs: number): string {
  const wait = `${Math.max(1, Math.round(remainingMs / 1000))} s`
  return missing.length === 0
    ? `Reached every region. Cached copies expire within ${wait}…`
    : `Waiting for ${missing.join(', ')}. Older data expires there within ${wait}…`
}

function describeSettled(unconfirmed: readonly string[]): Status {
  const text =
    unconfirmed.length === 0
      ? 'Settled. Older values have expired in every region.'
      : `Settled without ${unconfirmed.join(', ')}. Older values there are marked as stale.`
  // Settling does not show what an app does with a value.
  return { phase: 'done', text: `${text} An app does not use a value that it finds invalid.` }
}

function describeFailure(error: unknown): Status {
  return {
    phase: 'failed',
    text: `The change is committed, but not settled. ${describeError(error)}`,
  }
}
