import { expect, test } from 'vitest'
import { seeds } from '../harness/seed.ts'
import { Chaos, COUNTED, zeroCounts } from './chaos.ts'

test('a group stays safe and makes progress on an unreliable network', () => {
  const counts = zeroCounts()
  for (const seed of seeds(150, 1500)) {
    try {
      new Chaos(seed, counts).run(1500)
    } catch (error) {
      throw new Error(`seed ${seed}: ${error instanceof Error ? error.message : error}`, {
        cause: error,
      })
    }
  }
  for (const name of COUNTED) expect(counts[name], `${name} never happened`).toBeGreaterThan(0)
})
