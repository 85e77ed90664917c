/** The runbooks for safe mode and a full database (docs/guides/operations.md), on workerd. */
import { execFile } from 'node:child_process'
import { expect, onTestFinished, test } from 'vitest'
import { b64 } from '../../harness/encoding.ts'
import { startServer, WAIT_MS } from './server.ts'

const ENTRY = ['--entry', 'test/integration/workerd/safe-mode.worker.ts']
const ALL = { key: b64('k'), range_end: b64('l') }

interface Result {
  readonly status: number
  readonly count?: string
  readonly message?: string
  readonly errors?: readonly string[]
  readonly dbSizeQuota?: string
  readonly header?: { readonly revision: string }
  readonly alarms?: readonly object[]
}

async function post(url: string, body: object = {}): Promise<Result> {
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) })
  return { ...((await response.json()) as object), status: response.status }
}

const eventually = <T>(fn: () => Promise<T>) => expect.poll(fn, { timeout: WAIT_MS })

async function download(url: string): Promise<ArrayBuffer> {
  const response = await fetch(url)
  expect(response.status).toBe(200)
  return response.arrayBuffer()
}

function doctor(url: string): Promise<string> {
  const args = ['packages/cli/bin/quorate.js', '--endpoints', url, 'doctor']
  return new Promise((resolve) =>
    execFile(process.execPath, args, (_, out, err) => resolve(out + err)),
  )
}

test('the data survives an exception in apply, in a snapshot and after the fix', async () => {
  const { url } = await startServer(onTestFinished, ...ENTRY)
  for (const key of ['k1', 'k2'])
    expect(await post(`${url}/v3/kv/put`, { key: b64(key) })).toMatchObject({ status: 200 })
  const poison = post(`${url}/v3/kv/put`, { key: b64('poison') })
  for (const name of ['m1', 'm2', 'm3'])
    await eventually(async () => {
      const { errors } = await post(`${url}/members/${name}/v3/maintenance/status`)
      return errors?.join() ?? ''
    }).toMatch(/cannot apply log entry \d+ \(TypeError: planted bug\)/)
  expect((await poison).status).toBe(503)
  expect((await fetch(`${url}/livez`)).status).toBe(503)
  expect(await doctor(url)).toContain('m2: quorate: this member is in safe mode')
  const body = await download(`${url}/members/m1/snapshot`)

  await fetch(`${url}/fix`, { method: 'POST' })
  await eventually(() => post(`${url}/v3/kv/put`, { key: b64('k3') })).toMatchObject({
    status: 200,
  })
  expect(await post(`${url}/v3/kv/range`, ALL)).toMatchObject({ count: '3' })
  expect(await post(`${url}/v3/kv/range`, { key: b64('poison') })).toMatchObject({ count: '1' })
  await (await fetch(`${url}/clusters/copy/restore`, { method: 'POST', body })).text()
  expect(await post(`${url}/clusters/copy/v3/kv/range`, ALL)).toMatchObject({ count: '2' })
})

test('a cluster whose databases are all full can be read, saved and emptied', async () => {
  const quota = ['--quota-backend-bytes', '20000000000']
  const { url } = await startServer(onTestFinished, ...ENTRY, ...quota)
  const value = b64('x'.repeat(50_000))
  const put = (key: string) => post(`${url}/v3/kv/put`, { key: b64(key), value })
  let written = 0
  while ((await put(`k${written}`)).status === 200) written++
  await eventually(async () => (await put('x')).message).toContain('database space exceeded')
  const { count } = await post(`${url}/v3/kv/range`, { ...ALL, count_only: true })
  expect(Number(count)).toBeGreaterThanOrEqual(written)
  expect((await download(`${url}/snapshot`)).byteLength).toBeGreaterThan(written * 50_000)

  const { header } = await post(`${url}/v3/kv/deleterange`, ALL)
  const compaction = { revision: header?.revision, physical: true }
  expect(await post(`${url}/v3/kv/compaction`, compaction)).toMatchObject({ status: 200 })
  for (const name of ['m1', 'm2', 'm3'])
    await post(`${url}/members/${name}/v3/maintenance/defragment`)
  for (const alarm of (await post(`${url}/v3/maintenance/alarm`)).alarms ?? [])
    await post(`${url}/v3/maintenance/alarm`, { ...alarm, action: 'DEACTIVATE' })
  expect(await put('after')).toMatchObject({ status: 200 })
  expect((await post(`${url}/v3/maintenance/status`)).dbSizeQuota).toBe(String(9000 * 2 ** 20))
})
