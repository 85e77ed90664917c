/** Watches take linear work, in bounded turns. Work is counted, not timed. */
// @module-tag slow
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { WATCH_REQUESTS_PER_TURN } from '../../../src/limits.ts'
import { WatchIndex } from '../../../src/mvcc/watch/watch-index.ts'
import { Cluster } from '../../harness/cluster.ts'
import { b64 } from '../../harness/encoding.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { del, put } from '../../harness/requests.ts'
import { FakeSocket } from '../../harness/sockets.ts'
import { asJSON, encodeRequests } from '../../harness/watch-messages.ts'

const WATCHES = 10_000
const create = (i: number, more = {}) => ({ create_request: { key: b64(`key${i}`), ...more } })
const cancel = (i: number) => ({ cancel_request: { watch_id: i } })
const times = <T>(n: number, create2: (i: number) => T): T[] =>
  Array.from({ length: n }, (_, i) => create2(i))

function send(member: ClusterMember, socket: FakeSocket, requests: readonly object[]): void {
  member.instance.onSocketMessage(socket, encodeRequests('protobuf', requests))
}

const responses = (socket: FakeSocket): string[] => socket.binary.flatMap(asJSON)

/** Counts the bytes that the member writes to SQLite from now on. */
function countWrittenBytes({ disk }: ClusterMember): { bytes: number } {
  const written = { bytes: 0 }
  const { run } = disk
  disk.run = (...args) => {
    for (const value of args) if (value instanceof Uint8Array) written.bytes += value.length
    return run.apply(disk, args)
  }
  return written
}

describe('10,000 watches on one stream', () => {
  it.each([
    ['one message', WATCHES],
    ['one message each', 1],
  ])('are created and canceled in %s with few rows and bytes written', (_, perMessage) => {
    const cluster = Cluster.single()
    const { m1 } = cluster
    const socket = m1.watchWith({ encoding: 'protobuf' })
    const written = countWrittenBytes(m1)
    const rows = m1.disk.rows.written
    for (const request of [create, cancel]) {
      for (let i = 0; i < WATCHES; i += perMessage)
        send(
          m1,
          socket,
          times(perMessage, (n) => request(i + n)),
        )
      cluster.run(1000)
    }
    expect(responses(socket)).toHaveLength(2 * WATCHES)
    expect(written.bytes / WATCHES).toBeGreaterThan(10)
    expect(written.bytes / WATCHES).toBeLessThan(100)
    expect(m1.disk.rows.written - rows).toBeLessThan(WATCHES / 100)
    expect([...m1.disk.query('SELECT count(*) FROM watch_stream')]).toEqual([[0]])
  })

  it('are checked once for any number of progress requests', () => {
    const cluster = Cluster.single()
    const { m1 } = cluster
    const socket = m1.watchWith({ encoding: 'protobuf' })
    // The last watch has not started, so progress requests get no response.
    send(m1, socket, [...times(WATCHES - 1, create), create(0, { start_revision: 1_000_000 })])
    cluster.run(1000)
    // Checking whether a watch is synced reads this once.
    const reads = vi.spyOn(m1.liveEngine.watches.hub, 'syncedRevision', 'get')
    for (let i = 0; i < 100; i++) send(m1, socket, [{ progress_request: {} }])
    expect(Math.round(reads.mock.calls.length / WATCHES)).toBe(1)
    expect(responses(socket)).toHaveLength(WATCHES)
    send(m1, socket, [cancel(WATCHES - 1), { progress_request: {} }])
    expect(responses(socket)).toHaveLength(WATCHES + 2)
  })

  it('in one message take many short turns, and other streams are served between them', () => {
    const cluster = Cluster.single()
    const { m1 } = cluster
    const burst = m1.watchWith({ encoding: 'protobuf' })
    const other = m1.watchWith({ encoding: 'protobuf' })
    send(m1, burst, times(WATCHES, create))
    send(m1, other, [create(0)])
    send(m1, other, [create(1)])
    expect(responses(other)).toHaveLength(2)
    expect(responses(burst).length).toBeLessThan(3 * WATCH_REQUESTS_PER_TURN)
    cluster.run(1000)
    const perTurn = burst.binary.map((message) => asJSON(message).length)
    expect(Math.max(...perTurn)).toBeLessThanOrEqual(WATCH_REQUESTS_PER_TURN)
    expect(responses(burst)).toHaveLength(WATCHES)
  })
})

it('a turn does not visit every stream that has unread responses', () => {
  const { m1 } = Cluster.single()
  const streams = 1000
  const polls = vi.spyOn(FakeSocket.prototype, 'buffered', 'get')
  for (let i = 0; i < streams; i++) {
    const socket = m1.watchWith({ encoding: 'protobuf' })
    socket.autoRead = false
    send(m1, socket, [create(i)])
  }
  const perStream = polls.mock.calls.length / streams
  polls.mockRestore()
  expect(perStream).toBeLessThan(50)
})

// The store starts at revision 1, so the put creates revision 2 and the delete revision 3.
it.each([
  [{ filters: ['NOPUT'] }, [0, 1]],
  [{ filters: ['NODELETE'] }, [1, 0]],
  [{ filters: ['NOPUT', 'NODELETE'] }, [0, 0]],
  [{ start_revision: 2 }, [1, 1]],
  [{ start_revision: 3 }, [0, 1]],
  [{ start_revision: 3, filters: ['NODELETE'] }, [0, 0]],
  [{ start_revision: 4 }, [0, 0]],
])('a write visits a watch with %j only to send it an event', (options, expected) => {
  const { m1 } = Cluster.single()
  const socket = m1.watchWith({ encoding: 'protobuf' })
  send(m1, socket, [create(0, options), create(0, options), cancel(0)])
  const { visit } = WatchIndex.prototype
  let visits = 0
  const spy = vi.spyOn(WatchIndex.prototype, 'visit')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(function (this: typeof WatchIndex.prototype, key, callback) {
    visit.call(this, key, (watcher) => {
      visits++
      callback(watcher)
    })
  })
  const counts = [put('key0', 'v'), del('key0')].map((write) => {
    visits = 0
    const before = responses(socket).length
    m1.call(write)
    return { visits, events: responses(socket).length - before }
  })
  expect(counts).toEqual(expected.map((count) => ({ visits: count, events: count })))
})
