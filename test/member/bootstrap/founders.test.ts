/** A founder is a member with one storage only: with a second it would forget what it promised. */
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { PIPELINE_TIMEOUT_MS } from '../../../src/limits.ts'
import { Member } from '../../../src/member/member.ts'
import { PeerBatch, peerBatch, WIRE_VERSION } from '../../../src/member/storage/peer-codec.ts'
import { fromU64 } from '../../../src/proto/int64.ts'
import { Cluster } from '../../harness/cluster.ts'
import { put } from '../../harness/requests.ts'

/** A cluster whose creation began so many milliseconds ago. */
function beingMade(ms: number): Cluster {
  const cluster = new Cluster({ created: false })
  cluster.m1.send(cluster.createCall())
  cluster.run(ms)
  return cluster
}

/** Between any two messages of a creation, each of which takes 10 ms. */
const MOMENTS = [25, 35, 45, 55, 65, 75, 85]

describe.each(MOMENTS)('%i ms after a cluster was asked for', (ms) => {
  it('no write is lost with a founder’s data, though the creator was away', () => {
    const cluster = beingMade(ms)
    const { m1, m2, m3 } = cluster
    m1.partition()
    m1.crash()
    cluster.run(50)
    const wasMember = m3.replica !== null
    if (wasMember) m2.put('a')
    m2.partition()
    m3.wipe()
    m1.heal([m3])
    m1.start()
    m1.send(cluster.createCall())
    cluster.run(10_000)
    if (wasMember) {
      expect(m3.replica).toBeNull()
      expect(cluster.log.join('\n')).toContain('m1 log error member lost its data')
    }
    m2.heal()
    cluster.run(5000)
    expect(m1.get('a') !== null).toBe(wasMember)
  })

  it('a founder that loses only its memory becomes a member all the same', () => {
    const cluster = beingMade(ms)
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

it('a founder that lost its data is not introduced again because its answer was lost', () => {
  const cluster = beingMade(0)
  const { m1, m3 } = cluster
  cluster.until(() => m3.replica !== null)
  m3.partition()
  cluster.run(50)
  m3.heal()
  const from = cluster.now
  m3.send(put('a'))
  cluster.until(() => m1.liveReplica.roster.unseen.length === 0)
  expect(cluster.now - from).toBeLessThan(PIPELINE_TIMEOUT_MS - 100)
  m3.wipe()
  cluster.run(10_000)
  expect(m3.replica).toBeNull()
})

it('a founder that lost its data is not introduced again by the one that made the cluster and was away since', () => {
  const cluster = beingMade(0)
  const { m1, m2, m3 } = cluster
  cluster.until(
    () => m2.inspection?.uninitialized === false && m3.inspection?.uninitialized === false,
  )
  // Their answers are on their way, and nothing else has been heard of them.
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

it('an introduction that was held up finds no founder that has lost its data since', () => {
  const peer = vi.spyOn(Member.prototype, 'peer')
  onTestFinished(() => peer.mockRestore())
  const { m3 } = beingMade(1000)
  const bodies = peer.mock.calls.filter((_, i) => peer.mock.contexts[i] === m3.incarnation?.member)
  const introductions = bodies.flat().filter((body) => peerBatch(body)?.introduce)
  expect(introductions).not.toEqual([])
  m3.wipe()
  m3.tryCall(put('a'))
  for (const body of introductions) m3.incarnation?.member.peer(body)
  expect(m3.incarnation?.member.inspect()).toEqual({ uninitialized: true })
})

it('who makes a cluster hears of a founder that lost its storage before it was introduced', () => {
  const cluster = new Cluster({ created: false })
  const creation = cluster.m1.send(cluster.createCall())
  cluster.run(45)
  cluster.m3.wipe()
  cluster.run(1000)
  expect(creation.response?.message).toBe('quorate: founder m3 has lost its data: replace it')
})

it('a founder that is removed before it was introduced keeps nothing', () => {
  const cluster = beingMade(35)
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

it('a creator falls silent whose cluster is deleted while it introduces a founder', () => {
  const cluster = beingMade(25)
  const { m1, m3 } = cluster
  m3.partition()
  cluster.run(500)
  const wipe = { cluster: fromU64(m1.liveReplica.identity.origin), clusterName: 'default' }
  const body = PeerBatch.encode({ version: WIRE_VERSION, wipe }).finish()
  m1.node.event('peer', (member) => void member.peer(body))
  cluster.run(60_000)
  expect(m1.asleep).toBe(true)
})
