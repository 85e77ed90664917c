/** Reads the candidates of guarded rollouts. Their JSON is untrusted. */
import type { Change, Entry } from '@quorate/client'
import { CANDIDATE_KEY, type Candidate, parseCandidate } from '@quorate/client/internal'
import { useEffect, useState } from 'preact/hooks'
import { previewValue, type Raw, toBytes } from '../keys/raw.ts'
import { follow } from '../keys/read.ts'
import { describeError } from '../parts/describe-error.ts'
import { type LoadFailure, useRetry } from '../parts/retry.ts'
import type { Session } from '../session.ts'
import { covers, spanOfScope } from './scope.ts'

const MAX_NAMED = 3
const MAX_CHANGE_BYTES = 60

export interface Rollout extends Candidate {
  readonly entry: Entry
}

function rolloutOf(entry: Entry | null | undefined): Rollout | undefined {
  if (!entry || !`/${entry.key}`.endsWith(`/${CANDIDATE_KEY}`)) return undefined
  const candidate = parseCandidate(entry)
  return candidate && { ...candidate, entry }
}

/** Returns the rollout that a change starts, updates or ends. */
export const changedRollout = ({ entry, previous }: Change) => rolloutOf(entry ?? previous)

/** Follows the rollout under a prefix, if the user may read it. The prefix must not change. */
export function useRollout(session: Session, prefix: Raw): Rollout | undefined {
  const [rollout, setRollout] = useState<Rollout>()
  const [failure, setFailure] = useState<LoadFailure | null>(null)
  const retries = useRetry(failure)
  useEffect(() => {
    const key = prefix + CANDIDATE_KEY
    const controller = new AbortController()
    const { signal } = controller
    const run = async () => {
      const range = { from: toBytes(key), to: toBytes(`${key}\0`) }
      const entries = await session.client.getAll(range, { signal })
      setRollout(rolloutOf(entries[0]))
      const options = { signal, startRevision: entries.revision + 1n }
      await follow(session, spanOfScope({ key }), options, (changes) => {
        for (const { entry } of changes.slice(-1)) setRollout(rolloutOf(entry))
      })
    }
    if (covers(session.readable, { key }))
      run().catch((thrown) => signal.aborted || setFailure({ message: describeError(thrown) }))
    return () => controller.abort()
  }, [session, retries])
  return rollout
}

/**
 * Returns the first `limit` changes as JSON texts, with null for a reset, and how many are left.
 */
export function changesOf({ set, reset }: Candidate, limit: number) {
  const names = [...new Set([...Object.keys(set), ...reset])]
  const textOf = (name: string) => {
    try {
      return Object.hasOwn(set, name) ? JSON.stringify(set[name]) : null
    } catch {
      return '(nested too deeply to show)'
    }
  }
  const first = names.slice(0, limit).map((name) => [name, textOf(name)] as const)
  return { first, left: names.length - first.length }
}

/** Describes the changes on one line, as in `discount = 30, reset sale`. */
export function describeRollout(candidate: Candidate): string {
  const { first, left } = changesOf(candidate, MAX_NAMED)
  const parts = first.map(([name, text]) => {
    const bytes = new TextEncoder().encode(text === null ? `reset ${name}` : `${name} = ${text}`)
    return previewValue(bytes, MAX_CHANGE_BYTES) + (bytes.length > MAX_CHANGE_BYTES ? '…' : '')
  })
  return parts.join(', ') + (left > 0 ? ` and ${left.toLocaleString('en')} more` : '')
}
