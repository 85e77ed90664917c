/** A live feed of key changes. */
import type { Change } from '@quorate/client'
import { useEffect, useRef, useState } from 'preact/hooks'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import type { Session } from '../session.ts'
import { formatKey, prefixEnd, previewValue, type Raw, toRaw } from './raw.ts'
import { follow } from './read.ts'
import { formatBytes } from './value.ts'

/** The maximum number of changes kept. */
const MAX_CHANGES = 500
/** The maximum number of bytes shown per value. */
const MAX_VALUE_BYTES = 200

interface ReceivedChange {
  readonly at: Date
  readonly change: Change
}

export interface ChangesProps {
  readonly session: Session
  readonly raw: Raw
}

/** Lists changes, newest first. Pausing freezes the display but keeps collecting changes. */
export function Changes({ session, raw }: ChangesProps) {
  const [shown, setShown] = useState<readonly ReceivedChange[]>([])
  const [isPaused, setPaused] = useState(false)
  const [error, setError] = useState<string | null>(null)
  const [waiting, setWaiting] = useState(0)
  const seen = useRef<readonly ReceivedChange[]>([])
  const paused = useRef(false)
  useEffect(() => {
    const controller = new AbortController()
    let frame = 0
    let count = 0
    const draw = () => {
      frame = 0
      if (paused.current) setWaiting((before) => before + count)
      else setShown(seen.current)
      count = 0
    }
    follow(session, { from: raw, to: prefixEnd(raw) }, { signal: controller.signal }, (changes) => {
      const at = new Date()
      const received = changes.map((change) => ({ at, change })).reverse()
      seen.current = [...received, ...seen.current].slice(0, MAX_CHANGES)
      count += received.length
      frame ||= requestAnimationFrame(draw)
    }).catch((thrown) => controller.signal.aborted || setError(describeError(thrown)))
    return () => {
      cancelAnimationFrame(frame)
      controller.abort()
    }
  }, [session, raw])
  const pause = () => {
    paused.current = !isPaused
    setPaused(!isPaused)
    setWaiting(0)
    setShown(seen.current)
  }
  return (
    <>
      <div class="bar">
        <button type="button" onClick={pause}>
          {isPaused ? 'Resume' : 'Pause'}
        </button>
        <span class="hint">
          {isPaused
            ? `Paused. New changes: ${waiting}`
            : shown.length === 0
              ? 'Waiting for changes…'
              : `Showing up to ${MAX_CHANGES} changes, newest first.`}
        </span>
      </div>
      {error !== null && <Failure>{error}</Failure>}
      <ol class="changes" aria-label="Changes">
        {shown.map(({ at, change }) => (
          <li key={`${change.revision} ${toRaw(change.keyBytes)}`}>
            <time class="hint">{at.toLocaleTimeString()}</time>
            <span class={change.type}>{change.type}</span>
            <span class="mono break">{formatKey(toRaw(change.keyBytes))}</span>
            {change.entry !== null && (
              <span class="mono hint cut">
                {previewValue(change.entry.value, MAX_VALUE_BYTES) ||
                  formatBytes(change.entry.value.length)}
              </span>
            )}
          </li>
        ))}
      </ol>
    </>
  )
}
