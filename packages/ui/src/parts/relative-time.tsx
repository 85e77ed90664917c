import { useEffect, useState } from 'preact/hooks'

const UNITS = [
  ['year', 365 * 86_400_000],
  ['month', 30 * 86_400_000],
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const
const REFRESH_MS = 20_000
const format = new Intl.RelativeTimeFormat('en')

/** Shows a past time as "5 minutes ago" and keeps it current. The tooltip has the exact time. */
export function RelativeTime({ time }: { readonly time: Date }) {
  const [, setTicks] = useState(0)
  useEffect(() => {
    const timer = setInterval(() => setTicks((ticks) => ticks + 1), REFRESH_MS)
    return () => clearInterval(timer)
  }, [])
  const age = Date.now() - time.getTime()
  const unit = UNITS.find(([, ms]) => age >= ms)
  return (
    <time dateTime={time.toJSON()} title={time.toLocaleString()}>
      {unit === undefined ? 'just now' : format.format(-Math.floor(age / unit[1]), unit[0])}
    </time>
  )
}
