import { Miniflare } from 'miniflare'
import { expect, onTestFinished, test } from 'vitest'
import { b64 } from '../../harness/encoding.ts'
import { workerWithMembers } from '../../harness/miniflare.ts'
import { post, waitFor } from '../../harness/processes.ts'
import { WAIT_MS } from './server.ts'
import { hashOf } from './workload.ts'

test('R2 backups are written only after a change, old ones are deleted, and the newest restores to identical data', async () => {
  const url = await startWithBucket()
  const put = (key: string) => post(`${url}/v3/kv/put`, { key: b64(key), value: b64('v') }, WAIT_MS)
  expect(await waitFor(async () => (await put('first'))?.status === 200, WAIT_MS)).toBe(true)
  const night = Date.UTC(2026, 0, 1, 3)
  for (let day = 0; day < 5; day++) {
    if (day !== 2) await put(`day${day}`)
    const response = await fetch(`${url}/scheduled?time=${night + day * 86_400_000}`, {
      method: 'POST',
    })
    expect([response.status, await response.text()]).toEqual([200, 'done'])
  }
  const { backups } = (await (await fetch(`${url}/clusters/default/backups`)).json()) as {
    backups: string[]
  }
  // One of the five nights had no changes, and only three backups are kept.
  expect(backups.map((key) => key.slice(0, 16))).toEqual(
    ['20260102', '20260104', '20260105'].map((day) => `default/${day}`),
  )
  const newest = backups.at(-1) ?? ''
  const restored = await fetch(`${url}/clusters/other/restore?from=${newest}`, { method: 'POST' })
  expect(restored.status).toBe(200)
  expect(await hashOf(`${url}/clusters/other`, '0')).toEqual(await hashOf(url, '0'))
  const missing = await fetch(`${url}/clusters/third/restore?from=default/none.db`, {
    method: 'POST',
  })
  expect([missing.status, ((await missing.json()) as { message: string }).message]).toEqual([
    404,
    'quorate: backup default/none.db does not exist',
  ])
  // A missing cluster must not prevent the backup of an existing one.
  await put('more')
  const failed = await fetch(
    `${url}/scheduled?time=${night + 9 * 86_400_000}&clusters=nowhere,default`,
    { method: 'POST' },
  )
  expect([failed.status, await failed.text()]).toEqual([500, 'Error: backup failed for nowhere'])
  const after = (await (await fetch(`${url}/clusters/default/backups`)).json()) as {
    backups: string[]
  }
  expect(after.backups.at(-1)?.slice(0, 16)).toBe('default/20260110')
})

/** Starts a Worker with one member and an R2 bucket, and returns its URL. */
async function startWithBucket(): Promise<string> {
  const worker = workerWithMembers(
    'quorate',
    './test/integration/workerd/backups.worker.ts',
    { QUORATE_MEMBERS: 'm1', QUORATE_BACKUP_KEEP: '3' },
    { BACKUPS: { type: 'r2', name: 'backups' } },
  )
  const miniflare = new Miniflare({ telemetry: { enabled: false }, workers: [worker] } as never)
  onTestFinished(() => miniflare.dispose())
  return (await miniflare.ready).origin
}
