import { Reader } from 'protobufjs/minimal.js'
import { expect, test } from 'vitest'
import { etcd } from '../../../test/proto/generated/etcd.js'
import { frame } from './client.ts'
import { fakeProxy } from './fake.ts'

/** Two keys of a RangeResponse, and its count. */
const KEYS = [Buffer.of(0x12, 3, 0x0a, 1, 65), Buffer.of(0x12, 3, 0x0a, 1, 66)] as const
const COUNT = Buffer.of(0x20, 2)
const RESPONSE = Buffer.concat([...KEYS, COUNT])

test('retries a range whose session is lost before the first chunk is sent', async () => {
  const { client, calls, until } = await fakeProxy()
  const call = client().open('/etcdserverpb.KV/RangeStream')
  call.stream.end(frame(Buffer.of(0x0a, 1, 65, 0x12, 1, 67)))
  const first = await until(() => calls[0])
  // One key and the start of the next.
  first.respond({ message: RESPONSE.subarray(0, 7), partial: true })
  first.socket.close()
  const second = await until(() => calls[1])
  second.respond({ message: RESPONSE })
  expect(await call.ended).toMatchObject({ code: 0 })
  expect(calls).toHaveLength(2)
  const range = Buffer.concat([COUNT, ...KEYS])
  expect(call.messages).toEqual([Buffer.concat([Buffer.of(0x0a, range.length), range])])
})

test('sends whole keys, wherever the parts of the response are split', async () => {
  // The length of the long key takes two bytes.
  const longKey = Buffer.concat([Buffer.of(0x12, 0x80, 1, 0x0a, 126), Buffer.alloc(126, 67)])
  const keys = [KEYS[0], longKey, KEYS[1]]
  // Unknown fields: a varint, bytes that look like a key, a group, a fixed32 and a fixed64.
  const unknown = Buffer.from('78ff017a0212007b12007c7d12001200791200120012001200', 'hex')
  const response = Buffer.concat([...keys.flatMap((key) => [unknown, key]), COUNT])
  const { client, calls, until } = await fakeProxy()
  const grpc = client()
  for (const [i, partBytes] of [1, 2, 3, 7, 64, 136].entries()) {
    const call = grpc.open('/etcdserverpb.KV/RangeStream')
    call.stream.end(frame(Buffer.of(0x0a, 1, 65, 0x12, 1, 68)))
    const upstream = await until(() => calls[i])
    for (let at = 0; at < response.length; at += partBytes)
      upstream.respond({ message: response.subarray(at, at + partBytes), partial: true })
    upstream.respond()
    expect(await call.ended).toMatchObject({ code: 0 })
    const chunks = call.messages.map((message) => {
      const reader = Reader.create(message).skip(1)
      return etcd.RangeResponse.decode(reader.bytes())
    })
    expect(chunks.length).toBeGreaterThan(1)
    expect(chunks.filter(({ kvs }) => kvs.length === 0)).toEqual([])
    expect(chunks.flatMap(({ kvs }) => kvs)).toEqual(etcd.RangeResponse.decode(response).kvs)
    expect(chunks.map(({ count }) => Number(count)).filter((count) => count > 0)).toEqual([2])
  }
})
