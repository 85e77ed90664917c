import { expect, onTestFinished, test, vi } from 'vitest'
import { watchNpm } from '../../src/cluster/ancestors.ts'

test('the death of npm is reported once, within 250 ms', () => {
  const fake = Object.create(process, { ppid: { value: process.ppid, writable: true } })
  vi.useFakeTimers().stubEnv('npm_lifecycle_event', 'start').stubGlobal('process', fake)
  onTestFinished(() => void vi.unstubAllGlobals().unstubAllEnvs().useRealTimers())
  const onGone = vi.fn()
  watchNpm(onGone)
  fake.ppid++
  vi.advanceTimersByTime(250)
  expect(onGone).toHaveBeenCalledOnce()
  // A second watcher starts with the new parent, which stays alive.
  watchNpm(onGone)
  vi.advanceTimersByTime(10_000)
  expect(onGone).toHaveBeenCalledOnce()
})
