import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import fc from '../../../test/harness/fast-check.ts'
import { frame as frameAll, MessageReader } from '../src/grpc/messages.ts'
import { Pings } from '../src/grpc/pings.ts'
import { encodeText } from '../src/status.ts'
import { frame } from './client.ts'

const bytes = fc.uint8Array({ maxLength: 300 })

test('reads whole messages in order, however the stream is split', () => {
  const cuts = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1 })
  fc.assert(
    fc.property(fc.array(bytes, { maxLength: 8 }), cuts, (messages, lengths) => {
      const stream = frameAll(messages)
      expect(stream).toEqual(Buffer.concat(messages.map((message) => frame(message))))
      const reader = new MessageReader('', 1000)
      const received: unknown[] = []
      for (let at = 0, i = 0; at < stream.length; i++) {
        const end = at + (lengths[i % lengths.length] ?? 1)
        reader.push(Buffer.from(stream.subarray(at, end)))
        for (let next = reader.read(true); next !== null; next = reader.read(true))
          received.push(next)
        at = end
      }
      expect(received).toEqual(messages.map((message) => Buffer.from(message)))
      expect(reader.bufferedBytes).toBe(0)
    }),
  )
})

test.each([
  [
    'too long',
    '',
    frame(Buffer.alloc(101)),
    8,
    'grpc: received message larger than max (101 vs. 100)',
  ],
  [
    'too long after decompression',
    'gzip',
    frame(gzipSync(Buffer.alloc(5000)), 1),
    8,
    'grpc: message after decompression larger than max (101 vs. 100)',
  ],
  [
    'compressed without an encoding',
    '',
    frame(gzipSync('x'), 1),
    13,
    'grpc: compressed flag set with identity or empty encoding',
  ],
  [
    'compressed with an unknown encoding',
    'zstd',
    frame(Buffer.of(1), 1),
    12,
    'grpc: Decompressor is not installed for grpc-encoding "zstd"',
  ],
  [
    'in an unknown payload format',
    '',
    frame(Buffer.of(1), 2),
    13,
    'grpc: received unexpected payload format 2',
  ],
])('rejects a message that is %s', (_, encoding, stream, code, text) => {
  const reader = new MessageReader(encoding, 100)
  reader.push(stream)
  expect(() => reader.read(true)).toThrow(expect.objectContaining({ status: { code, text } }))
})

test('percent-encodes characters that are not printable ASCII', () => {
  fc.assert(
    fc.property(fc.string({ unit: 'grapheme' }), (text) => {
      const encoded = encodeText(text)
      expect(encoded).toMatch(/^[\x20-\x7e]*$/)
      expect(decodeURIComponent(encoded)).toBe(text)
    }),
  )
  expect(encodeText('100% ü')).toBe('100%25 %C3%BC')
})

test('flags a client that pings too often, unless the server has sent data since', () => {
  const pings = new Pings()
  pings.calls = 1
  expect([0, 1000, 2000].map((now) => pings.isTooMany(now))).toEqual([false, false, false])
  pings.sending++
  for (let now = 2100; now < 3000; now += 100) expect(pings.isTooMany(now)).toBe(false)
  pings.sending--
  pings.onSent()
  expect([3000, 4000, 5000, 6000].map((now) => pings.isTooMany(now))).toEqual([
    false,
    false,
    false,
    true,
  ])
  const infrequent = new Pings()
  infrequent.calls = 1
  for (let now = 0; now < 100_000; now += 5000) expect(infrequent.isTooMany(now)).toBe(false)
})
