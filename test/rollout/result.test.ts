/** A restore or an older release can leave any value in the key of a rollout's result. */
import { expect, test } from 'vitest'
import { parseResult, prefixOfResult } from '../../src/rollout/index.ts'
import { bytes } from '../harness/encoding.ts'

const parse = (json: string) => parseResult(bytes(json))

test.each(['', 'null', '[]', '{"state":"running"}', '['.repeat(50_000)])(
  'does not take value %# for a result',
  (json) => expect(parse(json)).toBeUndefined(),
)

const RESULT = {
  ...{ id: 1, state: 'aborted', fields: ['sale'], hashes: ['0'], summary: '', user: '' },
  ...{ message: '', reason: '', percent: 1, stages: [1], startedAt: 0, deadline: 0 },
}

test('finds a result only in its own key', () => {
  expect(parse(JSON.stringify(RESULT))).toEqual(RESULT)
  const keys = ['_quorate/rollouts/a/', 'a/.rollout/last', '_quorate/rollouts/a', 'a.rollout/last']
  expect(keys.map(prefixOfResult)).toEqual(['a/', 'a/', null, null])
})

test.each([
  { reason: { type: 'img' } },
  { percent: '9' },
  { trial: { users: 1e99 } },
  { fields: [1] },
])('ignores a result with %j', (wrong) =>
  expect(parse(JSON.stringify({ ...RESULT, ...wrong }))).toBeUndefined(),
)
