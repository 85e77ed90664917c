import { describe, expect, it } from 'vitest'
import { WATCH_BUFFER_BYTES } from '../../../src/limits.ts'
import { put } from '../../mvcc/requests.ts'
import { WatchRig } from './watch-rig.ts'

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
    const rig = new WatchRig()
    const client = rig.open()
    rig.create(client, all)
    client.socket.autoRead = false
    rig.commit([put('a', 'small')], true, 1, 1000)
    // The event has been sent. An unread response alone is no reason to wake the member.
    expect([rig.watches.busyReason(), rig.watches.wakeReason()]).toEqual(['watches', null])
    const big = 'x'.repeat(WATCH_BUFFER_BYTES)
    for (let n = 0; n < 3; n++) rig.commit([put('a', big)], true, 1, 1000)
    expect(rig.watches.wakeReason()).toBe('watchLag')
    for (let n = 0; n < 10 && rig.watches.wakeReason() !== null; n++) {
      client.socket.read()
      rig.commit([put('b', String(n))], true, 1, 1000)
    }
    client.socket.read()
    expect(rig.watches.wakeReason()).toBe(null)
  })
})
