/**
 * An initial member must never be initialized twice: with new storage it would forget its votes and
 * acknowledgments.
 */
// @module-tag slow
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { PIPELINE_TIMEOUT_MS } from '../../../src/limits.ts'
import { Member } from '../../../src/member/member.ts'
import { decodePeerBatch, PeerBatch, WIRE_VERSION } from '../../../src/member/storage/peer-codec.ts'
import { fromU64 } from '../../../src/proto/int64.ts'
import { Cluster } from '../../harness/cluster.ts'
import { put } from '../../harness/requests.ts'

/** Returns a cluster whose bootstrap started `ms` milliseconds ago. */
function startBootstrap(ms: number): Cluster {
  const cluster = new Cluster({ created: false })
  cluster.m1.send(cluster.createCall())
  cluster.run(ms)
  return cluster
}

/** One point between each pair of bootstrap messages, which take 10 ms each. */
const DELAYS_MS = [25, 35, 45, 55, 65, 75, 85]

describe.each(DELAYS_MS)('%i ms into the bootstrap', (ms) => {
  it('wiping an initial member loses no write, even if the first member was offline', () => {
    const cluster = startBootstrap(ms)
    const { m1, m2, m3 } = cluster
    m1.partition()
    m1.crash()
    cluster.run(50)
    const wasMember = m3.engine !== null
    if (wasMember) m2.put('a')
    m2.partition()
    m3.wipe()
    m1.heal([m3])
    m1.start()
    m1.send(cluster.createCall())
    cluster.run(10_000)
    if (wasMember) {
      expect(m3.engine).toBeNull()
      expect(cluster.log.join('\n')).toContain('m1 log error member lost its data')
    }
    m2.heal()
    cluster.run(5000)
    expect(m1.get('a') !== null).toBe(wasMember)
  })

  it('an initial member that restarts still joins the cluster', () => {
    const cluster = startBootstrap(ms)
    const { m1, m2, m3 } = cluster
    for (const member of [m1, m3]) member.crash()
    m1.start()
    m1.send(cluster.createCall())
    cluster.run(10_000)
    m2.kill()
    cluster.run(5000)
    m3.put('a')
    expect(m1.get('a')).not.toBeNull()
  })
})

it('a wiped initial member is not introduced again if its response was lost', () => {
  const cluster = startBootstrap(0)
  const { m1, m3 } = cluster
  cluster.until(() => m3.engine !== null)
  m3.partition()
  cluster.run(50)
  m3.heal()
  const from = cluster.now
  m3.send(put('a'))
  cluster.until(() => m1.liveEngine.roster.unseen.length === 0)
  expect(cluster.now - from).toBeLessThan(PIPELINE_TIMEOUT_MS - 100)
  m3.wipe()
  cluster.run(10_000)
  expect(m3.engine).toBeNull()
})

it('a wiped initial member is not introduced again by a first member that was offline', () => {
  const cluster = startBootstrap(0)
  const { m1, m2, m3 } = cluster
  cluster.until(
    () => m2.inspection?.uninitialized === false && m3.inspection?.uninitialized === false,
  )
  // Their responses are still in flight, and m1 has received nothing else from them.
  cluster.run(10.5)
  m1.partition()
  m1.crash()
  m2.put('a')
  m3.wipe()
  m1.heal()
  cluster.run(10_000)
  expect(m3.inspection?.uninitialized ?? true).toBe(true)
  expect(m1.has('a')).toBe(true)
})

it('a delayed introduction does not initialize a member that was wiped since', () => {
  const peer = vi.spyOn(Member.prototype, 'peer')
  onTestFinished(() => peer.mockRestore())
  const { m3 } = startBootstrap(1000)
  const bodies = peer.mock.calls.filter((_, i) => peer.mock.contexts[i] === m3.incarnation?.member)
  const introductions = bodies.flat().filter((body) => decodePeerBatch(body)?.introduce)
  expect(introductions).not.toEqual([])
  m3.wipe()
  m3.tryCall(put('a'))
  for (const body of introductions) m3.incarnation?.member.peer(body)
  expect(m3.incarnation?.member.inspect()).toEqual({ uninitialized: true })
})

it('the create call fails if an initial member is wiped before it is introduced', () => {
  const cluster = new Cluster({ created: false })
  const creation = cluster.m1.send(cluster.createCall())
  cluster.run(45)
  cluster.m3.wipe()
  cluster.run(1000)
  expect(creation.response?.message).toBe(
    'quorate: initial member m3 has lost its data and must be replaced',
  )
})

it('an initial member that is removed before it is introduced stores nothing', () => {
  const cluster = startBootstrap(35)
  const { m1, m2, m3 } = cluster
  const tables = () => [...m3.disk.query("SELECT name FROM sqlite_master WHERE type = 'table'")]
  m3.partition()
  cluster.run(30_000)
  expect(tables()).toHaveLength(1)
  cluster.remove(m1.idOf('m3'), [m1, m2])
  m3.heal()
  m1.put('a')
  cluster.run(60_000)
  expect(tables()).toEqual([])
})

it('the first member stops introducing the others if its cluster is deleted', () => {
  const cluster = startBootstrap(25)
  const { m1, m3 } = cluster
  m3.partition()
  cluster.run(500)
  const wipe = { cluster: fromU64(m1.liveEngine.identity.origin), clusterName: 'default' }
  const body = PeerBatch.encode({ version: WIRE_VERSION, wipe }).finish()
  m1.node.event('peer', (member) => void member.peer(body))
  cluster.run(60_000)
  expect(m1.asleep).toBe(true)
})
