/** A toast that shows a committed change reaching each region. See docs/internals/settle.md. */
import { Settle, type SettleResponse } from '@quorate/client/rpc'
import { Check, CircleCheck, LoaderCircle, TriangleAlert } from 'lucide'
import { useEffect, useLayoutEffect, useState } from 'preact/hooks'
import { REGIONS } from '../cluster/regions.ts'
import { describeError } from '../parts/describe-error.ts'
import { Icon } from '../parts/icon.tsx'
import { showToast } from '../parts/toast.tsx'
import { hasReason } from '../reason.ts'
import { hrefOf } from '../router.ts'
import type { Session } from '../session.ts'

/** How long each call waits for the members. The first calls are short, to show progress. */
const ROUNDS_MS = [150, 500, 1500, 3000]
const CALL_TIMEOUT_MS = 30_000
const DONE_VISIBLE_MS = 5000

type Member = SettleResponse['members'][number]

interface Status {
  readonly phase: keyof typeof ICONS
  readonly text: string
}

const ICONS = { waiting: LoaderCircle, done: CircleCheck, failed: TriangleAlert }
const STARTED: Status = { phase: 'waiting', text: 'Committed. Reaching each region…' }

let dismissLast = (): void => {}

/** Replaces the previous change's toast, because settling a revision settles all earlier ones. */
export function trackChange(session: Session, revision: bigint, title: string): void {
  dismissLast()
  const content = <Progress {...{ session, revision, title }} onDone={() => dismiss()} />
  const dismiss = showToast(content, { durationMs: null })
  dismissLast = dismiss
}

interface ProgressProps {
  readonly session: Session
  readonly revision: bigint
  readonly title: string
  readonly onDone: () => void
}

function Progress({ session: { client }, revision, title, onDone }: ProgressProps) {
  // Responses can arrive out of order, so the replaced toast may have been for a later write.
  const [goal] = useState(client.revision > revision ? client.revision : revision)
  const [members, setMembers] = useState<readonly Member[]>([])
  const [{ phase, text }, setStatus] = useState(STARTED)
  const [attempt, setAttempt] = useState(0)
  useLayoutEffect(() => {
    const controller = new AbortController()
    const options = { signal: controller.signal, timeout: CALL_TIMEOUT_MS }
    const settle = async (): Promise<Status> => {
      let missing: readonly Member[] = []
      for (const timeout_ms of ROUNDS_MS) {
        const request = { revision: goal, timeout_ms, allow_partial: true }
        const { members, complete, wait_ms } = await client.call(Settle, request, options)
        setMembers(members)
        missing = members.filter(({ reached }) => !reached)
        if (!complete) continue
        const text = `Reached every region. Cached copies expire within ${formatWait(wait_ms)}…`
        if (wait_ms > 0) setStatus({ phase: 'waiting', text })
        await new Promise((resolve) => setTimeout(resolve, wait_ms))
        return { phase: 'done', text: 'Settled. Every reader sees this change.' }
      }
      return notSettled(describeMissing(missing))
    }
    setStatus(STARTED)
    settle()
      .catch(describeFailure)
      .then((status) => controller.signal.aborted || setStatus(status))
    return () => controller.abort()
  }, [attempt])
  useEffect(() => {
    if (phase !== 'done') return undefined
    const timer = setTimeout(onDone, DONE_VISIBLE_MS)
    return () => clearTimeout(timer)
  }, [phase])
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
          {members.map(({ ID, name, region, reached }) => {
            const state = reached ? 'reached' : phase === 'failed' ? 'not reached' : 'waiting'
            return (
              <li key={ID}>
                <span class={reached ? 'done' : phase}>
                  <Icon of={reached ? Check : ICONS[phase]} />
                </span>
                {regionTitle(region)} <span class="hint">{name}</span>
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
    </div>
  )
}

function regionTitle(region: string): string {
  return REGIONS[region]?.title ?? region
}

function formatWait(ms: number): string {
  return `${Math.max(1, Math.round(ms / 1000))} s`
}

function notSettled(problem: string): Status {
  return { phase: 'failed', text: `The change is committed, but not settled. ${problem}` }
}

function describeMissing(missing: readonly Member[]): string {
  const names = missing.map(({ name, region }) => `${name} (${regionTitle(region) || 'no region'})`)
  const problem = `It has not reached ${names.join(', ')}, so readers there may see the old state.`
  const removed = missing.find((member) => member.removed)
  if (removed === undefined) return problem
  const command = `quorate member forget ${removed.ID.toString(16)}`
  return `${problem} ${removed.name} was removed. If it is permanently gone, run "${command}".`
}

function describeFailure(error: unknown): Status {
  // Checking again would not help, so this is not shown as a failure.
  return hasReason(error, 'upgradeNotFinalized')
    ? { phase: 'done', text: 'Committed. To follow it to each region, finalize the upgrade.' }
    : notSettled(describeError(error))
}
