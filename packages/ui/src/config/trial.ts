/** Reads what the cluster knows about a prefix: its rollout, and the values that apps reject. */
import { GetRollout, GetSchema, type Rejection, type Rollout } from '@quorate/client/rpc'
import { useEffect, useRef, useState } from 'preact/hooks'
import { covers, type Scope, spanOfScope } from '../changes/scope.ts'
import { folderOf, type Raw, rawOf, toBytes, toRaw } from '../keys/raw.ts'
import { readableSpans } from '../keys/read.ts'
import { startPolling } from '../parts/polling.ts'
import type { Session } from '../session.ts'

/** The pause between polls is this share of the time since something happened, within bounds. */
const BACKOFF = 0.1
const MIN_POLL_MS = 1000
const MAX_POLL_MS = 15_000

/** A running rollout, as it concerns a writer. */
export interface Trial {
  /** Each field's JSON in the trial, or null for no key. Unset if some are not readable. */
  readonly values?: ReadonlyMap<Raw, string | null>
}

export function trialOf(rollout: Rollout | undefined): Trial | undefined {
  if (rollout?.state !== 'RUNNING') return undefined
  const values = rollout.changes.map(
    ({ field, value }) => [rawOf(field), new TextDecoder().decode(value) || null] as const,
  )
  return values.length === 0 ? {} : { values: new Map(values) }
}

/** Reports whether a write to the field may end the trial. */
export const mayInclude = (trial: Trial | undefined, name: Raw): boolean =>
  trial !== undefined && (trial.values?.has(name) ?? true)

const maySee = (session: Session, prefix: Raw) =>
  readableSpans(session, spanOfScope({ prefix })).length > 0

interface Status {
  readonly rollout?: Rollout
  readonly rejections: readonly Rejection[]
}

const phaseOf = ({ rollout }: Status) => `${rollout?.id} ${rollout?.state}`

/**
 * Polls a prefix without waking the cluster. `refresh` reads it at once, and polls faster for a
 * while. The prefix must not change.
 */
export function useRollout(session: Session, prefix: Raw) {
  const [status, setStatus] = useState<Status>({ rejections: [] })
  const [error, setError] = useState<string | null>(null)
  const [refreshes, setRefreshes] = useState(0)
  const latest = useRef<Status>(null)
  useEffect(() => {
    if (!maySee(session, prefix)) return undefined
    const read = (serializable: boolean) =>
      session.client.call(GetRollout, { prefix: toBytes(prefix), serializable })
    let activeAt = performance.now()
    let dueAt = 0
    let failure: unknown
    const update = async (isStopped: () => boolean, isRefresh: boolean) => {
      let next = await read(!isRefresh)
      // A member may lag, so only a quorum can tell that a rollout has started or ended.
      if (!isRefresh && latest.current && phaseOf(next) !== phaseOf(latest.current)) {
        next = await read(false)
        activeAt = performance.now()
      }
      if (isStopped()) return
      latest.current = next
      setStatus(next)
    }
    const poll = async (isStopped: () => boolean) => {
      const now = performance.now()
      if (now >= dueAt) {
        const isRefresh = refreshes > 0 && dueAt === 0
        dueAt = now + Math.min(MAX_POLL_MS, BACKOFF * (now - activeAt))
        failure = await update(isStopped, isRefresh).catch((thrown) => thrown)
      }
      if (failure) throw failure
    }
    return startPolling(poll, MIN_POLL_MS, setError)
  }, [session, refreshes])
  const { rollout, rejections } = status
  return { rollout, rejections, error, refresh: () => setRefreshes((count) => count + 1) }
}

/** A rollback of more configurations than this gets a general warning. */
const MAX_CHECKED_PREFIXES = 32

/** Returns whether restoring the keys ends a rollout. `changed` are the keys in the preview. */
export async function endsRollout(
  session: Session,
  keys: Scope,
  changed: readonly Raw[],
): Promise<'yes' | 'maybe' | 'no'> {
  const { client } = session
  const span = spanOfScope(keys)
  const nested =
    'key' in keys ? [] : (await client.call(GetSchema, { prefix: toBytes(span.from) })).prefixes
  const prefixes = new Set([span.from, ...nested.map(toRaw), ...changed].map(folderOf))
  if (prefixes.size > MAX_CHECKED_PREFIXES) return 'maybe'
  const checks = [...prefixes].map(async (prefix) => {
    const trial = trialOf((await client.call(GetRollout, { prefix: toBytes(prefix) })).rollout)
    if (trial?.values === undefined) return trial ? 'maybe' : 'no'
    const isCovered = [...trial.values.keys()].some((name) =>
      covers([span], { key: prefix + name }),
    )
    return isCovered ? 'yes' : 'no'
  })
  const answers = await Promise.all(checks)
  return answers.includes('yes') ? 'yes' : answers.includes('maybe') ? 'maybe' : 'no'
}
