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

const RESULT = {
  ...{ id: 1, state: 'aborted', fields: ['sale'], hashes: ['0'], summary: '', user: '' },
  ...{ message: '', reason: '', percent: 1, stages: [1], startedAt: 0, deadline: 0 },
}

test('finds a result only in its own key', () => {
  expect(parse(JSON.stringify(RESULT))).toEqual({ ...RESULT, prefix: 'shop/' })
  expect(parse(JSON.stringify(RESULT), 'shop/my.rollout/last')).toBeUndefined()
})

test.each([
  { reason: { type: 'img' } },
  { percent: '9' },
  { trial: { users: 1e99 } },
  { fields: [1] },
])('ignores a result with %j', (wrong) =>
  expect(parse(JSON.stringify({ ...RESULT, ...wrong }))).toBeUndefined(),
)
