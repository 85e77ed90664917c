/**
 * Valid but unusual input may fail its own call, but must not fail the batch or crash the member.
 */

import { expect, test } from 'vitest'
import { concat } from '../../src/base/bytes.ts'
import { EtcdError } from '../../src/errors/index.ts'
import { RPCS } from '../../src/etcd/generated/rpcs.ts'
import { MAX_TOKEN_CHARS } from '../../src/limits.ts'
import { frame } from '../../src/proto/frames.ts'
import { quorate } from '../../src/proto/generated/member.js'
import { checkEncoded } from '../../src/proto/json/encoded.ts'
import { Kind, type MessageName, message } from '../../src/proto/json/schema.ts'
import { ReverseWriter } from '../../src/proto/wire.ts'
import { identifyToken } from '../../src/worker/identity/identity.ts'
import { describeChange } from '../../src/worker/logging/audit.ts'
import { validate } from '../../src/worker/service/forward.ts'
import { Cluster } from '../harness/cluster.ts'
import { bytes } from '../harness/encoding.ts'
import { Prng } from '../harness/prng.ts'
import { numberedId } from '../harness/requests.ts'
import { fuzz } from './fuzz.ts'

const { ResponseBatch, CallBatch } = quorate.member
const NUMBERS = [
  0n,
  1n,
  2n,
  3n,
  7n,
  -1n,
  2n ** 31n,
  2n ** 32n + 1n,
  2n ** 53n,
  2n ** 63n - 1n,
  2n ** 63n,
]
const TEXTS = [
  '',
  '\0',
  'a',
  'b',
  'root',
  '\ufeffa',
  '3.6',
  'http://m9.weur:2380',
  '😀'.repeat(300),
]

/**
 * Returns a message whose fields are repeated, out of order, unknown, or of the wrong wire type.
 */
function unusualMessage(name: MessageName, prng: Prng, depth = 0): Uint8Array {
  const { fields } = message(name)
  const parts = Array.from({ length: depth > 4 ? 0 : prng.int(6) }, () => {
    const w = new ReverseWriter()
    const field = fields.length > 0 && prng.chance(0.9) ? prng.pick(fields) : null
    const number = field?.number ?? 100 + prng.int(5000)
    const isDelimited = field !== null && (field.kind <= Kind.string || field.kind === Kind.message)
    if (isDelimited === prng.chance(0.1)) w.bigintPresent(number, prng.pick(NUMBERS))
    else if (field?.messageName)
      w.bytesPresent(number, unusualMessage(field.messageName, prng, depth + 1))
    else w.bytesPresent(number, isDelimited ? bytes(prng.pick(TEXTS)) : Uint8Array.of(1))
    return w.finish()
  })
  return concat(parts)
}

fuzz('every unary call that the edge accepts gets a response', 20, 1000, (_, times, seed) => {
  const prng = new Prng(BigInt(seed), 'encodings')
  let id = 0
  for (const rpc of Object.values(RPCS)) {
    if (rpc.member === null) continue
    const { m1 } = new Cluster({ size: 1, seed })
    m1.put('a')
    for (let i = 0; i < times; i++) {
      const body = unusualMessage(rpc.request, prng)
      try {
        checkEncoded(rpc.request, body)
        validate(rpc, body)
        describeChange(rpc.member, body)
      } catch (e) {
        if (e instanceof EtcdError) continue
        throw e
      }
      const idFields = rpc.write
        ? { requestId: numberedId(++id), clientAssignedId: prng.chance(0.5) }
        : {}
      const response = m1.relay({ method: rpc.member, body, ...idFields })
      expect(response, `${rpc.name} ${Buffer.from(body).toString('hex')}`).not.toBeNull()
      ResponseBatch.decode(ResponseBatch.encode({ responses: [response ?? {}] }).finish())
    }
  }
})

fuzz('a member can read every watch request of a session', 300, 20_000, (_, times, seed) => {
  const prng = new Prng(BigInt(seed), 'encodings')
  const cluster = new Cluster({ size: 1, seed })
  cluster.m1.put('a')
  for (let i = 0; i < times; i++) {
    const socket = cluster.m1.watchWith({ encoding: 'protobuf' })
    const request = frame(unusualMessage('WatchRequest', prng))
    cluster.m1.node.event('watch', (member) => member.onSocketMessage(socket, request))
    cluster.run(1)
    expect(socket.closed).toBeNull()
    cluster.m1.node.event('close', (member) => member.onSocketClose(socket))
  }
  cluster.m1.put('b')
})

test('a lone surrogate in one call leaves its batch readable', () => {
  const calls = [{ verified: { user: 'a\ud800' } }, { token: 'other' }]
  expect(CallBatch.decode(CallBatch.encode({ calls }).finish()).calls).toMatchObject([
    { verified: { user: 'a\ufffd' } },
    { token: 'other' },
  ])
})

test.each(['"', '\u0001', '€'])(
  'the longest token of %j fits a WebSocket attachment',
  async (char) => {
    const { token } = await identifyToken(char.repeat(MAX_TOKEN_CHARS), {
      env: {},
      authRequired: false,
    })
    const cluster = new Cluster({ size: 1 })
    cluster.m1.put('a')
    const watch = cluster.m1.watchAs({ token }, { create_request: { key: 'YQ==' } })
    cluster.m1.put('a')
    expect(watch.attachment?.length).toBeLessThan(4000)
  },
)
