import { expect, test } from 'vitest'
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
