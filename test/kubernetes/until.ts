import { setTimeout as sleep } from 'node:timers/promises'

/** Only a failing step waits this long. */
export const WAIT_MS = 120_000
/** Polling more often would add to the store's CPU time. */
const POLL_MS = 250

/** Polls a condition until it is true. Throws after WAIT_MS, or if the condition throws. */
export async function until(what: string, isTrue: () => unknown): Promise<void> {
  const deadline = performance.now() + WAIT_MS
  while (!(await isTrue())) {
    if (performance.now() > deadline) throw new Error(`timed out waiting for ${what}`)
    await sleep(POLL_MS)
  }
}
