/** The delay that a real member names reaches the reader over every transport. */
// @module-tag slow
import { afterEach, expect, test, vi } from 'vitest'
import { MAX_REFRESHES_PER_SECOND } from '../../../src/limits.ts'
import { RefreshLimit } from '../../../src/member/api/refresh-limit.ts'
import { callViaBinding } from '../../../src/worker/binding/binding.ts'
import { Deployment, LOCAL_ORIGIN } from '../../../test/worker/deployment.ts'
import { stubRuntime } from '../../../test/worker/identity/permissions/matrix-transports.ts'
import { type Client, connect } from '../src/index.ts'
import { APP } from './config-fixture.ts'
import { connectVia } from './connect-via.ts'
import { scriptedSockets } from './scripted.ts'

afterEach(() => void vi.restoreAllMocks().unstubAllGlobals())

const CLIENTS: Record<string, (d: Deployment) => Promise<Client>> = {
  HTTP: async (d) => connect({ url: LOCAL_ORIGIN, fetch: (url, init) => d.fetch(url, init) }),
  async 'a binding'(d) {
    const binding = { ports: d.ports, env: {}, ctx: { waitUntil() {} }, props: {} }
    const call = (method: number, request: Uint8Array) =>
      callViaBinding(binding as never, method, request)
    const stub = { call, fetch }
    return connect(stub)
  },
  async 'a session'(d) {
    stubRuntime()
    const { webSocket } = await d.fetch('/v3/session', { headers: { upgrade: 'websocket' } })
    const { WebSocket, sockets } = scriptedSockets((data) => webSocket?.send(data))
    webSocket?.addEventListener('message', ({ data }) =>
      sockets[0]?.send(new Uint8Array(data as ArrayBuffer).buffer),
    )
    // Only the check of the server's version may use HTTP.
    const fetch = () => d.fetch('/version')
    return connectVia({ url: LOCAL_ORIGIN, session: true, fetch, WebSocket })
  },
}

test.each(Object.entries(CLIENTS))('over %s', async (_, connectTo) => {
  const deployment = Deployment.single()
  await deployment.ok('/v3/kv/put', { key: btoa('other') })
  const { admit } = RefreshLimit.prototype
  // The rest of the fleet arrives just before this reader.
  vi.spyOn(RefreshLimit.prototype, 'admit').mockImplementation(function (this: unknown, user) {
    for (let i = 1; i < 11 * MAX_REFRESHES_PER_SECOND; i++) admit.call(this, user)
    return admit.call(this, user)
  })
  const q = await connectTo(deployment)
  const { stale, error } = await q.config(APP, { onError() {} }).snapshot()
  q.close()
  expect([stale, error?.reason, error?.retryAfter]).toEqual([true, 'tooManyRequests', 31_000])
  expect(error?.message).toContain('`shared`')
})
