/** When the leader appends writes that arrive one by one. */
import { afterEach, expect, test, vi } from 'vitest'
import { ANONYMOUS_ACCOUNT } from '../../../src/base/accounts.ts'
import { GROUP_COMMIT_BYTES, GROUP_COMMIT_MS } from '../../../src/limits.ts'
import { Cluster } from '../../harness/cluster.ts'
import { get, put } from '../../harness/requests.ts'

const ONE_WAY_MS = 50
let cluster: Cluster
afterEach(() => cluster.dispose())

/** Starts an idle cluster. `appends` gets the time and the number of entries of each append. */
function start(latencyMs = ONE_WAY_MS) {
  cluster = new Cluster({ alwaysAwake: true, exact: true, latencyMs })
  cluster.follower.put('k', 'old')
  cluster.run(2000)
  const { leader, follower, now } = cluster
  const { raft } = leader.liveEngine
  const propose = raft.propose.bind(raft)
  const appends: [ms: number, entries: number][] = []
  vi.spyOn(raft, 'propose').mockImplementation((entries) => {
    appends.push([Math.round(cluster.now - now), entries.length])
    return propose(entries)
  })
  return { leader, follower, appends }
}

test('an idle leader appends at once, and then every 5 ms until an append commits', () => {
  const { leader, appends } = start()
  for (const pause of [2, 2, 2, 1, 1, 20, 500]) {
    leader.send(put('k', 'v'))
    cluster.run(pause)
  }
  expect(appends).toEqual([
    [0, 1],
    [5, 2],
    [10, 3],
    [28, 1],
  ])
})

test('a commit releases the group early', () => {
  const { leader, appends } = start(1)
  for (let i = 0; i < 4; i++) leader.send(put('k', 'v'))
  cluster.run(100)
  expect(appends).toEqual([
    [0, 1],
    [2, 3],
  ])
})

test("a follower's writes join the group, and take one round trip and the wait", () => {
  const { leader, follower, appends } = start()
  const ms = cluster.timed(() => {
    const pending = follower.send(put('k', 'v'))
    cluster.run(ONE_WAY_MS - 1)
    for (let i = 0; i < 2; i++) leader.send(put('k', 'v'))
    cluster.until(() => pending.response !== undefined)
  })
  expect(appends).toEqual([
    [ONE_WAY_MS - 1, 1],
    [ONE_WAY_MS - 1 + GROUP_COMMIT_MS, 2],
  ])
  expect(Math.round(ms)).toBe(2 * ONE_WAY_MS - 1 + GROUP_COMMIT_MS)
})

test('a read does not wait for a held write', () => {
  const { leader } = start()
  leader.send(put('k', 'appended'))
  const held = leader.send(put('k', 'held'))
  expect(Math.round(cluster.timed(() => leader.call(get('k'))))).toBe(2 * ONE_WAY_MS)
  expect(held.response).toBeUndefined()
})

test('a large write ends the wait', () => {
  const { leader, appends } = start()
  for (const value of ['v', 'v', 'v'.repeat(GROUP_COMMIT_BYTES)]) leader.send(put('k', value))
  expect(appends).toEqual([
    [0, 1],
    [0, 2],
  ])
})

test.for([
  ['is charged to its caller while it is held', false, 100],
  ['is not held if its caller has no memory left', true, 0],
] as const)('a forwarded write %s', ([, isFull, chargedKilobytes]) => {
  const { leader, follower, appends } = start()
  follower.send(put('k', 'v'.repeat(100_000)))
  cluster.run(ONE_WAY_MS - 1)
  leader.send(put('k', 'v'))
  const { memory } = leader.instance
  if (isFull) memory.open(ANONYMOUS_ACCOUNT).resize(0.8 * memory.limit)
  const before = leader.node.callerBytes()
  cluster.run(2)
  expect(Math.floor((leader.node.callerBytes() - before) / 1000)).toBe(chargedKilobytes)
  expect(appends).toHaveLength(isFull ? 2 : 1)
  cluster.run(GROUP_COMMIT_MS)
  expect(leader.node.callerBytes()).toBe(before)
})

test.for(['crashes', 'hands over'] as const)(
  'a held write is applied once if the leader %s, and later leads again',
  (event) => {
    const { leader, follower, appends } = start()
    const [revision, id] = [leader.revision, leader.id]
    follower.send(put('k', 'appended'))
    cluster.run(1)
    const held = follower.send(put('k', 'held'))
    cluster.run(ONE_WAY_MS + 1)
    expect(appends).toHaveLength(1)
    if (event === 'crashes') leader.kill(3000)
    else leader.moveLeader(follower.id)
    cluster.run(6000)
    expect(held.response).toMatchObject({ body: expect.any(Uint8Array) })
    cluster.leader.moveLeader(id)
    cluster.run(2000)
    expect([leader.get('k'), leader.revision]).toEqual(['held', revision + 2])
    expect(leader.node.callerBytes()).toBe(0)
  },
)
