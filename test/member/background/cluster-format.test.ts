// @module-tag slow
import { afterEach, describe, expect, test } from 'vitest'
import { encode } from '../../../src/etcd/codec.ts'
import { messageToWire, raftMessage } from '../../../src/member/storage/peer-codec.ts'
import { encodeSnapshotHeader, SNAPSHOT_FORMAT } from '../../../src/mvcc/index.ts'
import { STORE_FORMAT } from '../../../src/mvcc/tables/schema.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { quorate as storage } from '../../../src/proto/generated/storage.js'
import { EntryType, MessageType } from '../../../src/raft/index.ts'
import { logIndex } from '../../../src/types.ts'
import { OLDEST_FORMAT } from '../../../src/version.ts'
import { Cluster, type Config } from '../../harness/cluster.ts'
import { bytes } from '../../harness/encoding.ts'
import type { ClusterMember } from '../../harness/member.ts'

const [OLD, NEW, NEWER] = [OLDEST_FORMAT, OLDEST_FORMAT + 1, OLDEST_FORMAT + 2]

const clusters: Cluster[] = []
afterEach(() => {
  for (const cluster of clusters.splice(0)) cluster.dispose()
})

/**
 * The highest format that each member's code supports. A change takes effect at the next restart.
 */
type MaxFormats = Record<string, number>

function createCluster(maxFormats: MaxFormats, config: Config = {}): Cluster {
  const cluster = Cluster.alwaysAwake(5, (name) => ({
    maxFormat: maxFormats[name] ?? OLD,
    ...config,
  }))
  clusters.push(cluster)
  return cluster
}

const allAt = (format: number): MaxFormats => ({ m1: format, m2: format, m3: format })

/** Sends a snapshot step to a follower as if from the leader, and returns the response. */
function offer(cluster: Cluster, step: quorate.member.ISnapshotStep): quorate.member.IPeerResponse {
  const { leader, follower } = cluster
  const { peers, term, identity } = leader.liveEngine
  const to = follower.liveEngine.identity.id
  const snap = raftMessage({ type: MessageType.Snap, to, from: identity.id, term })
  const snapshot = { transfer: new Uint8Array(16), message: messageToWire(snap), ...step }
  const batch = quorate.member.PeerBatch.encode({ ...peers.envelope(to), snapshot }).finish()
  let response: Uint8Array | null = null
  follower.node.event('offer', (member) => {
    response = member.peer(batch)
  })
  cluster.until(() => response !== null)
  return quorate.member.PeerResponse.decode(response ?? new Uint8Array(0))
}

/** Simulates deploying code that supports `format` to one member. */
function deploy(member: ClusterMember, maxFormats: MaxFormats, format: number): void {
  maxFormats[member.name] = format
  member.evict()
}

function formats(cluster: Cluster): (number | undefined)[] {
  return cluster.members.map((m) => m.engine?.flags.format)
}

const waitForFormat = (cluster: Cluster, format: number) =>
  cluster.until(() => formats(cluster).every((f) => f === format))

const { FormatChange, Method } = quorate.member

const raiseFormat = (format: number) => ({
  method: Method.RAISE_FORMAT,
  body: FormatChange.encode({ format }).finish(),
})

/** Returns the format of each request in a member's log, in order. */
function entryFormats({ liveEngine: { log } }: ClusterMember): number[] {
  const found = log.entries(
    log.firstIndex(),
    logIndex(log.lastIndex() + 1),
    Number.MAX_SAFE_INTEGER,
  )
  if (typeof found === 'string') throw new Error(found)
  return found
    .filter((e) => e.type === EntryType.Normal && e.data.length > 9)
    .map((e) => quorate.member.LogEntry.decode(e.data).version)
}

