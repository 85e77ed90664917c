// @module-tag slow
import { describe, expect, it } from 'vitest'
import { concat } from '../../../src/base/bytes.ts'
import { MAX_BODY_BYTES } from '../../../src/limits.ts'
import { frame, unframe } from '../../../src/proto/frames.ts'
import { Cluster } from '../../harness/cluster.ts'
import { b64 } from '../../harness/encoding.ts'
import { put } from '../../harness/requests.ts'
import { asJSON, encodeRequests } from '../../harness/watch-messages.ts'
import { etcd } from '../../proto/generated/etcd.js'

const create = (key: string, more: object = {}) => ({ create_request: { key: b64(key), ...more } })
const protobuf = (...requests: object[]) => encodeRequests('protobuf', requests)

describe('a protobuf watch socket', () => {
  it('carries the same responses as a JSON socket, also after a restart', () => {
    const cluster = Cluster.single()
    const { m1 } = cluster
    const [json, binary] = [m1.watch(), m1.watchWith({ encoding: 'protobuf' })]
    const send = (...requests: object[]): void => {
      m1.instance.onSocketMessage(json, encodeRequests('json', requests))
      m1.instance.onSocketMessage(binary, protobuf(...requests))
      cluster.run(100)
    }
    send(create('a', { watch_id: '-7' }), create('b', { range_end: b64('a') }))
    m1.put('a', '1')
    for (const key of ['b', 'c', 'd']) m1.put(key, Buffer.alloc(900_000, key))
    send(create('b', { range_end: b64('z'), prev_kv: true, fragment: true }))
    m1.restart()
    m1.del('b', { rangeEnd: 'z' })
    m1.compact(3)
    send(create('a', { start_revision: 2 }), { cancel_request: { watch_id: '-7' } })
    for (const field of ['fragment', 'compact_revision', 'cancel_reason', 'prev_kv'])
      expect(
        json.received.some((text) => text.includes(`"${field}"`)),
        field,
      ).toBe(true)
    expect(binary.binary.flatMap(asJSON)).toEqual(json.received)
    expect(binary.received).toEqual([])
  })

  it('sends the small responses of one turn in one message', () => {
    const { m1 } = Cluster.single()
    const socket = m1.watchWith({ encoding: 'protobuf' })
    m1.instance.onSocketMessage(socket, protobuf(create('a'), create('a')))
    m1.batch([put('a', '1'), put('a', '2')])
    const ids = socket.binary.map((message) =>
      unframe(message).map((wire) => Number(etcd.WatchResponse.decode(wire).watchId)),
    )
    expect(ids).toEqual([
      [0, 1],
      [0, 1, 0, 1],
    ])
  })

  it.each([
    ['a text message', '{"progress_request":{}}', 13],
    ['a truncated prefix', Uint8Array.of(0, 0, 0), 13],
    ['a truncated frame', Uint8Array.of(0, 255, 255, 255, 255, 1), 13],
    ['a compressed frame', Uint8Array.of(1, 0, 0, 0, 0), 13],
    ['a key that overruns its request', frame(Uint8Array.of(10, 2, 10, 2, 97, 97)), 13],
    ['an oversized request', frame(new Uint8Array(MAX_BODY_BYTES + 1)), 8],
    ['garbage after a request', concat([frame(new Uint8Array(0)), Uint8Array.of(9)]), 13],
  ])('ends only its own stream after %s', (_, message, code) => {
    const { m1 } = Cluster.single()
    const other = m1.watch(create('a'))
    const socket = m1.watchWith({ encoding: 'protobuf' })
    m1.instance.onSocketMessage(socket, protobuf(create('a')))
    m1.instance.onSocketMessage(socket, message)
    m1.put('a', '1')
    expect(socket.binary).toHaveLength(1)
    expect(socket.received.map((text) => JSON.parse(text).error.code)).toEqual([code])
    expect(socket.closed).toMatchObject({ code: 1008 })
    expect(other.received).toHaveLength(2)
  })
})
