/** Checks that request headers are handled as etcd's gateway handles them. */
import { expect, it } from 'vitest'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { authDeployment, Deployment, REMOTE_ORIGIN } from '../deployment.ts'
import { edge } from '../fake.ts'
import { HEADERS } from './recorded-headers.ts'

useCheapHashing()

it('accepts and rejects the same headers as etcd', async () => {
  const { d, root } = await authDeployment()
  const got: unknown[] = []
  for (const [sent] of HEADERS) {
    const headers = new Headers()
    for (const [name, value] of sent) headers.append(name, value.replace('$T', root))
    const response = await d.fetch('/v3/kv/range', {
      method: 'POST',
      headers,
      body: '{"key":"YQ=="}',
    })
    const json = (await response.json()) as { code?: number; message?: string }
    got.push([sent, response.status, json.code ?? 0, json.message ?? ''])
  }
  expect(got).toEqual(HEADERS)
})

it.each([
  { authorization: '' },
  { 'grpc-metadata-token': '' },
  { 'grpc-metadata-authorization': '' },
])('rejects an empty token if authentication is required: %j', async (headers) => {
  const d = Deployment.single({ QUORATE_ROOT_PASSWORD: 'admin password' }, REMOTE_ORIGIN)
  await d.ok('/clusters/default', {}, { authorization: `Basic ${b64('root:admin password')}` })
  expect(await d.login('root', 'admin password')).not.toBe('')
  const response = await d.fetch('/v3/kv/range', {
    method: 'POST',
    headers,
    body: '{"key":"YQ=="}',
  })
  expect([response.status, await response.json()]).toMatchObject([
    401,
    { message: 'etcdserver: invalid auth token' },
  ])
})

it("CORS allows the API's request headers and exposes its response headers", async () => {
  const { fetch } = edge()
  const origin = 'http://localhost:5173'
  const listed = (text: string | null): string[] => (text ?? '').split(', ')
  const preflightHeaders = {
    origin,
    'access-control-request-method': 'POST',
    'access-control-request-headers': 'quorate-cluster',
  }
  const preflight = await fetch('/v3/kv/put', { method: 'OPTIONS', headers: preflightHeaders })
  const read = [
    'authorization',
    'content-type',
    'traceparent',
    'grpc-timeout',
    'quorate-cluster',
    'quorate-request-id',
    'quorate-min-revision',
  ]
  const forwarded = [
    'grpc-metadata-token',
    'grpc-metadata-authorization',
    'grpc-metadata-hasleader',
  ]
  expect(preflight.status).toBe(200)
  expect(listed(preflight.headers.get('access-control-allow-headers'))).toEqual(
    expect.arrayContaining([...read, ...forwarded]),
  )

  const responses = [
    await fetch('/v3/kv/range', { method: 'POST', headers: { origin }, body: '{"key":"YQ=="}' }),
    await fetch('/v3/kv/range', { method: 'POST', headers: { origin }, body: '{' }),
    await fetch('/version', { headers: { origin } }),
  ]
  const apiHeader = /^(server-timing|quorate-|grpc-metadata-|www-authenticate|content-disposition)/
  for (const { headers } of responses) {
    const exposed = [...headers.keys()].filter((name) => apiHeader.test(name))
    expect(exposed.length).toBeGreaterThan(0)
    expect(listed(headers.get('access-control-expose-headers'))).toEqual(
      expect.arrayContaining(exposed),
    )
  }
  // Requests without an Origin do not get this header, since every header adds overhead.
  const withoutOrigin = await fetch('/v3/kv/range', { method: 'POST', body: '{"key":"YQ=="}' })
  expect(withoutOrigin.headers.get('access-control-expose-headers')).toBeNull()
})

it('rejects a preflight from a disallowed origin', async () => {
  const headers = {
    origin: 'https://evil.example',
    'access-control-request-headers': 'quorate-cluster',
  }
  expect((await edge().fetch('/v3/kv/put', { method: 'OPTIONS', headers })).status).toBe(403)
})
