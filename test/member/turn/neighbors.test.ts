/** Small calls on a member that is also running long reads. */
// @module-tag slow
import { afterEach, expect, test, vi } from 'vitest'
import { encode } from '../../../src/etcd/codec.ts'
import { rangeRequest } from '../../../src/mvcc/index.ts'
import { SortOrder, SortTarget } from '../../../src/mvcc/model/types.ts'
import { Cluster } from '../../harness/cluster.ts'
import { bytes } from '../../harness/encoding.ts'
import { call, get, grant, keepAlive, Method, manyPuts, put } from '../../harness/requests.ts'
import type { ICall } from '../../harness/sim-member.ts'
import { etcd } from '../../proto/generated/etcd.js'

// Small slices, so that a read of a few thousand keys takes many turns.
vi.mock('../../../src/limits.ts', async (original) => ({
  ...(await original<typeof import('../../../src/limits.ts')>()),
  SLICE_ROWS: 100,
}))

const KEYS = 2000
const SORTED_RANGE = {
  method: Method.RANGE,
  body: encode(
    'RangeRequest',
    rangeRequest({
      key: bytes('k'),
      rangeEnd: bytes('l'),
      sortTarget: SortTarget.Value,
      sortOrder: SortOrder.Descend,
      limit: 1,
      serializable: true,
    }),
  ),
}

let cluster: Cluster
afterEach(() => cluster.dispose())

test('the turn of a small call does not continue a long read, which still completes', () => {
  cluster = new Cluster({ size: 1, exact: true })
  const { m1 } = cluster
  for (let k = 0; k < KEYS / 100; k++) m1.call(manyPuts(100, (i) => `k${k}-${i}`))
  m1.grant(7, 60)
  const long = m1.send(SORTED_RANGE)
  for (const call of [get('k0-0'), put('small', 'v'), keepAlive(7)]) {
    const before = m1.disk.rows.read
    const reply = vi.fn()
    m1.instance.calls([{ ...call, requestId: cluster.nextRequestId() }], reply)
    expect(reply.mock.calls[0]?.[1].code ?? 0).toBe(0)
    expect(reply).toHaveBeenCalledOnce()
    expect(m1.disk.rows.read - before).toBeLessThan(10)
  }
  expect(m1.liveEngine.jobs.pending).toBe(1)
  cluster.until(() => long.response !== undefined)
  expect(long.response?.code ?? 0).toBe(0)
})

test('the turn of a small read does not continue the scan of a watch, which still catches up', () => {
  cluster = new Cluster({ size: 1, exact: true })
  const { m1 } = cluster
  for (let k = 0; k < KEYS / 100; k++) m1.call(manyPuts(100, (i) => `k${k}-${i}`))
  m1.watch({ create_request: { key: btoa('k'), range_end: btoa('l'), start_revision: 1 } })
  const { hub } = m1.liveEngine.watches
  cluster.until(() => hub.scanning)
  const before = hub.eventsSent
  m1.instance.calls([get('k0-0')], vi.fn())
  expect(hub.eventsSent).toBe(before)
  cluster.until(() => hub.eventsSent === KEYS)
})

test('lists of leases and of their keys are complete across pages', () => {
  cluster = new Cluster({ size: 1, exact: true })
  const { m1 } = cluster
  const ids = Array.from({ length: 1100 }, (_, i) => 1000 + i)
  m1.batch(ids.map((id) => grant(id, 600)))
  m1.batch(ids.map((id) => put(String(id), 'v', { lease: 1000 })))
  const bodyOf = (one: ICall) => m1.call(one).body ?? new Uint8Array()
  const { leases } = etcd.LeaseLeasesResponse.decode(bodyOf({ method: Method.LEASE_LEASES }))
  expect(leases.map(({ ID }) => Number(ID))).toEqual(ids)
  const request = call(Method.LEASE_TIME_TO_LIVE, etcd.LeaseTimeToLiveRequest, {
    ID: 1000,
    keys: true,
  })
  const { keys, grantedTTL } = etcd.LeaseTimeToLiveResponse.decode(bodyOf(request))
  expect([keys.map((key) => Number(Buffer.from(key))), Number(grantedTTL)]).toEqual([ids, 600])
})
