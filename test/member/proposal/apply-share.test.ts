/** What one account may put into the log before it is applied. */
// @module-tag slow
import { beforeEach, expect, test, vi } from 'vitest'
import {
  GROUP_COMMIT_MS,
  MAX_REFRESHES_PER_SECOND,
  MAX_SCAN_ROWS,
  MAX_USER_KEY_BYTES,
  UNAPPLIED_ROWS,
  UNAPPLIED_SMALL_WRITES,
} from '../../../src/limits.ts'
import { type AuthCluster, createAuthCluster } from '../../harness/auth-cluster.ts'
import { Cluster } from '../../harness/cluster.ts'
import { bytes } from '../../harness/encoding.ts'
import {
  call,
  del,
  deleteOp,
  Method,
  manyPuts,
  put,
  putOp,
  revoke,
  txn,
} from '../../harness/requests.ts'
import type { ICall } from '../../harness/sim-member.ts'
import { etcd } from '../../proto/generated/etcd.js'

vi.mock('../../../src/limits.ts', async (original) => ({
  ...(await original<typeof import('../../../src/limits.ts')>()),
  MAX_SCAN_ROWS: 1000,
  UNAPPLIED_ROWS: 200,
  UNAPPLIED_SMALL_WRITES: 20,
}))

const { CompareResult, CompareTarget } = etcd.Compare
let cluster: Cluster
let root: AuthCluster['root']
let ann: AuthCluster['ann']

beforeEach(() => {
  const options = { alwaysAwake: true, exact: true, latencyMs: 50 }
  ;({ cluster, root, ann } = createAuthCluster(new Cluster(options)))
  return () => cluster.dispose()
})

function fill(prefix: string, keys: number, lease = 0): void {
  for (let from = 0; from < keys; from += 100) {
    const putAt = (i: number) => ({ requestPut: { key: bytes(`${prefix}/${from + i}`), lease } })
    cluster.leader.txn(times(100, putAt), root)
  }
  cluster.run(500)
}

function times<T>(length: number, create: (i: number) => T): T[] {
  return Array.from({ length }, (_, i) => create(i))
}

/** A compare that holds for every key under the prefix. */
function all(prefix: string): etcd.ICompare {
  const range = { key: bytes(`${prefix}/`), rangeEnd: bytes(`${prefix}0`) }
  return { ...range, result: CompareResult.LESS, version: 1000 }
}

function guarded(compare: etcd.ICompare[], user = ann, success = [putOp('b')]): ICall {
  return call(Method.TXN, etcd.TxnRequest, { compare, success }, user)
}

const lastIndex = (): number => cluster.leader.liveEngine.log.lastIndex()

/** Sends the calls to all members, and returns the most unapplied entries that the leader had. */
function mostUnapplied(calls: readonly ICall[]): number {
  const pending = calls.map((one, i) => cluster.roundRobin(i).send(one))
  let most = 0
  cluster.until(() => {
    most = Math.max(most, lastIndex() - cluster.leader.liveEngine.store.appliedIndex)
    return pending.every(({ response }) => response !== undefined)
  })
  expect(pending.filter(({ response }) => response?.code)).toEqual([])
  return most
}

test('a nested transaction that cannot write stays out of the log', () => {
  const before = lastIndex()
  cluster.follower.call(guarded([all('a')], ann, [{ requestTxn: {} }]))
  expect(lastIndex()).toBe(before)
})

test('an account has one large scan in the log at a time, across all members', () => {
  fill('a', UNAPPLIED_ROWS)
  expect(mostUnapplied(times(6, () => guarded([all('a')])))).toBe(1)
})

test('large revocations enter the log one at a time', () => {
  for (const lease of [1, 2, 3]) {
    cluster.leader.grant(lease, 600, ann)
    fill(`a${lease}`, UNAPPLIED_ROWS, lease)
  }
  expect(mostUnapplied([1, 2, 3].map((lease) => revoke(lease, ann)))).toBe(1)
})

test('a burst of small writes enters the log in parts, and another account overtakes it', () => {
  const burst = times(5 * UNAPPLIED_SMALL_WRITES, () => put('b', 'v', ann))
  const before = cluster.leader.revision
  expect(mostUnapplied([...burst, put('other', 'v', root)])).toBe(UNAPPLIED_SMALL_WRITES + 1)
  cluster.run(500)
  expect(cluster.leader.revision).toBe(before + burst.length + 1)
})

test('small scans are pipelined', () => {
  expect(mostUnapplied(times(6, () => guarded([all('a')])))).toBe(6)
})

test("waiting scans delay neither their account's put nor another account's scan", () => {
  fill('a', UNAPPLIED_ROWS)
  const { leader } = cluster
  const scans = times(5, () => leader.send(guarded([all('a')])))
  const others = [put('b', 'v', ann), guarded([all('a')], root)].map((one) => leader.send(one))
  cluster.until(() => others.every(({ response }) => response?.body))
  expect(scans.filter(({ response }) => response)).toHaveLength(1)
})

