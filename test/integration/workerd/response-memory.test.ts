/** Many concurrent large responses use no more of workerd's memory than a few. */
import { readFileSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { STALLED_MS } from '../../../src/base/memory-budget.ts'
import { Api } from '../../harness/api.ts'
import { b64 } from '../../harness/encoding.ts'
import { findPid, start, temporaryDir, waitForUrl } from '../../harness/processes.ts'
import { CLOUDFLARE_BUDGET } from './server.ts'

/** Together, these keys are just below the largest response that the budget allows. */
const KEYS = 16
const CLIENTS = 16
const VALUE = b64('x'.repeat(1_000_000))
const RANGE = { key: b64('k'), range_end: b64('l') }
const READ = { request_range: RANGE }
const PUT = { request_put: { key: b64('other'), value: b64('v') } }
/**
 * One response with all keys peaks at about 270 MB here, member and edge together. On Cloudflare,
 * each has 128 MB. Uncollected garbage brings the peak of a burst to 450 to 710 MB, depending on
 * the machine. Without the memory budget, it is 2,600 MB.
 */
const MAX_GROWTH_MB = 1000

const dir = temporaryDir(afterAll)
let api: Api

beforeAll(async () => {
  const args = ['--port', '0', '--data-dir', dir, '--members', '1', ...CLOUDFLARE_BUDGET]
  api = Api.at(await waitForUrl(start(args, { direct: true })))
  await fill()
})

async function fill(): Promise<void> {
  for (let i = 0; i < KEYS; i++) await api.ok('/v3/kv/put', { key: b64(`k${i}`), value: VALUE })
}

/** Runs `work` and checks how far the peak of workerd's resident memory rose meanwhile. */
async function withBoundedMemory<T>(work: () => Promise<T>): Promise<T> {
  const proc = `/proc/${findPid(dir, 'workerd')}`
  const megabytes = (field: string): number =>
    Number(new RegExp(`${field}:\\s+(\\d+)`).exec(readFileSync(`${proc}/status`, 'utf8'))?.[1]) /
    1024
  // Resets the peak.
  writeFileSync(`${proc}/clear_refs`, '5')
  const before = megabytes('VmRSS')
  const result = await work()
  expect(megabytes('VmHWM') - before).toBeLessThan(MAX_GROWTH_MB)
  return result
}

type OnChunk = (bytes: number) => void

/** Discards the response as it arrives. Returns its status and whether its JSON was complete. */
async function drain(path: string, body: object, onChunk?: OnChunk): Promise<string> {
  const response = await api.fetch(`/v3/kv/${path}`, { method: 'POST', body: JSON.stringify(body) })
  let last = 0
  try {
    for await (const chunk of response.body ?? []) {
      last = chunk.at(-1) ?? last
      onChunk?.(chunk.length)
    }
  } catch {
    return `${response.status} truncated`
  }
  return `${response.status} ${last === '}'.charCodeAt(0) ? 'complete' : 'truncated'}`
}

/** Sends the same request many times at once. Each must succeed or be rejected cleanly. */
async function burst(
  clients: number,
  path: string,
  body: object,
  onChunk?: OnChunk,
): Promise<string[]> {
  const outcomes = await withBoundedMemory(() =>
    Promise.all(Array.from({ length: clients }, () => drain(path, body, onChunk))),
  )
  for (const outcome of outcomes) expect(outcome).toMatch(/^(200|429|500|503) complete$/)
  return outcomes
}

test.each([
  ['read-only transactions', 'txn', { success: [READ] }],
  ['transactions that also write', 'txn', { success: [PUT, READ] }],
  ['nested transactions', 'txn', { success: [{ request_txn: { success: [PUT, READ] } }] }],
  ['ranges that cannot be paged', 'range', { ...RANGE, min_mod_revision: '1' }],
  ['transactions over the response size limit', 'txn', { success: Array(128).fill(READ) }],
  ['deletes with prev_kv', 'deleterange', { ...RANGE, prev_kv: true }],
])('%s', async (_, path, body) => {
  await burst(CLIENTS, path, body)
  // The rejected requests have released their memory, so the next one succeeds.
  await expect.poll(() => drain('txn', { success: [READ] })).toBe('200 complete')
})

test('puts of one key with prev_kv', async () => {
  await api.ok('/v3/kv/put', { key: b64('one'), value: VALUE })
  const put = () => drain('put', { key: b64('one'), ignore_value: true, prev_kv: true })
  // On a busy machine a client may read nothing for STALLED_MS, and the edge then aborts
  // its response. No earlier abort is acceptable.
  const putOrStall = async () => {
    const started = performance.now()
    const outcome = await put().catch(() => 'aborted')
    const stalled = performance.now() - started >= STALLED_MS
    return stalled && /^(200 truncated|aborted)$/.test(outcome) ? 'stalled' : outcome
  }
  const outcomes = await withBoundedMemory(() =>
    Promise.all(Array.from({ length: 300 }, putOrStall)),
  )
  for (const outcome of outcomes) expect(outcome).toMatch(/^((200|429|500|503) complete|stalled)$/)
  expect(outcomes).toContain('200 complete')
  await expect.poll(put).toBe('200 complete')
})

test('paged ranges are complete or rejected up front, and small reads continue', async () => {
  await fill()
  const reads: Promise<string>[] = []
  let received = 0
  const outcomes = await burst(2 * CLIENTS, 'range', RANGE, (bytes) => {
    received += bytes
    // One small read for every 8 MB of the large responses.
    if (received > reads.length * 8_000_000) reads.push(drain('range', { key: b64('none') }))
  })
  expect(outcomes).toContain('200 complete')
  const small = await Promise.all(reads)
  expect(small.filter((outcome) => outcome === '200 complete').length).toBeGreaterThan(
    small.length / 2,
  )
  await expect.poll(() => drain('range', RANGE)).toBe('200 complete')
}, 300_000)
