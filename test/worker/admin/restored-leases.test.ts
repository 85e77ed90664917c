/** Fixed leases in a backup, restored on every route. */
// @module-tag slow
import { afterEach, expect, test } from 'vitest'
import { forgetLocation } from '../../../src/worker/routing/cluster-locations.ts'
import { Cluster } from '../../harness/cluster.ts'
import '../../harness/digest.ts'
import { b64 } from '../../harness/encoding.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, type Json, LOCAL_ORIGIN, uniqueName } from '../deployment.ts'

useJumpingClock()
afterEach(() => forgetLocation('default', null))

const OVERDUE = ["2 of the backup's keys will expire now, because the TTL has passed"]

/** Returns a new deployment, and a function that restores a backup that is 200 seconds old. */
async function setUp(created = true) {
  const source = new Deployment()
  for (const [ID, TTL, quorate_fixed, keys] of [
    [1, 100, true, ['k-overdue1', 'k-overdue2', 'k-permanent']],
    [2, 1000, true, ['k-later']],
    [3, 900, false, ['k-ordinary']],
  ] as const) {
    await source.ok('/v3/lease/grant', { ID, TTL, quorate_fixed })
    for (const key of keys) await source.ok('/v3/kv/put', { key: b64(key), lease: ID })
  }
  await source.ok('/v3/kv/put', { key: b64('k-permanent') })
  const body = await (await source.fetch('/snapshot')).arrayBuffer()
  forgetLocation('default', null)
  const d = new Deployment({}, LOCAL_ORIGIN, new Cluster({ created, seed: 2 }))
  d.cluster.run(200_000)
  const restore = async (path: string, headers = {}) =>
    ((await (await d.fetch(path, { method: 'POST', body, headers })).json()) as Json).warnings
  return { d, restore }
}

test.each([
  ['the default cluster', '', ''],
  ['a named cluster', `/clusters/${uniqueName()}`, ''],
  ['a replacement', '', '?replace=true'],
])('%s keeps the deadlines, and reports the overdue keys', async (_, path, query) => {
  const { d, restore } = await setUp(path + query !== '')
  expect(await restore(`${path}/restore${query}`)).toEqual(OVERDUE)
  d.cluster.run(5000)
  expect(await d.keys(path)).toEqual(['k-later', 'k-ordinary', 'k-permanent'])
  d.cluster.run(1_010_000 - d.cluster.loop.now)
  expect(await d.keys(path)).toEqual(['k-ordinary', 'k-permanent'])
})

test('a retry reports the same number after the keys have expired', async () => {
  const { d, restore } = await setUp()
  const path = `/clusters/${uniqueName()}/restore`
  const headers = { 'quorate-request-id': 'ab'.repeat(16) }
  await restore(path, headers)
  d.cluster.run(5000)
  for (const member of d.cluster.members) member.evict()
  expect(await restore(path, headers)).toEqual(OVERDUE)
})