test('scans whose callers have left are dropped', () => {
  fill('a', UNAPPLIED_ROWS)
  const { leader, follower } = cluster
  const before = lastIndex()
  for (let i = 0; i < 100; i++) follower.send({ ...guarded([all('a')]), timeoutMs: 500 })
  cluster.run(3000)
  const appended = lastIndex() - before
  expect(appended).toBeLessThan(30)
  leader.call(guarded([all('a')]))
  expect(lastIndex() - before).toBe(appended + 1)
})

test('waiting scans are applied exactly once after a change of leader', () => {
  fill('a', UNAPPLIED_ROWS)
  const { leader, follower } = cluster
  const { revision } = follower
  const scans = times(8, () => follower.send(guarded([all('a')])))
  cluster.run(300)
  leader.moveLeader(follower.id, root)
  cluster.until(() => scans.every(({ response }) => response?.body))
  cluster.run(3000)
  expect(follower.revision).toBe(revision + 8)
})

const LARGE_VALUE = { key: bytes('big'), target: CompareTarget.VALUE, value: bytes('') }

test.each<[string, () => ICall]>([
  ['compares', () => guarded([all('a'), all('a')])],
  [
    'nested compares',
    () => guarded([all('a')], ann, [{ requestTxn: { compare: [all('a')] } }, putOp('b')]),
  ],
  ['deletes', () => txn([deleteOp('a/', 'a0'), deleteOp('a/', 'a0')], ann)],
  [
    'value compares',
    () => guarded(times(10, () => ({ ...LARGE_VALUE, result: CompareResult.GREATER }))),
  ],
])('%s over MAX_SCAN_ROWS are rejected before they are proposed', (_, create) => {
  cluster.leader.put('big', 'v'.repeat(110_000), root)
  fill('a', MAX_SCAN_ROWS / 2)
  const before = lastIndex()
  const response = cluster.follower.tryCall(create())
  expect([response?.reason, Boolean(response?.unknown)]).toEqual(['scanTooLarge', false])
  expect(lastIndex()).toBe(before)
})

test('a single range delete and a revocation may have any size', () => {
  const { leader } = cluster
  leader.grant(7, 600, ann)
  for (const remove of [
    del('a/', { rangeEnd: 'a0', ...ann }),
    guarded([all('b')], ann, [deleteOp('a/', 'a0')]),
    revoke(7, ann),
  ]) {
    fill('a', MAX_SCAN_ROWS + 100, 7)
    leader.call(remove)
    expect(leader.get('a/0', ann)).toBe(null)
  }
})

test('a scan cannot pass the limit by following the puts that fill its range', () => {
  const { leader } = cluster
  leader.send({ ...manyPuts(100, (i) => `a/${i}`), ...root })
  expect(leader.tryCall(guarded(times(20, () => all('a'))))?.reason).toBe('timeout')
  expect(leader.get('b', ann)).toBe(null)
})

test("another account's puts to other keys do not hold back a scan", () => {
  const { leader } = cluster
  const before = lastIndex()
  leader.send(put('b', 'v'.repeat(100_000), ann))
  leader.send(
    guarded(
      times(20, () => all('x')),
      root,
    ),
  )
  cluster.run(GROUP_COMMIT_MS + 1)
  expect(lastIndex()).toBe(before + 2)
})

test('a user without permission learns nothing about the size of a range', () => {
  fill('x', MAX_SCAN_ROWS)
  expect(cluster.leader.tryCall(guarded([all('x')]))?.reason).toBe('permissionDenied')
})

test('a refresh without permission takes no token', () => {
  const { leader } = cluster
  const range = { key: bytes('x'), serializable: true, quorateCache: {} }
  const refresh = () => leader.send(call(Method.RANGE, etcd.RangeRequest, range, ann))
  const denied = times(MAX_REFRESHES_PER_SECOND + 1, refresh)
  cluster.run(1000)
  expect(new Set(denied.map(({ response }) => response?.reason))).toEqual(
    new Set(['permissionDenied']),
  )
})

test('only root can put a key over MAX_USER_KEY_BYTES', () => {
  const longest = 'a'.repeat(MAX_USER_KEY_BYTES)
  const nested = { requestTxn: { failure: [putOp(`${longest}a`)] } }
  const calls = [
    put(longest, 'v', ann),
    put(`${longest}a`, 'v', ann),
    txn([nested], ann),
    txn([nested], root),
  ]
  const reasons = calls.map((one) => cluster.follower.tryCall(one)?.reason || 'ok')
  expect(reasons).toEqual(['ok', 'keyTooLong', 'keyTooLong', 'ok'])
})
