/**
 * Applied writes stay in memory for a while before they are flushed (docs/internals/storage.md). A
 * restarted member replays them from its log.
 */
import { expect, test } from 'vitest'
import { callOutcome } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'

test('the log keeps unflushed entries even beyond its size limit', { tags: 'slow' }, () => {
  const c = Cluster.alwaysAwake(3, { log: { tailRows: 16 } })
  const { m1, m2, m3 } = c
  const keys = Array.from({ length: 200 }, (_, i) => `k${i}`)
  for (const key of keys) {
    m1.put(key)
    if (key.endsWith('7')) m2.crash()
  }
  c.run(300)
  for (const m of [m1, m2, m3]) m.crash()
  c.run(3000)
  for (const m of [m1, m2, m3]) for (const key of keys) expect(m.has(key), key).toBe(true)
})

test('after a restart, a member never hides a write that it has already served', () => {
  const c = Cluster.alwaysAwake(3)
  const follower = c.follower
  for (let i = 0; i < 20; i++) {
    const key = `k${i}`
    c.leader.put(key)
    c.until(() => follower.has(key))
    follower.partition()
    follower.crash()
    let result = true
    const status = callOutcome(() => (result = follower.has(key)))
    expect(result, `${key}: ${status}`).toBe(true)
    follower.heal()
    c.until(() => callOutcome(() => follower.has(key)) === 'ok')
    expect(follower.has(key)).toBe(true)
  }
})

test('a read with a minimum revision also never goes back in time after a restart', () => {
  const c = Cluster.alwaysAwake(3)
  const { follower } = c
  const old = c.leader.put('old')
  for (let i = 0; i < 20; i++) {
    const key = `k${i}`
    c.leader.put(key)
    c.until(() => follower.has(key))
    follower.partition()
    follower.crash()
    let result: string | null = ''
    const read = () => follower.get(key, { serializable: true, minRevision: old, timeoutMs: 500 })
    const status = callOutcome(() => (result = read()))
    expect(result, `${key}: ${status}`).not.toBe(null)
    follower.heal()
    c.until(() => callOutcome(() => expect(read()).not.toBe(null)) === 'ok')
  }
})
