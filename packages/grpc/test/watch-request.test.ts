/** The port reads a watch request as Go does, and forwards what the cluster reads the same way. */
import { expect, test } from 'vitest'
import { writeJSON } from '../../../src/proto/json/protojson.ts'
import { rounds, SEED } from '../../../test/harness/seed.ts'
import { decodeWatchRequest, encodeWatchRequest } from '../src/watch-request.ts'
import { Encodings, levelOf } from './encodings.ts'

/** What the edge makes of the request that the port forwards. */
function forwarded(request: Uint8Array) {
  const canonical = encodeWatchRequest(decodeWatchRequest(request))
  return JSON.parse(Buffer.from(writeJSON('WatchRequest', canonical)).toString())
}

test.each([
  ['a padded tag and length', '8a80808080800083808080808000 0a0161', { key: 'YQ==' }],
  ['a split submessage', '0a030a0161 0a021805', { key: 'YQ==', start_revision: '5' }],
  ['a repeated scalar', '0a04 3801 3802', { watch_id: '2' }],
  ['a group', '0a06 3801 7b38027c', { watch_id: '1' }],
  ['a wrong wire type', '0a07 3801 3d02000000', { watch_id: '1' }],
  ['packed and unpacked filters', '0a06 2801 2a020009', { filters: ['NODELETE', 'NOPUT'] }],
  ['another member of the oneof between', '0a021805 1200 0a023801', { watch_id: '1' }],
  ['a negative number', '0a0b 38feffffffffffffffff01', { watch_id: '-2' }],
])('%s', (_, hex, create) => {
  const request = Buffer.from(hex.replaceAll(' ', ''), 'hex')
  expect(forwarded(request)).toEqual({ create_request: create })
})

test.each(['0a', '0a0208', '0a0108', '0a010f', '7b', '7c', '7b74', '00', '0a0138 0a0101'])(
  '%s is malformed',
  (hex) => {
    const request = Buffer.from(hex.replaceAll(' ', ''), 'hex')
    expect(() => decodeWatchRequest(request)).toThrow('cannot parse invalid wire-format data')
  },
)

test('the port and the edge agree on the ID and revision in every encoding', () => {
  const encodings = new Encodings(SEED)
  for (let i = 0; i < rounds(100, 300); i++) {
    const bytes = encodings.message('WatchRequest', levelOf(i))
    const request = decodeWatchRequest(bytes)
    const json = forwarded(bytes)
    expect(Object.keys(json)).toEqual(request.kind === 'empty' ? [] : [`${request.kind}_request`])
    if (request.kind !== 'create') continue
    const { watch_id = 0, start_revision = 0 } = json.create_request
    expect([BigInt(watch_id), BigInt(start_revision)]).toEqual([request.id, request.startRevision])
  }
})
