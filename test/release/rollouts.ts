/**
 * The rollouts of the upgrade test. They run in a cluster whose members the workload compares
 * by their HashKV after each phase.
 */
import assert from 'node:assert/strict'
import { ROLLOUT_RULES_FORMAT } from '../../src/version.ts'
import type { Json } from '../chaos/api.ts'
import { b64 } from '../harness/encoding.ts'
import { call } from './api.ts'
import { readRollout } from './contents.ts'

const folder = (prefix: string) => ({ key: b64(prefix), range_end: b64(`${prefix.slice(0, -1)}0`) })

export async function startRollout(url: string, prefix: string): Promise<void> {
  const changes = [{ field: 'sale', value: b64('true') }]
  await call(url, '/v3/rollout/start', { prefix: b64(prefix), changes })
}

/** Promotes the running rollout, and checks which keys its prefix then has. */
export async function promoteRollout(url: string, prefix: string, format: number): Promise<void> {
  const { id } = await readRollout(url, prefix)
  await call(url, '/v3/rollout/end', { prefix: b64(prefix), id, promote: true })
  assert.equal((await readRollout(url, prefix)).state, 'PROMOTED')
  const { kvs } = await call<{ kvs: Json[] }>(url, '/v3/kv/range', folder(prefix))
  assert.deepEqual(
    kvs.map(({ key }) => atob(String(key)).slice(prefix.length)),
    format < ROLLOUT_RULES_FORMAT ? ['.rollout/last', 'sale'] : ['sale'],
  )
}

/** Ends a rollout in each way, and makes the other writes whose results depend on the format. */
export async function endRollouts(url: string, format: number): Promise<void> {
  await startRollout(url, 'shop/')
  await promoteRollout(url, 'shop/', format)
  const key = b64('shop/sale')
  for (const [path, request] of Object.entries({
    'kv/put': { key },
    'kv/txn': { success: [{ request_delete_range: { key } }] },
    rollback: { ...folder('shop/'), revision: 1 },
  })) {
    await startRollout(url, 'shop/')
    const { header } = await call<{ header: Json }>(url, `/v3/${path}`, request)
    const { state, revision } = await readRollout(url, 'shop/')
    assert.deepEqual([state, revision], ['ABORTED', header.revision])
  }
  const result = { key: b64('_quorate/rollouts/other/') }
  await call(url, '/v3/kv/put', result)
  const { changed = false } = await call(url, '/v3/rollback', { ...result, revision: 1 })
  assert.equal(changed, format < ROLLOUT_RULES_FORMAT)
}

/** Returns the states of the results in a prefix's history, newest first. */
export async function listResults(url: string, prefix: string): Promise<unknown[]> {
  type Page = { revisions: { rollouts?: Json[] }[] }
  const { revisions } = await call<Page>(url, '/v3/history', folder(prefix))
  return revisions.flatMap(({ rollouts = [] }) => rollouts.map(({ state }) => state))
}
