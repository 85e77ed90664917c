/** A request over a binding cannot escape the binding's limits. */
import { beforeAll, expect, test, vi } from 'vitest'
import { userAccount } from '../../../src/base/accounts.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { MAX_JSON_BYTES } from '../../../src/limits.ts'
import { fetchViaBinding } from '../../../src/worker/binding-http.ts'
import { Deployment } from '../deployment.ts'
import { inSession, stubRuntime } from '../identity/permissions/matrix-transports.ts'

beforeAll(stubRuntime)

function send({ ports, env }: Deployment, path: string, init: RequestInit, readOnly = false) {
  const binding = { ports, env, props: { user: 'app', readOnly }, ctx: { waitUntil: () => {} } }
  return fetchViaBinding(binding, new Request(`https://quorate${path}`, init))
}

test('a login in a session does not get a second account', async () => {
  const d = Deployment.single()
  const client = vi.spyOn(d.ports, 'client')
  const session = send(d, '/v3/session', { headers: { upgrade: 'websocket' } })
  expect(await inSession(session, RPCS.Range, Uint8Array.of(10, 1, 97), '')).toBe('ok')
  expect(client.mock.calls.map(([, { account }]) => account)).toEqual([
    userAccount('default', 'app'),
  ])
})

test('a read-only binding has its own account, for calls and for watches', async () => {
  const d = Deployment.single()
  const [client, watch] = [vi.spyOn(d.ports, 'client'), vi.spyOn(d.ports, 'watch')]
  await send(d, '/v3/kv/range', { method: 'POST', body: '{"key":"YQ=="}' }, true)
  expect(client.mock.calls.map(([, { account }]) => account.name)).toEqual(['read-only user app'])
  await send(d, '/v3/watch', { headers: { upgrade: 'websocket' } }, true)
  expect(watch.mock.calls.map(([, , { readOnly }]) => readOnly)).toEqual([true])
})

test('a false Content-Length does not lift the size limit', async () => {
  const body = '{"key":"YQ=="}'.padEnd(MAX_JSON_BYTES + 1)
  const init = { method: 'POST', headers: { 'content-length': '14' }, body }
  const { headers } = await send(Deployment.single(), '/v3/kv/range', init)
  expect(headers.get('quorate-reason')).toBe('messageTooLarge')
})
