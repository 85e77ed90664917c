/** The Latency tab: measures request latency from the browser to each member. */

import { useEffect, useRef, useState } from 'preact/hooks'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import { HorizontalScroll } from '../parts/horizontal-scroll.tsx'
import { Card, PageHeader } from '../parts/layout.tsx'
import type { Session } from '../session.ts'
import { KINDS, type Kind, measure, NEAREST, ROUNDS, readMembers, type Sample } from './measure.ts'

const random = () => Math.random().toString(36).slice(2, 10)

export function LatencyView({ session }: { readonly session: Session }) {
  const [key, setKey] = useState(() => `latency/${random()}`)
  const [members, setMembers] = useState<readonly string[]>([])
  const [samples, setSamples] = useState<readonly Sample[]>([])
  const [failures, setFailures] = useState<Readonly<Record<string, string>>>({})
  const [error, setError] = useState<string | null>(null)
  const [isBusy, setBusy] = useState(false)
  const controller = useRef(new AbortController())
  useEffect(() => () => controller.current.abort(), [session])
  const run = async () => {
    controller.current = new AbortController()
    const { signal } = controller.current
    setBusy(true)
    setError(null)
    setSamples([])
    setFailures({})
    try {
      const names = await readMembers(session)
      setMembers(names)
      await measure(
        session,
        names,
        key,
        signal,
        (sample) => setSamples((before) => [...before, sample]),
        (by, thrown) => setFailures((before) => ({ ...before, [by]: describeError(thrown) })),
      )
    } catch (thrown) {
      if (!signal.aborted) setError(describeError(thrown))
    }
    setBusy(false)
  }
  return (
    <div class="page">
      <PageHeader
        title="Latency"
        description="How long reads, writes and watches take through each member."
      />
      <Card
        title="Latency from this browser"
        description={`Reads and writes a temporary key ${ROUNDS} times through each voter, then deletes it. This wakes a sleeping cluster.`}
      >
        <form
          class="bar"
          onSubmit={(event) => {
            event.preventDefault()
            if (isBusy) controller.current.abort()
            else void run()
          }}
        >
          <input
            class="mono latency-key"
            aria-label="Temporary key"
            required
            spellcheck={false}
            disabled={isBusy}
            value={key}
            onInput={(event) => setKey(event.currentTarget.value)}
          />
          <button type="submit" class={isBusy ? '' : 'primary'}>
            {isBusy ? 'Stop' : 'Measure'}
          </button>
        </form>
        {error !== null && <Failure>{error}</Failure>}
      </Card>
      {samples.length > 0 && (
        <Results members={members} samples={samples} failures={failures} isBusy={isBusy} />
      )}
    </div>
  )
}

interface ResultsProps {
  readonly members: readonly string[]
  readonly samples: readonly Sample[]
  /** The error for each member that could not be measured. */
  readonly failures: Readonly<Record<string, string>>
  readonly isBusy: boolean
}

function Results({ members, samples, failures, isBusy }: ResultsProps) {
  const kinds = Object.keys(KINDS) as Kind[]
  const rows = [NEAREST, ...members].map((by) => ({
    by,
    cells: kinds.map((kind) => {
      const times = samples.filter((sample) => sample.by === by && sample.kind === kind)
      return times.map(({ ms }) => ms).sort((a, b) => a - b)
    }),
  }))
  const max = Math.max(...rows.flatMap(({ cells }) => cells.map(computeMedian)))
  return (
    <Card title="Results" description={`A full bar is ${formatMs(max)} ms.`} isFlush>
      <HorizontalScroll>
        <table class="latency records" aria-busy={isBusy}>
          <thead>
            <tr>
              <th>Member</th>
              {kinds.map((kind) => (
                <th key={kind}>{KINDS[kind]}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map(({ by, cells }) => (
              <tr key={by}>
                <th scope="row">{by}</th>
                {failures[by] !== undefined ? (
                  <td colSpan={kinds.length} class="hint">
                    {failures[by]}
                  </td>
                ) : (
                  cells.map((times, i) => (
                    <td key={kinds[i]} data-title={KINDS[kinds[i] as Kind]}>
                      {times.length > 0 && <Times times={times} max={max} />}
                    </td>
                  ))
                )}
              </tr>
            ))}
          </tbody>
        </table>
      </HorizontalScroll>
      <p class="hint" role="status">
        {isBusy
          ? 'Measuring…'
          : 'Median, with minimum and maximum. A serializable read is served by one member and may be stale. All other operations wait for a quorum.'}
      </p>
    </Card>
  )
}

function computeMedian(sorted: readonly number[]): number {
  return sorted[sorted.length >> 1] ?? 0
}

interface TimesProps {
  /** In milliseconds, sorted in ascending order. */
  readonly times: readonly number[]
  /** The latency that corresponds to a full bar. */
  readonly max: number
}

function Times({ times, max }: TimesProps) {
  const median = computeMedian(times)
  return (
    <>
      <b>{formatMs(median)} ms</b>{' '}
      <span class="hint">
        {formatMs(times[0] ?? 0)}–{formatMs(times.at(-1) ?? 0)}
      </span>
      <div class="amount">
        <div style={{ width: `${Math.max(1, (median / max) * 100)}%` }} />
      </div>
    </>
  )
}

function formatMs(ms: number): string {
  return ms < 10 ? ms.toFixed(1) : String(Math.round(ms))
}
