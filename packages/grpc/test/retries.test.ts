/** The proxy does not multiply the load on a cluster that is failing. */
import { expect, test } from 'vitest'
import { drain, fakeProxy, rejecting } from './fake.ts'

const PUT = '/etcdserverpb.KV/Put'
const OVERLOADED = { code: 14, message: 'overloaded', reason: 'overloaded' }

test('a session that is rejected because of overload is not requested again', async () => {
  const { client, upgrades } = await fakeProxy(rejecting(OVERLOADED))
  expect(await client().call(PUT, Buffer.of())).toMatchObject({ code: 14 })
  expect(upgrades).toHaveLength(1)
})

test('a call that fails because of overload is not resent if its session is draining', async () => {
  const { client, calls } = await fakeProxy({
    onCall(call) {
      drain(call)
      call.respond({ code: 14, reason: 'overloaded' })
    },
  })
  expect(await client().call(PUT, Buffer.of())).toMatchObject({ code: 14 })
  expect(calls).toHaveLength(1)
})

test('a JSON call that fails because of overload has Retry-After, and is not relayed', async () => {
  const { port, requests } = await fakeProxy(rejecting(OVERLOADED))
  const url = `http://127.0.0.1:${port}/v3/kv/put`
  const { status, headers } = await fetch(url, { method: 'POST', body: '{}' })
  expect([status, headers.get('retry-after'), requests.length]).toEqual([503, '1', 0])
})
