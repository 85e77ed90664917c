/** Clients that all come back at once, as after a deploy, and go on where they were. */
import { expect, test } from 'vitest'
import { quorate } from '../../../src/proto/generated/member.js'
import { Solo } from '../../harness/solo.ts'
import { etcd } from '../../proto/generated/etcd.js'

const REVISIONS = 300
const SOCKETS = 20
const EACH = 25

function put(solo: Solo, key: string): void {
  const body = etcd.PutRequest.encode({
    key: new TextEncoder().encode(key),
    value: new Uint8Array(10),
  }).finish()
  const before = solo.revision
  solo.call(quorate.member.Method.PUT, body)
  for (let n = 0; n < 1000 && solo.revision === before; n++) solo.run(1)
}

/** Counts the questions to the database from now on. */
function countQueries({ sql }: Solo): { queries: number } {
  const asked = { queries: 0 }
  const { query } = sql
  sql.query = (...args) => {
    asked.queries++
    return query.apply(sql, args)
  }
  return asked
}

function eventsIn(messages: readonly string[]): number {
  return messages.join('').split('"mod_revision"').length - 1
}

test('many watches that begin in the past share scans of history, and none misses anything', () => {
  const solo = Solo.created()
  for (let i = 0; i < REVISIONS; i++) put(solo, `k${i % 50}`)
  const start_revision = solo.revision - REVISIONS + 1
  const asked = countQueries(solo)
  const sockets = Array.from({ length: SOCKETS }, () => solo.openWatch())
  // A message each, ten in a millisecond.
  for (let n = 0; n < SOCKETS * EACH; n++) {
    const socket = sockets[n % SOCKETS]
    if (socket === undefined) throw new Error('no socket')
    solo.say(socket, { create_request: { key: btoa(`k${n % 50}`), start_revision } })
    if (n % 10 === 9) solo.run(1)
  }
  solo.run(500)
  const scans = asked.queries / REVISIONS
  expect(scans).toBeLessThan(10)
  for (const socket of sockets) {
    expect(eventsIn(socket.taken)).toBe(EACH * (REVISIONS / 50))
  }
})

test('they wait the longer for each other, the more events a scan reads, however few revisions', () => {
  const solo = Solo.created()
  const revisions = 10
  for (let n = 0; n < revisions; n++) {
    const success = Array.from({ length: 128 }, (_, i) => ({
      requestPut: { key: new TextEncoder().encode(`k${i}`), value: new Uint8Array(1000) },
    }))
    const before = solo.revision
    solo.call(quorate.member.Method.TXN, etcd.TxnRequest.encode({ success }).finish())
    for (let n = 0; n < 1000 && solo.revision === before; n++) solo.run(1)
  }
  solo.run(1000)
  const start_revision = solo.revision - revisions + 1
  const asked = countQueries(solo)
  const socket = solo.openWatch()
  const watch = (n: number): void =>
    solo.say(socket, { create_request: { key: btoa(`k${n % 128}`), start_revision } })
  watch(0)
  solo.run(1000)
  const scan = asked.queries
  expect(scan).toBeGreaterThan(revisions)
  asked.queries = 0
  for (let n = 1; n <= 100; n++) {
    watch(n)
    solo.run(1)
  }
  solo.run(1000)
  expect(asked.queries / scan).toBeLessThan(10)
  expect(eventsIn(socket.taken)).toBe(101 * revisions)
})

test('a watch that comes alone is told of the past at once', () => {
  const solo = Solo.created()
  put(solo, 'a')
  const socket = solo.openWatch()
  solo.say(socket, { create_request: { key: btoa('a'), start_revision: 1 } })
  expect(socket.taken).toHaveLength(2)
})
