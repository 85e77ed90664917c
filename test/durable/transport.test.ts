import { expect, test } from 'vitest'
import { ConnectionLimiter } from '../../src/durable/connection-limiter.ts'
import { DurableTransport } from '../../src/durable/transport.ts'
import { STREAM_OPEN_MS } from '../../src/limits.ts'
import type { TransportResult } from '../../src/ports.ts'

/** Returns a transport whose runtime supports only `eu`, and the objects that it has called. */
function setUp() {
  const called: string[] = []
  const namespace = (jurisdiction: string): object => ({
    jurisdiction(name: string) {
      if (name !== 'eu') throw new Error('unsupported jurisdiction')
      return namespace(name)
    },
    idFromName: (name: string) => `${name} in ${jurisdiction}`,
    get: (id: string, { locationHint }: { readonly locationHint?: string }) => ({
      async fetch() {
        called.push(`${id}, near ${locationHint}`)
        return Object.assign(new Response(), { webSocket: null })
      },
    }),
  })
  const members = namespace('any') as DurableObjectNamespace
  const transport = new DurableTransport(members, new ConnectionLimiter())
  const request = (object: string) =>
    new Promise<TransportResult>((done) =>
      transport.request({ object, region: 'weur' }, new Uint8Array(0), 60_000, done),
    )
  return { called, transport, request }
}

test("requests and streams use the peer's jurisdiction", async () => {
  const { called, transport, request } = setUp()
  await request('a.1@eu/m1')
  await request('b.2/m1')
  await new Promise((close) =>
    transport.stream(
      { object: 'a.1@eu/m2', region: 'eeur' },
      { open() {}, message() {}, close },
      STREAM_OPEN_MS,
    ),
  )
  expect(called).toEqual([
    'a.1@eu/m1 in eu, near weur',
    'b.2/m1 in any, near weur',
    'a.1@eu/m2 in eu, near eeur',
  ])
})

test('a request to an unsupported jurisdiction fails without calling any object', async () => {
  const { called, request } = setUp()
  expect(await request('a.1@us/m1')).toEqual({ ok: false, reason: 'unsupported jurisdiction' })
  expect(called).toEqual([])
})
