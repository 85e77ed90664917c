import { expect, it } from 'vitest'
import { Trace } from '../../../src/worker/context/trace.ts'
import { edge } from '../fake.ts'

const TRACE_ID = '4bf92f3577b34da6a3ce929d0e0e4736'
const PARENT = `00-${TRACE_ID}-00f067aa0ba902b7-01`
const REQUEST_ID = new Uint8Array(16).fill(0xab)

it('uses the trace ID from traceparent, and sends it to the member along with the request ID', () => {
  const trace = new Trace(PARENT)
  expect(trace.id).toBe(TRACE_ID)
  expect(trace.idForCall(REQUEST_ID)).toBe(TRACE_ID)
  expect(trace.idForCall(undefined)).toBe(TRACE_ID)
})

it.each([
  ['a missing header', null],
  ['an empty header', ''],
  ['an all-zero ID', `00-${'0'.repeat(32)}-00f067aa0ba902b7-01`],
  ['a truncated header', PARENT.slice(0, 40)],
  ['uppercase hex', PARENT.toUpperCase()],
  ['a log injection attempt', `${PARENT.slice(0, 3)}"}\n{"level":"info"`],
])('generates a trace ID instead of using %s', (_, header) => {
  const trace = new Trace(header)
  expect(trace.id).toMatch(/^[0-9a-f]{32}$/)
  expect(trace.id).not.toBe(TRACE_ID)
})

it("uses a write's request ID as the trace ID, and sends it explicitly only with later calls", () => {
  const trace = new Trace(null)
  expect(trace.idForCall(REQUEST_ID)).toBe('')
  expect(trace.id).toBe('ab'.repeat(16))
  expect(trace.idForCall(new Uint8Array(16).fill(1))).toBe(trace.id)
  expect(trace.idForCall(undefined)).toBe(trace.id)
})

it('generates a unique trace ID for every request in an isolate', () => {
  const ids = Array.from({ length: 1000 }, () => new Trace(null).id)
  expect(new Set(ids).size).toBe(1000)
  expect(ids.every((name) => /^[0-9a-f]{32}$/.test(name))).toBe(true)
})

it('reports the time spent in the edge, in the member and in each phase that ran', () => {
  const trace = new Trace(null)
  const name = `trace;desc=${trace.id}`
  expect(trace.timing).toBe(name)
  trace.recordCall('m1', 2, 9, { commitMs: 7, applyMs: 1 })
  expect(trace.timing).toBe(`${name}, edge;dur=2, member;dur=9;desc=m1, commit;dur=7, apply;dur=1`)
  trace.recordCall('m2', 1, 1, { readIndexMs: 3, minRevisionMs: 4 })
  expect(trace.timing).toBe(
    `${name}, edge;dur=3, member;dur=10;desc=m2, readindex;dur=3, minrevision;dur=4`,
  )
})

it.each([
  ['a call', '/v3/kv/put', { method: 'POST', body: '{"key":"aw=="}' }, 200],
  ['a rejected call', '/v3/kv/put', { method: 'POST', body: '{' }, 400],
  ['an unknown path', '/v3/nothing', { method: 'POST', body: '{}' }, 404],
  ['an unsupported method', '/v3/kv/put', {}, 501],
  ['a path that needs normalizing', '//v3/kv/put', { method: 'POST', body: '{}' }, 307],
  ['a malformed URL', '/%zz', {}, 400],
  ['a preflight', '/v3/kv/put', { method: 'OPTIONS' }, 200],
  ['health', '/health', {}, 200],
  ['the version', '/version', {}, 200],
  ['metrics', '/metrics', {}, 200],
  [
    'a call to a deployment with no access configured',
    'https://quorate.example.workers.dev/v3/kv/put',
    { method: 'POST', body: '{}' },
    403,
  ],
])('the response to %s carries the trace ID', async (_, path, init, status) => {
  const { fetch } = edge()
  const response = await fetch(path, { ...init, headers: { traceparent: PARENT } })
  expect(response.status).toBe(status)
  expect(response.headers.get('server-timing')).toContain(`trace;desc=${TRACE_ID}`)
  expect(response.headers.get('quorate-trace-id')).toBe(status < 400 ? null : TRACE_ID)
})
