/** One user's watches get a share of the memory budget, however many tokens the user holds. */
// @module-tag slow
import { expect, it } from 'vitest'
import { MEMORY_BUDGET_BYTES } from '../../../src/limits.ts'
import { addUser, createAuthCluster, login } from '../../harness/auth-cluster.ts'
import { Cluster } from '../../harness/cluster.ts'
import { b64 } from '../../harness/encoding.ts'

const create = (key: string) => ({ create_request: { key: b64(key) } })
const LARGE = Buffer.alloc(1_000_000)

it("empty streams of users without a role leave memory for root's watch and writes", () => {
  const { cluster, root } = createAuthCluster(Cluster.single())
  const { m1 } = cluster
  const opened = ['eve', 'mallory'].map((user) => {
    m1.as(root).call(addUser(user))
    const [first, second] = [login(cluster, user), login(cluster, user)]
    let streams = 0
    while (m1.watchAs(first).closed === null) streams++
    expect(JSON.parse(m1.watchAs(second).received[0] ?? '').error).toMatchObject({ code: 14 })
    return streams
  })
  expect(opened[0]).toBeGreaterThan(10_000)
  expect(opened[1]).toBeGreaterThan(1000)
  const socket = m1.watchAs(root, create('a'))
  m1.as(root).put('a', LARGE)
  cluster.run(100)
  expect(socket.received).toHaveLength(2)
})

it('one user can have 10,000 streams with a watch each, also after a restart', () => {
  const cluster = Cluster.single()
  const { m1 } = cluster
  const sockets = Array.from({ length: 10_000 }, () => m1.watch(create('a')))
  m1.restart()
  m1.put('a')
  cluster.run(1000)
  expect(sockets.filter((s) => s.received.length !== 2 || s.closed !== null)).toHaveLength(0)
  for (const socket of sockets) m1.instance.onSocketClose(socket)
  expect(m1.node.callerBytes()).toBe(0)
})

it('a user whose watches have used up their share still gets events and can cancel', () => {
  const cluster = Cluster.single()
  const { m1 } = cluster
  const socket = m1.watch(create('a'))
  for (const bytes of [1_000_000, 10_000, 1]) {
    const request = create('k'.repeat(bytes))
    while (m1.watch(request).received[0]?.endsWith('"created":true}}'));
  }
  expect(m1.node.callerBytes()).toBeLessThan(MEMORY_BUDGET_BYTES / 2)
  m1.sendOnWatch(socket, create('k'.repeat(10_000)))
  m1.put('a', LARGE)
  m1.sendOnWatch(socket, { cancel_request: { watch_id: 0 } })
  cluster.run(100)
  expect(socket.received.map((text) => JSON.parse(text).result)).toMatchObject([
    { created: true },
    { canceled: true, cancel_reason: 'etcdserver: too many requests' },
    { events: [{}] },
    { canceled: true },
  ])
})

it("a read-only binding's watches do not use up the share of its user", () => {
  const { m1 } = Cluster.single()
  const credentials = { verified: { user: 'app' } }
  const request = create('k'.repeat(1_000_000))
  const isCreated = (readOnly: boolean) =>
    m1.watchWith({ credentials, readOnly }, request).received[0]?.endsWith('"created":true}}')
  while (isCreated(true));
  expect(isCreated(false)).toBe(true)
})
