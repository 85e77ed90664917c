/** The week of the app that `quorate create` writes. */
import { Prng } from '../harness/prng.ts'
import { firstRelease, TRACKS, weekend } from './events.ts'
import type { Scenario } from './run.ts'
import { keepVisiting } from './visitors.ts'
import type { Week } from './week.ts'

export function shopScenario(week: Week): Scenario {
  const { history } = week
  return {
    run: week,
    live: (seed) => Promise.race([live(week, seed), keepVisiting(week, seed)]),
    violations: () =>
      history.violations().map(({ visit: { start, end, isolate }, reason }) => ({
        at: start,
        text: `a visit to ${isolate}, after ${Math.round(end - start)} ms, ${reason}`,
      })),
    counts: () => [
      `${history.visits.length} visits`,
      `${history.judged(true).length} had to be open`,
      `${history.judged(false).length} paused`,
    ],
  }
}

/** Resolves once every event has happened. */
async function live(week: Week, seed: bigint): Promise<void> {
  await firstRelease(week)
  const tracks = TRACKS.map(async ({ pauseMs, events }, i) => {
    const prng = new Prng(seed, `track ${i}`)
    for (const [name, event] of prng.shuffle(Object.entries(events))) {
      await week.sleep(prng.int(pauseMs))
      week.log(`== ${name}`)
      await event(week, new Prng(seed, name))
    }
  })
  await Promise.all(tracks)
  await weekend(week)
}
