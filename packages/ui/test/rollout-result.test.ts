/** A restore or an older release can leave any value in the key of a rollout's result. */
import { expect, test } from 'vitest'
import { bytes } from '../../../test/harness/encoding.ts'
import { resultOf } from '../src/changes/rollout-result.ts'

const parse = (json: string, key = 'shop/.rollout/last') =>
  resultOf({ keyBytes: bytes(key), entry: { value: bytes(json) } })

test.each(['', 'null', '[]', '{"state":"running"}', '['.repeat(50_000)])(
  'does not take value %# for a result',
  (json) => expect(parse(json)).toBeUndefined(),
)

test('does not take a similar key for a result', () => {
  expect(parse('{"state":"aborted"}', 'shop/my.rollout/last')).toBeUndefined()
})

test('drops the properties that have another type', () => {
  const json = '{"state":"aborted","reason":{"type":"img"},"percent":"9","trial":{"users":1e99}}'
  const figures = { users: 0, errorPpm: 0, clientErrorPpm: 0, redirectPpm: 0, latencyMs: 0 }
  expect(parse(json)).toEqual({
    ...{ prefix: 'shop/', state: 'aborted', summary: '', user: '', message: '', reason: '' },
    ...{ percent: 0, trial: figures, control: figures },
  })
})
