/** Idempotency keys survive SIGKILL. The other tests of this folder run in-process. */
import { expect, onTestFinished, test } from 'vitest'
import { Api } from '../../harness/api.ts'
import {
  findPid,
  kill,
  post,
  processesIn,
  start,
  temporaryDir,
  waitForUrl,
} from '../../harness/processes.ts'
import { RecordedWrites } from './recorded-writes.ts'

test('after workerd is killed, retries get their original responses and change nothing', async () => {
  const dir = temporaryDir(onTestFinished)
  const url = await waitForUrl(start(['--port', '0', '--data-dir', dir], { direct: true }))
  const api = Api.at(url)
  const writes = new RecordedWrites(api)
  await writes.record()

  // All members run in this process. The launcher restarts it.
  const victim = findPid(dir, 'workerd')
  kill(victim, 'SIGKILL')
  await expect.poll(() => processesIn(dir).map(({ pid }) => pid)).not.toContain(victim)
  // The status of a request without a token.
  await expect
    .poll(async () => (await post(`${url}/v3/kv/range`, { key: 'YQ==' }))?.status)
    .toBe(400)

  // Members have their own ports, starting two above the main port.
  const m2 = Api.at(`http://127.0.0.1:${Number(new URL(url).port) + 3}`)
  for (const via of [api, api.member(2), m2]) await writes.expectIdempotent(via)
})
