/** What the year's app writes, and when. The measured days and the replay both follow this. */
import { Prng } from '../../../test/harness/prng.ts'

export const MINUTE_MS = 60_000
export const HOUR_MS = 60 * MINUTE_MS
export const DAY_MS = 24 * HOUR_MS

export const LOCK = 'cron'
export const JOBS = 'jobs/'
export const CACHED = 'redirects/'
export const CACHED_KEYS = 5000
export const VALUE = 'x'.repeat(100)

const PER_DAY = { lock: 1440, session: 500, job: 500, change: 4 }

export interface Plan {
  /** The days to measure, in order. The deployment is created on day 0. */
  readonly days: readonly number[]
  /** How much of each of them is measured in each mode, in milliseconds. */
  readonly measuredMs: number
  /** Pairs of an earlier and a later day that should cost the same. */
  readonly comparisons: readonly (readonly [number, number])[]
  /** The TTL of a session, in milliseconds. */
  readonly sessionMs: number
  /** How many revisions compaction keeps. */
  readonly retention: number
}

/** The sessions of day 5 expire on day 35, and compaction starts on day 208. */
export const YEAR: Plan = {
  days: [5, 35, 180, 240, 365],
  // The app repeats itself after this time, which includes one change of the cached prefix.
  measuredMs: DAY_MS / 4,
  comparisons: [
    [35, 180],
    [240, 365],
  ],
  sessionMs: 30 * DAY_MS,
  // As a first `quorate deploy` sets it.
  retention: 1_000_000,
}

export interface AppEvent {
  readonly kind: keyof typeof PER_DAY | 'expiry'
  /** In milliseconds of virtual time. */
  readonly at: number
  readonly key: string
}

/** Returns the events in [from, to), in order. The app starts on day 1. */
export function eventsBetween(from: number, to: number, plan: Plan): AppEvent[] {
  const { sessionMs } = plan
  const expiries = series('session', from - sessionMs, to - sessionMs, plan).map(
    ({ at, key }) => ({ kind: 'expiry', at: at + sessionMs, key }) as const,
  )
  const kinds = ['lock', 'session', 'job', 'change'] as const
  const writes = kinds.flatMap((kind) => series(kind, from, to, plan))
  return [...writes, ...expiries].sort((a, b) => a.at - b.at)
}

function series(kind: keyof typeof PER_DAY, from: number, to: number, plan: Plan): AppEvent[] {
  const gapMs = DAY_MS / PER_DAY[kind]
  // Every measured period has one change, early enough for all isolates to see it.
  const jitterMs = Math.min(gapMs, plan.measuredMs / 6)
  const events: AppEvent[] = []
  for (let n = Math.floor(Math.max(from, DAY_MS) / gapMs); n * gapMs < to; n++) {
    const prng = new Prng(BigInt(n), kind)
    // Events at regular times would share their wakes, which visitors do not.
    const offsetMs = kind === 'lock' ? 0 : prng.int(jitterMs)
    // A change in the first minute would be part of some isolates' first load, and cost less.
    const at = n * gapMs + Math.max(offsetMs, kind === 'change' ? MINUTE_MS : 0)
    const keys = {
      lock: LOCK,
      session: `sessions/${Buffer.from(prng.bytes(16)).toString('hex')}`,
      job: JOBS + String(n).padStart(10, '0'),
      change: CACHED + prng.int(CACHED_KEYS),
    }
    if (at >= from && at < to) events.push({ kind, at, key: keys[kind] })
  }
  return events
}
