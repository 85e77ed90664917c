/**
 * The request window at its real size, in-process. test/member/api/late-retries.test.ts has the
 * other cases, with a smaller window.
 */
import { expect, test } from 'vitest'
import { REQUEST_WINDOW_ENTRIES } from '../../../src/limits.ts'
import { Cluster } from '../../harness/cluster.ts'
import { put } from '../../harness/requests.ts'

test('more concurrent writes than the request window holds are each applied once', () => {
  const cluster = new Cluster({ alwaysAwake: true })
  const before = cluster.leader.put('a')
  const calls = cluster.members.flatMap((member) =>
    Array.from({ length: REQUEST_WINDOW_ENTRIES * 0.45 }, () => member.send(put('b'))),
  )
  cluster.run(7000)
  expect(calls.filter(({ response }) => !response || response.code).length).toBe(0)
  expect(cluster.leader.put('a')).toBe(before + calls.length + 1)
})
