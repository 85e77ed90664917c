/** A toast that shows a committed change reaching each region, until it has settled. */
import { Settle, type SettleResponse } from '@quorate/client/rpc'
import { useEffect, useState } from 'preact/hooks'
import { REGIONS } from '../cluster/regions.ts'
import { describeError } from '../parts/describe-error.ts'
import { Badge } from '../parts/layout.tsx'
import { showToast } from '../parts/toast.tsx'
import type { Session } from '../session.ts'

/** How long each call waits for the members. The first calls are short, to show progress. */
const ROUNDS_MS = [150, 500, 1500, 3000, 5000]
const SETTLED_VISIBLE_MS = 5000

let dismiss = (): void => {}
/** The call in flight. The next toast waits for it, so that calls never pile up. */
let inFlight: Promise<unknown> = Promise.resolve()

/** Replaces the previous change's toast, because settling a revision settles all earlier ones. */
export function trackChange(session: Session, revision: bigint, title: string): void {
  dismiss()
  const content = <Progress session={session} revision={revision} title={title} />
  dismiss = showToast(content, { durationMs: null })
}

function Progress(props: { session: Session; revision: bigint; title: string }) {
  const { session, revision, title } = props
  const [members, setMembers] = useState<SettleResponse['members']>([])
  const [status, setStatus] = useState('')
  const [hasFailed, setFailed] = useState(false)
  const [attempt, setAttempt] = useState(0)
  useEffect(() => {
    let isStopped = false
    let timer: ReturnType<typeof setTimeout> | undefined
    const fail = (problem: string) => {
      setStatus(`The change is committed, but not settled. ${problem}`)
      setFailed(true)
    }
    const onSettled = () => {
      setStatus('Settled. Every reader sees this change.')
      timer = setTimeout(dismiss, SETTLED_VISIBLE_MS)
    }
    const settle = async () => {
      let missing: string[] = []
      for (const timeout_ms of ROUNDS_MS) {
        await inFlight
        if (isStopped) return
        const request = { revision, timeout_ms, allow_partial: true }
        const call = session.client.call(Settle, request, { timeout: 30_000 })
        inFlight = call.catch(() => {})
        const response = await call
        if (isStopped) return
        setMembers(response.members)
        if (response.complete) {
          setStatus("Reached every region. Waiting for readers' caches to expire…")
          timer = setTimeout(onSettled, response.wait_ms)
          return
        }
        missing = response.members.filter(({ reached }) => !reached).map(({ name }) => name)
      }
      fail(`Not confirmed by ${missing.join(', ')}.`)
    }
    setFailed(false)
    setStatus('Committed. Reaching each region…')
    settle().catch((thrown) => fail(describeError(thrown)))
    return () => {
      isStopped = true
      clearTimeout(timer)
    }
  }, [attempt])
  return (
    <div class="settle-progress">
      <strong>{title}</strong>
      <div>
        {members.map(({ ID, name, region, reached }) => (
          <Badge key={ID} tone={reached ? 'good' : hasFailed ? 'warning' : 'neutral'}>
            {REGIONS[region]?.title ?? region} ({name}): {reached ? 'reached' : 'pending'}
          </Badge>
        ))}
      </div>
      <span>{status}</span>
      {hasFailed && (
        <button type="button" class="small" onClick={() => setAttempt(attempt + 1)}>
          Check again
        </button>
      )}
    </div>
  )
}