describe('the cluster format', () => {
  test('starts at the highest format that all initial members support', () => {
    const { m1 } = createCluster({ ...allAt(NEWER), m2: NEW })
    m1.put('a')
    expect(m1.engine?.flags.format).toBe(NEW)
    expect(entryFormats(m1)[0]).toBe(NEW)
  })

  /** Bootstraps a cluster with m1 and m2 only: m3 goes down before it is introduced. */
  function withLateInitialMember(maxFormats: MaxFormats): Cluster {
    const cluster = new Cluster({
      created: false,
      alwaysAwake: true,
      config: (name) => ({ maxFormat: maxFormats[name] ?? OLD }),
    })
    clusters.push(cluster)
    const { m1, m3 } = cluster
    cluster.afterEvent = (member) => {
      if (member === m1 && m1.inspection?.uninitialized === false && m3.up) m3.kill()
    }
    cluster.create()
    cluster.afterEvent = () => {}
    m1.put('a')
    return cluster
  }

  test('of the first log entries is the same on an initial member that joins late', () => {
    const maxFormats = allAt(NEW)
    const cluster = withLateInitialMember(maxFormats)
    const { m1, m2, m3 } = cluster
    Object.assign(maxFormats, allAt(NEWER))
    for (const member of [m1, m2]) member.evict()
    m3.start()
    m1.put('b')
    m1.call(raiseFormat(NEWER))
    waitForFormat(cluster, NEWER)
    m3.put('c')
    expect(entryFormats(m3)).toEqual(entryFormats(m1))
    expect(entryFormats(m3)[0]).toBe(NEW)
    expect(cluster.members.map((m) => m.engine?.identity.format)).toEqual([NEW, NEW, NEW])
  })

  test('of a snapshot is rejected if it is too new', () => {
    const cluster = createCluster(allAt(OLD))
    cluster.m1.put('a')
    expect(offer(cluster, { flags: { format: NEW } }).rejection).toBe('unsupported format')
  })

  test('keeps an initial member with older code uninitialized until it is upgraded', () => {
    const maxFormats = allAt(NEW)
    const cluster = withLateInitialMember(maxFormats)
    const { m1, m3 } = cluster
    maxFormats.m3 = OLD
    m3.start()
    m1.put('b')
    cluster.run(10_000)
    expect(m3.inspection?.uninitialized ?? true).toBe(true)
    deploy(m3, maxFormats, NEW)
    m1.put('c')
    cluster.run(10_000)
    m3.put('d')
    expect(m3.has('a')).toBe(true)
  })

  test('stays the same after all members are upgraded, until it is raised', () => {
    const maxFormats = { ...allAt(NEW), m2: OLD }
    const cluster = createCluster(maxFormats)
    const { m1, m2, m3 } = cluster
    m1.put('a')
    cluster.run(10_000)
    expect(formats(cluster)).toEqual([OLD, OLD, OLD])
    deploy(m2, maxFormats, NEW)
    m2.put('b')
    cluster.run(20_000)
    expect(formats(cluster)).toEqual([OLD, OLD, OLD])
    cluster.follower.call(raiseFormat(NEW))
    waitForFormat(cluster, NEW)
    m2.put('c')
    m3.put('d')
    const versions = entryFormats(m1)
    expect(versions.slice(-2)).toEqual([NEW, NEW])
    expect(versions.slice(0, 2)).toEqual([OLD, OLD])
    for (const format of [OLD, NEW]) m1.call(raiseFormat(format))
    cluster.run(20_000)
    expect(entryFormats(m1)).toEqual(versions)
  })

  test('is not raised by a member that does not support the new one', () => {
    const cluster = createCluster({ ...allAt(NEWER), m2: NEW })
    expect(cluster.m2.tryCall(raiseFormat(NEWER))).toMatchObject({
      reason: 'upgradeIncomplete',
      message: expect.stringContaining(`member m2 supports formats only up to ${NEW}`),
    })
    cluster.run(5000)
    expect(formats(cluster)).toEqual([NEW, NEW, NEW])
  })

  test('stops a member that was rolled back with a clear error, while the others continue', () => {
    const maxFormats = allAt(NEW)
    const cluster = createCluster(maxFormats)
    waitForFormat(cluster, NEW)
    const [old, other] = cluster.bothFollowers
    deploy(old, maxFormats, OLD)
    other.put('a')
    cluster.until(() => old.incarnation !== null && old.incarnation.member.rejection !== null)
    const { rejection } = old.incarnation?.member ?? {}
    expect(rejection?.message).toBe(
      `quorate: this member's data has format ${NEW}, but this version supports only up to ${OLD}: deploy a newer version`,
    )
    expect(rejection?.code).toBe(14)
    deploy(old, maxFormats, NEW)
    old.put('b')
    expect(formats(cluster)).toEqual([NEW, NEW, NEW])
  })

  test('stops old code that learns of a newer format from the log', () => {
    const maxFormats = allAt(OLD)
    const cluster = createCluster(maxFormats)
    const [old, other] = cluster.bothFollowers
    Object.assign(maxFormats, allAt(NEW))
    cluster.evict()
    // The member advertises the new format, and is partitioned before it learns the result.
    other.put('a')
    old.partition()
    cluster.run(5000)
    other.call(raiseFormat(NEW))
    cluster.until(() => other.engine?.flags.format === NEW)
    deploy(old, maxFormats, OLD)
    const socket = old.watch({ create_request: { key: btoa('b') } })
    old.heal()
    other.put('b')
    cluster.until(() => old.incarnation !== null && old.incarnation.member.rejection !== null)
    expect(socket.closed?.code, 'its watches must reconnect elsewhere').toBe(1013)
    expect(old.incarnation?.member.rejection?.message).toContain('deploy a newer version')
    const { incarnationCount } = old.node
    other.put('c')
    cluster.run(10_000)
    expect(old.node.incarnationCount).toBe(incarnationCount)
    deploy(old, maxFormats, NEW)
    old.put('d')
    expect(formats(cluster)).toEqual([NEW, NEW, NEW])
  })

  test('does not keep leases from expiring if old code was running when the alarms fired', () => {
    const maxFormats = allAt(NEW)
    const cluster = new Cluster({ config: (name) => ({ maxFormat: maxFormats[name] ?? OLD }) })
    clusters.push(cluster)
    cluster.m1.grant(7, 30)
    cluster.sleep()
    for (const member of cluster.members) deploy(member, maxFormats, OLD)
    cluster.run(60_000)
    for (const member of cluster.members) deploy(member, maxFormats, NEW)
    cluster.run(120_000)
    expect(cluster.m1.inspection?.shortLeases).toBe(0)
  })

  test('does not keep members awake', () => {
    const cluster = createCluster({ ...allAt(NEW), m2: OLD }, { sleepAfterTicks: 10 })
    cluster.m1.put('a')
    cluster.until(() => cluster.members.every((m) => m.engine?.asleep === true), 20_000)
  })
})

