import { describe, expect, it } from 'vitest'
import { edge } from '../fake.ts'
import { BODIES, decodeBody, ROUTES } from './recorded.ts'

describe("accepts the same bodies as etcd, and rejects the others with etcd's messages", () => {
  it.each(BODIES)('%s %s', async (path, body, status, code, message) => {
    const response = await edge().post(path, decodeBody(body))
    expect(response.headers.get('content-type')).toBe('application/json')
    const json = (await response.json()) as { error?: string; code?: number; message?: string }
    expect({
      status: response.status,
      code: json.code ?? 0,
      message: json.message ?? '',
    }).toEqual({
      status,
      code,
      message,
    })
    expect(json.error ?? '').toBe(message)
  })
})

describe('responds to each method and path as etcd does', () => {
  it.each(ROUTES)('%s %s', async (method, path, status, text, type, allow, location) => {
    const response = await edge().fetch(path, { method })
    expect(response.status).toBe(status)
    expect(response.headers.get('allow') ?? '').toBe(allow)
    expect(response.headers.get('location') ?? '').toBe(location)
    expect(response.headers.get('access-control-allow-origin')).toBe('*')
    expect(response.headers.get('access-control-allow-methods')).toBe(
      'POST, GET, OPTIONS, PUT, DELETE',
    )
    // A preflight response also lists Quorate's own headers.
    const allowed = response.headers.get('access-control-allow-headers') ?? ''
    expect(method === 'OPTIONS' ? allowed.slice(0, 36) : allowed).toBe(
      'accept, content-type, authorization'.padEnd(method === 'OPTIONS' ? 36 : 0, ','),
    )
    // A redirect's body is only for humans, and Go rejects a bad escape before any handler runs.
    if (status === 307 || path.includes('%zz')) return
    expect(response.headers.get('content-type') ?? '').toBe(type)
    if (method === 'HEAD') return
    const body = await response.text()
    if (type !== 'application/json') {
      expect(body.startsWith('[') ? body.trimEnd().split('\n').sort().join('\n') : body).toBe(text)
    } else if (status === 200) expect(JSON.parse(body)).toEqual(JSON.parse(text))
    else expect(JSON.parse(body)).toEqual({ ...JSON.parse(text), error: JSON.parse(text).message })
  })
})
