/** A fleet of cached readers, on virtual time. Each data center stands for a hundred. */
import { expect, test } from 'vitest'
import { simulateFleet } from '../../../bench/parts/config/fleet.ts'

test('100,000 isolates in 300 uneven data centers share their refreshes', async () => {
  const fleet = { sizes: [850, 130, 20], scale: 100, readsPerSecond: 1, capacity: 500 }
  const result = await simulateFleet({ ...fleet, isShared: true, phaseMs: 12_000 })
  expect(result.steady.degradedReads).toBe(0)
  expect(result.noQuorum.degradedReads).toBeGreaterThan(1000)
  for (const { callsPerSecond } of [result.steady, result.noQuorum, result.recovery])
    expect(callsPerSecond).toBeLessThanOrEqual(500)
  expect(result.recovery.degradedReads).toBeLessThan(result.recovery.reads / 2)
  for (const { maxAgeMs } of Object.values(result)) expect(maxAgeMs).toBeLessThan(5000)
})