describe('a call that needs a newer format', () => {
  const body = encode('PutRequest', { key: bytes('gated') })
  const gated = { method: Method.PUT, body, minFormat: NEW }

  test('is rejected by old and new code, and is not proposed', () => {
    const cluster = createCluster({ ...allAt(NEW), m2: OLD })
    cluster.m1.put('a')
    const reasons = cluster.members.map((member) => member.tryCall(gated)?.reason)
    expect(reasons).toEqual(Array(3).fill('upgradeNotFinalized'))
    expect(entryFormats(cluster.leader)).toEqual([OLD])
  })

  test('is served by a member that has not yet learned that the format was raised', () => {
    const maxFormats = allAt(OLD)
    const cluster = createCluster(maxFormats)
    for (const member of cluster.members) deploy(member, maxFormats, NEW)
    for (const member of cluster.members) member.put('a')
    const { leader, follower } = cluster
    follower.partition()
    leader.call(raiseFormat(NEW))
    const pending = follower.send(gated)
    cluster.run(100)
    expect(follower.liveEngine.flags.format).toBe(OLD)
    follower.heal()
    cluster.until(() => Boolean(pending.response))
    expect(follower.has('gated')).toBe(true)
  })
})

test.each([
  ['chunks', { format: SNAPSHOT_FORMAT + 1 }],
  ['rows', { format: SNAPSHOT_FORMAT, storeFormat: { version: STORE_FORMAT + 1 } }],
])('a snapshot with newer %s is rejected without restarting the receiver', (_, chunk) => {
  const cluster = createCluster(allAt(OLD))
  const { follower } = cluster
  cluster.m1.put('a')
  const { incarnationCount } = follower.node
  const { SnapshotChunk, SnapshotHeader } = storage.storage
  const format = SNAPSHOT_FORMAT + 1
  const expectedError =
    'quorate: the snapshot is from a different version; retry after the deployment finishes'
  const header = SnapshotHeader.encode({ format, index: 99, revision: 99 }).finish()
  expect(offer(cluster, { header }).rejection).toBe(expectedError)

  // The sender was upgraded in the middle of the transfer.
  const { header: exported } = cluster.leader.liveEngine.store.beginExport(null, Infinity)
  const validHeader = encodeSnapshotHeader({ ...exported, index: logIndex(99) })
  const data = SnapshotChunk.encode(chunk).finish()
  for (;;) {
    const { snapshot, rejection: error } = offer(cluster, { header: validHeader, data })
    if (snapshot?.clearing) continue
    expect(error).toBe(expectedError)
    break
  }
  follower.put('b')
  expect(follower.has('a')).toBe(true)
  expect(follower.node.incarnationCount).toBe(incarnationCount)
})
