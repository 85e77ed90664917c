/** Paginated responses: any member can serve the next page, whatever happened in between. */
import { afterEach, expect, test } from 'vitest'
import { textOf } from '../../../src/base/bytes.ts'
import { COMPACTION_GRACE_MS, MAX_PAGE_PINS, PIN_MS } from '../../../src/limits.ts'
import { PagePins } from '../../../src/member/turn/page-pins.ts'
import { openStore } from '../../../src/mvcc/index.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { revision } from '../../../src/types.ts'
import { callOutcome, rejectionMessage } from '../../harness/call-errors.ts'
import { Cluster, type Config } from '../../harness/cluster.ts'
import { bytes } from '../../harness/encoding.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { NodeSql } from '../../harness/node-sql.ts'
import * as requests from '../../harness/requests.ts'
import type { ICallResponse } from '../../harness/sim-member.ts'
import { storedVersions } from '../../harness/versions.ts'
import { etcd } from '../../proto/generated/etcd.js'

const { Method } = requests
const KEYS = Array.from({ length: 12 }, (_, i) => `p/${String(i).padStart(2, '0')}`)
const VALUE = 'v'.repeat(300_000)
const open: Cluster[] = []
afterEach(() => {
  for (const cluster of open.splice(0)) cluster.dispose()
})

/** Creates a cluster with enough data for a response of four pages. */
function filled(config: Config = {}): Cluster {
  const cluster = Cluster.alwaysAwake(21, config)
  open.push(cluster)
  for (const key of KEYS) cluster.m1.put(key, VALUE)
  return cluster
}

/** Deletes all the keys being read, and returns the revision to compact at. */
function overwrite({ m1 }: Cluster): number {
  m1.del('p/', { rangeEnd: 'p0' })
  return m1.put('other')
}

function compact(cluster: Cluster): void {
  cluster.m1.compact(overwrite(cluster))
}

/** The progress of a paginated read. */
interface Reading {
  readonly keys: string[]
  readonly next: Uint8Array | null
}

function take({ keys }: Reading, { body, next }: ICallResponse): Reading {
  for (const kv of etcd.RangeResponse.decode(body ?? bytes('')).kvs) {
    expect(Buffer.from(kv.value ?? '').equals(Buffer.from(VALUE))).toBe(true)
    keys.push(Buffer.from(kv.key ?? '').toString())
  }
  return { keys, next: next?.length ? next : null }
}

function begin(member: ClusterMember): Reading {
  return take({ keys: [], next: null }, member.call(requests.get('p/', { rangeEnd: 'p0' })))
}

function page(member: ClusterMember, { next }: Reading): ICallResponse {
  if (next === null) throw new Error('no more pages')
  return member.call({ method: Method.NEXT, body: next })
}

/** Pins the read's revision, as the edge does while its client consumes a page. */
function hold(cluster: Cluster, { next }: Reading): void {
  for (const m of cluster.members) m.call({ method: Method.HOLD, body: next ?? bytes('') })
}

/** Reads the remaining pages, cycling through `members`. */
function rest(members: readonly ClusterMember[], reading: Reading): void {
  let r = reading
  for (let n = 0; r.next !== null; n++)
    r = take(r, page(members[n % members.length] as ClusterMember, r))
  expect(r.keys).toEqual(KEYS)
}

/** Counts the versions of the keys that are still on a member's disk. */
function rows({ disk }: ClusterMember): number {
  return storedVersions(disk).filter(({ key }) => textOf(key).startsWith('p/')).length
}

test('a read completes after its keys are deleted and compacted, and pins history only while it is held', () => {
  const cluster = filled()
  const { m2 } = cluster
  const reading = begin(m2)
  hold(cluster, reading)
  compact(cluster)
  for (let i = 0; i < 10; i++) {
    cluster.run(PIN_MS / 2)
    hold(cluster, reading)
  }
  expect(cluster.members.map(rows)).toEqual([2 * KEYS.length, 2 * KEYS.length, 2 * KEYS.length])
  rest([m2], reading)
  cluster.run(PIN_MS + 5000)
  expect(cluster.members.map(rows)).toEqual([0, 0, 0])
  expect(callOutcome(() => page(m2, reading))).toBe(
    '14 quorate: this member can no longer serve the next page of the response: retry the request',
  )
})

test('any member can continue a read once the edge has pinned it', () => {
  const cluster = filled()
  const reading = begin(cluster.m2)
  hold(cluster, reading)
  compact(cluster)
  cluster.run(5000)
  rest(cluster.members, reading)
})

test('a lagging member continues a read after it has caught up', () => {
  const cluster = filled()
  const { leader, follower: behind } = cluster
  behind.partition()
  leader.put('last')
  const reading = begin(leader)
  const call = behind.send({ method: Method.NEXT, body: reading.next, timeoutMs: 5000 })
  cluster.run(500)
  expect(call.response).toBe(undefined)
  behind.heal()
  cluster.until(() => call.response !== undefined)
  expect(call.response).not.toBeNull()
  expect(call.response?.message ?? '').toBe('')
})

