import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { b64 } from '../../harness/encoding.ts'
import { start, temporaryDir, waitFor, waitForUrl } from '../../harness/processes.ts'

test('with emulated latency, the nearest member serves a serializable read, and a write goes to the leader', async () => {
  const dir = temporaryDir(onTestFinished)
  const rtt = join(dir, 'rtt.json')
  const distances = { weur: { enam: 100, apac: 160 }, enam: { apac: 200 } }
  writeFileSync(rtt, JSON.stringify({ caller: 'enam', rtt: distances }))
  const args = ['--port', '0', '--data-dir', join(dir, 'data'), '--rtt', rtt]
  const started = start(args, { direct: true })
  const url = await waitForUrl(started)
  expect(started.output()).toContain(`emulated from ${rtt}`)
  const call = async (
    path: string,
    body: unknown,
  ): Promise<{ ms: number; json: Record<string, unknown> }> => {
    const startedAt = performance.now()
    const response = await fetch(`${url}${path}`, { method: 'POST', body: JSON.stringify(body) })
    const json = (await response.json()) as Record<string, unknown>
    expect(response.status).toBe(200)
    return { ms: performance.now() - startedAt, json }
  }
  const key = b64('far')
  await call('/v3/kv/put', { key, value: key })
  const put = await call('/v3/kv/put', { key, value: key })
  // From enam to the leader in weur, and back.
  expect(put.ms).toBeGreaterThanOrEqual(100)
  const { json } = await call('/v3/kv/range', { key, serializable: true })
  const { json: status } = await call('/members/m2/v3/maintenance/status', {})
  const member = (response: Record<string, unknown>) =>
    (response.header as { member_id: string }).member_id
  expect(member(json)).toBe(member(status))

  const socket = new WebSocket(`${url.replace('http', 'ws')}/v3/watch`)
  const messages: string[] = []
  socket.onmessage = ({ data }) => messages.push(data as string)
  await new Promise((resolve) => {
    socket.onopen = resolve
  })
  socket.send(JSON.stringify({ create_request: { key, start_revision: '1' } }))
  // A lagging member sends the two writes in separate messages.
  await waitFor(() => messages.join('').includes('"mod_revision":"3"'), 60_000)
  expect(messages.join('')).toContain('"mod_revision":"3"')
  socket.close()
})
