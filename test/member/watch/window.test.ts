/** A stream's send window adapts to its reader. */

// @module-tag slow
import { expect, it } from 'vitest'
import { ANONYMOUS_ACCOUNT, MEMBERS_ACCOUNT } from '../../../src/base/accounts.ts'
import { STALLED_MS } from '../../../src/base/memory-budget.ts'
import {
  MEMORY_BUDGET_BYTES,
  SLICE_BYTES,
  WATCH_BUFFER_BYTES,
  WATCH_STALL_MS,
} from '../../../src/limits.ts'
import { unframe } from '../../../src/proto/frames.ts'
import { Cluster } from '../../harness/cluster.ts'
import { b64 } from '../../harness/encoding.ts'
import { encodeRequests } from '../../harness/watch-messages.ts'
import { put } from '../../mvcc/requests.ts'
import { etcd } from '../../proto/generated/etcd.js'
import { WatchRig } from './watch-rig.ts'

const VALUE = Buffer.alloc(500_000)

/** Creates one member and a protobuf stream for watching the key `a`. */
function setUp(acks: boolean) {
  const cluster = Cluster.single()
  const { m1 } = cluster
  const socket = m1.watchWith({ encoding: 'protobuf', acks })
  const create = (start_revision = 0): void => {
    const request = { create_request: { key: b64('a'), start_revision } }
    m1.instance.onSocketMessage(socket, encodeRequests('protobuf', [request]))
  }
  const received = { bytes: 0, events: 0 }
  const read = (): void => {
    for (const message of socket.binary.splice(0)) {
      received.bytes += message.length
      for (const wire of unframe(message))
        received.events += etcd.WatchResponse.decode(wire).events.length
    }
  }
  /** Another cluster takes all but 100 kB of the free memory. */
  const exhaustMemory = () => {
    const { memory } = m1.instance
    const other = memory.open({ pool: 'other', name: '' })
    // This fails, after evicting the member's caches.
    cluster.run(STALLED_MS)
    memory.open(MEMBERS_ACCOUNT).tryResize(memory.limit)
    other.resize(memory.limit - memory.used - 100_000)
    return other
  }
  return { cluster, m1, socket, create, received, read, exhaustMemory }
}

it.each([true, false])('a reader 200 ms away keeps up with 20 MB/s (acks: %s)', (acks) => {
  const { cluster, m1, socket, create, received, read } = setUp(acks)
  socket.autoRead = false
  create()
  let written = 0
  for (let roundTrip = 0; roundTrip < 10; roundTrip++) {
    for (let i = 0; i < 8; i++, written++) {
      m1.put('a', VALUE)
      cluster.run(25)
    }
    socket.read()
    read()
    if (acks) m1.instance.onSocketMessage(socket, String(received.bytes))
  }
  expect(received.events).toBe(written)
})

it('a lagging watcher catches up even if every turn writes more than a normal scan reads', () => {
  const rig = new WatchRig()
  const writes = Array.from({ length: 4 }, () => put('b', 'x'.repeat(SLICE_BYTES)))
  const writeTurn = (): void => {
    rig.now += 10
    rig.commit(writes, true, writes.length, 1000)
  }
  writeTurn()
  writeTurn()
  const params = { noPut: false, noDelete: false, prevKv: false, fragment: false }
  rig.create(rig.open(), { ...params, key: 'a', rangeEnd: '', start: 1 })
  writeTurn()
  expect(rig.watches.hub.behind).toBe(true)
  writeTurn()
  expect(rig.watches.hub.behind).toBe(false)
})

it('a reader that stopped while idle pins only the initial window, whatever it read before', () => {
  const { cluster, m1, socket, create } = setUp(false)
  create()
  socket.autoRead = false
  for (let i = 0; i < 10; i++) {
    m1.put('a', VALUE)
    socket.read()
  }
  cluster.run(20_000)
  for (let i = 0; i < 10; i++) m1.put('a', VALUE)
  cluster.run(1000)
  expect(socket.peakBuffered).toBeLessThan(WATCH_BUFFER_BYTES + VALUE.length + 1000)
  expect(m1.node.callerBytes()).toBeGreaterThan(WATCH_BUFFER_BYTES)
  expect(m1.node.callerBytes()).toBeLessThan(2 * WATCH_BUFFER_BYTES)
})

it('a stalled reader is evicted early if another caller needs its memory', () => {
  const { cluster, m1, socket, create } = setUp(false)
  create()
  socket.autoRead = false
  m1.put('a', VALUE)
  cluster.run(STALLED_MS + 1000)
  expect(socket.closed).toBeNull()
  m1.instance.memory.open(ANONYMOUS_ACCOUNT).tryResize(MEMORY_BUDGET_BYTES)
  cluster.run(1000)
  expect(socket.closed).toMatchObject({ code: 1013 })
})

it('a watcher waits for memory, and gets a retryable error if none is freed', () => {
  const { cluster, m1, socket, create, received, read, exhaustMemory } = setUp(false)
  m1.put('a', VALUE)
  const starve = () => {
    const other = exhaustMemory()
    create(1)
    cluster.run(WATCH_STALL_MS - 1000)
    read()
    return other
  }
  const other = starve()
  expect([received.events, socket.closed]).toEqual([0, null])
  other.release()
  cluster.run(100)
  starve()
  expect([received.events, socket.closed]).toEqual([1, null])
  cluster.run(2000)
  expect(JSON.parse(socket.received[0] ?? '').error).toMatchObject({ code: 14 })
})

it('a stream stops waiting for memory when the starved watch is canceled', () => {
  const { cluster, m1, socket, create, exhaustMemory } = setUp(false)
  m1.put('a', VALUE)
  exhaustMemory()
  create(1)
  expect(m1.liveEngine.watches.hub.watcherCounts.slow).toBe(1)
  m1.instance.onSocketMessage(socket, encodeRequests('protobuf', [{ cancel_request: {} }]))
  cluster.run(2 * WATCH_STALL_MS)
  create()
  expect(socket.closed).toBeNull()
})
