/** Reports the cluster's problems at the top of every page. */

import { useEffect, useState } from 'preact/hooks'
import { Pause, TriangleAlert } from '../../vendor/lucide/icons.ts'
import { useCluster } from '../cluster/poll.ts'
import { Icon } from '../parts/icon.tsx'
import { useIdle } from '../parts/idle.ts'
import { startPolling } from '../parts/polling.ts'
import type { Session } from '../session.ts'
import { findProblems, type Problem } from './problems.ts'

const UPGRADE_POLL_MS = 60_000

const UPGRADE: Problem = {
  tone: 'warning',
  title: 'The upgrade is not finalized',
  advice:
    'Features that need the new data format are off. Once you no longer need to roll back, run "quorate upgrade finalize".',
}

const DISCONNECTED: Problem = {
  tone: 'danger',
  title: 'Cannot reach Quorate',
  advice:
    'Your connection may be slow or offline, or all regions may be down. The dashboard keeps retrying.',
}

/** Checks for an unfinalized upgrade, and repeats the check only until there is none. */
function useUpgradeProblems(session: Session): readonly Problem[] {
  const [isUpgrading, setUpgrading] = useState(false)
  const [error, setError] = useState<string | null>(null)
  useEffect(() => {
    if (!session.isRoot) return undefined
    const poll = async () => {
      const upgrade = await (await session.request('/upgrade')).json()
      const isPending = upgrade.target_format > upgrade.format
      setUpgrading(isPending)
      setError(null)
      if (!isPending) stop()
    }
    const stop = startPolling(poll, UPGRADE_POLL_MS, setError)
    return stop
  }, [session])
  if (isUpgrading) return [UPGRADE]
  const title = 'Cannot check for an unfinalized upgrade'
  return error === null ? [] : [{ tone: 'warning', title, advice: error }]
}

export function Banners({ session }: { readonly session: Session }) {
  const { polls, error } = useCluster()
  const upgrade = useUpgradeProblems(session)
  const isIdle = useIdle()
  const problems =
    error === null ? [...findProblems(polls, session.isRoot), ...upgrade] : [DISCONNECTED]
  return (
    <>
      {isIdle && (
        <div class="paused">
          <div class="banner tone-warning" role="alert">
            <Icon of={Pause} />
            <p>
              <strong>Updates are paused to save requests.</strong> This page may be out of date.
              Move the pointer, tap or press a key to resume.
            </p>
          </div>
        </div>
      )}
      {problems.map(({ tone, title, advice }) => (
        <div key={title} class={`banner tone-${tone}`} role="alert">
          <Icon of={TriangleAlert} />
          <p>
            <strong>{title}.</strong> {advice}
          </p>
        </div>
      ))}
    </>
  )
}
