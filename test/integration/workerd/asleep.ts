import { LEADERLESS_SLEEP_TICKS, TICK_MS } from '../../../src/limits.ts'
import { waitFor } from '../../harness/processes.ts'

/** Less than it takes members that have no leader to give up: that is another sleep. */
const WITHIN_MS = LEADERLESS_SLEEP_TICKS * TICK_MS - 1000

/**
 * Waits until the three members of the cluster at `url` sleep; looking wakes none of them. It takes
 * 1.2 s, and seconds more where a stall makes an attempt fail: the next comes twice as late.
 */
export function fallsAsleep(url: string): Promise<boolean> {
  const sleeps = async (member: string): Promise<boolean> =>
    /^quorate_awake 0/m.test(await (await fetch(`${url}/members/${member}/metrics`)).text())
  return waitFor(
    async () => (await Promise.all(['m1', 'm2', 'm3'].map(sleeps))).every(Boolean),
    WITHIN_MS,
  )
}
