/** A few highly compressed bytes cannot keep the proxy from serving other clients. */
import { gzipSync } from 'node:zlib'
import { Writer } from 'protobufjs/minimal.js'
import { expect, test } from 'vitest'
import { frame } from './client.ts'
import { fakeProxy } from './fake.ts'

const GZIP = { 'grpc-encoding': 'gzip' }
const PUT = '/etcdserverpb.KV/Put'
const KEEP_ALIVE = '/etcdserverpb.Lease/LeaseKeepAlive'

/** A keepalive for this lease, padded with an unknown field. */
function keepAlive(lease: number, padding: number): Buffer {
  const message = Writer.create().uint32(0x08).int64(lease).uint32(0x7a)
  return frame(gzipSync(message.bytes(Buffer.alloc(padding)).finish()), 1)
}

test('highly compressed messages of a stream are read in order, one per turn', async () => {
  const { client, messages, until } = await fakeProxy()
  const grpc = client()
  const call = grpc.open(KEEP_ALIVE, GZIP)
  call.stream.write(keepAlive(1, 0))
  await until(() => messages.find(({ calls }) => calls?.length))
  const leases = [2, 3, 4, 5, 6, 7, 8, 9]
  call.stream.end(Buffer.concat(leases.map((id) => keepAlive(id, id === 5 ? 0 : 100_000))))
  const sent = () => messages.flatMap(({ requests }) => requests ?? [])
  await until(() => sent().find(({ last }) => last))
  expect(sent().map(({ request }) => request?.[1])).toEqual([...leases, undefined])
  // The proxy sends one session message per turn of the event loop.
  expect(messages.filter(({ requests }) => requests?.length).length).toBeGreaterThan(2)
})

test('a highly compressed unary request arrives whole', async () => {
  const { client, calls, until } = await fakeProxy()
  client()
    .open(PUT, GZIP)
    .stream.end(frame(gzipSync(Buffer.alloc(1_000_000)), 1))
  expect((await until(() => calls[0])).request).toHaveLength(1_000_000)
})

test.each([
  ['gzip', 8],
  ['constructor', 12],
  ['toString', 12],
])('an oversized message with the encoding %s gets code %i', async (encoding, code) => {
  const { client } = await fakeProxy()
  const call = client().open(PUT, { 'grpc-encoding': encoding })
  call.stream.end(frame(gzipSync(Buffer.alloc(3_000_000)), 1))
  expect(await call.ended).toMatchObject({ code })
})
