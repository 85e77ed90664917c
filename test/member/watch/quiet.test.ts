/** After a compaction, a watch with progress_notify knows a revision that it can resume from. */
import { expect, test, vi } from 'vitest'
import { WATCH_REQUESTS_PER_TURN } from '../../../src/limits.ts'
import { Cluster } from '../../harness/cluster.ts'
import { b64 } from '../../harness/encoding.ts'
import type { FakeSocket } from '../../harness/sockets.ts'
import { asJSON, encodeRequests } from '../../harness/watch-messages.ts'
import { compaction, put } from '../../mvcc/requests.ts'
import { WatchRig } from './watch-rig.ts'

const create = (key: string, more: object = {}) => ({
  create_request: { key: b64(key), progress_notify: true, ...more },
})

/** Describes the responses that a socket has received, except those to create requests. */
function responsesOf({ received, binary }: FakeSocket): string[] {
  return [...received, ...binary].flatMap(asJSON).flatMap((text) => {
    const { watch_id = '0', header, created, canceled, events } = JSON.parse(text).result
    if (created) return []
    if (canceled) return `${watch_id}: canceled`
    if (events) return `${watch_id}: event ${events.at(-1).kv.mod_revision}`
    return `${watch_id}: progress ${header.revision}`
  })
}

/** Opens a stream with `count` watches on the key "quiet". */
function quietWatches(count: number) {
  const rig = new WatchRig()
  const client = rig.open()
  // The tests read the socket directly.
  vi.spyOn(client, 'read').mockReturnValue()
  for (let i = 0; i < count; i++) rig.sendRequest(client, create('quiet'))
  return { rig, client, socket: client.socket }
}

const puts = (...keys: string[]) => keys.map((key) => put(key, 'v'))

test('a compaction sends progress only to watches that request it and could not resume', () => {
  const cluster = Cluster.single()
  const { m1 } = cluster
  const socket = m1.watch(
    create('quiet'),
    create('a', { filters: ['NOPUT'] }),
    create('a'),
    create('b'),
    create('quiet', { progress_notify: false }),
    create('quiet', { start_revision: 100 }),
  )
  for (const key of 'abcd') m1.put(key)
  m1.compact(4)
  const first = ['2: event 2', '3: event 3', '0: progress 5', '1: progress 5', '2: progress 5']
  expect(responsesOf(socket)).toEqual(first)
  m1.compact(5)
  cluster.sleep()
  expect(responsesOf(socket)).toEqual([...first, '3: progress 5'])
})

test.each(['json', 'protobuf'] as const)(
  'members that hibernated send progress once, and sleep again (%s)',
  (encoding) => {
    const cluster = new Cluster()
    const { m1, members } = cluster
    m1.put('a')
    cluster.run(1000)
    const sockets = members.map((member) => {
      const socket = member.watchWith({ encoding })
      member.instance.onSocketMessage(socket, encodeRequests(encoding, [create('quiet')]))
      return socket
    })
    for (const key of 'bc') m1.put(key)
    for (const wake of [() => m1.compact(4), () => m1.put('d')]) {
      cluster.sleep(60_000)
      for (const member of members) member.restart()
      wake()
    }
    cluster.sleep(60_000)
    expect(sockets.map(responsesOf)).toEqual(members.map(() => ['0: progress 4']))
  },
)

test('notifications are sent in slices, and a restart between slices loses none', () => {
  const count = WATCH_REQUESTS_PER_TURN + 10
  const { rig, socket } = quietWatches(count)
  rig.commit([...puts('a', 'b'), compaction(3)], true, 1, 1000)
  expect(responsesOf(socket)).toHaveLength(WATCH_REQUESTS_PER_TURN - 1)
  rig.evict()
  rig.quiesce()
  expect(new Set(responsesOf(socket))).toEqual(
    new Set(Array.from({ length: count }, (_, id) => `${id}: progress 3`)),
  )
})

test.each([
  ['progress if it missed nothing', 'c', 4, '0: progress 5'],
  ['the event that it missed, and no progress', 'quiet', 4, '0: event 4'],
  ['no progress if it may have lost an event', 'quiet', 5, '0: canceled'],
])('after a compacted snapshot, a watch gets %s', (_, key, compacted, expected) => {
  const { rig, socket } = quietWatches(1)
  rig.commit(puts('a', 'b'), true, 1, 1000)
  rig.commit([...puts(key, 'd'), compaction(compacted)], false, 1, 1000)
  rig.installSnapshot(true, -1)
  rig.quiesce()
  expect(responsesOf(socket)).toEqual([expected])
})

test('progress waits for a slow reader, and never overtakes an event', () => {
  const { rig, client, socket } = quietWatches(1)
  for (const key of ['late', 'large']) rig.sendRequest(client, create(key))
  socket.autoRead = false
  rig.commit([...puts('a'), put('large', 'x'.repeat(1_000_000)), compaction(3)], true, 1, 1000)
  rig.commit(puts('late'), true, 1, 1000)
  rig.quiesce()
  expect(responsesOf(socket)).toEqual(['2: event 3', '0: progress 4', '1: event 4'])
})
