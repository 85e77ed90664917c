/** The cost of deleted keys, in rows as workerd counts them. */
import { Miniflare } from 'miniflare'
import { expect, test } from 'vitest'
import { b64 } from '../../harness/encoding.ts'
import { workerWithMembers } from '../../harness/miniflare.ts'
import { post, waitFor } from '../../harness/processes.ts'
import { readMemberState } from './metrics.ts'
import { WAIT_MS } from './server.ts'

const PREFIX = { key: b64('q/'), range_end: b64('q0') }

test('deleted keys are not read, and an overwrite writes no index row', {
  timeout: 120_000,
}, async ({ onTestFinished }) => {
  const entry = './test/integration/workerd/restartable.worker.ts'
  const miniflare = new Miniflare({
    telemetry: { enabled: false },
    workers: [workerWithMembers('quorate', entry, { QUORATE_MEMBERS: 'm1' })],
  } as never)
  onTestFinished(() => miniflare.dispose())
  const url = (await miniflare.ready).origin
  const send = (path: string, body: object) => post(`${url}/v3/${path}`, body, WAIT_MS)
  const call = async (path: string, body: object) => {
    const response = await send(path, body)
    expect(response).toMatchObject({ status: 200 })
    return response?.body as { header: { revision: string }; count?: string; ID?: string }
  }
  const untilReady = () =>
    waitFor(async () => (await send('kv/put', { key: b64('a') }))?.status === 200, WAIT_MS)
  const rows = async (kind: 'read' | 'written', job: () => Promise<unknown>): Promise<number> => {
    const total = async () => (await readMemberState(url, 'm1')).value(`quorate_rows_${kind}_total`)
    const before = await total()
    await job()
    return (await total()) - before
  }
  /** Puts 1,000 keys. The range flushes them. */
  const fill = async (prefix: string): Promise<void> => {
    for (let i = 0; i < 8; i++) {
      const keys = Array.from({ length: 125 }, (_, j) => b64(`${prefix}${i}/${j}`))
      await call('kv/txn', { success: keys.map((key) => ({ request_put: { key } })) })
    }
    await call('kv/range', PREFIX)
  }
  const expectCheap = async (path: string, body: object, result = {}): Promise<void> => {
    const read = await rows('read', async () =>
      expect(await call(path, body)).toMatchObject(result),
    )
    expect.soft(read, `${path} ${JSON.stringify(body)}`).toBeLessThan(500)
  }

  await untilReady()
  const rowsPerKey = async () => Math.round((await rows('written', () => fill('q/a'))) / 1000)
  expect.soft([await rowsPerKey(), await rowsPerKey()]).toEqual([2, 1])
  await fill('q/z')
  await call('kv/deleterange', PREFIX)
  await call('kv/put', { key: b64('q/m') })
  const { revision } = (await call('kv/put', { key: b64('q/n') })).header
  await call('kv/deleterange', { key: b64('q/m') })

  for (const options of [{}, { count_only: true }, { limit: 1, sort_order: 'DESCEND' }]) {
    await expectCheap('kv/range', { ...PREFIX, ...options }, { count: '1' })
    await fetch(`${url}/die/m1`, { method: 'POST' })
    await untilReady()
    await expectCheap('kv/range', { ...PREFIX, ...options, revision }, { count: '2' })
  }
  const compare = [{ ...PREFIX, target: 'VERSION', result: 'EQUAL', version: 1 }]
  const success = [
    { request_range: PREFIX },
    { request_delete_range: { ...PREFIX, prev_kv: true } },
  ]
  await expectCheap('kv/txn', { compare, success }, { succeeded: true })
  const holder = { name: b64('q'), lease: (await call('lease/grant', { TTL: 600 })).ID }
  await expectCheap('lock/lock', holder)
  await expectCheap('election/campaign', holder)
  await expectCheap('election/leader', { name: holder.name })
})