test('a read survives the eviction of all members and a compaction before it is pinned', () => {
  const cluster = filled()
  const reading = begin(cluster.m2)
  cluster.evict()
  compact(cluster)
  cluster.run(COMPACTION_GRACE_MS / 2)
  hold(cluster, reading)
  cluster.run(2 * COMPACTION_GRACE_MS)
  rest(cluster.members, reading)
})

test('a read survives repeated evictions', () => {
  const cluster = filled()
  const reading = begin(cluster.m2)
  hold(cluster, reading)
  compact(cluster)
  for (let i = 0; i < 8; i++) {
    cluster.evict()
    cluster.run(COMPACTION_GRACE_MS / 4)
    hold(cluster, reading)
  }
  rest(cluster.members, reading)
})

test('frequent restarts do not postpone physical compaction forever', () => {
  const cluster = filled()
  cluster.evict()
  compact(cluster)
  for (let i = 0; i < 12; i++) {
    cluster.run(COMPACTION_GRACE_MS / 5)
    cluster.evict()
    cluster.m1.put('other')
  }
  cluster.run(3000)
  expect(cluster.members.map(rows)).toEqual([0, 0, 0])
})

test('a pinned read keeps no member awake, and the next call after it expires frees its history', () => {
  const cluster = filled({ sleepAfterTicks: 10 })
  const reading = begin(cluster.m2)
  hold(cluster, reading)
  compact(cluster)
  cluster.run(20_000)
  expect(cluster.members.map((n) => n.node.timers)).toEqual([0, 0, 0])
  hold(cluster, reading)
  cluster.run(5000)
  expect(cluster.members.map((n) => n.node.timers)).toEqual([0, 0, 0])
  rest(cluster.members, reading)
  cluster.run(2 * PIN_MS)
  for (const m of cluster.members) m.call({ method: Method.MEMBER_ADDRESSES })
  cluster.run(20_000)
  expect(cluster.members.map(rows)).toEqual([0, 0, 0])
  expect(cluster.members.map((n) => n.node.timers)).toEqual([0, 0, 0])
})

test('permissions are checked at the start, so enabling auth only blocks new reads', () => {
  const cluster = filled()
  const reading = begin(cluster.m2)
  cluster.m2.call({ method: Method.AUTH_BOOTSTRAP, body: bytes('$pbkdf2-sha256$1$AAAA$AAAA') })
  cluster.run(1000)
  expect(rejectionMessage(() => begin(cluster.m2))).toMatch(/user name is empty/)
  rest(cluster.members, reading)
})

test('continuing a read needs neither a leader nor a quorum', () => {
  const cluster = filled()
  const { m2 } = cluster
  const reading = begin(m2)
  for (const m of cluster.members) m.partition()
  cluster.run(10_000)
  rest([m2], reading)
})

test('a continuation from another cluster is rejected', () => {
  const cluster = filled()
  const reading = begin(cluster.m2)
  const wire = quorate.member.Continuation.decode(reading.next ?? bytes(''))
  const body = quorate.member.Continuation.encode({ ...wire, cluster: 77 }).finish()
  for (const method of [Method.NEXT, Method.HOLD]) {
    expect(callOutcome(() => cluster.m2.call({ method, body }))).toMatch(/^14 /)
  }
})

test('a physical compaction waits for pinned reads but skips the grace period', () => {
  const cluster = filled()
  cluster.evict()
  cluster.m1.compact(overwrite(cluster), { physical: true })
  expect(rows(cluster.m1)).toBe(0)

  const other = filled()
  hold(other, begin(other.m2))
  const waiting = other.m1.send(requests.compact(overwrite(other), { physical: true }))
  other.run(PIN_MS - 5000)
  expect(waiting.response).toBeUndefined()
  expect(rows(other.m1)).toBe(2 * KEYS.length)
  // The pin is not renewed, so it expires.
  other.run(10_000)
  expect(waiting.response).not.toBeNull()
  expect(waiting.response).toBeDefined()
  expect(waiting.response?.code ?? 0).toBe(0)
  expect(rows(other.m1)).toBe(0)
})

test('the number of pins is bounded, because an older pin also covers newer revisions', () => {
  const store = openStore(new NodeSql())
  let now = 1_000_000
  const pins = new PagePins(store, () => now)
  for (let i = 10_000; i > 0; i--) pins.hold(revision(i))
  for (let i = 1; i <= 10_000; i++) pins.hold(revision(i))
  expect(pins.size).toBe(MAX_PAGE_PINS)
  now += PIN_MS + 1
  pins.hold(revision(5))
  expect(pins.size).toBeLessThanOrEqual(MAX_PAGE_PINS)
  for (let i = 20_000; i < 20_400; i++) pins.hold(revision(i))
  expect(pins.size).toBeLessThanOrEqual(MAX_PAGE_PINS)
})
