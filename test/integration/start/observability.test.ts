import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { b64 } from '../../harness/encoding.ts'
import {
  type StartedProcess,
  start,
  temporaryDir,
  waitFor,
  waitForUrl,
} from '../../harness/processes.ts'
import { parsePrometheus, sampleValue } from '../../harness/prometheus.ts'

type Line = Record<string, unknown>

const KEY = b64('k')
const FAR_MS = 600
const TRACE_ID = '4bf92f3577b34da6a3ce929d0e0e4736'

function logLines(started: StartedProcess): Line[] {
  return started
    .output()
    .split('\n')
    .filter((line) => line.startsWith('{'))
    .map((line) => JSON.parse(line) as Line)
}

/**
 * Writes an RTT file in which clients are next to m2 and all members are far apart. Returns its
 * path.
 */
function writeRttFile(dir: string): string {
  const path = join(dir, 'rtt.json')
  const regions = ['weur', 'enam', 'apac', 'wnam', 'eeur']
  const rtt = Object.fromEntries(
    regions.map((from, i) => [
      from,
      Object.fromEntries(regions.slice(i + 1).map((to) => [to, FAR_MS])),
    ]),
  )
  writeFileSync(path, JSON.stringify({ caller: 'enam', rtt }))
  return path
}

async function metricsOf(url: string, member: string) {
  return parsePrometheus(await (await fetch(`${url}/members/${member}/metrics`)).text())
}

async function call(
  url: string,
  path: string,
  body: unknown,
  headers: Record<string, string> = {},
) {
  const response = await fetch(`${url}${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
    headers,
  })
  const text = response.headers.get('server-timing') ?? ''
  const parts = [...text.matchAll(/([a-z]+);dur=(\d+)/g)]
  const timing = Object.fromEntries(parts.map(([, name = '', ms = '']) => [name, Number(ms)]))
  return {
    status: response.status,
    trace: /trace;desc=([0-9a-f]+)/.exec(text)?.[1] ?? '',
    timing,
    json: await response.json(),
  }
}

test.concurrent("a response has a timing breakdown, and a trace ID that also appears in the members' logs", async ({
  expect,
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const args = ['--port', '0', '--data-dir', join(dir, 'data'), '--rtt', writeRttFile(dir)]
  const started = start([...args, '--verbose', '--members', '5'], { direct: true })
  const url = await waitForUrl(started)
  await call(url, '/v3/kv/put', { key: KEY, value: KEY })

  const members = ['m1', 'm2', 'm3', 'm4', 'm5']
  const metrics = await Promise.all(members.map((member) => metricsOf(url, member)))
  const follower =
    members[metrics.findLastIndex((m) => sampleValue(m, 'etcd_server_is_leader') === 0)]
  // With five members, this takes a round trip to the leader plus the leader's own replication
  // round, which is slow enough to be logged.
  const put = await call(url, `/members/${follower}/v3/kv/put`, { key: KEY, value: KEY })
  expect(put.status).toBe(200)
  expect(put.timing.commit).toBeGreaterThanOrEqual(2 * FAR_MS - 50)
  expect(put.timing.member).toBeGreaterThanOrEqual(put.timing.commit ?? Number.NaN)
  const parent = { traceparent: `00-${TRACE_ID}-00f067aa0ba902b7-01` }
  const get = await call(url, `/members/${follower}/v3/kv/range`, { key: KEY }, parent)
  expect(get.timing.readindex).toBeGreaterThanOrEqual(2 * FAR_MS - 50)
  expect(get.trace).toBe(TRACE_ID)
  const localMs = async () => {
    const { timing } = await call(url, '/v3/kv/range', { key: KEY, serializable: true })
    expect(timing).not.toHaveProperty('readindex')
    return timing.member
  }
  // A stall can delay one attempt. A read that involves another member is slow in all of them.
  await expect.poll(localMs).toBeLessThan(FAR_MS / 2)
  const slow = () =>
    logLines(started).find(({ event, member }) => event === 'slow call' && member === follower)
  expect(await waitFor(() => slow() !== undefined, 60_000)).toBe(true)
  const name = { trace: put.trace, request: put.trace }
  expect(slow()).toMatchObject({
    level: 'warn',
    cluster: 'default',
    member: follower,
    method: 'put',
    ...name,
  })

  await call(url, '/v3/auth/user/add', { name: 'ann', password: 'opensesame' })
  const isAudited = () => logLines(started).some(({ change }) => change === 'user_add')
  expect(await waitFor(isAudited, 60_000)).toBe(true)
  expect(started.output()).not.toContain('opensesame')
  const lines = logLines(started)
  const audit = lines.find(({ change }) => change === 'user_add')
  expect(audit).toMatchObject({
    level: 'info',
    cluster: 'default',
    name: 'ann',
    proof: 'open',
    from: 'loopback',
    code: 'OK',
  })
  for (const line of lines) {
    expect(line).toMatchObject({
      level: expect.any(String),
      event: expect.any(String),
      cluster: 'default',
    })
    const raftFields = {
      member: expect.stringMatching(/^m[1-5]$/),
      term: expect.any(Number),
      index: expect.any(Number),
    }
    if (line.event !== 'audit' && line.event !== 'member bootstrapped')
      expect(line).toMatchObject(raftFields)
  }
  expect(lines.map(({ event }) => event)).toEqual(
    expect.arrayContaining(['member bootstrapped', 'wake', 'leader', 'audit']),
  )
})

test.concurrent("each member's metrics are valid and count its work and the edge's responses", async ({
  onTestFinished,
}) => {
  const started = start(['--port', '0', '--data-dir', temporaryDir(onTestFinished)], {
    direct: true,
  })
  const url = await waitForUrl(started)
  for (let i = 0; i < 5; i++) await call(url, '/v3/kv/put', { key: KEY, value: KEY })
  expect((await call(url, '/v3/kv/put', {})).status).toBe(400)
  const sum = async (name: string, labels: Record<string, string>): Promise<number> => {
    let total = 0
    for (const member of ['m1', 'm2', 'm3'])
      total += sampleValue(await metricsOf(url, member), name, labels) ?? 0
    return total
  }
  expect(await sum('quorate_edge_requests_total', { path: '/v3/kv/put', status: '200' })).toBe(5)
  expect(await sum('quorate_edge_requests_total', { path: '/v3/kv/put', status: '400' })).toBe(1)
  const put = { grpc_service: 'etcdserverpb.KV', grpc_method: 'Put', grpc_type: 'unary' }
  expect(await sum('grpc_server_handled_total', { ...put, grpc_code: 'OK' })).toBe(5)
  expect(await sum('etcd_server_is_leader', {})).toBe(1)
  expect(await sum('process_resident_memory_bytes', {})).toBeGreaterThan(0)
  await waitFor(async () => (await sum('etcd_mvcc_put_total', {})) === 15, 60_000)
  expect(await sum('etcd_mvcc_put_total', {})).toBe(15)
  expect(await sum('quorate_rows_written_total', {})).toBeGreaterThan(15)
  // Without --verbose, routine events are not logged. Warnings about a stalled test machine are
  // legitimate, so ignore them.
  const isStall = ({ level, event }: Line) =>
    level === 'warn' && (event === 'slow call' || event === 'slow apply')
  expect(logLines(started).filter((line) => !isStall(line))).toEqual([])
})
