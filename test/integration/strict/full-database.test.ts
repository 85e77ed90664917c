/** Recovery from a real SQLITE_FULL. Unlike an injected exception, it also breaks the object. */
import { expect, onTestFinished, test } from 'vitest'
import { b64 } from '../../harness/encoding.ts'
import { startStrict } from '../../harness/strict.ts'

interface Reply {
  readonly status: number
  readonly message?: string
  readonly count?: string
  readonly header?: { readonly revision: string }
  readonly alarms?: readonly object[]
}

const VALUE_BYTES = 100_000
const ALL_KEYS = { key: b64('k'), range_end: b64('l') }

test('serves reads, snapshots, deletes and compaction when every database is full', async () => {
  const cluster = await startStrict(onTestFinished)
  const post = async (path: string, body: object = {}): Promise<Reply> => {
    const response = await fetch(cluster.url + path, { method: 'POST', body: JSON.stringify(body) })
    return { ...((await response.json()) as object), status: response.status }
  }
  /** Retries, because members restart when their databases fill up. */
  const succeed = async (path: string, body: object = {}): Promise<Reply> => {
    let reply: Reply = { status: 0 }
    await expect.poll(async () => (reply = await post(path, body))).toMatchObject({ status: 200 })
    return reply
  }
  const entry = (key: string) => ({ key: b64(key), value: b64('x'.repeat(VALUE_BYTES)) })

  let written = 0
  for (; written < 30; written++) await succeed('/v3/kv/put', entry(`k${written}`))
  await cluster.inject('f all')
  while ((await post('/v3/kv/put', entry(`k${written}`))).status === 200) written++
  await expect
    .poll(async () => (await post('/v3/kv/put', entry('k'))).message)
    .toContain('database space exceeded')
  expect(cluster.output()).toContain('SQLITE_FULL')

  const { count } = await succeed('/v3/kv/range', { ...ALL_KEYS, count_only: true })
  expect(Number(count)).toBeGreaterThanOrEqual(written)
  const snapshot = await (await fetch(`${cluster.url}/snapshot`)).arrayBuffer()
  expect(snapshot.byteLength).toBeGreaterThan(written * VALUE_BYTES)

  const { header } = await succeed('/v3/kv/deleterange', ALL_KEYS)
  await succeed('/v3/kv/compaction', { revision: header?.revision, physical: true })
  const disarmAndPut = async (): Promise<Reply> => {
    for (const alarm of (await succeed('/v3/maintenance/alarm')).alarms ?? [])
      await succeed('/v3/maintenance/alarm', { ...alarm, action: 'DEACTIVATE' })
    return post('/v3/kv/put', entry('after'))
  }
  // A member that filled up later than the others may raise its alarm after the first round.
  await expect.poll(disarmAndPut).toMatchObject({ status: 200 })
})
