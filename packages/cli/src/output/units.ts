/** Formats durations and sizes as etcdctl does. */

/** Formats a duration, such as `34.927487ms`. */
export function formatDuration(ms: number): string {
  const [value, unit] = ms < 1 ? [ms * 1000, 'µs'] : ms < 1000 ? [ms, 'ms'] : [ms / 1000, 's']
  return `${Number(value.toFixed(6))}${unit}`
}

const SIZES = ['B', 'kB', 'MB', 'GB', 'TB', 'PB'] as const

/** Formats a size, such as `8.6 GB`. */
export function formatSize(bytes: bigint | number): string {
  const total = Number(bytes)
  if (total < 10) return `${total} B`
  const power = Math.min(Math.floor(Math.log10(total) / 3), SIZES.length - 1)
  const value = Math.floor((total / 1000 ** power) * 10 + 0.5) / 10
  return `${value < 10 ? value.toFixed(1) : toEven(value)} ${SIZES[power]}`
}

/** Rounds half to even, as Go does. */
function toEven(value: number): number {
  return value % 1 === 0.5 ? 2 * Math.round(value / 2) : Math.round(value)
}
