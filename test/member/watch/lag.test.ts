import { describe, expect, it } from 'vitest'
import { WATCH_BUFFER_BYTES } from '../../../src/limits.ts'
import { put } from '../../mvcc/requests.ts'
import { Watched } from './watched.ts'

const all = {
  key: '\0',
  rangeEnd: '\0',
  start: 0,
  noPut: false,
  noDelete: false,
  prevKv: false,
  fragment: false,
}

describe('a client with unread responses', () => {
  it('needs ticks only while more events are waiting for it', () => {
    const world = new Watched()
    const client = world.open()
    world.create(client, all)
    client.socket.autoRead = false
    world.commit([put('a', 'small')], true, 1, 1000)
    // The event has been sent. An unread response alone is no reason to wake the member.
    expect([world.watches.busyReason(), world.watches.wakeReason()]).toEqual(['watches', null])
    const big = 'x'.repeat(WATCH_BUFFER_BYTES)
    for (let n = 0; n < 3; n++) world.commit([put('a', big)], true, 1, 1000)
    expect(world.watches.wakeReason()).toBe('watchLag')
    for (let n = 0; n < 10 && world.watches.wakeReason() !== null; n++) {
      client.socket.read()
      world.commit([put('b', String(n))], true, 1, 1000)
    }
    client.socket.read()
    expect(world.watches.wakeReason()).toBe(null)
  })
})
