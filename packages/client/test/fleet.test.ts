/** A fleet of cached readers, on virtual time. Each data center stands for a hundred. */
// @module-tag slow
import { expect, test } from 'vitest'
import { MAX_REFRESHES_PER_SECOND } from '../../../src/limits.ts'
import { simulateFleet } from '../../../test/sim/fleet.ts'

test('100,000 isolates in 300 uneven data centers share their refreshes', async () => {
  const fleet = { sizes: [850, 130, 20], scale: 100, readsPerSecond: 1, capacity: 500 }
  const result = await simulateFleet({ ...fleet, isShared: true, phaseMs: 12_000 })
  expect(result.steady.degradedReads).toBe(0)
  expect(result.noQuorum.degradedReads).toBeGreaterThan(1000)
  for (const { callsPerSecond } of [result.steady, result.noQuorum, result.recovery])
    expect(callsPerSecond).toBeLessThanOrEqual(500)
  expect(result.recovery.recoveryMs).toBeLessThanOrEqual(10_000)
  for (const { maxAgeMs } of Object.values(result)) expect(maxAgeMs).toBeLessThan(5000)
})

test('without sharing, the members spread them out and keep capacity for writes', async () => {
  const fleet = {
    sizes: [500],
    scale: 200,
    readsPerSecond: 0.4,
    capacity: MAX_REFRESHES_PER_SECOND,
  }
  const { coldStart, ...later } = await simulateFleet({
    ...fleet,
    isShared: false,
    phaseMs: 60_000,
  })
  // If they all start at once, the members are overloaded until each reader has got its delay.
  expect(coldStart.lastFailedWriteMs).toBeLessThan(45_000)
  for (const { callsPerSecond, lastFailedWriteMs } of Object.values(later))
    expect([callsPerSecond < 1000, lastFailedWriteMs]).toEqual([true, 0])
})
